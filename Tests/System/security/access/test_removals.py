"""Access is built and removed at random. What Coffer reports must be what real requests get.

COFFER_MODEL_SEED chooses other histories.
"""

import collections
import json
import os
import random
from dataclasses import dataclass

import pytest

from data.command_line import CommandLine
from harness.client import Client

from .people import reads, rule

SEED = int(os.environ.get("COFFER_MODEL_SEED", "1"))
SECRETS = ["a", "b", "c"]
POLICIES = ["p1", "p2", "p3", "p4"]
USERS = ["kim", "kimberly", "sam"]
LOOKUP = "auth/token/lookup-self"
# A cheap hash of "pw".
HASH = "$2b$05$7jTfFTnoz.P8Xlr9T/OzUeTlhwf1FjKrikAINUVY0YBYc4TgKI3uK"


@dataclass(eq=False)
class Token:
    client: Client
    accessor: str
    # The user from whose login it descends, unless it is an orphan.
    user: str
    parent: Token = None
    # The policies that were asked for, by it or by an ancestor. None for no such limit.
    limit: set = None


class History:
    def __init__(self, root, seed, seen, folder):
        self.root, self.random, self.seen = root, random.Random(seed), seen
        self.tokens, self.grants, self.texts, self.entities, self.folder = [], {}, {}, {}, folder
        for name in POLICIES:
            self.write_policy(name)
        for name in USERS:
            self.write_user(name)
            self.log_in(name)

    def some(self, values, least=0, most=2):
        return self.random.sample(list(values), self.random.randint(least, min(most, len(values))))

    def keep(self, response, user, parent=None, limit=None):
        auth = response["auth"]
        self.tokens.append(Token(Client(self.root.server, auth["client_token"]), auth["accessor"], user, parent, limit))
        return auth

    def write_policy(self, name=None):
        name = name or self.random.choice(POLICIES)
        self.grants[name] = set(self.some(SECRETS, 1))
        text = "".join(rule(f"secret/data/{secret}", "read") for secret in sorted(self.grants[name]))
        if self.random.random() < 0.2:
            text += rule(f"secret/data/{self.random.choice(SECRETS)}", "deny")
        self.root.write(f"sys/policies/acl/{name}", policy=text)
        self.texts[name] = text

    def apply(self, names):
        blocks = (f'policy "{name}" {{\n  policy = {json.dumps(self.texts[name])}\n}}\n' for name in names)
        (self.folder / "policies.hcl").write_text("".join(blocks))
        return CommandLine(self.root.server).run("config", "apply", "-owner=git", self.folder)

    def remove_from_files(self):
        name = self.random.choice(POLICIES)
        for missing in [each for each in POLICIES if not self.grants[each]]:
            self.write_policy(missing)
        assert self.apply(POLICIES).returncode == 0
        done = self.apply([other for other in POLICIES if other != name])
        is_kept = "Kept " in done.stderr
        assert (done.returncode, self.root.answer("GET", f"sys/policies/acl/{name}").status) == (
            0,
            200 if is_kept else 404,
        )
        assert not is_kept or "deny" in self.texts[name], done
        if not is_kept:
            self.grants[name] = set()
            self.seen["a policy left the files"] += 1
        return []

    def write_user(self, name):
        self.root.write(
            f"auth/userpass/users/{name}", password_hash=HASH, token_policies=["maker", *self.some(POLICIES)]
        )

    def log_in(self, name=None):
        name = name or self.random.choice(USERS)
        spelling = self.random.choice([name, name.upper()])
        response = self.root.request("POST", f"auth/userpass/login/{spelling}", {"password": "pw"})
        self.entities[name] = self.keep(response, name)["entity_id"]

    def change_group(self):
        members = self.some(sorted(self.entities), 0, 3)
        fields = {"policies": self.some(POLICIES, 1), "member_entity_ids": [self.entities[name] for name in members]}
        self.root.write(f"identity/group/name/g{self.random.randint(1, 2)}", **fields)

    def create_token(self):
        maker, way = self.random.choice(self.tokens), self.random.choice(["create"] * 3 + ["create-orphan", "create/r"])
        named = self.some(POLICIES, 0, 1)
        if way == "create/r":
            self.root.write("auth/token/roles/r", disallowed_policies=self.some([*POLICIES, "default"], 1))
        shown = maker.client.read(LOOKUP)
        has = set(shown["policies"] + shown.get("identity_policies", []))
        answer = maker.client.answer("POST", f"auth/token/{way}", {"policies": named and [*named, "maker"]})
        if answer.status == 200:
            assert set(answer.json["auth"]["policies"]) <= has
            parent = None if way == "create-orphan" else maker
            self.keep(answer.json, parent and maker.user, parent, set(named) or maker.limit)
            self.seen["a policy of the identity was named"] += bool(set(named) - set(shown["policies"]))
        else:
            assert answer.status == 400 and (way != "create" or not set(named) <= has), answer

    def descendants(self, tokens):
        children = [token for token in self.tokens if token.parent in tokens]
        return tokens + self.descendants(children) if children else tokens

    def revoke(self):
        token = self.random.choice(self.tokens)
        route, field = self.random.choice([("revoke", "token"), ("revoke-accessor", "accessor")])
        texts = {"token": token.client.token, "accessor": token.accessor, "cut": token.accessor[:-1]}
        form = self.random.choice([field, *texts])
        answer = self.root.answer("POST", f"auth/token/{route}", {field: texts[form]})
        is_unchanged = "x-coffer-unchanged" in answer.headers
        report = "refused" if answer.status == 400 else "nothing" if is_unchanged else "revoked"
        assert report == ("revoked" if form == field else "nothing" if form == "cut" else "refused"), answer
        self.seen[report] += 1
        return self.descendants([token]) if report == "revoked" else []

    def revoke_logins(self):
        name = self.random.choice(USERS)
        logins = [token for token in self.tokens if token.user == name]
        answer = self.root.answer("POST", f"sys/leases/revoke-prefix/auth/userpass/login/{name}")
        assert (answer.status, "x-coffer-unchanged" in answer.headers) == (204, not logins)
        return logins

    def replace_user(self):
        name = self.random.choice(USERS)
        logins, old = [token for token in self.tokens if token.user == name], self.entities[name]
        self.root.request("DELETE", f"auth/userpass/users/{name}")
        self.write_user(name)
        self.log_in(name)
        shown = self.tokens[-1].client.read(LOOKUP)
        assert shown["entity_id"] != old and "identity_policies" not in shown
        self.seen["a user with tokens was deleted"] += bool(logins)
        return logins

    def compare(self, ended):
        for token in ended:
            assert token.client.answer("GET", LOOKUP).status == 403
        self.tokens = [token for token in self.tokens if token not in ended]
        reported = collections.defaultdict(set)
        for secret in SECRETS:
            report = self.root.read(f"sys/policies/who-can?path=secret/data/{secret}")
            assert report["complete"]
            for row in report["holders"]:
                reported[row["id"]] |= {secret} if "read" in row["allowed"] else set()
        assert [token for token in ended if reported[token.accessor]] == []
        for token in self.tokens:
            assert token.client.answer("GET", LOOKUP).status == 200
            got = reads(token.client, *SECRETS)
            assert got == reported[token.accessor]
            if token.limit:
                assert got <= {secret for name in token.limit for secret in self.grants[name]}

    def run(self, steps):
        building = [self.write_policy, self.log_in, self.change_group, self.change_group] + [self.create_token] * 5
        removals = [self.revoke] * 3 + [self.revoke_logins, self.replace_user, self.remove_from_files]
        for _ in range(steps):
            self.log_in()
            for step in self.random.choices(building, k=4):
                step()
            self.compare(self.random.choice(removals)())


@pytest.mark.parametrize("steps", [40, pytest.param(400, marks=pytest.mark.long)])
def test_reports_agree_with_requests(root, steps, tmp_path):
    for name in SECRETS:
        root.write(f"secret/data/{name}", data={"password": name})
    # Not every token has `default`.
    root.write("sys/policies/acl/maker", policy=rule("auth/token/create*", "update") + rule(LOOKUP, "read"))
    seen = collections.Counter()
    History(root, SEED, seen, tmp_path).run(steps)
    kinds = ["revoked", "refused", "nothing", "a user with tokens was deleted", "a policy of the identity was named"]
    assert all(seen[kind] for kind in [*kinds, "a policy left the files"]), seen
