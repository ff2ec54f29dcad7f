"""Coffer loses one of its three nodes, and gets a snapshot back."""

from client import Client
from story import until


def tell(story, team):
    nodes, administrator = team.nodes, team.administrator

    def voters():
        servers = administrator.read("sys/storage/raft/configuration")["config"]["servers"]
        return sum(server["voter"] for server in servers)

    with story.step("all three nodes have a vote"):
        until(lambda: voters() == 3, "three nodes vote")

    with story.step("each node serves the application's configuration"):
        for node in nodes:
            config = Client(node, node.root).read("kvv2/data/billing/config")["data"]
            assert "key" in config, config

    with story.step("the leader is killed; a client of another node writes on, and nothing is lost"):
        leader = next(node for node in nodes if node.connection().request("GET", "/v1/sys/health").status == 200)
        administrator.write("kvv2/data/billing/last", data={"order": 1})
        leader.kill()
        survivor = next(node for node in nodes if node is not leader)
        client = Client(survivor, survivor.root)
        until(lambda: survivor.connection().request("GET", "/v1/kvv2/data/billing/last").status == 200, "another node leads")
        assert client.read("kvv2/data/billing/last")["data"] == {"order": 1}
        client.write("kvv2/data/billing/last", data={"order": 2})

    with story.step("the killed node comes back, the KMS unseals it, and it has the newest data"):
        decryptions = team.kms.count("Decrypt")
        leader.start(bound=30)
        assert team.kms.count("Decrypt") > decryptions
        until(lambda: leader.connection().request("GET", "/v1/kvv2/data/billing/last").status == 200, "the node serves")
        assert Client(leader, leader.root).read("kvv2/data/billing/last")["data"] == {"order": 2}

    with story.step("a snapshot brings back what somebody has deleted"):
        active = next(node for node in nodes if node.connection().request("GET", "/v1/sys/health").status == 200)
        snapshot = active.connection().request("GET", "/v1/sys/storage/raft/snapshot")
        assert snapshot.status == 200, snapshot
        client.request("DELETE", "kvv2/metadata/billing/last")
        assert client.answer("GET", "kvv2/data/billing/last").status == 404
        restored = survivor.connection(timeout=60).request("POST", "/v1/sys/storage/raft/snapshot", snapshot.body)
        assert restored.status in (200, 204), restored
        until(lambda: survivor.connection().request("GET", "/v1/kvv2/data/billing/last").status == 200, "the secret is back")
        assert client.read("kvv2/data/billing/last")["data"] == {"order": 2}
