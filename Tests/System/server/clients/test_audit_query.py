"""What `audit query` takes for a denial."""

import json


def test_the_error_of_a_database_is_no_denial(terminal):
    denials = [
        "permission denied",
        "permission denied: force needs sudo",
        "1 error occurred:\n\t* permission denied\n\n",
    ]
    others = ["1 error occurred:\n\t* ERROR: permission denied to create role\n\n", 'no route "permission denied"']
    entry = {"type": "response", "time": "2026-01-01T00:00:00Z", "request": {"path": "a"}}
    terminal.put("audit.log", "".join(json.dumps(entry | {"error": error}) + "\n" for error in denials + others))
    found = json.loads(terminal.run("audit", "query", "-denied", "-format=json", "audit.log").stdout)
    assert [entry["error"] for entry in found] == denials


def test_finds_and_shows_the_names_that_a_write_has_changed(terminal):
    changes = {"object": "group", "name": "admins", "members_added": [{"kind": "entity", "id": "1", "name": "Ann"}]}
    entry = {"type": "response", "time": "2026-01-01T00:00:00Z", "request": {"path": "identity/group/id/7"}}
    other = entry | {"request": {"path": "sys/policies/acl/admins"}}
    terminal.put("audit.log", f"{json.dumps(entry | {'response': {'changes': changes}})}\n{json.dumps(other)}\n")
    for flag in ("-search=ann", "-about=group:admins", "-about=group:7", "-about=entity:ann"):
        _, _, row = terminal.run("audit", "query", flag, "audit.log").stdout.splitlines()
        assert row.endswith("identity/group/id/7  (group admins; members added: Ann)")
