"""Every report, the manifest check and the map against real requests. COFFER_MODEL_SEED chooses other policies."""

import collections
import contextlib
import random
import re

import pytest

from harness.client import Client
from harness.issuer import Issuer
from harness.people import controlled_rule

from .test_holders import SEED, enable, prepare_logins, rule

KEYS = ["blog/prod", "blog/dev", "wiki/prod", "people/ann/db", "top"]
PATTERNS = ["*", "blog/*", "+/prod", "blog/prod", "bl*", "wiki/*", "+", "people/{{identity.entity.name}}/*"]
# The last two are mistakes, or cover all folders of the engine.
AREAS = ["data/", "data/", "data/", "metadata/", "destroy/", "", "+/"]
NAMES = [f"p{number}" for number in range(5)]
# By the names in reports: the method, the folder, the operation and the body.
ACTIONS = {
    "read": ("GET", "data/", "read", None),
    "update": ("POST", "data/", "update", {"data": {"a": "1"}}),
    "destroy": ("POST", "destroy/", "update", {"versions": [9999]}),
    "delete_metadata": ("DELETE", "metadata/", "delete", None),
}
READ = {"data/": ["read"], "metadata/": ["list", "read"], "subkeys/": ["read"]}


class Installation:
    """Ann, a pod and an orphan token belong to the root namespace, and Bob to `shop/`."""

    def __init__(self, root, issuer):
        self.root, self.clients = root, {}
        root.write("sys/namespaces/shop")
        enable(root, "jwt", "kubernetes")
        root.write("sys/mounts/pki", type="pki")
        fields, path, login = prepare_logins(root, issuer)["auth/kubernetes/role/web"]
        root.write("auth/kubernetes/role/web", token_policies=["p0", "p1"], **fields)
        self.add("pod", "", root.login(path, **login))
        self.add("orphan", "", root.login("auth/token/create-orphan", policies=["p1", "p2"]))
        for namespace, name in (("", "ann"), ("shop/", "bob")):
            root.write(namespace + "sys/mounts/kv", type="kv", options={"version": "2"})
            root.write(namespace + "sys/auth/userpass", type="userpass")
            root.write(f"{namespace}auth/userpass/users/{name}", password="pa55")
            self.add(name, namespace, root.login(f"{namespace}auth/userpass/login/{name}", password="pa55"))
            root.write(f"{namespace}identity/entity/id/{self.clients[name].entity}", name=name)
            root.write(namespace + "identity/group/name/approvers")
            for key in KEYS:
                root.write(f"{namespace}kv/data/{key}", data={"a": "1"})

    def add(self, name, home, client):
        own = client.read("auth/token/lookup-self")
        client.home, client.entity, client.id = home, own["entity_id"], own["entity_id"] or own["accessor"]
        self.clients[name] = client

    def draw(self, dice):
        def random_rule(prefix):
            path = f"{prefix}kv/{dice.choice(AREAS)}{dice.choice(PATTERNS)}"
            granted = rule(path, *dice.sample(["read", "update", "delete", "list"], 3))
            return dice.choices([granted, rule(path, "deny"), controlled_rule(path, '"read"')], [6, 2, 1])[0]

        ann, bob, pod = (self.clients[name].entity for name in ("ann", "bob", "pod"))
        for namespace, members, prefixes in (("", [ann, pod], ["", "", "shop/"]), ("shop/", [ann, bob], [""])):
            for name in NAMES:
                while True:
                    text = "".join(random_rule(dice.choice(prefixes)) for _ in range(3))
                    answer = self.root.answer("POST", f"{namespace}sys/policies/acl/{name}", {"policy": text})
                    if answer.status in (200, 204):
                        break
                    # A deny that misses all folders of the engine is refused.
                    assert answer.status == 400 and b"protects nothing" in answer.body, answer
            groups = namespace + "identity/group/name/"
            self.root.write(groups + "inner", policies=dice.sample(NAMES, 1), member_entity_ids=members)
            inner = self.root.read(groups + "inner")["id"]
            self.root.write(groups + "outer", policies=dice.sample(NAMES, 2), member_group_ids=[inner])

    def real(self, client, namespace, key, action):
        """`allowed`, `approval` or None. It leaves the secret in place."""
        method, area, _, body = ACTIONS[action]
        answer = client.answer(method, f"{namespace}kv/{area}{key}", body)
        assert answer.status in (200, 204, 403), answer
        if answer.status == 403:
            return None
        if held := (answer.json or {}).get("wrap_info"):
            self.root.write(namespace + "auth/token/revoke-accessor", accessor=held["accessor"])
            return "approval"
        if action == "delete_metadata":
            self.root.write(f"{namespace}kv/data/{key}", data={"a": "1"})
        return "allowed"


def expression(pattern):
    return re.escape(pattern).replace(r"\+", "[^/]*").replace(r"\*", ".*")


def contains(wide, narrow):
    samples = {narrow.replace("+", "~").replace("*", rest) for rest in ("~", "~/~/~/~")}
    return all(re.fullmatch(expression(wide), sample) for sample in samples)


def drawn(answer, client, key, action):
    """What a reader of the map concludes: one result for each of the most specific paths that have the secret."""
    assert answer["complete"], answer["gaps"]
    rows = [row for row in answer["holders"] if row["id"] == client.id]
    ways = [way for row in rows for way in row["ways"] if way["is_secret"] and contains(way["path"], "kv/" + key)]
    paths = {way["path"] for way in ways}
    closest = [one for one in paths if not any(one != other and contains(one, other) for other in paths)]
    granting = [way for way in ways if action in way["actions"] and way["effect"] in ("allowed", "approval")]
    return {next((way["effect"] for way in granting if way["path"] == path), None) for path in closest} or {None}


def compare(installation, namespace, seen):
    root = installation.root
    clients = {name: client for name, client in installation.clients.items() if namespace.startswith(client.home)}
    overview = root.read(namespace + "sys/policies/map")
    maps = {
        name: root.read(f"{namespace}sys/policies/map?holder=identity/entity/id/{client.entity}")
        for name, client in clients.items()
        if client.entity and client.home == namespace and name != "ann"
    }
    for key in KEYS:
        data = f"{namespace}kv/data/{key}"
        report = root.read("sys/policies/who-can?path=" + data)
        folder = key.rpartition("/")[0]
        scopes = [root.read(f"sys/policies/map?path={namespace}kv/{path}") for path in (key, folder)]
        for name, client in clients.items():
            listed = [row["allowed"] for row in report["holders"] if row["id"] == client.id]
            for action, (_, area, operation, _) in ACTIONS.items():
                real, path = installation.real(client, namespace, key, action), f"kv/{area}{key}"
                where = (name, action, namespace + path, real)
                seen[real] += 1
                asked = root.write(
                    "sys/policies/explain", token=client.token, path=namespace + path, operation=operation
                )
                assert (asked["allowed"], asked["needs_approval"]) == (real == "allowed", real == "approval"), where
                assert any(action in allowed for allowed in listed) == bool(real), where
                shown = root.write("sys/capabilities", token=client.token, path=namespace + path)["capabilities"]
                # As in Vault, capabilities include those that need an approval, which the orphan cannot get.
                assert (operation in shown) == bool(real) or (name == "orphan" and not real), where
                for answer in (overview, *scopes, *([maps[name]] if name in maps else [])):
                    assert drawn(answer, client, key, action) == {real}, where
                if client.entity and client.home == namespace:
                    assert previewed(root, client, path, operation) == real, where
                if name == "pod" and operation != "delete":
                    checked = manifest_check(root, namespace + path, operation)
                    assert checked["allowed"] == (real == "allowed"), where
                    assert (checked.get("obstacle") == "needs_approval") == (real == "approval"), where
    seen.update(way["effect"] + " way" for row in overview["holders"] for way in row["ways"])


def previewed(root, client, path, operation):
    change = {"path": f"identity/entity/id/{client.entity}", "data": {"policies": ["unused"]}}
    answer = root.write(client.home + "sys/policies/preview", entity_id=client.entity, changes=[change], paths=[path])
    outcome = answer["holders"][0]["outcomes"][path]
    if operation not in outcome["capabilities"]:
        return None
    return "approval" if operation in outcome["need_approval"] else "allowed"


def manifest_check(root, path, operation="read"):
    account = {"service_account_name": "web", "service_account_namespace": "shop", "audiences": ["a"]}
    requests = [{"path": path, "operation": operation}]
    return root.write("sys/kubernetes/check", mount="kubernetes", role="web", requests=requests, **account)["requests"][
        0
    ]


def give_and_leave(installation, client, target):
    """Gives "Read", and ends all memberships. Returns the number of rights that are left."""
    root, home = installation.root, client.home
    wanted = "".join(rule(f"kv/{area}{target}", *names) for area, names in READ.items())
    plan = root.write(home + "sys/policies/preview", entity_id=client.entity, give=wanted)
    root.write(home + "sys/policies/acl/given", policy=plan["policy"] or "# Everything is denied")
    root.write(f"{home}identity/entity/id/{client.entity}", policies=["given"])
    for namespace in ("", "shop/"):
        root.write(namespace + "identity/group/name/inner", member_entity_ids=[])
    restricted = [one["path"] for one in plan["repeated"] + plan["exceptions"]["denied"]]
    left = 0
    for key in KEYS:
        for area in ("data/", "metadata/", "subkeys/", "delete/", "undelete/", "destroy/"):
            path = f"kv/{area}{key}"
            held = set(root.write("sys/capabilities", token=client.token, path=home + path)["capabilities"]) - {"deny"}
            given = set(READ.get(area, []) if contains(target, key) else [])
            assert held == given or (held < given and any(contains(one, path) for one in restricted)), (path, plan)
        real = {action for action in ACTIONS if installation.real(client, home, key, action)}
        assert real <= ({"read"} if contains(target, key) else set()), (key, plan)
        left += len(real)
    root.write(f"{home}identity/entity/id/{client.entity}", policies=[])
    return left


@pytest.fixture
def installation(server, tmp_path):
    with contextlib.closing(Issuer(tmp_path)) as issuer:
        yield Installation(Client(server, server.root), issuer)


@pytest.mark.extended
@pytest.mark.timeout(1800)
@pytest.mark.parametrize("rounds", [2, pytest.param(25, marks=pytest.mark.long)])
def test_all_reports_agree_with_real_requests(installation, rounds):
    dice, seen = random.Random(SEED), collections.Counter()
    for number in range(rounds):
        installation.draw(dice)
        for namespace in ("", "shop/"):
            compare(installation, namespace, seen)
        client = installation.clients[["ann", "bob"][number % 2]]
        seen["given"] += give_and_leave(installation, client, dice.choice(["blog/*", "wiki/*", "*"]))
    expected = ["allowed", "approval", None, "given", "allowed way", "denied way", "mistake way"]
    assert [kind for kind in expected if not seen[kind]] == []


def test_the_manifest_check_knows_what_routes_require(installation):
    root, pod = installation.root, installation.clients["pod"]
    root.write("sys/policies/acl/p0", policy=rule("sys/audit", "read") + rule("shop/sys/seal-status", "deny"))
    for path in ("pki/cert/ca", "sys/seal-status", "sys/audit", "pki/roles/web"):
        assert manifest_check(root, path)["allowed"] == (pod.answer("GET", path).status != 403), path
    assert manifest_check(root, "sys/access/request/r", "update")["obstacle"] == "route_decides"
