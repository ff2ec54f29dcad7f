"""The seal of a cluster changes node by node while it serves, in the order of Vault's guide."""

import base64
import os

from harness.waiting import eventually

from ..snapshots.nodes import ask, fill, value


def stanza(folder, name, more=""):
    path = folder / name
    if not path.exists():
        path.touch(0o600)
        path.write_bytes(base64.b64encode(os.urandom(32)))
    return f'seal "static" {{\nname = "{name}"\ncurrent_key_id = "{name}"\ncurrent_key = "file://{path}"\n{more}\n}}\n'


def status(node):
    return ask(node, "GET", "sys/seal-status").json


def restart(node, seal):
    node.stop()
    node.seal = seal
    node.configure()
    node.start(wait=False)
    return eventually(lambda: status(node), "the node answers", tolerate=(OSError,))


def approve(node, seal, key):
    assert restart(node, seal)["migration"]
    answer = ask(node, "PUT", "sys/unseal", {"key": key, "migrate": True})
    assert answer.status == 200, answer
    assert (answer.json["sealed"], answer.json["migration"]) == (False, True)
    eventually(lambda: value(node) == "newer", "the standby serves")


def step_down(leader, others):
    assert ask(leader, "PUT", "sys/step-down").status == 204
    return eventually(
        lambda: next((n for n in others if ask(n, "GET", "sys/health").status == 200), None), "another node leads"
    )


def test_to_another_seal_and_to_unseal_keys(servers, tmp_path):
    leader, *standbys = nodes = servers.start_three(seal=stanza(tmp_path, "old"))
    key = leader.recovery_key
    fill(leader)
    for node in standbys:
        approve(node, stanza(tmp_path, "old", 'disabled = "true"') + stanza(tmp_path, "new"), key)
        assert ask(leader, "PUT", "kv/b", {"v": node.node}).status == 204
    successor = step_down(leader, standbys)
    eventually(lambda: not any(status(node)["migration"] for node in standbys), "the seal has changed")
    assert [value(node) for node in nodes] == ["newer"] * 3
    restart(leader, stanza(tmp_path, "new"))
    eventually(lambda: value(leader) == "newer", "the new seal unseals the former leader")

    # One standby is enough to make the change. The other nodes go on with a seal that is no longer the cluster's.
    other = next(node for node in standbys if node is not successor)
    approve(leader, stanza(tmp_path, "new", 'disabled = "true"'), key)
    assert ask(other, "GET", "sys/health").status == 429
    other.stop()
    step_down(successor, [leader])
    eventually(lambda: not status(leader)["migration"], "the seal has changed")
    step_down(leader, [successor])
    refusal = ask(successor, "PUT", "sys/rekey/init", {"secret_shares": 1, "secret_threshold": 1})
    assert refusal.status == 400 and b"is being changed" in refusal.body
    assert restart(leader, "\n")["type"] == "shamir"
    assert ask(leader, "PUT", "sys/unseal", {"key": key}).json["sealed"] is False
    eventually(lambda: value(leader) == "newer", "the node serves")


def test_keys_that_were_replaced_meanwhile_change_nothing(servers, tmp_path):
    leader = servers.start(seal=stanza(tmp_path, "old"))
    standby, third = (servers.start(node=name, joins=leader, seal=leader.seal) for name in ("two", "three"))
    fill(leader)
    eventually(
        lambda: ask(leader, "GET", "sys/storage/raft/autopilot/state").json["data"]["failure_tolerance"], "all vote"
    )
    approve(standby, stanza(tmp_path, "old", 'disabled = "true"') + stanza(tmp_path, "new"), leader.recovery_key)
    nonce = ask(leader, "PUT", "sys/rekey-recovery-key/init", {"secret_shares": 1, "secret_threshold": 1}).json["nonce"]
    assert ask(leader, "PUT", "sys/rekey-recovery-key/update", {"key": leader.recovery_key, "nonce": nonce}).json[
        "complete"
    ]
    third.stop()
    step_down(leader, [standby])
    eventually(lambda: "the seal stays" in standby.log_tail(), "the new leader drops the change")
    restart(third, third.seal)
    eventually(lambda: value(third) == "newer", "the old seal still unseals a node")
