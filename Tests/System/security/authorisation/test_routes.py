"""A walk over all routes of the server's own OpenAPI document."""

import contextlib
import re

import pytest

from .installation import Installation, Object, encoded, surroundings
from .objects import OTHER_VARIABLES, WITHOUT_OBJECT
from .walk import Walk, outline, targets


@pytest.fixture(scope="module")
def installation(private_network, module_servers):
    server = module_servers.start()
    with surroundings(server) as around:
        yield Installation(server, *around)


def named_routes(installation):
    """No policy applies to a route that needs no token."""
    routes = [route for route in installation.routes if route.variables and route.needs_token]
    return [route for route in routes if not any(re.fullmatch(pattern, route.path) for pattern in WITHOUT_OBJECT)]


def test_each_name_in_a_path_has_an_object(installation):
    found = {route.path: [kinds for _, kinds in targets(route)] for route in named_routes(installation)}
    missing = [path for path, kinds in found.items() if not kinds or not all(kinds)]
    assert not missing, "objects.py needs a kind for these routes"
    paths = [route.path for route in installation.routes]
    assert not [pattern for pattern in WITHOUT_OBJECT if not any(re.fullmatch(pattern, path) for path in paths)]


@pytest.mark.parametrize(
    "thorough", [pytest.param(False, id="short"), pytest.param(True, id="long", marks=pytest.mark.long)]
)
def test_no_other_spelling_reaches_a_denied_object(installation, thorough):
    token, faults = installation.token("walk", "create/person", entity_alias="walker"), []
    for route in named_routes(installation):
        for variable, kinds in targets(route):
            for kind in kinds:
                try:
                    faults += Walk(installation, route, variable, kind).faults(token, thorough)
                except AssertionError as error:
                    faults.append(f"{route.path}: no object: {str(error).splitlines()[0]}")
    print(*faults, sep="\n")
    count = len(faults)
    assert count == 0, f"The first fault: {faults[0]}"


@pytest.fixture(scope="module")
def requests(installation):
    """Each method of each route, with an object where there is one: (route, method, path, body)."""
    found, objects = [], {}
    for route in installation.routes:
        path = route.path
        for variable, kinds in targets(route):
            # The walk reports a kind that is missing or cannot be created.
            with contextlib.suppress(IndexError, AssertionError):
                if id(kinds[0]) not in objects:
                    objects[id(kinds[0])] = Object(installation, kinds[0])
                path = path.replace(f"{{{variable}}}", objects[id(kinds[0])].values["NAME"])
        path = re.sub(r"{(\w+)}", lambda variable: OTHER_VARIABLES.get(variable[1], "kv"), path)
        body = {"query": "kiosk", "policy": "# nothing", "path": "kv"}
        body = {name: value for name, value in body.items() if name in route.fields}
        found += [(route, method, encoded(path), body if method == "POST" else None) for method in route.methods]
    # An audit device would record thousands of refusals.
    for made in objects.values():
        if made.kind.home == "sys/audit/NAME":
            made.remove()
    yield found
    for made in objects.values():
        made.remove()


def faults_with(installation, requests, token, except_for=()):
    """`token` returns one that must be of no more use than an invented one."""
    for route, method, path, body in requests:
        if path in except_for:
            continue
        answer = installation.send(method, path, body, token())
        if answer.status == 403:
            continue
        is_served = route.needs_token and answer.status < 400
        if is_served or outline(answer) != outline(installation.send(method, path, body, "invented")):
            yield f"{method} {path}: {answer}"


def test_a_disabled_entity_gets_nothing(installation, requests):
    token = installation.token("everything", "create/person", entity_alias="disabled")
    entity = installation.send("GET", "auth/token/lookup-self", token=token).json["data"]["entity_id"]
    installation.must(f"identity/entity/id/{entity}", {"disabled": True})
    faults = list(faults_with(installation, requests, lambda: token))
    assert not faults, "\n".join(faults)


def test_a_used_up_token_gets_nothing(installation, requests):
    token = installation.token("everything", num_uses=1)
    assert installation.send("GET", "sys/mounts", token=token).status == 200
    faults = list(faults_with(installation, requests, lambda: token))
    assert not faults, "\n".join(faults)


def test_a_route_that_needs_no_token_counts_the_use_if_it_acts_for_one(installation, requests):
    acting, faults = [], []
    lasting = installation.token("everything")
    for route, method, path, body in requests:
        # `kv` commands call this one before each request, so it counts no use (quotas.md).
        if not route.needs_token and route.path != "sys/internal/ui/mounts/{path}":
            answer = installation.send(method, path, body, lasting)
            if answer.status == 200 and outline(answer) != outline(installation.send(method, path, body, "invented")):
                acting.append(path)
                token = installation.token("everything", num_uses=1)
                installation.send(method, path, body, token)
                if installation.send("GET", "sys/mounts", token=token).status != 403:
                    faults.append(f"{method} {path}")
    assert "sys/internal/ui/search" in acting
    assert not faults, "\n".join(faults)


def test_a_wrapping_token_only_unwraps(installation, requests):
    def wrapping_token():
        """A new one, because a refused request may use it up."""
        wrapped = installation.must("sys/wrapping/wrap", {"a": "b"}, headers=[("X-Vault-Wrap-TTL", "1h")])
        return wrapped["wrap_info"]["token"]

    its_purpose = ["sys/wrapping/unwrap", "sys/wrapping/lookup"]
    faults = list(faults_with(installation, requests, wrapping_token, its_purpose))
    assert not faults, "\n".join(faults)
