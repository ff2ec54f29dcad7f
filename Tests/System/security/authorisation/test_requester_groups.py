"""What preview and map say about groups whose members can request temporary access."""

import pytest

from harness.client import Client


@pytest.fixture(scope="module")
def root(module_servers):
    root = Client(server := module_servers.start(dev=True), server.root)
    root.write("sys/policies/acl/prod", policy='path "secret/data/prod/*" { capabilities = ["read"] }')
    root.write("identity/entity/name/eve")
    member = root.write("identity/entity/name/max")["id"]
    team = root.write("identity/group/name/team", member_entity_ids=[member])["id"]
    root.write("identity/group/name/oncall", member_group_ids=[team])
    root.write("identity/group/name/other")
    root.write("sys/access/roles/now", policies=["prod"], requester_groups=["oncall"], approvals=0)
    return root


@pytest.mark.parametrize(("group", "is_complete"), [("oncall", False), ("team", False), ("other", True)])
def test_a_new_requester_makes_the_preview_incomplete(root, group, is_complete):
    change = {"path": f"identity/group/name/{group}", "data": {"added_entity_names": ["eve"]}}
    assert root.write("sys/policies/preview", changes=[change])["complete"] == is_complete


def test_the_map_promises_no_approval_that_a_role_does_not_need(root):
    (holder,) = root.read("sys/policies/map?holder=identity/entity/name/max")["holders"]
    assert {(way["effect"], way["conditional"]) for way in holder["ways"]} == {("allowed", True)}


def test_a_requester_who_leaves_gains_nothing(root):
    change = {"path": "identity/group/name/team", "data": {"member_entity_ids": []}}
    assert root.write("sys/policies/preview", changes=[change])["complete"]
