"""A tenant's mounts call only `namespace_allowed_networks`. Those of the root show that the call is possible."""

import contextlib
import socket
import subprocess
from pathlib import Path

import pytest

from engines.acme.test_lego import Lego
from harness.databases import MariaDB, MongoDB, PostgreSQL, Redis
from harness.name_server import NameServer
from harness.server_certificate import ServerCertificate
from harness.waiting import HANG_LIMIT

from .peers import ALLOWED, FORBIDDEN, departing_directory, mongodb, provider, web

SETTING = "namespace_allowed_networks"
LOGIN = {"username": "u", "password": "p"}


def discover(who, url):
    """The reason of a failure, which only the log has."""
    return who.errors(who.mount("auth/jwt") + "/config", oidc_discovery_url=url) and who.server.log_tail(1)


def ldap_login(who, address):
    path = who.mount("auth/ldap")
    who.write(path + "/config", url=f"ldap://{address}", userdn="dc=example")
    who.errors(path + "/login/u", password="p")
    # Whoever logs in does not learn the reason.
    return who.server.log_tail(1)


def ldap_rotation(who, address):
    path = who.mount("ldap")
    who.write(path + "/config", url=f"ldap://{address}", binddn="cn=u", bindpass="p")
    return who.errors(path + "/rotate-root")


def redis(who, address):
    host, _, port = address.rpartition(":")
    return who.connect("redis", host=host.strip("[]"), port=port, **LOGIN)


CALLS = {
    "postgresql": lambda who, to: who.connect("postgresql", f"postgresql://u:p@{to}/db"),
    "mysql": lambda who, to: who.connect("mysql", f"u:p@tcp({to})/"),
    "mysql-tls": lambda who, to: who.connect("mysql", f"u:p@tcp({to})/?tls=true"),
    "mongodb": lambda who, to: who.connect("mongodb", f"mongodb://{to}/"),
    "redis": redis,
    "ldap-login": ldap_login,
    "ldap-rotation": ldap_rotation,
    "rabbitmq": lambda who, to: who.errors(
        who.mount("rabbitmq") + "/config/connection", connection_uri=f"http://{to}", **LOGIN
    ),
    "jwt": lambda who, to: discover(who, f"http://{to}"),
    "crl": lambda who, to: who.errors(who.mount("auth/cert") + "/crls/list", url=f"http://{to}"),
    "github": lambda who, to: who.errors(
        who.mount("auth/github") + "/config", organization="o", base_url=f"http://{to}"
    ),
}


@pytest.mark.parametrize("name", CALLS)
def test_each_client_checks_the_address(root, tenant, listen, name):
    talk = web() if name in ("rabbitmq", "jwt", "crl", "github") else None
    call, allowed, forbidden = CALLS[name], listen(ALLOWED, talk), listen(FORBIDDEN, talk)
    # The last is no address until the system has resolved it.
    for host in (FORBIDDEN, f"[::ffff:{FORBIDDEN}]", "127.2"):
        assert SETTING in call(tenant, f"{host}:{forbidden.port}")
    assert forbidden.connections == 0
    call(tenant, allowed.address)
    call(root, forbidden.address)
    assert allowed.connections and forbidden.connections


def test_a_kept_connection_of_the_root_is_not_shared(root, tenant, listen):
    peer = listen(FORBIDDEN, web(provider))
    assert discover(root, peer.url) == ""
    assert SETTING in discover(tenant, peer.url)


def test_a_redirect_is_checked(root, tenant, listen):
    target = listen(FORBIDDEN, web())
    first = listen(talk=web(location=target.url))
    assert SETTING in discover(tenant, first.url)
    assert target.connections == 0
    discover(root, first.url)
    assert target.connections


def test_the_servers_proxy_is_not_used(root, tenant, listen, proxy):
    # Loopback never goes through a proxy, so the private network gets another address.
    subprocess.run(["ip", "address", "add", "192.0.2.1/32", "dev", "lo"], check=True)
    peer = listen("192.0.2.1", web())
    assert SETTING in discover(tenant, peer.url)
    assert proxy.connections == peer.connections == 0
    discover(root, peer.url)
    assert proxy.connections


def test_libldap_never_connects_by_itself(root, listen):
    peer, path = listen(talk=departing_directory), root.mount("auth/ldap")
    root.write(path + "/config", url=f"ldap://{peer.address}", userdn="dc=a", upndomain="a", groupdn="dc=a")
    assert root.errors(path + "/login/u", password="p")
    assert peer.seen and peer.connections == 1


def test_each_host_of_postgresql_is_checked(tenant, listen):
    allowed, forbidden = listen(), listen(FORBIDDEN)
    tenant.connect("postgresql", f"postgresql://u:p@{forbidden.address},{allowed.address}/db")
    assert SETTING in tenant.connect("postgresql", f"user=u host={ALLOWED} hostaddr={FORBIDDEN} port={forbidden.port}")
    assert allowed.connections and not forbidden.connections


def test_members_that_mongodb_names_are_checked(root, tenant, listen):
    member = listen(FORBIDDEN)
    url = f"mongodb://{listen(talk=mongodb(member.address)).address}/?replicaSet=set"
    assert tenant.connect("mongodb", url) == ""
    assert member.connections == 0
    assert root.connect("mongodb", url) == ""
    assert member.connections


def test_mongodb_calls_no_responder_that_a_certificate_names(root, tenant, listen, tmp_path):
    responder = listen(FORBIDDEN)
    tls = ServerCertificate(tmp_path, [ALLOWED], extensions=[f"authorityInfoAccess=OCSP;URI:{responder.url}"])
    url, authority = f"mongodb://{listen(talk=mongodb(), tls=tls).address}/", Path(tls.authority).read_text()
    assert tenant.connect("mongodb", url, tls_ca=authority) == ""
    assert responder.connections == 0
    root.connect("mongodb", url, tls_ca=authority)
    assert responder.connections


def test_mongodb_treats_options_as_it_does_for_the_root(root, tenant, listen):
    url = f"mongodb://{listen(talk=mongodb()).address}/?connectTimeoutMS=200&"
    for options in ("authMechanism=MONGODB-X509", "loadBalanced=true", "tlsAllowInvalidHostnames=false"):
        assert bool(tenant.connect("mongodb", url + options)) == bool(root.connect("mongodb", url + options)), options


def test_mongodb_verifies_certificates_for_tenants(tenant, listen, tmp_path, certificate):
    url = f"mongodb://{listen(talk=mongodb(), tls=certificate).address}/"
    assert "TLS" in tenant.connect("mongodb", url + "?tls=true")
    assert tenant.connect("mongodb", url + "?tlsInsecure=true") == ""
    other = ServerCertificate(tmp_path, [FORBIDDEN])
    url = f"mongodb://{listen(talk=mongodb(), tls=other).address}/"
    assert "TLS" in tenant.connect("mongodb", url, tls_ca=Path(other.authority).read_text())


@pytest.mark.parametrize(
    ("database", "name", "url", "error"),
    [
        ("postgresql", ".s.PGSQL.5432", "user=u host={folder}", "Unix sockets"),
        ("mysql", "socket", "u:p@unix({folder}/socket)/", "Unix sockets"),
        ("mongodb", "db.sock", "mongodb://{escaped}%2Fdb.sock/", SETTING),
    ],
    ids=["postgresql", "mysql", "mongodb"],
)
def test_unix_sockets_are_refused(tenant, home, database, name, url, error):
    with socket.create_server(str(home / name), family=socket.AF_UNIX) as listener:
        listener.setblocking(False)
        assert error in tenant.connect(database, url.format(folder=home, escaped=str(home).replace("/", "%2F")))
        with pytest.raises(BlockingIOError):
            listener.accept()


def test_the_name_server_of_acme_is_checked(tenant, listen):
    path = tenant.mount("pki") + "/config/acme"
    assert SETTING in tenant.errors(path, dns_resolver=listen(FORBIDDEN).address)
    assert tenant.errors(path, dns_resolver=listen().address) == ""


@pytest.mark.long
def test_an_acme_client_gets_a_certificate_of_a_tenant(tenant, tmp_path):
    path = tenant.mount("pki")
    url = f"{tenant.server.url}/v1/{tenant.namespace}{path}"
    tenant.write(f"sys/mounts/{path}/tune", allowed_response_headers=["Location", "Replay-Nonce", "Link"])
    authority = tenant.write(path + "/root/generate/internal", common_name="Root", key_type="ec")
    (tmp_path / "ca.pem").write_text(authority["certificate"])
    tenant.request("POST", path + "/config/cluster", {"path": url})
    tenant.write(path + "/roles/web", allow_any_name=True, key_type="any", ttl="1h")
    with contextlib.closing(NameServer(tmp_path)) as names:
        network = {"dns_resolver": names.address, "challenge_permitted_ip_ranges": ALLOWED}
        tenant.write(path + "/config/acme", enabled=True, default_directory_policy="role:web", **network)
        account = tenant.write(path + "/acme/new-eab")
        assert Lego(tmp_path, url, names.address).obtain("www.example.com", "--http", "run", account=account)


def test_the_setting_is_shown_and_validated(root, servers):
    assert root.read("sys/config/state/sanitized")[SETTING] == [ALLOWED]
    server = servers.prepare(extra=f'{SETTING} = ["10.0.0.0/33"]')
    server.start(wait=False)
    assert server.process.wait(HANG_LIMIT) != 0
    assert "is not a CIDR block" in server.log_tail()


@pytest.mark.long
@pytest.mark.parametrize("kind", [PostgreSQL, MariaDB, Redis, MongoDB])
def test_a_tenant_creates_users_in_an_allowed_database(tenant, kind, request):
    database, path = kind(), tenant.mount("database")
    request.addfinalizer(database.remove)
    username, password = database.administrator
    tenant.write(
        path + "/config/db", **database.configuration(), username=username, password=password, allowed_roles="*"
    )
    tenant.write(path + "/roles/app", db_name="db", creation_statements=database.creation_statements)
    assert {tenant.read(path + "/creds/app")["username"]} == database.users()
