"""The walk over all routes with tenants. The administrator of one knows every name and ID of the others.

All namespaces have the same mounts, so each request finds its route.
"""

import re

import pytest

from .installation import EVERYTHING, Installation, surroundings
from .neighbours import FOR_TENANTS, Neighbour, plain_path, usual_fields
from .walk import absent, outline

READS = ("GET", "LIST")
# Without a field, they are about the caller's token in every namespace.
OWN_TOKEN = r"auth/token/(lookup|renew|revoke)(-self|-orphan)?|sys/data-state|sys/held-secrets/.*"


@pytest.fixture(scope="module")
def installations(private_network, module_servers):
    server = module_servers.start(extra='namespace_allowed_networks = ["127.0.0.0/8"]')
    with surroundings(server) as around:
        found = {"root": Installation(server, *around)}
        for name in ("own", "sibling"):
            found["root"].must(f"sys/namespaces/{name}", {})
            found[name] = Installation(server, *around, namespace=name + "/")
        found["own"].must("sys/policies/acl/everything", {"policy": EVERYTHING.replace('"list"', '"list", "scan"')})
        yield found


@pytest.fixture(scope="module")
def own(installations):
    return installations["own"]


@pytest.fixture(scope="module", params=["root", "sibling"])
def neighbour(request, installations):
    return Neighbour(installations[request.param])


@pytest.fixture
def token(own):
    made = own.token("everything", "create/person", entity_alias="administrator")
    yield made
    assert own.send("GET", "sys/mounts", token=made).status == 200, "refusals prove nothing without a valid token"


def shown(answer, words, *sent):
    text = answer.body.decode(errors="replace")
    return [word for word in words if word in text and not any(word in one for one in sent)]


def test_reads_show_nothing_of_another_namespace(own, neighbour, token):
    words, faults, count = neighbour.words(), [], 0
    assert shown(neighbour.installation.send("LIST", "auth/token/accessors"), words)
    # A stream of events has no end. Tests/System/server/namespaces tests them.
    for route in (route for route in own.routes if not route.path.startswith("sys/events/subscribe")):
        for method in [method for method in route.methods if method in READS] + ["SCAN"] * ("LIST" in route.methods):
            path = plain_path(route.path) + "?detailed=true&query=kiosk&path=kv/a&include_child_namespaces=true"
            if found := shown(own.send(method, path, token=token), words):
                faults.append(f"{method} {path} shows {found}")
            for _, path, twin in neighbour.in_paths(route):
                answer, count = own.send(method, path, token=token), count + 1
                if outline(answer) != outline(own.send(method, twin, token=token)):
                    faults.append(f"{method} {path}: {answer}")
    assert not faults, "\n".join(faults)
    assert count > 100


def test_ids_in_fields_reach_nothing_of_another_namespace(own, neighbour, token):
    before, words, faults, count = neighbour.state(), neighbour.words(), [], 0
    for route in (route for route in own.routes if route.path != "auth/token/revoke-self"):
        # Whoever has a wrapping token may look it up.
        for field, value in neighbour.in_fields(route) if route.path != "sys/wrapping/lookup" else ():
            path, body = plain_path(route.path), usual_fields(route, own.values)
            # The first request may create an object, and then gets another answer than later ones.
            _, twin, answer = (
                own.send("POST", path, body | {field: one}, token) for one in (absent(value), absent(value), value)
            )
            count += 1
            # The members of a group may come from an ancestor.
            may_find = field.startswith("member_") and not neighbour.installation.namespace
            finds = answer.status < 400 and outline(answer) != outline(twin)
            if shown(answer, words, value) or finds and not may_find:
                faults.append(f"{path} with {field}: {answer}, else {twin}")
    assert not faults, "\n".join(faults)
    assert neighbour.state() == before
    assert count > 100


def test_names_in_paths_change_nothing_in_another_namespace(own, neighbour, token):
    before, served = neighbour.state(), 0
    for route in own.routes:
        for made, path, _ in neighbour.in_paths(route):
            body = usual_fields(route, own.values) | made.values.fill(made.kind.change)
            for method in (method for method in route.methods if method not in READS):
                served += own.send(method, path, None if method == "DELETE" else body, token).status < 300
    prefixes = [*neighbour.ids["lease"], "aws", "ssh/creds", "sibling/aws", "auth/token/create/person/h"]
    for verb in ("leases/revoke-prefix", "revoke-prefix", "leases/revoke-force", "revoke-force"):
        for prefix in prefixes:
            own.must(f"sys/{verb}/{prefix}", {}, token=token)
    for source in ("sibling/kv", "../sibling/kv", "../kv"):
        assert own.send("POST", "sys/remount", {"from": source, "to": "taken"}, token).status == 400
    assert neighbour.state() == before
    assert served > 100


def test_a_token_is_of_no_use_in_another_namespace(neighbour, token):
    there, faults = neighbour.installation, []
    for route in (route for route in there.routes if not re.fullmatch(OWN_TOKEN, route.path)):
        path = next((path for _, path, _ in neighbour.in_paths(route)), plain_path(route.path))
        for method, query in [*((method, "") for method in route.methods), ("GET", "?help=1")]:
            answer = there.send(method, path + query, token=token)
            if answer.status == 403:
                continue
            # The picker shows a token the way to its own namespace.
            if path == "sys/internal/ui/namespaces" and not there.namespace:
                assert answer.json["data"]["keys"] == ["own/"]
                continue
            stranger = there.send(method, path + query, token="invented")
            if route.needs_token and answer.status < 400 or outline(answer) != outline(stranger):
                faults.append(f"{method} {path}{query}: {answer}")
    assert not faults, "\n".join(faults)


def test_unmarked_routes_of_sys_refuse_tenants(installations, own, token):
    offered, faults = {route.path for route in own.routes}, []
    assert not [path for path in offered if not re.fullmatch(FOR_TENANTS, path)]
    for_root = [route for route in installations["root"].routes if route.path not in offered]
    assert any(route.path.startswith("sys/plugins/catalog/") for route in for_root)
    for route in for_root:
        for method in route.methods:
            answer = own.send(method, plain_path(route.path), token=token)
            if answer.status != 400 or b"only available in root namespace" not in answer.body:
                faults.append(f"{method} {route.path}: {answer}")
    assert not faults, "\n".join(faults)
