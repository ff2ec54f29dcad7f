"""`coffer migrate vault URL` copies what the API returns.

The tests tell one story, in their order: the old server goes on working, and is copied again and again.
`test_live_vault.py` repeats them from and to a Vault.
"""

import contextlib
import os
import subprocess

import pytest

from harness.ports import free_port

from .copied_server import KV, Side, fill_secrets, fill_settings
from .server import Server

SAME_SETTINGS = [
    "auth/approle/role/shop/role-id",
    "auth/token/roles/pipeline",
    "sys/config/cors",
    "sys/config/auditing/request-headers",
    "identity/oidc/scope/team",
    "cluster/roles/web",
    "directory/role/team/web",
]


class Copying:
    def __init__(self, binary, old, new):
        self.binary, self.old, self.new = binary, old, new
        fill_secrets(old)
        fill_settings(old)
        self.first_report = self.copy()

    def copy(self, *flags, differences=(), token=None):
        """Runs the command, which must report exactly the differences with these words."""
        environment = {
            **os.environ,
            "VAULT_ADDR": self.new.server.address,
            "VAULT_TOKEN": self.new.root,
            "SOURCE_TOKEN": token or self.old.root,
        }
        command = [self.binary, "migrate", "vault", *flags, self.old.server.address]
        result = subprocess.run(command, env=environment, capture_output=True, text=True)
        lines = [line for line in result.stdout.splitlines() if line.startswith("Difference: ")]
        assert result.returncode == (2 if differences else 0), "\n".join([*lines, result.stderr])
        assert len(lines) == len(differences)
        for words in differences:
            assert any(words in line for line in lines), f"{words}: {lines}"
        return result.stdout


@contextlib.contextmanager
def two_servers(binary, folder, old, new):
    """`old` and `new` are each a class of server with its program. Yields them after the first copy."""
    with contextlib.ExitStack() as stack:
        sides = []
        for name, (kind, program) in {"old": old, "new": new}.items():
            (folder / name).mkdir(parents=True)
            sides.append(Side(stack.enter_context(kind(program, folder, folder / name, free_port(), name=name))))
        yield Copying(binary, *sides)


def assert_histories(side, wanted):
    assert {key: side.history(key) for key in wanted} == wanted


def needs_second_factor(side, mount):
    side.write(f"auth/{mount}/users/ann", {"password": "ann-pw"})
    auth = side.server.require("POST", f"auth/{mount}/login/ann", {"password": "ann-pw"})["auth"]
    return auth.get("mfa_requirement") and not auth["client_token"]


def assert_settings(old, new):
    for path in SAME_SETTINGS:
        found, wanted = ({name: value for name, value in side.read(path).items() if value} for side in (new, old))
        assert found == wanted, path
    quota = new.read("sys/quotas/rate-limit/logins")
    assert (quota["path"], quota["rate"]) == ("auth/staff/", 50)

    role_id = old.read("auth/approle/role/shop/role-id")["role_id"]
    entity, group = new.read("identity/entity/name/shop"), new.id("group", "all")
    assert entity["metadata"] == {"team": "a"}
    assert [alias["name"] for alias in entity["aliases"]] == [role_id]
    assert new.read("identity/group/name/above")["member_group_ids"] == [group]
    assert new.read("identity/group/name/external")["alias"]["mount_accessor"] == new.accessor("staff")

    secret_id = new.write("auth/approle/role/shop/secret-id", {})["secret_id"]
    token = new.write("auth/approle/login", {"role_id": role_id, "secret_id": secret_id})["auth"]["client_token"]
    statuses = [new.server.send("GET", "plain/" + name, token=token)[0] for name in ("shop", "all", "app")]
    assert statuses == [200, 200, 403], "templates of policies have the new accessor and ID"

    assert needs_second_factor(new, "staff")
    methods = new.read("identity/mfa/method?list=true")["keys"]
    assert [new.read("identity/mfa/method/" + method)["digits"] for method in methods] == [8]

    client = new.read("identity/oidc/client/wiki")["client_id"]
    assert new.read("identity/oidc/key/apps")["allowed_client_ids"] == [client]
    assert new.read("identity/oidc/provider/team")["allowed_client_ids"] == [client]
    assert new.read("identity/oidc/assignment/all") == {"entity_ids": [entity["id"]], "group_ids": [group]}
    assert new.accessor("approle") in new.read("identity/oidc/role/apps")["template"]


class TestCopying:
    @pytest.fixture(scope="class")
    def copying(self, binary, module_folder):
        with two_servers(binary, module_folder, (Server, binary), (Server, binary)) as copied:
            yield copied

    def test_secrets_keep_their_versions_and_metadata(self, copying):
        old, new = copying.old, copying.new
        assert new.read(KV + "config") == old.read(KV + "config")
        assert_histories(
            new,
            {
                "app/db": {1: "a", 2: "b"},
                "withdrawn": {1: "a", 2: "deleted"},
                "gaps": {1: "deleted", 2: "b", 3: "destroyed", 4: "d"},
                "gone": {1: "destroyed"},
                "pruned": dict(enumerate("cdefghijklmn", 3)),
                "lowered": dict(enumerate("abcdefghijklmn", 1)),
            },
        )
        assert new.read(KV + "data/withdrawn").get("data") is None, "no older value becomes current"
        assert new.read(KV + "metadata/lowered")["max_versions"] == 0
        assert "lowered: max_versions was left out" in copying.first_report
        planned = new.read(KV + "metadata/planned")
        assert (planned["custom_metadata"], planned["delete_version_after"]) == ({"owner": "shop"}, "24h0m0s")
        assert new.read("plain/app") == {"value": "a"}

    def test_the_report_names_what_people_must_do(self, copying):
        assert "team/kv/withdrawn: deleted versions" in copying.first_report
        assert "audit device requests/ (file)" in copying.first_report
        assert "transit/keys/closed cannot be exported" in copying.first_report
        assert "let people enrol again" in copying.first_report
        assert "new client_id" in copying.first_report

    def test_settings_are_the_same_and_refer_to_the_new_ids(self, copying):
        assert_settings(copying.old, copying.new)

    def test_a_second_copy_brings_changes_and_resumes_after_each_step(self, copying):
        old, new = copying.old, copying.new
        old.put("app/db", "c")
        old.put("withdrawn", "c")
        old.change("delete", "gaps", 4)
        old.change("destroy", "app/db", 1)
        old.put("pruned", "o")
        old.write(KV + "metadata/planned", {"custom_metadata": {"owner": "web"}})
        for key in ("after-settings", "between-versions", "before-deletions"):
            old.put(key, "a", "b", "c")
            old.change("delete", key, 2)
            new.write(KV + "metadata/" + key, {"max_versions": 12})
        new.put("between-versions", "a", None)
        new.put("before-deletions", "a", None, "c")
        copying.copy()

        resumed = {1: "a", 2: "deleted", 3: "c"}
        assert_histories(
            new,
            {
                "app/db": {1: "destroyed", 2: "b", 3: "c"},
                "withdrawn": resumed,
                "gaps": {1: "deleted", 2: "b", 3: "destroyed", 4: "deleted"},
                "pruned": dict(enumerate("defghijklmno", 4)),
                "after-settings": resumed,
                "between-versions": resumed,
                "before-deletions": resumed,
            },
        )
        assert new.read(KV + "metadata/before-deletions")["max_versions"] == 0
        assert new.read(KV + "metadata/planned")["custom_metadata"] == {"owner": "web"}
        assert_settings(old, new)

    def test_what_the_new_server_has_of_its_own_stays_without_force(self, copying):
        old, new = copying.old, copying.new
        new.put("app/db", "own")
        old.put("withdrawn", "d")
        new.put("withdrawn", "own")
        old.put("unrelated", "a", "b")
        old.change("destroy", "unrelated", 1)
        new.put("unrelated", "own")
        old.change("undelete", "between-versions", 2)
        old.write("plain/app", {"value": "b"})
        old.write("transit/keys/orders/rotate", {})
        old.write(KV + "metadata/gone", None, "DELETE")
        old.write("sys/mounts/other", {"type": "kv", "options": {"version": "2"}})
        new.write("sys/mounts/other", {"type": "kv"})
        old.await_mount("other/")
        old.write("other/data/app", {"data": {"value": "a"}})
        remaining = ["team/kv/gone exists only on the new server", "other/ has another type"]
        keys = ["app/db", "withdrawn", "unrelated", "between-versions"]

        copying.copy(differences=[*remaining, *(KV + key for key in keys), "plain/app", "transit/keys/orders"])
        assert_histories(new, {"unrelated": {1: "own"}, "withdrawn": {1: "a", 2: "deleted", 3: "c", 4: "own"}})
        assert new.read("plain/app") == {"value": "a"}
        assert new.read("other?list=true") == {}, "a mount of another type gets nothing"

        copying.copy("-force", differences=remaining)
        assert_histories(new, {key: old.history(key) for key in keys})
        assert new.read("plain/app") == {"value": "b"}
        assert new.read("transit/keys/orders")["latest_version"] == 2

        # The next tests begin without differences.
        new.write(KV + "metadata/gone", None, "DELETE")
        old.write("sys/mounts/other", None, "DELETE")

    def test_what_the_token_may_not_read_is_reported(self, copying):
        rules = {"*": '"read", "list", "sudo"', KV + "data/gaps": '"deny"', KV + "metadata/app*": '"deny"'}
        policy = "".join(f'path "{path}" {{ capabilities = [{allowed}] }}\n' for path, allowed in rules.items())
        copying.old.write("sys/policies/acl/most", {"policy": policy})
        auth = copying.old.write("auth/token/create", {"policies": ["most"], "no_default_policy": True})["auth"]
        copying.copy(token=auth["client_token"], differences=["read team/kv/data/gaps", "list team/kv/metadata/app"])
