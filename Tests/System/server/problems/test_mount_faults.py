"""The table of faults for mounts. Each row breaks the other system, yields a request that fails, and repairs it."""

import base64
import contextlib
import itertools
import json
import re
import time

import pytest

from harness import engines, paths
from harness.api_server import APIServer
from harness.databases import PostgreSQL
from harness.directory import ROOT, Directory
from harness.http_mock import MockHandler, MockServer
from harness.issuer import Issuer, encoded
from harness.server_certificate import ServerCertificate
from harness.waiting import eventually

from .lab import Lab, psql, set_bind_password

pytestmark = pytest.mark.independent
SOURCES = paths.ROOT / "Sources"


class Service(MockServer):
    """Responds to everything with its `status` and `body`."""

    class Handler(MockHandler):
        def do_GET(self):
            self.read_body()
            self.server.requests += 1
            self.reply(self.server.status, self.server.body)

        do_POST = do_GET

    def __init__(self, status, body="{}"):
        super().__init__(self.Handler, status=status, body=body, requests=0)


def unknown_token(**claims):
    """Its key is not in any key set yet, as after a rotation at the provider."""
    now = int(time.time())
    parts = ({"alg": "RS256", "kid": "next"}, {"iat": now, "exp": now + 600, **claims}, "signature")
    return ".".join(encoded(json.dumps(part).encode()) for part in parts)


def read_only_database(lab):
    engine = engines.database(PostgreSQL)
    request = lab.engine(engine)
    psql(engine.system, "alter system set default_transaction_read_only = on")
    yield request
    psql(engine.system, "alter system reset default_transaction_read_only")


def stopped_database_of_a_static_role(lab):
    engine = engines.database(PostgreSQL)
    lab.engine(engine)
    psql(engine.system, "create role shop login")
    lab.root.write("postgresql/static-roles/shop", db_name="lab", username="shop", rotation_period="24h")
    engine.system.kill()
    yield "POST", "postgresql/rotate-role/shop"
    engine.system.start()


def role_without_its_group(lab):
    engine = engines.database(PostgreSQL)
    psql(engine.system, "create role readers")
    engine.settings["postgresql/roles/app"]["creation_statements"] = 'create role "{{name}}" in role readers'
    request = lab.engine(engine)
    psql(engine.system, "alter role readers rename to others")
    yield request
    psql(engine.system, "alter role others rename to readers")


def role_that_is_no_longer_allowed(lab):
    request = lab.engine(engines.database(PostgreSQL))
    lab.root.write("postgresql/config/lab", allowed_roles="other")
    yield request
    lab.root.write("postgresql/config/lab", allowed_roles="app")


def stopped_broker(lab):
    engine = engines.rabbitmq()
    request = lab.engine(engine)
    engine.system.kill()
    yield request
    engine.system.start()


def changed_password_of_the_ldap_engine(lab):
    engine = engines.ldap()
    request = lab.engine(engine)
    set_bind_password(engine.system, "another")
    yield request
    lab.root.write("ldap/config", bindpass="another")


class Account(engines.SmallAWS):
    def answer(self, action, user, form):
        return super().answer(action, user or "engine", form)


def failing_aws(lab):
    engine = engines.aws(Account)
    request = lab.engine(engine)
    lab.root.write(
        "aws/config/root", **engine.settings["aws/config/root"] | {"iam_endpoint": lab.keep(Service(503)).url}
    )
    yield request
    lab.root.write("aws/config/root", **engine.settings["aws/config/root"])


def deleted_account_of_the_kubernetes_engine(lab):
    engine = engines.kubernetes()
    cluster, config = engine.system, engine.settings["kubernetes/config"]
    cluster.kubectl("create", "serviceaccount", "engine")
    request = lab.engine(engine)
    token = cluster.token("engine", "default", "--duration=2000h")
    cluster.kubectl("delete", "serviceaccount", "engine")
    lab.root.write("kubernetes/config", **config | {"service_account_jwt": token})
    yield request
    lab.root.write("kubernetes/config", **config)


def reviewer_without_its_right(lab):
    cluster = lab.keep(APIServer())
    for name in ("reviewer", "web"):
        cluster.kubectl("create", "serviceaccount", name)
    cluster.allow_reviews("reviewer", "default")
    config = {"kubernetes_host": cluster.url, "kubernetes_ca_cert": cluster.text("ca.crt")}
    lab.method("kubernetes", **config, token_reviewer_jwt=cluster.token("reviewer", "default", "--duration=100h"))
    assert eventually(lab.problems, "the end is near") == [
        "credential_expiring:auth/kubernetes/config/token_reviewer_jwt"
    ]
    config |= {"token_reviewer_jwt": cluster.token("reviewer", "default", "--duration=2000h")}
    lab.root.write("auth/kubernetes/config", **config)
    bounds = {"bound_service_account_names": "web", "bound_service_account_namespaces": "default"}
    lab.root.write("auth/kubernetes/role/web", **bounds)
    login = {"role": "web", "jwt": cluster.token("web", "default")}
    lab.root.login("auth/kubernetes/login", **login)
    cluster.kubectl("delete", "clusterrolebinding", "default-reviewer-reviews")
    yield "POST", "auth/kubernetes/login", login
    cluster.allow_reviews("reviewer", "default")


def changed_password_of_the_ldap_method(lab):
    directory = lab.keep(Directory())
    lab.method("ldap", url=directory.url, binddn=f"cn=vault,{ROOT}", bindpass="vault-pw", userdn=ROOT)
    set_bind_password(directory, "another")
    yield "POST", "auth/ldap/login/ann", {"password": "pa55"}
    lab.root.write("auth/ldap/config", bindpass="another")


def missing_entry(lab, field):
    directory = lab.keep(Directory())
    config = {
        "url": directory.url,
        "binddn": f"cn=vault,{ROOT}",
        "bindpass": "vault-pw",
        "userdn": ROOT,
        "groupdn": ROOT,
    }
    lab.method("ldap", **config | {field: f"ou=renamed,{ROOT}"})
    lab.root.write("auth/ldap/groups/staff", policies="staff")
    for _ in range(6):
        lab.root.answer("POST", "auth/ldap/login/vault", {"password": "vault-pw"})
    yield "POST", "auth/ldap/login/ann", {"password": "pa55"}
    lab.root.write("auth/ldap/config", **config)
    assert lab.root.login("auth/ldap/login/vault", password="vault-pw"), "the outage has locked nobody out"


def missing_users(lab):
    return missing_entry(lab, "userdn")


def missing_groups(lab):
    return missing_entry(lab, "groupdn")


def login_page_instead_of_keys(lab):
    issuer = lab.keep(Issuer(lab.folder))
    lab.method("jwt", jwks_url=issuer.url + "/keys")
    lab.root.write("auth/jwt/role/ci", role_type="jwt", user_claim="sub", bound_audiences="coffer")
    issuer.documents["/keys"] = "<html>Please log in</html>"
    yield "POST", "auth/jwt/login", {"role": "ci", "jwt": unknown_token(sub="job", aud="coffer")}
    issuer.documents.clear()


def failing_forge(lab):
    forge = lab.keep(Service(503))
    lab.method("github", organization="acme", organization_id=1, base_url=forge.url)
    yield "POST", "auth/github/login", {"token": "token"}
    forge.status = 401


def failing_sts(lab):
    sts = lab.keep(Service(503))
    lab.method("aws", "config/client", sts_endpoint=sts.url, sts_region="us-east-1")
    principal = "arn:aws:iam::123456789012:role/web"
    lab.root.write(
        "auth/aws/role/web", auth_type="iam", bound_iam_principal_arn=principal, resolve_aws_unique_ids=False
    )
    signature = (
        "AWS4-HMAC-SHA256 Credential=A/20270101/us-east-1/sts/aws4_request, SignedHeaders=host;x-amz-date, Signature=00"
    )
    parts = {
        "iam_request_url": "https://sts.amazonaws.com/",
        "iam_request_body": "Action=GetCallerIdentity&Version=2011-06-15",
        "iam_request_headers": json.dumps(
            {"Authorization": [signature], "X-Amz-Date": [time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())]}
        ),
    }
    login = {name: base64.b64encode(text.encode()).decode() for name, text in parts.items()}
    yield "POST", "auth/aws/login", login | {"role": "web", "iam_http_request_method": "POST"}
    sts.status = 403


def failing_google(lab):
    google = lab.keep(Service(503, lab.keep(Issuer(lab.folder)).key_set))
    lab.method("gcp", custom_endpoint={"api": google.url})
    lab.root.write("auth/gcp/role/web", type="gce", bound_projects="shop")
    claims = {"sub": "1", "aud": "vault/web", "iss": "https://accounts.google.com"}
    yield "POST", "auth/gcp/login", {"role": "web", "jwt": unknown_token(**claims)}
    google.status = 200


def failing_responder_that_no_client_has_met(lab):
    responder = lab.keep(Service(503))
    with open(ServerCertificate(lab.folder, ["127.0.0.1"], days=90).certificate) as file:
        lab.method("cert", "certs/web", certificate=file.read(), ocsp_enabled=True, ocsp_servers_override=responder.url)
    # The first hour begins whenever the mount's background work does.
    hours = itertools.count(3700, 3700)
    eventually(lambda: responder.requests or lab.clock.shift(next(hours)), "the hourly probe runs", every=10)
    yield None
    responder.status = 400


# The fault, the folder of its engine or method, the ID, and whether `make test` runs it.
FAULTS = [
    (read_only_database, "Engines/Database", "connection_failed:postgresql/lab", True),
    (stopped_database_of_a_static_role, "Engines/Database", "connection_failed:postgresql/lab", False),
    (role_without_its_group, "Engines/Database", "role_failing:postgresql/app", True),
    (role_that_is_no_longer_allowed, "Engines/Database", "role_failing:postgresql/app", False),
    (stopped_broker, "Engines/RabbitMQ", "connection_failed:rabbitmq/config", False),
    (changed_password_of_the_ldap_engine, "Engines/LDAP", "connection_failed:ldap/config", False),
    (failing_aws, "Engines/AWS", "connection_failed:aws/config", False),
    (deleted_account_of_the_kubernetes_engine, "Engines/Kubernetes", "connection_failed:kubernetes/config", False),
    (reviewer_without_its_right, "AuthMethods/Kubernetes", "connection_failed:auth/kubernetes/config", True),
    (changed_password_of_the_ldap_method, "AuthMethods/LDAP", "connection_failed:auth/ldap/config", True),
    (missing_users, "AuthMethods/LDAP", "connection_failed:auth/ldap/config", False),
    (missing_groups, "AuthMethods/LDAP", "connection_failed:auth/ldap/config", False),
    (login_page_instead_of_keys, "AuthMethods/JWT", "connection_failed:auth/jwt/config", True),
    (failing_forge, "AuthMethods/GitHub", "connection_failed:auth/github/config", False),
    (failing_sts, "AuthMethods/AWS", "connection_failed:auth/aws/config", False),
    (failing_google, "AuthMethods/GCP", "connection_failed:auth/gcp/config", False),
    (failing_responder_that_no_client_has_met, "AuthMethods/Cert", "probe_failed:auth/cert/ocsp:web", False),
]
ROWS = [
    pytest.param(fault, problem, id=fault.__name__, marks=[] if is_quick else pytest.mark.long)
    for fault, _, problem, is_quick in FAULTS
]


@pytest.mark.parametrize(("fault", "problem"), ROWS)
def test_a_fault_that_clients_meet_stops_the_heartbeat_until_it_is_repaired(servers, tmp_path, fault, problem):
    lab = Lab(servers, tmp_path)
    with contextlib.closing(fault(lab)) as steps:
        if request := next(steps):
            eventually(lambda: lab.root.answer(*request).status >= 400, "clients fail", every=0.5)

        def has_sent(*events):
            if request:
                lab.root.answer(*request)
            return lab.receiver.events(problem) == list(events)

        eventually(lambda: has_sent("begin"), lab.problems, every=0.5)
        assert lab.problems() == [problem]
        if request:
            heartbeats = lab.receiver.heartbeats
            lab.root.write("sys/problems/check")
            assert lab.receiver.heartbeats <= heartbeats + 1
        else:
            lab.receiver.await_heartbeat()
        next(steps, None)
    eventually(lambda: has_sent("begin", "end"), "the repair is noticed", every=0.5)
    lab.receiver.await_heartbeat()


def test_each_type_that_opens_connections_has_a_probe_and_a_row():
    registered = re.findall(r"import (\w+)(Engine|Method)$", next(SOURCES.rglob("Parts.swift")).read_text(), re.M)
    folders = [f"{'Engines' if kind == 'Engine' else 'AuthMethods'}/{name}" for name, kind in registered]
    connects = re.compile(
        r"context\.http\b|import (HTTPClient\w*|DirectoryAccess|KubernetesClient|\w*Socket\w*|Net\w*)\b"
    )
    sources = {
        each: "".join(file.read_text() for file in (SOURCES / "BuiltIn" / each).rglob("*.swift")) for each in folders
    }
    # PKI connects only to ACME clients, to validate their challenges.
    connecting = {folder for folder, text in sources.items() if connects.search(text)} - {"Engines/PKI"}
    assert connecting == {folder for folder, text in sources.items() if ": ProbedEngine" in text}
    # Only Microsoft's own hosts can be configured for Azure, so `AzureMethodTests` has its row.
    assert connecting - {"AuthMethods/Azure"} == {folder for _, folder, _, _ in FAULTS}


def test_mistakes_of_clients_are_no_problem_and_cause_few_probes(servers, tmp_path):
    lab = Lab(servers, tmp_path)
    forge = lab.keep(Service(401))
    lab.method("github", organization="acme", organization_id=1, base_url=forge.url)
    logins = 0

    def has_probed():
        nonlocal logins
        logins += 1
        assert lab.root.answer("POST", "auth/github/login", {"token": "wrong"}).status >= 400
        return forge.requests > logins

    eventually(has_probed, "a probe follows")
    for _ in range(50):
        has_probed()
    assert forge.requests <= logins + 2 and lab.problems() == []
    lab.receiver.await_heartbeat()


def test_a_database_that_is_down_gives_one_message_for_all_its_roles(servers, tmp_path):
    lab, engine = Lab(servers, tmp_path, "text"), engines.database(PostgreSQL)
    lab.engine(engine)
    for number in range(26):
        psql(engine.system, f"create role user{number} login")
        lab.root.write(
            f"postgresql/static-roles/{number}", db_name="lab", username=f"user{number}", rotation_period=600
        )
    engine.system.kill()
    lab.clock.shift(700)
    eventually(lambda: lab.receiver.messages and "rotation_failed:postgresql/" in str(lab.problems()), lab.problems)
    engine.system.start()
    eventually(lambda: len(lab.receiver.messages) > 1 and not lab.problems(), lab.problems)
    assert [text.partition(" on ")[0] for _, text in lab.receiver.messages] == [
        '[failure] connection_failed "postgresql/lab"',
        '[ended] connection_failed "postgresql/lab"',
    ]


def test_a_failing_role_can_be_accepted_and_ends_with_its_change(servers, tmp_path):
    lab, problem = Lab(servers, tmp_path), "role_failing:postgresql/app"
    request = next(role_without_its_group(lab))
    lab.root.write("postgresql/roles/never", db_name="lab", creation_statements="nonsense")
    lab.root.write("postgresql/config/lab", username_template="{{.RoleName}}")
    lab.root.write("postgresql/roles/taken", db_name="lab", creation_statements='create role "{{name}}"')
    lab.root.read("postgresql/creds/taken")

    def fail():
        for path in ("postgresql/creds/never", "postgresql/creds/taken", request[1]):
            assert lab.root.answer("GET", path).status == 500
        return lab.problems()

    eventually(fail, "the role is reported", every=0.5)
    assert fail() == [problem]
    lab.root.write("sys/problems/accept", id=problem, ttl="24h", reason="Nobody needs it")
    lab.receiver.await_heartbeat()
    (finding,) = (each for each in lab.root.read("sys/doctor?quick=true")["findings"] if each.get("id") == problem)
    assert finding["result"] == "info"
    lab.root.write("postgresql/roles/app", default_ttl="2h")
    assert lab.problems() == []


def test_a_real_success_ends_an_outage_at_once(servers, tmp_path):
    lab, engine = Lab(servers, tmp_path), engines.database(PostgreSQL)
    request = lab.engine(engine)
    engine.system.kill()
    lab.root.answer(*request)
    eventually(lambda: lab.receiver.messages, "the outage is sent")
    lab.server.stop()
    lab.server.start()
    engine.system.start()
    lab.root.request(*request)
    assert lab.problems() == []


def test_the_failures_of_two_outages_make_no_role_fail(servers, tmp_path):
    lab, engine = Lab(servers, tmp_path), engines.database(PostgreSQL)
    request = lab.engine(engine)
    engine.system.kill()
    for _ in range(2):
        lab.root.answer(*request)
    eventually(lab.problems, "the outage is listed")
    engine.system.start()
    lab.clock.shift(60)
    eventually(lambda: not lab.problems(), "a probe finds the repair")
    engine.system.kill()
    lab.root.answer(*request)
    assert "role_failing:postgresql/app" not in lab.problems()


@pytest.mark.parametrize(("age", "clock"), [("600", "ok"), ("0", "failed")])
def test_an_old_date_of_an_issuer_is_no_outage(servers, tmp_path, monkeypatch, age, clock):
    def send_response(handler, status):
        handler.send_response_only(status)
        handler.send_header("Date", handler.date_time_string(time.time() - 600))
        handler.send_header("Age", age)

    monkeypatch.setattr(Service.Handler, "send_response", send_response)
    lab = Lab(servers, tmp_path)
    cache = lab.keep(Service(200, lab.keep(Issuer(lab.folder)).key_set))
    lab.method("jwt", jwks_url=cache.url)
    cache.status = 503
    lab.root.write("auth/jwt/config/check")
    eventually(lab.problems, "the outage is listed")
    cache.status = 200
    findings = lab.root.write("auth/jwt/config/check")["findings"]
    assert [each["result"] for each in findings if each["name"] == "clock"] == [clock]
    eventually(lambda: not lab.problems(), "the outage ends")
