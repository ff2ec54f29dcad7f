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
