"""A flag or field that protects is enforced in every mode, or else refused."""

import base64
import json

import pytest

from harness.http_mock import MockHandler, MockServer

MISMATCH = "check-and-set parameter did not match the current version"


@pytest.fixture(scope="module")
def root(root):
    root.write("sys/mounts/plain", type="kv")
    root.write("sys/mounts/ssh", type="ssh")
    root.write("ssh/config/ca", key_type="ed25519")
    return root


def holder(root, name, path, *capabilities):
    root.write(f"sys/policies/acl/{name}", policy=f'path "{path}" {{ capabilities = {json.dumps(capabilities)} }}')
    return root.login("auth/token/create", policies=[name])


def warnings(client, path, status, /, **fields):
    """Those of the header and of the body, as one text."""
    answer = client.answer("POST", path, fields)
    assert answer.status == status, answer
    return " ".join([answer.headers.get("x-coffer-warning", ""), *((answer.json or {}).get("warnings") or [])]).strip()


def test_cas_on_version_1_only_creates(root, terminal):
    assert "not atomic" in terminal.run("kv", "put", "-cas=0", "plain/db", "v=first").stderr
    assert MISMATCH in terminal.run("kv", "put", "-cas=0", "plain/db", "v=second", status=2).stderr
    terminal.run("kv", "put", "-cas=0", "-wrap-ttl=1m", "plain/db", "v=second", status=2)
    assert "not supported" in terminal.run("kv", "put", "-cas=1", "plain/db", "v=second", status=1).stderr
    blind = holder(root, "blind", "plain/*", "create", "update")
    assert "permission denied" in terminal.run("kv", "put", "-cas=0", "plain/db", "v=b", who=blind, status=2).stderr
    assert root.read("plain/db") == {"v": "first"}
    assert '"read"' in terminal.run("kv", "put", "-cas=0", "-output-policy", "plain/db", "v=second").stdout
    assert terminal.run("kv", "put", "-cas=-1", "plain/db", "v=last").stderr == ""


def test_patch_keeps_cas_without_the_capability_patch(root, terminal):
    for value in ("one", "two"):
        root.write("secret/data/patched", data={"v": value})
    writer = holder(root, "writer", "secret/data/*", "read", "update")
    assert MISMATCH in terminal.run("kv", "patch", "-cas=1", "secret/patched", "v=old", who=writer, status=2).stderr
    terminal.run("kv", "patch", "-cas=2", "secret/patched", "v=three", who=writer)
    assert root.read("secret/data/patched")["metadata"]["version"] == 3


def test_rollback_accepts_a_version_whose_deletion_is_only_planned(root, terminal):
    root.write("secret/metadata/aging", delete_version_after="720h")
    for value in ("good", "bad"):
        root.write("secret/data/aging", data={"v": value})
    terminal.run("kv", "rollback", "-version=1", "secret/aging")
    assert root.read("secret/data/aging")["data"] == {"v": "good"}
    for area, fate in (("delete", "deleted"), ("destroy", "destroyed")):
        root.write(f"secret/{area}/aging", versions=[2])
        assert f"has been {fate}" in terminal.run("kv", "rollback", "-version=2", "secret/aging", status=2).stderr


def test_move_from_version_1_keeps_a_source_that_has_changed(root, terminal):
    class Interfering(MockHandler):
        def relay_all(self):
            if self.command == "PUT":
                root.write("plain/busy", v="newer")
            self.relay(root.server.url)

        do_GET = do_PUT = do_DELETE = relay_all

    root.write("plain/busy", v="older")
    with MockServer(Interfering) as proxy:
        done = terminal.run("kv", "mv", "plain/busy", "secret/busy", VAULT_ADDR=proxy.url, status=2)
    assert "has changed since" in done.stderr and root.read("plain/busy") == {"v": "newer"}
    terminal.run("kv", "mv", "-force", "plain/busy", "secret/busy")
    assert root.answer("GET", "plain/busy").status == 404


def test_a_move_to_another_spelling_of_the_same_path_destroys_nothing(root, terminal):
    root.write("plain/same/db", v="1")
    for paths in (("same/db", "same//db"), ("same/./db", "same/db"), ("same/", "/same/")):
        done = terminal.run("kv", "mv", "-force", *(f"plain/{path}" for path in paths), status=1)
        assert "cannot be copied to itself" in done.stderr and root.read("plain/same/db") == {"v": "1"}


def test_field_does_not_swallow_data_or_flags(root, terminal):
    for words in (["write", "plain/f", "a=1", "-field", "b=2"], ["kv", "put", "-field", "-cas=0", "plain/f", "a=1"]):
        assert "flag needs an argument: -field" in terminal.run(*words, status=1).stderr
    assert root.answer("GET", "plain/f").status == 404
    root.write("plain/f", **{"b=2": "odd"})
    assert terminal.run("read", "plain/f", "-field=b=2").stdout == "odd"
    assert terminal.run("read", "-field", "b=2", "plain/f").stdout == "odd"


@pytest.mark.parametrize(
    ("line", "status", "warning"),
    [
        ("kv cp secret/guarded plain/unguarded", 0, "lacks these: cas_required"),
        ("token create -orphan -role=child", 2, "no_parent has no effect"),
        ("secrets enable -path=old -options=max_versions=3 kv", 2, "max_versions has no effect"),
        ("auth tune -options=max_lease_ttl=1h userpass", 2, "max_lease_ttl has no effect"),
    ],
)
def test_commands_name_a_protection_that_would_be_lost(root, terminal, line, status, warning):
    root.write("auth/token/roles/child", orphan=False)
    root.write("secret/metadata/guarded", cas_required=True)
    root.answer("POST", "secret/data/guarded", {"data": {"v": "1"}, "options": {"cas": 0}})
    assert warning in terminal.run(*line.split(), status=status).stderr


def test_a_wrapped_login_prints_nothing_with_no_print(root, terminal):
    root.write("auth/userpass/users/quiet", password="word")
    words = ["-method=userpass", "-no-print", "-wrap-ttl=1m", "username=quiet", "password=word"]
    done = terminal.run("login", *words, HOME=str(terminal.folder))
    assert done.stdout == "" and "no token was stored" in done.stderr


@pytest.mark.parametrize("lists", [{}, {"disallowed_policies": "other"}, {"allowed_policies": "default,bare"}], ids=str)
def test_no_token_of_a_role_without_the_default_policy_has_it(root, lists):
    root.request("DELETE", "auth/token/roles/bare")
    assert warnings(root, "auth/token/roles/bare", 204, token_no_default_policy=True, **lists) == ""
    maker = holder(root, "bare", "auth/token/create/bare", "update")
    for policies in ([], ["bare"], ["bare", "default"]):
        assert maker.request("POST", "auth/token/create/bare", {"policies": policies})["auth"]["policies"] == ["bare"]


def test_a_token_gets_what_was_asked_for_or_is_refused(root):
    root.write("auth/token/roles/lasting", token_type="service", token_period="1h", orphan=True)
    root.is_refused("POST", "auth/token/create/lasting", {"type": "batch"}, 400, "token_type=service")
    assert warnings(root, "auth/token/create/lasting", 200, no_parent=True) == ""
    for path, fields in (("create/lasting", {}), ("create", {"period": "1h"})):
        auth = root.request("POST", f"auth/token/{path}", {"ttl": "1m", **fields})["auth"]
        renewed = root.request("POST", "auth/token/renew", {"token": auth["client_token"]})["auth"]
        assert (auth["lease_duration"], renewed["lease_duration"]) == (60, 3600)


def test_one_time_passwords_have_the_ttl_of_their_role(root):
    role = {"key_type": "otp", "default_user": "ann", "cidr_list": "127.0.0.0/8"}
    for limits, seconds in (({"ttl": "1m"}, 60), ({"max_ttl": "2m"}, 120), ({"ttl": "1h", "max_ttl": "3m"}, 180)):
        root.write("ssh/roles/brief", **role, **limits)
        assert root.request("POST", "ssh/creds/brief", {"ip": "127.0.0.1"})["lease_duration"] == seconds
    assert root.read("ssh/roles/brief").items() >= {"ttl": 3600, "max_ttl": 180}.items()


def test_ssh_with_a_password_trusts_only_signed_hosts(root, terminal):
    root.write("ssh/roles/otp", key_type="otp", default_user="ann", cidr_list="127.0.0.0/8")
    terminal.put("ssh", '#!/bin/sh\necho "$@"\n/bin/cat "${2#UserKnownHostsFile=}"\n')
    (terminal.folder / "ssh").chmod(0o700)
    flags = ["-mode=otp", "-role=otp", "-host-key-mount-point=ssh", f"-ssh-executable={terminal.folder}/ssh"]
    shown = terminal.run("ssh", *flags, "ann@127.0.0.1", TMPDIR=str(terminal.folder)).stdout
    assert "StrictHostKeyChecking=yes" in shown and "@cert-authority * ssh-ed25519" in shown


def test_commas_give_several_principals_only_if_the_role_allows_them(root, terminal):
    policy = 'path "ssh/*" { capabilities = ["update"] }'
    root.write("sys/policies/acl/signing", policy=policy)
    root.write("auth/userpass/users/ann", password="word", token_policies="signing")
    ann = root.login("auth/userpass/login/ann", password="word")
    entity = "identity/entity/id/" + ann.read("auth/token/lookup-self")["entity_id"]
    template = "{{identity.entity.metadata.logins}}"
    role = {"key_type": "ca", "allow_user_certificates": True, "allow_empty_principals": True}
    role |= {"allowed_users": template, "allowed_users_template": True}
    role |= {"default_user": template, "default_user_template": True}
    root.write("ssh/roles/one", **role)
    root.write("ssh/roles/several", **role, allow_commas_in_identity_templates=True)

    def issue(role, logins, **fields):
        root.write(entity, metadata={"logins": logins})
        return ann.answer("POST", f"ssh/issue/{role}", {"key_type": "ed25519", **fields})

    answer = issue("several", "ann, backup")
    assert answer.status == 200, answer
    assert b"\0\0\0\3ann\0\0\0\6backup" in base64.b64decode(answer.json["data"]["signed_key"].split()[1])
    assert issue("several", "ann,backup", valid_principals="backup").status == 200
    assert issue("several", "ann,backup", valid_principals="root").status == 400
    assert [issue("several", logins).status for logins in ("ann,*", ",", "ann,a b")] == [400] * 3
    assert issue("one", "ann,backup").status == 400


@pytest.mark.logs("failed to move a mount")
def test_a_failed_move_prints_its_cause(root, terminal):
    class Broker(MockHandler):
        def respond(self):
            self.read_body()
            self.reply({"GET": 404, "PUT": 204, "DELETE": 500}[self.command])

        do_GET = do_PUT = do_DELETE = respond

    with MockServer(Broker) as broker:
        root.write("sys/mounts/queue", type="rabbitmq")
        login = {"username": "admin", "password": "word", "verify_connection": False}
        root.write("queue/config/connection", connection_uri=broker.url, **login)
        root.write("queue/roles/r", tags="monitoring")
        lease = root.request("GET", "queue/creds/r")["lease_id"]
        assert lease in terminal.run("secrets", "move", "queue", "moved", status=2).stderr
        root.write("sys/leases/revoke-force/queue")


@pytest.mark.parametrize("flag", ["-namespace=shop", "-auth-mounts=kubernetes", "-strict-logins"])
def test_the_manifests_of_the_injector_warn_of_the_flags_of_the_operator(terminal, flag):
    done = terminal.run("kubernetes", "manifests", "-injector", "-serve=vso", flag)
    assert f"{flag.split('=')[0]} has no effect" in done.stderr


def test_exec_heeds_or_warns_of_its_flags(root, terminal):
    root.write("secret/data/job", data={"v": "1"})
    program = ["-env=V=secret/job#v", "--", "/bin/echo", "ran"]
    done = terminal.run("exec", "-role=narrow", *program)
    assert done.stdout == "ran\n" and "-role has no effect" in done.stderr
    for flag in ("-output-policy", "-output-curl-string"):
        done = terminal.run("exec", flag, *program)
        assert done.stdout == "" and "has not started" in done.stderr
