"""Pages follow the server's state, or say how old they are."""

import time

from harness.client import Client

from . import contents, kubernetes_cluster
from .site import UNSEAL_KEYS
from .test_cluster import RAFT, launch
from .test_keyboard import ENTER

REQUESTS = "return performance.getEntriesByType('resource').map(({name}) => name).filter(name => name.includes('/v1/'))"


def test_health_shows_a_sealed_node_and_keeps_order_and_focus(site, person):
    nodes = [launch(site.servers.prepare(seal=UNSEAL_KEYS, node=name), 501) for name in ("one", "two", "three")]
    keys = Client(nodes[0]).request("PUT", "sys/init", {"secret_shares": 1, "secret_threshold": 1})
    root = Client(nodes[0], keys["root_token"])
    for node in nodes:
        if node is not nodes[0]:
            Client(node).request("PUT", RAFT + "join", {"leader_api_addr": nodes[0].url})
        Client(node).request("PUT", "sys/unseal", {"key": keys["keys"][0]})
        nodes[0].await_health(time.monotonic(), 60, {200})

    def state():
        return root.read(RAFT + "autopilot/state")

    def rows():
        cells = (
            "[...document.querySelectorAll('tbody tr')].map(row => [row.cells[0].innerText, row.cells[2].innerText])"
        )
        return person.run("return " + cells)

    person.wait("a node does not vote", lambda: len(state()["voters"]) == 3 and state()["healthy"])
    person.address = site.address_of(nodes[0])
    person.log_in(root.token, to="/ui/operations/health")
    person.press("Node")
    person.keys(ENTER)
    assert rows() == [["two", "healthy"], ["three", "healthy"], ["one", "healthy"]]
    nodes[2].kill()
    launch(nodes[2], 503)
    person.wait("it is not sealed", lambda: state()["servers"]["three"].get("condition") == "sealed")
    person.let_pass(minutes=0.25)
    assert rows() == [["two", "healthy"], ["three", "sealed"], ["one", "healthy"]]
    assert person.focus == "Node ↓" and "The node three is sealed" in person.text

    with person.cut_off("sys/ha-status"):
        person.let_pass(minutes=2)
        assert "The present state is unknown" in person.text and "Read 2 minutes ago" in person.text
        assert "healthy" not in person.text
    person.let_pass(minutes=0.25)
    assert "healthy" in person.text and "Read just now" in person.text


def test_pages_follow_the_server_without_reading_a_secret(site, person, tmp_path):
    server = site.servers.start()
    root, person.address = Client(server, server.root), site.address_of(server)
    root.write("sys/mounts/secret", type="kv-v2")
    root.write("secret/data/db", data={"password": "s3cret"})
    person.log_in(root.token, to="/ui/operations/health")
    person.run("performance.setResourceTimingBufferSize(5000)")
    person.press("Accept")
    person.fill("Reason", "half a thou")
    root.write("sys/audit/file", type="file", options={"file_path": str(tmp_path / "audit.log")})
    person.let_pass(minutes=2)
    assert person.run("return document.activeElement.value") == "half a thou" and "Read 2 minutes ago" in person.text
    person.confirm("Cancel")
    assert "No audit device is enabled" in person.text
    person.let_pass(minutes=0.25)
    assert "No audit device is enabled" not in person.text

    person.follow("/ui/operations/seals")
    person.await_text("Version\n1")
    root.write("sys/rotate")
    person.let_pass(minutes=0.25)
    assert f"Version\n{root.read('sys/key-status')['term']}" in person.text

    person.follow("/ui/operations/snapshots")
    person.await_text("No snapshots are scheduled")
    root.write(RAFT + "snapshot-auto/config/disk", interval="24h", storage_type="local", path_prefix=str(tmp_path))
    person.wait("no snapshot", lambda: root.read(RAFT + "snapshot-auto/status/disk")["last_snapshot_url"])
    person.let_pass(minutes=0.25)
    assert root.read(RAFT + "snapshot-auto/status/disk")["last_snapshot_url"] in person.text

    person.follow("/ui/home")
    person.await_text("Read just now")
    root.write("sys/config/watchers/git", interval="1m", error="a.hcl:1: unknown block")
    line = "return document.querySelector('.health').innerText"
    before = person.run(line)
    person.let_pass(minutes=0.25)
    assert person.run(line) != before
    with person.cut_off("sys/doctor*"):
        person.let_pass(minutes=0.25)
        assert person.run(line) == "The server could not be checked"

    for page in ("inventory/leases", "access/applications"):
        person.follow("/ui/" + page)
        person.let_pass(minutes=3)
        assert "Read 3 minutes ago" in person.text
    assert not [address for address in person.run(REQUESTS) if "secret/data" in address]


def test_the_inbox_follows_requests_until_the_person_is_idle(site, person):
    ann, bob = contents.add_on_call(site.root)

    def ask(reason):
        return ann.request("POST", "sys/access/request/db-admin", {"reason": reason})["wrap_info"]["accessor"]

    person.log_in(bob.token, to="/ui/approvals")
    person.await_text("No open requests")
    first = ask("incident 42")
    person.let_pass(minutes=1)
    assert "incident 42" in person.text

    ask("incident 43")
    person.run("performance.clearResourceTimings()")
    person.let_pass(minutes=10)
    assert person.run(REQUESTS) == [] and "Read 10 minutes ago" in person.text
    person.keys("x")
    person.await_text("incident 43")

    person.follow("/ui/approvals/" + first)
    person.element("Approve")
    ann.write("sys/control-group/deny", accessor=first, reason="solved")
    person.let_pass(minutes=0.25)
    assert "Withdrawn by ann: solved" in person.text and not person.has("Approve")


def test_kubernetes_keeps_the_filter_and_hides_what_it_cannot_confirm(site, person):
    kubernetes_cluster.visit(site, person)
    person.fill("Filter resources", "mail")
    with person.cut_off("sys/kubernetes/status"):
        person.let_pass(minutes=1)
        assert "The present state is unknown" in person.text and "correct the path" not in person.text
    person.let_pass(minutes=1)
    assert "correct the path" in person.text and "Deployment/web" not in person.text
    assert person.run("return document.activeElement.value") == "mail"
