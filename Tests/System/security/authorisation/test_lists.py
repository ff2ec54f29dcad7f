"""With random policies on two levels, lists and scans have the names that the model expects, in full pages."""

import collections
import contextlib
import json
import random

import pytest

from harness.client import Client
from harness.waiting import HANG_LIMIT

from .list_model import TEMPLATES, Filter, ListModel
from .model import PLUS, STAR, Rule, merged
from .test_model import SEED, cluster_of_two, too_rare

SECRETS = ["a", "a-b", "a/a", "a/b", "a/b/a", "a/b/b", "ab/a", "b", "b/a/b"]
FOLDERS = ["", "", "a/", "a/b/", "b/"]
PATTERNS = ["*", "a*", "a/*", "a/*", "a/b/*", "b/*", "+", "+/", "+/b", "+/b/*", "a", "a/", "a/b", "b"]
# Where secrets are listed, and where they are read.
AREAS = {"kv/": "kv/", "two/metadata/": "two/data/"}
KINDS = [
    f"{name}: {kind}" for name in ("list", "scan") for kind in ("refused", "shown", "shown through a filter", "filter")
]
KINDS += ["scan: denied folder", "scan: filter of a subfolder"]


def prepare(admin):
    """Returns a token of the root namespace that has the policy `p` of each level."""
    admin.write("sys/namespaces/t1")
    for namespace in ("", "t1/"):
        admin.write(f"{namespace}sys/mounts/kv", type="kv")
        admin.write(f"{namespace}sys/mounts/two", type="kv-v2")
        for path in (area + name for area in AREAS.values() for name in SECRETS):
            admin.write(namespace + path, data={"a": "b"})
    admin.write("auth/token/roles/person", allowed_entity_aliases="*")
    auth = admin.request("POST", "auth/token/create/person", {"policies": ["p"], "entity_alias": "ann"})["auth"]
    admin.write("t1/identity/group", policies=["p"], member_entity_ids=[auth["entity_id"]])
    return auth["client_token"]


def write_policies(admin, dice, target, area):
    texts, rules, filters = dict.fromkeys(("", "t1/"), "# random\n"), [], collections.defaultdict(set)
    paths = [area + "*"] + [dice.choice([area, area, AREAS[area]]) + end for end in dice.choices(PATTERNS, k=5)]
    for index, path in enumerate(target + path for path in paths):
        namespace = dice.choice(["", target])
        chances = {"read": 0.5, "list": 0.85, "scan": 0.75}
        granted = {name for name, chance in chances.items() if dice.random() < chance} or {"update"}
        rule = Rule(path.replace("*", STAR).replace("+", PLUS), {"deny"} if index and dice.random() < 0.2 else granted)
        rules.append(rule)
        text = f"capabilities = {json.dumps(sorted(rule.capabilities))}\n"
        if "list" in rule.capabilities and dice.random() < 0.4:
            template = dice.choice(list(TEMPLATES))
            filters[rule.path].add(Filter(template, namespace))
            text += f"list_scan_response_keys_filter_path = {json.dumps(template)}\n"
        texts[namespace] += f'path "{path.removeprefix(namespace)}" {{\n{text}}}\n'
    for namespace, text in texts.items():
        admin.write(f"{namespace}sys/policies/acl/p", policy=text)
    return ListModel(merged(rules), filters), texts


def stored(operation, folder):
    names = [name.removeprefix(folder) for name in SECRETS if name.startswith(folder)]
    return sorted(names if operation == "scan" else {"".join(name.partition("/")[:2]) for name in names})


def pages(connection, operation, path, limit):
    """All names until the first short page; None if the request is refused."""
    names = []
    while True:
        answer = connection.request(operation.upper(), f"/v1/{path}?limit={limit}&after={names[-1] if names else ''}")
        if answer.status == 403:
            return None
        page = [] if answer.status == 404 else answer.json["data"]["keys"]
        assert len(page) <= limit
        names += page
        if len(page) < limit:
            return names


def compare(leader, asked, rounds):
    admin, dice, verdicts = Client(leader, leader.root), random.Random(SEED), collections.Counter()
    with contextlib.closing(asked.connection(token=prepare(admin), timeout=HANG_LIMIT)) as connection:
        for _ in range(rounds):
            target, area = dice.choice(["", "t1/"]), dice.choice(list(AREAS))
            model, texts = write_policies(admin, dice, target, area)
            for operation, folder in (
                (name, folder) for name in ("list", "scan") for folder in dice.sample(FOLDERS, 2)
            ):
                path, expected = target + area + folder, None
                if model.allows(operation, path):
                    found = {name: model.verdict(operation, path, name) for name in stored(operation, folder)}
                    verdicts.update(f"{operation}: {verdict}" for verdict in found.values())
                    expected = [name for name, verdict in found.items() if verdict.startswith("shown")]
                verdicts[f"{operation}: refused"] += expected is None
                assert pages(connection, operation, path, dice.choice([2, 3, 20])) == expected, (operation, path, texts)
    return verdicts


def test_lists_and_scans_agree_with_the_model(server):
    assert not too_rare(compare(server, server, rounds=80), KINDS, 5)


@pytest.mark.long
def test_lists_and_scans_of_a_standby_agree_with_the_model(servers):
    nodes = cluster_of_two(servers)
    assert not too_rare(compare(nodes["leader"], nodes["standby"], rounds=600), KINDS, 50)
