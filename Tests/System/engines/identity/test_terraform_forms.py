"""Identity objects as Terraform's provider writes and compares them."""

import json

from harness.client import Client


def test_a_placeholder_in_quotes_is_read_back_as_written(server):
    root = Client(server, server.root)
    template = json.dumps({"groups": "{{identity.entity.groups.names}}"})
    root.write("identity/oidc/scope/groups", template=template)
    assert root.read("identity/oidc/scope/groups")["template"] == template


def test_the_members_of_a_group_are_sorted(server):
    root = Client(server, server.root)
    members = sorted(root.write("identity/entity", name=name)["id"] for name in "abc")
    root.write("identity/group", name="team", member_entity_ids=members[::-1])
    assert root.read("identity/group/name/team")["member_entity_ids"] == members
