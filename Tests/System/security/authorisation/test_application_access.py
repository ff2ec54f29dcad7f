"""What Coffer reports about an application's access, and about its end, against real requests.

COFFER_MODEL_SEED chooses other installations.
"""

import contextlib
import dataclasses
import random

import pytest

from harness.client import Client
from harness.issuer import Issuer

from .test_holders import SEED, enable, policy, prepare_logins, rule
from .test_logins import WEB, pod

SECRETS = [f"secret/data/s{number}" for number in range(3)]
POLICIES = [f"p{number}" for number in range(5)]
GROUPS = [f"g{number}" for number in range(3)]
UNBOUND = {"bind_secret_id": False, "token_bound_cidrs": "127.0.0.0/8"}


@pytest.fixture(scope="module")
def issuer(tmp_path_factory):
    with contextlib.closing(Issuer(tmp_path_factory.mktemp("issuer"))) as started:
        yield started


@pytest.fixture
def root(server):
    root = Client(server, server.root)
    enable(root, "approle", "jwt", "kubernetes")
    for path in SECRETS:
        root.write(path, data={"a": "1"})
    policy(root, "makes", rule("auth/token/create*", "update"))
    return root


@dataclasses.dataclass(eq=False)
class Token:
    client: Client
    auth: dict

    @property
    def is_batch(self):
        return self.auth["token_type"] == "batch"

    def reads(self, path):
        status = self.client.answer("GET", path).status
        assert status in (200, 403)
        return status == 200

    @property
    def is_valid(self):
        return self.client.answer("GET", "auth/token/lookup-self").status == 200


def issue(client, path, **fields):
    auth = client.request("POST", path, fields)["auth"]
    return Token(Client(client.server, auth["client_token"]), auth)


def sources(client, role, query=""):
    return client.read(f"sys/policies/roles/{role}?sources=true{query}")


def is_nothing(report):
    return report["complete"] and not any(report[name] for name in ("grants", "live_tokens", "other_tokens"))


class Application:
    def __init__(self, root, role, fields, login, dice):
        self.root, self.role, self.login, self.tokens = root, role, login, []
        self.is_batch = dice.random() < 0.2
        names = ["makes", *dice.sample(POLICIES, dice.randint(0, 2))]
        root.write(role, token_policies=names, token_type="batch" if self.is_batch else "service", **fields)
        self.entity = self.log_in().auth["entity_id"]
        for _ in range(0 if self.is_batch else 5):
            maker = dice.choice([token for token in self.tokens if not token.is_batch])
            names = [name for name in maker.auth["token_policies"] if name == "makes" or dice.random() < 0.7]
            path = dice.choice(["auth/token/create", "auth/token/create-orphan"])
            self.tokens.append(issue(maker.client, path, policies=names, type=dice.choice(["service"] * 3 + ["batch"])))
        # The orphans of a login outlast it.
        if not self.is_batch and dice.random() < 0.3:
            root.write("auth/token/revoke-orphan", token=self.tokens.pop(0).client.token)

    def log_in(self):
        self.tokens.append(issue(Client(self.root.server), self.role.partition("/role/")[0] + "/login", **self.login))
        return self.tokens[-1]

    def compare(self, path):
        """Returns the report, after real requests have confirmed it."""
        new_login_reads = self.log_in().reads(path)
        report = sources(self.root, self.role, f"&path={path}")
        readers = {token.auth["accessor"] for token in self.tokens if not token.is_batch and token.reads(path)}
        assert {row["id"] for row in report["live_tokens"]} == readers
        assert report["grants"] or not new_login_reads
        assert report["complete"] != self.is_batch
        if any(token.is_batch for token in self.tokens):
            assert "Batch tokens" in str(report["unexamined"])
        return report

    def end(self, grant):
        """The writes of "Remove access"."""
        if grant["kind"] == "group":
            field, ended = "member_entity_ids", [grant["entity"]["id"]]
        else:
            field, ended = "token_policies" if grant["kind"] == "role" else "policies", grant["policies"]
        kept = [name for name in self.root.read(grant["path"])[field] or [] if name not in ended]
        self.root.write(grant["path"], **{field: kept})

    def revoke(self):
        for row in sources(self.root, self.role)["live_tokens"]:
            self.root.answer("POST", "auth/token/revoke-accessor", {"accessor": row["id"]})


def install(root, issuer, dice, name):
    """Two of the applications have one ServiceAccount, and so one entity."""
    for one in POLICIES:
        rules = [rule(path, dice.choice(["read"] * 5 + ["deny"])) for path in dice.sample(SECRETS, dice.randint(1, 2))]
        policy(root, one, *rules)
    bounds = prepare_logins(root, issuer)[WEB][0] | {"bound_service_account_names": name}
    bounds["alias_name_source"] = "serviceaccount_name"
    applications = [
        Application(root, f"auth/approle/role/{name}", {"role_id": name} | UNBOUND, {"role_id": name}, dice),
        *(
            Application(root, f"auth/kubernetes/role/{role}", bounds, {"role": role, "jwt": pod(issuer, name)}, dice)
            for role in (name, name + "-too")
        ),
    ]
    entities = [application.entity for application in applications[:2]]
    for entity in entities:
        root.write(f"identity/entity/id/{entity}", policies=dice.sample(POLICIES, dice.randint(0, 1)))
    inner = []
    for group in GROUPS:
        members = {"member_entity_ids": dice.sample(entities, dice.randint(0, 1))}
        members["member_group_ids"] = [one for one in inner if dice.random() < 0.5]
        inner.append(
            root.write(f"identity/group/name/{name}-{group}", policies=dice.sample(POLICIES, 1), **members)["id"]
        )
    return applications


def test_access_has_ended_if_the_report_finds_none(root, issuer):
    dice, seen = random.Random(SEED), set()
    for number in range(6):
        applications = install(root, issuer, dice, f"app{number}")
        application, path = dice.choice(applications), dice.choice(SECRETS)
        bystanders = [token for one in applications if one is not application for token in one.tokens]
        for one in SECRETS:
            application.compare(one)
        # Leaving a group can lift a deny, so the page asks again.
        while grants := application.compare(path)["grants"]:
            seen.add(grants[0]["kind"])
            application.end(grants[0])
        application.revoke()
        report = sources(root, application.role, f"&path={path}")
        assert not report["live_tokens"] and all(token.is_valid for token in bystanders)
        valid = [token for token in application.tokens if token.is_valid]
        assert all(token.is_batch for token in valid) and not application.log_in().reads(path)
        if is_nothing(report):
            seen.add("nothing")
            same = [token for one in applications if one.entity == application.entity for token in one.tokens]
            assert not any(token.reads(path) for token in same if not token.is_batch)
    assert "nothing" in seen and len(seen) > 1


def test_tokens_are_found_below_and_after_the_role_is_deleted(root):
    role = "auth/approle/role/job"
    root.write("sys/namespaces/team")
    policy(root, "below", rule("team/auth/token/create-orphan", "update", "sudo"))
    root.write(role, role_id="job", token_policies="makes,below", **UNBOUND)
    login = issue(root, "auth/approle/login", role_id="job")
    orphan = issue(login.client, "auth/token/create-orphan")
    below = issue(login.client, "team/auth/token/create-orphan", policies=["default"])
    assert root.read("sys/policies/roles/" + role)["tokens"]["created"] == 2
    login.client.write("auth/token/revoke-self")
    root.request("DELETE", "identity/entity/id/" + login.auth["entity_id"])
    root.request("DELETE", role)
    report = sources(root, role)
    found = {row["id"]: row.get("namespace") for row in report["live_tokens"]}
    assert found == {orphan.auth["accessor"]: None, below.auth["accessor"]: "team/"} and not report["exists"]


def test_a_viewer_learns_no_more_than_from_other_reports(root):
    role = "auth/approle/role/job"
    root.write(role, role_id="job", **UNBOUND)
    issue(root, "auth/approle/login", role_id="job")
    viewer = root.login("auth/token/create", policies=[policy(root, "v", rule("sys/policies/roles/*", "read", "sudo"))])
    report = sources(viewer, role)
    assert {"grants", "tokens"} <= set(report["withheld"]) and not report["complete"] and "live_tokens" not in report
    viewer.is_refused("GET", f"sys/policies/roles/{role}?sources=true&path={SECRETS[0]}")


def test_an_entity_whose_last_login_had_another_role_still_counts(root, issuer):
    root.write("auth/jwt/config", jwt_validation_pubkeys=[issuer.public_key()])
    policy(root, "reads", rule(SECRETS[0], "read"))
    for name, subject in (("test", ""), ("deploy", "shop"), ("foreign", "blog")):
        root.write(
            f"auth/jwt/role/{name}", role_type="jwt", user_claim="sub", bound_audiences="a", bound_subject=subject
        )
    login = {"jwt": issuer.token(sub="shop", aud="a")}
    root.write(
        "identity/entity/id/" + issue(root, "auth/jwt/login", role="test", **login).auth["entity_id"], policies="reads"
    )

    def possibilities(name):
        return [grant["possible"] for grant in sources(root, f"auth/jwt/role/{name}", f"&path={SECRETS[0]}")["grants"]]

    assert [possibilities(name) for name in ("test", "deploy", "foreign")] == [[False], [True], []]
    assert issue(root, "auth/jwt/login", role="deploy", **login).reads(SECRETS[0])
    assert possibilities("test") == possibilities("deploy") == [False]
