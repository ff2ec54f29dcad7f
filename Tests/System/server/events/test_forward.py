"""`coffer events forward`, with a receiver on loopback."""

import base64
import hashlib
import hmac
import json
import os
import queue
import re
import shlex
import subprocess
import time

import pytest

from harness.client import Client
from harness.faults import Clock
from harness.http_mock import MockHandler, MockServer
from harness.paths import ROOT
from harness.people import person
from harness.waiting import HANG_LIMIT, eventually

pytestmark = pytest.mark.independent

PAGE = (ROOT / "docs/operate/events.md").read_text()
GAP = "forward/gap"


class Receiver(MockServer):
    """Responds with the statuses in `statuses`, and then with 204."""

    def __init__(self):
        self.requests, self.statuses = queue.Queue(), []
        receiver = self

        class Handler(MockHandler):
            def do_POST(self):
                body = self.read_body()
                status = receiver.statuses.pop(0) if receiver.statuses else 204
                # After the response, the thread of the next request could overtake this one.
                receiver.requests.put((self.headers, body))
                self.reply(status)

        super().__init__(Handler)
        self.url += "/secret-path"

    def request(self):
        return self.requests.get(timeout=HANG_LIMIT)

    def event(self):
        return json.loads(self.request()[1])


@pytest.fixture
def receiver():
    with Receiver() as started:
        yield started


@pytest.fixture
def forward(servers, binary, receiver, tmp_path):
    def start(server, *words, token=None, **variables):
        environment = {"VAULT_ADDR": server.url, "VAULT_TOKEN": token or server.root, "URL": receiver.url, **variables}
        process = servers.enter_context(
            subprocess.Popen(
                [os.path.abspath(binary), "events", "forward", "-url=$URL", *words],
                env=environment,
                cwd=tmp_path,
                stderr=subprocess.PIPE,
                text=True,
            )
        )
        servers.callback(process.kill)
        return process

    return start


@pytest.fixture
def dev(servers):
    server = servers.start(dev=True)
    return Client(server, server.root)


def stop(process):
    """The log."""
    process.terminate()
    log = process.communicate(timeout=HANG_LIMIT)[1]
    assert process.returncode == 0, log
    return log


def test_chosen_events_are_signed_and_repeated_and_contain_no_values(dev, forward, receiver):
    key = os.urandom(24)
    process = forward(
        dev.server,
        "-signing-key=$KEY",
        "-url-header=Authorization=$AUTH",
        "kv-v2/data-write",
        "kv-v2/destroy",
        KEY="whsec_" + base64.b64encode(key).decode(),
        AUTH="Bearer abc",
    )
    assert receiver.event()["metadata"]["reason"] == "the forwarder has started"
    receiver.statuses = [503]
    dev.write("secret/data/shop", data={"password": "hunter2"})
    dev.write("secret/delete/shop", versions=[1])
    dev.write("secret/destroy/shop", versions=[1])
    requests = [receiver.request() for _ in range(3)]
    for headers, body in requests:
        signed = f"{headers['webhook-id']}.{headers['webhook-timestamp']}.".encode() + body
        assert (
            headers["webhook-signature"] == "v1," + base64.b64encode(hmac.digest(key, signed, hashlib.sha256)).decode()
        )
        assert (headers["Authorization"], headers["X-Vault-Token"], headers["webhook-id"]) == (
            "Bearer abc",
            None,
            json.loads(body)["id"],
        )
        assert b"hunter2" not in body and b"password" not in body
    assert requests[0][1] == requests[1][1]
    assert [json.loads(body)["message"] for _, body in requests[1:]] == [
        "kv-v2/data-write: secret/data/shop",
        "kv-v2/destroy: secret/data/shop",
    ]
    log = stop(process)
    assert "status 503" in log and "secret-path" not in log


def test_a_refused_event_and_a_restart_of_the_server_are_gaps(servers, forward, receiver):
    server = servers.start()
    root = Client(server, server.root)
    root.write("sys/mounts/kv", type="kv")
    forward(server, "kv*")
    assert receiver.event()["type"] == GAP
    receiver.statuses = [400]
    root.write("kv/refused", a="b")
    assert receiver.event()["path"] == "kv/refused"
    gap = receiver.event()
    assert (gap["type"], gap["metadata"]["lost"], gap["metadata"]["reason"]) == (
        GAP,
        "1",
        "the receiver responded with status 400",
    )
    server.kill()
    server.start()
    gap = receiver.event()["metadata"]
    assert gap["reason"].startswith("the subscription was interrupted") and "" < gap["from"] < gap["until"]
    root.write("kv/later", a="b")
    assert receiver.event()["path"] == "kv/later"


def test_the_token_is_renewed(dev, forward, receiver):
    dev.write("sys/policies/acl/changes", policy='path "secret/data/*" { capabilities = ["read", "list"] }')
    holder = dev.login("auth/token/create", policies=["changes"], period="20s")
    first = holder.read("auth/token/lookup-self")["expire_time"]
    forward(dev.server, "kv*", token=holder.token)
    eventually(lambda: holder.read("auth/token/lookup-self")["expire_time"] > first, "the token is renewed")


@pytest.mark.long
def test_a_subscription_outlasts_the_ttl_of_its_token(dev, forward, receiver):
    dev.write("sys/policies/acl/changes", policy='path "secret/data/*" { capabilities = ["read", "list"] }')
    forward(dev.server, "kv*", token=dev.login("auth/token/create", policies=["changes"], period="10s").token)
    assert receiver.event()["type"] == GAP
    time.sleep(65)
    dev.write("secret/data/shop", data={"a": "b"})
    assert receiver.event()["type"] == "kv-v2/data-write"


def example(name):
    """The flags and types of a command of the page, without its URL."""
    command = re.search(rf"^\$ coffer events forward (-url=@{name}\.url .*?[^\\])$", PAGE, re.S | re.M)[1]
    return shlex.split(command.replace("\\\n", " "))[1:]


@pytest.mark.logs("a scheduled snapshot failed")
def test_the_examples_report_all_four_problems(servers, forward, receiver, tmp_path):
    server = servers.prepare()
    clock = Clock(server)
    server.start()
    root = Client(server, server.root)
    root.write("sys/policies/acl/notifications", policy=re.search(r"```hcl\n(.*?)```", PAGE, re.S)[1])
    token = root.login("auth/token/create", policies=["notifications"]).token
    (tmp_path / "ntfy.token").write_text("Bearer abc\n")
    for name in ("slack", "ntfy"):
        forward(server, *example(name), token=token)

    def messages(count):
        """Each message arrives once from each example."""
        found = {"application/json": [], "text/plain": []}
        for headers, body in (receiver.request() for _ in range(2 * count)):
            kind = headers["Content-Type"]
            found[kind].append(json.loads(body)["text"] if kind == "application/json" else body.decode())
        return [sorted(re.sub(r"\d{4}-[\d:.T-]+Z", "TIME", text) for text in texts) for texts in found.values()]

    assert messages(1) == [["Events before TIME may be missing: the forwarder has started"]] * 2
    root.write("sys/mounts/secret", type="kv-v2")
    root.write("secret/data/shop", data={"a": "b"})
    root.write("secret/metadata/shop", custom_metadata={"owner": "<!channel>", "rotation_interval": "1s"})
    root.write("sys/mounts/pki", type="pki")
    root.write(
        "pki/root/generate/internal",
        common_name="old",
        issuer_name="old",
        key_type="ec",
        ttl="1h",
        not_before_duration="48h",
    )
    (tmp_path / "file").touch()
    root.write(
        "sys/storage/raft/snapshot-auto/config/nightly",
        interval="24h",
        storage_type="local",
        local_max_space=1 << 30,
        path_prefix=str(tmp_path / "file" / "folder"),
    )
    Client(server).login(
        "sys/emergency-login", code=root.write("sys/emergency-access/oncall", policies=["notifications"])["code"]
    )
    # After a step of the clock, the server counts at once instead of within a minute.
    clock.shift(30)
    slack, ntfy = messages(4)
    assert ntfy == [
        "The emergency access oncall was used from 127.0.0.1",
        "The issuer old needs a successor before TIME: coffer read pki/issuers/expiring",
        "The secret secret/metadata/shop (owner: <!channel>) has been overdue for rotation since TIME",
        "The snapshot nightly has failed: coffer read sys/storage/raft/snapshot-auto/status/nightly",
    ]
    assert slack == [text.replace("<", "&lt;").replace(">", "&gt;") for text in ntfy]
    Client(server, token).is_refused("GET", "secret/data/shop")


def test_wrong_settings_end_the_command(dev, forward, receiver):
    for words, error in [
        (["-url=ftp://127.0.0.1/"], "-url needs a URL"),
        (["-url=$ABSENT"], "$ABSENT is empty"),
        (["-template={{ .message"], "Invalid -template"),
        (["-template={{ .mesage | toJson }}"], "mesage"),
        (['-template={"text": "{{ .message }}"}'], "pass texts to toJson"),
        (["-signing-key=0123456789abcdef"], "needs @FILE or $NAME"),
        (["-signing-key=$SHORT"], "at least 16 bytes"),
        (["-url-header=webhook-id=1"], "cannot set webhook-id"),
        (["-token-file=token"], "need -role"),
        (["-filter=("], "invalid filter"),
    ]:
        process = forward(dev.server, *words, "kv*", SHORT="abc")
        assert error in process.communicate(timeout=HANG_LIMIT)[1] and process.returncode != 0
    assert "Code: 403" in forward(dev.server, "kv*", token="wrong").communicate(timeout=HANG_LIMIT)[1]
    assert receiver.requests.empty()


def test_a_chat_learns_who_asks_for_what_in_a_namespace(dev, forward, receiver):
    dev.write("sys/auth/userpass", type="userpass")
    ann, bob = person(dev, "ann"), person(dev, "bob")
    dev.write("sys/namespaces/team")
    dev.write("team/identity/group", name="all", member_entity_ids=[ann.entity, bob.entity])
    dev.write("team/sys/access/roles/db", policies="db", requester_groups="all", approver_groups="all")
    forward(dev.server, "-namespaces=*", "-link-address=https://coffer.example.com/", "control-group/*")
    assert receiver.event()["type"] == GAP
    accessor = ann.request("POST", "team/sys/access/request/db", {"reason": "<!all> 42"})["wrap_info"]["accessor"]
    assert receiver.event()["message"] == (
        'ann asks for the access db in team/ for 1h: "\u2039!all\u203a 42". '
        f"Approve or deny: https://coffer.example.com/ui/approvals/{accessor}?namespace=team"
    )
    bob.write("team/sys/control-group/deny", accessor=accessor, reason="solved")
    assert receiver.event()["message"].endswith('was denied by bob: "solved"')
