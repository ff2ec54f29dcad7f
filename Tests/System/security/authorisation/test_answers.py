"""Answers about access, compared with real requests on every route, in a random installation."""

import collections
import random
import re

import pytest

from harness.client import Client
from harness.people import controlled_rule

from .installation import routes_of
from .neighbours import plain_path

OPERATIONS = {"GET": "read", "LIST": "list", "POST": "update", "DELETE": "delete"}
RULES = ["*", "kv/*", "kv/{{identity.entity.name}}", "+/roles/*", "auth/*", "sys/*", "sys/access/*", "sys/events/*"]
# They would change the rights in question, stop the server or take long, so they are sent only to be refused.
NOT_PERFORMED = r"(POST|DELETE) (?!kv/|sys/access/request/).*|GET sys/(monitor|pprof|storage).*"
# Many comparisons have conditions. Without a minimum, a fault could turn them all off.
MIN_COMPARISONS = {"allowed request": 20, "denied request": 150, "who-can": 150, "capabilities": 40}


def policy(chance, prefixes):
    text = ""
    for path in chance.sample([prefix + rule for prefix in prefixes for rule in RULES], 4):
        granted = chance.sample(['"read"', '"list"', '"create", "update"', '"delete"', '"sudo"'], 3)
        plain = [f'path "{path}" {{ capabilities = [{each}] }}\n' for each in (", ".join(granted), '"deny"')]
        text += chance.choices([*plain, controlled_rule(path)], [5, 2, 1])[0]
    return text


def build(root, chance, types):
    """Returns people, and their tokens for temporary access. `ann` is from the root, and `bob` from `a/`."""
    people, tokens = [], []
    for namespace, name in (("", "ann"), ("a/", "bob")):
        root.write(namespace + "sys/namespaces/a")
        for kind in types["secret"]:
            root.write(f"{namespace}sys/mounts/{kind}", type=kind)
        for kind in types["auth"]:
            root.write(f"{namespace}sys/auth/{kind}", type=kind)
        for each in ("own", "group", "temporary"):
            root.write(f"{namespace}sys/policies/acl/{each}", policy="# Nothing yet")
        root.write(f"{namespace}auth/userpass/users/{name}", password="correct-horse", token_policies="own")
        people.append(root.login(f"{namespace}auth/userpass/login/{name}", password="correct-horse"))
        entities = [person.read("auth/token/lookup-self")["entity_id"] for person in people]
        root.write(f"{namespace}identity/entity/id/{entities[-1]}", name=name)
        root.write(namespace + "identity/group/name/g", member_entity_ids=entities, policies="group")
        root.write(namespace + "sys/access/roles/r", policies="temporary", requester_groups="g", approvals=0)
        for person in people:
            held = person.request("POST", namespace + "sys/access/request/r", {"reason": "x"})["wrap_info"]["token"]
            tokens.append(Client(root.server, held).login("sys/wrapping/unwrap"))
        root.write(namespace + "identity/group/name/g", member_entity_ids=chance.sample(entities, 1))
    for client in people + tokens:
        own = client.read("auth/token/lookup-self")
        client.accessor, client.home = own["accessor"], own.get("namespace_path", "")
    for namespace in ("", "a/"):
        for each in ("own", "group", "temporary"):
            root.write(f"{namespace}sys/policies/acl/{each}", policy=policy(chance, ["", "a/"]))
    return people + tokens


def place_of(client, namespace, path):
    """A request about a token or a lease is served in the namespace of that, so it is no access to another one."""
    if re.fullmatch(r"auth/token/(\w+-self|lookup|renew|revoke|revoke-orphan)|sys/wrapping/(un|re)wrap", path):
        return client.home
    return "" if re.fullmatch(r"sys/(leases/)?(renew|revoke)/kv", path) else namespace


def disagreements(root, clients, method, namespace, path, compared):
    """Counts in `compared` which of the answers could be checked."""
    operation, complete = OPERATIONS[method], namespace + path
    report = root.answer("GET", "sys/policies/who-can?path=" + complete)
    if report.status != 200:
        yield f"{method} {complete}: who-can fails: {report}"
    holders = report.json.get("data")
    for client in clients:
        question = {"token": client.token, "path": complete, "operation": operation}
        explained = root.write("sys/policies/explain", **question)
        passes = explained["allowed"] or explained["reason"] == "the request needs approval"
        if not passes or not re.fullmatch(NOT_PERFORMED, f"{method} {path}"):
            real = client.answer(method, complete + "?timeout=1s" * ("subscribe" in path))
            compared["allowed request" if passes else "denied request"] += 1
            # A request without its fields can fail before the check of its rights.
            if real.status == 500 or (real.status == 403 if passes else real.status < 400):
                yield f"{method} {complete}: {real}, but explain says {explained['reason']}"
        is_here = place_of(client, namespace, path) == namespace
        if is_here and holders and operation in holders["actions"] and not holders["open_to"]:
            rows = [row for row in holders["holders"] if row["id"] == client.accessor and operation in row["allowed"]]
            if rows or holders["complete"]:
                compared["who-can"] += 1
                if bool(rows) != passes:
                    yield f"{method} {complete}: who-can has {rows}, but explain says {explained['reason']}"
        # Capabilities are about policies, which an open path does not ask.
        if passes and method != "LIST" and explained["reason"] != "the path works without a token":
            shown = root.write("sys/capabilities", token=client.token, path=complete)["capabilities"]
            compared["capabilities"] += 1
            if operation not in shown:
                yield f"{method} {complete}: capabilities has {shown}, but explain says {explained['reason']}"


@pytest.mark.timeout(900)
@pytest.mark.parametrize("seed", [0, *(pytest.param(seed, marks=pytest.mark.long) for seed in range(1, 4))])
def test_answers_agree_with_requests(private_network, server, seed):
    root, chance, faults = Client(server, server.root), random.Random(seed), []
    compared = collections.Counter()
    catalog = root.read("sys/plugins/catalog")
    clients = build(root, chance, {"secret": set(catalog["secret"]) - {"identity"}, "auth": catalog["auth"]})
    for namespace in ("", "a/"):
        routes = [
            each
            for each in routes_of(root.request("GET", namespace + "sys/internal/specs/openapi"))
            if each.needs_token
        ]
        requests = [
            (method, plain_path(each.path)) for each in routes for method in each.methods if method in OPERATIONS
        ]
        if not seed:
            special = [each for each in requests if re.search("self|access/|control-group|shares|events", each[1])]
            requests = special + chance.sample(requests, 30)
        for method, path in [("POST", "sys/access/request/r"), ("GET", "kv/ann"), ("GET", "kv/bob"), *requests]:
            faults += disagreements(root, clients, method, namespace, path, compared)
    assert not faults, "\n".join(sorted(set(faults)))
    assert {kind: compared[kind] for kind, minimum in MIN_COMPARISONS.items() if compared[kind] < minimum} == {}
