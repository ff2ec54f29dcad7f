"""No client takes a request that waits for approval for a result."""

import json
import re
import time

import pytest

from harness.client import Client
from harness.people import controlled_rule, open_requests, person
from harness.waiting import HANG_LIMIT, eventually

PATHS = ("secret/data/*", "sys/policies/acl/*", "auth/token/create", "team/kv/*", "sys/monitor")


@pytest.fixture(scope="module")
def bob(root):
    root.write("sys/namespaces/team")
    root.write("team/sys/mounts/kv", type="kv")
    listing = 'path "sys/policies/acl" { capabilities = ["list"] }'
    listing += '\npath "secret/data/open" { capabilities = ["read"] }'
    root.write("sys/policies/acl/guarded", policy="".join(map(controlled_rule, PATHS)) + listing)
    client = person(root, "bob")
    root.write("identity/group", name="approvers", member_entity_ids=[client.entity])
    return client


@pytest.fixture(scope="module")
def requester(root, bob):
    client = person(root, "ann", "guarded")
    root.write("identity/group", name="on-call", member_entity_ids=[client.entity])
    return client


@pytest.fixture
def ann(root, requester):
    """She has no open request."""
    root.write("secret/data/x", data={"v": "first"})
    for accessor in open_requests(requester):
        requester.write("sys/control-group/deny", accessor=accessor)
    return requester


@pytest.mark.parametrize(
    "command",
    [
        "kv put secret/x v=second",
        "kv patch secret/x v=second",
        "kv patch -method=rw secret/x v=second",
        "kv get -field=v secret/x",
        "kv delete secret/x",
        "read -format=raw secret/data/x",
        "policy write -wrap-ttl=1m new new.hcl",
        "token create -field=token",
        "config apply",
        "monitor",
    ],
)
def test_a_command_prints_the_accessor_and_the_next_step(root, ann, terminal, command):
    terminal.put("new.hcl", 'path "a" { capabilities = ["read"] }')
    done = terminal.run(*command.split(), who=ann, status=2)
    (accessor,) = open_requests(ann)
    assert done.stdout == ""
    assert f"approval approve {accessor}" in done.stderr and " unwrap\n" in done.stderr
    assert root.read("secret/data/x")["data"] == {"v": "first"}


@pytest.mark.parametrize("place", [["team/kv/x"], ["-namespace=team", "kv/x"]])
def test_the_printed_steps_work_in_a_namespace(root, ann, bob, terminal, place):
    steps = terminal.run("kv", "put", *place, f"v={len(place)}", who=ann, status=2).stderr
    assert "?namespace=team\n" in steps
    terminal.run(*re.search("approval approve .*", steps)[0].split(), who=bob)
    terminal.run("unwrap", VAULT_TOKEN=re.search(r"VAULT_TOKEN=(\S+) \S+ unwrap\n", steps)[1])
    assert root.read("team/kv/x") == {"v": str(len(place))}


def test_a_field_cannot_turn_the_text_of_the_approver_around(ann, bob, terminal):
    held = ann.request("POST", "secret/data/x", {"data": {"left\N{RIGHT-TO-LEFT OVERRIDE}right": "a"}})["wrap_info"]
    assert "left right" in terminal.run("approval", "show", held["accessor"], who=bob).stdout


def test_rewrapping_is_no_held_request(terminal):
    token = terminal.run("write", "-field=wrapping_token", "sys/wrapping/wrap", "a=b").stdout
    assert terminal.run("write", "-field=wrapping_token", "sys/wrapping/rewrap", f"token={token}").stdout != token


def test_a_waiting_requester_learns_of_a_denial(root, ann, bob, terminal):
    root.write("sys/access/roles/admin", policies="admin", requester_groups="on-call", approver_groups="approvers")
    assert "-reason" in terminal.run("access", "request", "admin", who=ann, status=1).stderr
    waiting = terminal.start("access", "request", "admin", "-reason=curious", "-ttl=5m", "-wait", who=ann)
    (accessor,) = eventually(lambda: open_requests(bob), "the request arrives")
    assert re.search(r"access admin for 5m +curious +pending", terminal.run("approval", "list", who=bob).stdout)
    terminal.run("approval", "approve", accessor, who=ann, status=2)
    terminal.run("approval", "deny", "-reason=not today", accessor, who=bob)
    output, errors = waiting.communicate(timeout=HANG_LIMIT)
    assert (waiting.returncode, output) == (2, "")
    assert "denied by bob: not today" in errors


def test_files_declare_a_role_without_approvers(root, ann, terminal):
    role = 'access_role "Lab" {\n policies = ["lab"]\n requester_groups = ["on-call"]\n approvals = 0\n}\n'
    terminal.put("main.hcl", role + 'control_group_config { max_ttl = "2h" }')
    root.write("sys/policies/acl/files", policy=terminal.run("config", "apply", "-output-policy").stdout)
    terminal.run("config", "apply", who=root.login("auth/token/create", policies=["files"]))
    assert terminal.run("config", "plan").stdout == "No changes.\n"
    assert root.read("sys/config/control-group") == {"max_ttl": 7200}
    token = terminal.run("access", "request", "lab", "-reason=alone", "-wait", "-field=token", who=ann).stdout
    assert "lab" in Client(root.server, token).read("auth/token/lookup-self")["policies"]


def test_policy_commands_have_a_third_result(root, ann, terminal):
    explained = terminal.run("policy", "explain", "-policy=guarded", "read", "secret/data/x").stdout
    assert explained.startswith("Needs approval: ") and "second: 1 from approvers" in explained
    case = {"policies": ["guarded"], "operation": "read", "path": "secret/data/x"}
    terminal.put("cases.json", json.dumps({"cases": [case | {"expect": e} for e in ("approval", "allow", "deny")]}))
    checks = json.loads(terminal.run("policy", "test", "-server", "-format=json", "cases.json", status=2).stdout)
    assert [check["ok"] for check in checks["checks"]] == [True, False, False]

    root.write("sys/policies/acl/plain", policy='path "secret/data/*" { capabilities = ["read"] }')
    root.write("sys/audit/file", type="file", options={"file_path": str(terminal.folder / "audit.log")})
    for client in (ann, root.login("auth/token/create", policies=["plain"])):
        client.request("GET", "secret/data/x")
    assert len(open_requests(ann)) == 1
    root.request("DELETE", "sys/audit/file")
    terminal.put("new", controlled_rule("secret/data/*"))
    report = terminal.run("policy", "simulate", "-audit=audit.log", "-server", "-policy=plain=new", status=2).stdout
    assert "0 now denied, 0 now allowed, 1 now need approval, 0 not evaluated" in report


def test_the_agent_asks_once_and_writes_the_approved_secret(root, ann, bob, terminal):
    root.write("sys/audit/agent", type="file", options={"file_path": str(terminal.folder / "audit.log")})
    impatient = {"vault": {"retry": {"num_retries": 1}}, "template_config": {"exit_on_retry_failure": True}}
    agent = terminal.agent(ann, {"file": "secret/x"}, exit_after_auth=True, **impatient)
    eventually(lambda: terminal.text("audit.log").count("sys/wrapping/unwrap") >= 4, "the agent tries again")
    root.request("DELETE", "sys/audit/agent")
    (accessor,) = open_requests(bob)
    assert accessor in terminal.text("agent.log") and "hvs." not in terminal.text("agent.log")
    assert terminal.text("file") is None
    bob.write("sys/control-group/authorize", accessor=accessor)
    assert (agent.wait(HANG_LIMIT), terminal.text("file")) == (0, "first")


def test_the_agent_follows_its_other_secrets_after_an_approval(root, ann, bob, terminal):
    root.write("secret/data/open", data={"v": "0"})
    terminal.agent(ann, {"file": "secret/x", "open": "secret/open"})
    (accessor,) = eventually(lambda: open_requests(bob), "the agent asks")
    bob.write("sys/control-group/authorize", accessor=accessor)
    eventually(lambda: terminal.text("file"), "the agent has the approved secret")
    # It collects the paths of a new stream for half a second, and the old stream still brings one event.
    time.sleep(1)
    for value in "123":
        root.write("secret/data/open", data={"v": value})
        eventually(lambda value=value: terminal.text("open") == value, "the change arrives")


def test_a_watch_asks_once_for_generated_values(root, bob, terminal):
    rules = 'path "*" { capabilities = ["create", "read", "update", "list", "sudo"] }\n'
    root.write("sys/policies/acl/watch", policy=rules + controlled_rule("secret/data/wiki/*", '"create", "update"'))
    watcher = person(root, "watcher", "watch")
    files = 'auth_method "kubernetes" { type = "kubernetes" }\napp_defaults { kv_mount = "secret" }\n'
    terminal.put("main.hcl", files + 'app "wiki" {\n generate "key" {}\n}\n')
    terminal.start("config", "apply", "-watch", "-interval=1s", who=watcher)
    accessor, *_ = eventually(lambda: open_requests(watcher), "the watch asks")
    bob.write("sys/control-group/authorize", accessor=accessor)
    eventually(lambda: root.answer("GET", "secret/data/wiki/config").status == 200, "the watch uses the approval")
    assert open_requests(watcher) == []


def test_the_agent_does_not_ask_again_after_a_denial(ann, bob, terminal):
    terminal.agent(ann, {"file": "secret/x"})
    (accessor,) = eventually(lambda: open_requests(bob), "the agent asks")
    bob.write("sys/control-group/deny", accessor=accessor, reason="not today")
    eventually(lambda: terminal.text("agent.log").count("not today") >= 2, "the agent tries again")
    assert (open_requests(bob), terminal.text("file")) == ([], None)


def test_the_proxy_does_not_repeat_an_approved_response(ann, bob, terminal):
    proxy = terminal.proxy(ann)

    def ask():
        return proxy.request("POST", "/v1/auth/token/create", {"ttl": "1h"}).json["wrap_info"]

    held = ask()
    bob.write("sys/control-group/authorize", accessor=held["accessor"])
    answers = [proxy.request("POST", "/v1/sys/wrapping/unwrap", {"token": held["token"]}) for _ in range(2)]
    assert [answer.status for answer in answers] == [200, 400]
    assert ask()["accessor"] != held["accessor"]
