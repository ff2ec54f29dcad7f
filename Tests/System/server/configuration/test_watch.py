"""`config apply -watch` with a folder. kubernetes/api/test_configuration.py has ConfigMaps, logins and Events."""

import contextlib
import json
import os
from pathlib import Path

from harness.faults import Clock
from harness.ports import free_port
from harness.program import Connection, Silence
from harness.waiting import eventually
from kubernetes.processes import Background

from .administrator import Administrator

FILES = """
mount "kvv2" { type = "kv-v2" }
mount "postgres" { type = "database" }
auth_method "kubernetes" { type = "kubernetes" }
database_connection "postgres" "main" {
  plugin_name    = "postgresql-database-plugin"
  connection_url = "postgresql://{{username}}:{{password}}@127.0.0.1:%(port)d/postgres?sslmode=disable"
  username       = "root"
  password       = "${env.PASSWORD}"
  allowed_roles  = ["*"]
}
app "billing" {
  database = "main"
  generate "key" {}
}
snapshot_schedule "nightly" {
  schedule     = "0 3 * * *"
  storage_type = "local"
  path_prefix  = "%(folder)s"
}
"""
POLICY = 'path "a" { capabilities = ["read"] }\n'


class Watch(Background):
    def __init__(self, admin, *flags):
        self.port = free_port()
        command = [admin.server.binary, "config", "apply", "-watch", f"-metrics-address=127.0.0.1:{self.port}", *flags]
        variables = {"VAULT_ADDR": admin.server.url, "VAULT_TOKEN": admin.token, "PASSWORD": "rootpw"}
        super().__init__([*command, "-interval=1s", "files"], os.environ | variables, admin.folder)

    def get(self, path):
        with contextlib.closing(Connection(self.port)) as connection:
            return connection.request("GET", path)

    def metrics(self):
        lines = [line.split() for line in self.get("/metrics").body.decode().splitlines() if line.startswith("vault_")]
        return {name.removeprefix("vault_config_"): float(value) for name, value in lines}

    def reaches(self, **wanted):
        eventually(
            lambda: wanted.items() <= self.metrics().items(),
            lambda: f"{wanted} in {self.metrics()}",
            tolerate=(ConnectionError, Silence),
        )


def test_a_watch_goes_on_without_a_database_undoes_drift_and_deletes_nothing(servers, postgresql, tmp_path):
    admin = Administrator(servers.start(), tmp_path)
    admin.save("files/a.hcl", FILES % {"port": postgresql.port, "folder": tmp_path / "snapshots"})
    admin.save("files/team.hcl", POLICY)
    postgresql.kill()
    with Watch(admin) as watch:
        watch.reaches(pending=2, in_sync=0)
        assert watch.get("/readyz").status == 503
        assert list(admin.read("kvv2/data/billing/config")["data"]) == ["key"]
        assert admin.read("sys/storage/raft/snapshot-auto/config/nightly")["schedule"] == "0 3 * * *"
        postgresql.start()
        watch.reaches(pending=0, in_sync=1, drift=0)
        assert watch.get("/readyz").status == 200
        assert admin.read("postgres/creds/billing")["username"]

        admin.write("sys/policies/acl/team", policy='path "*" { capabilities = ["sudo"] }')
        watch.reaches(drift=1)
        assert admin.read("sys/policies/acl/team")["policy"].strip() == POLICY.strip()

        admin.save("files/team.hcl", "path {")
        watch.reaches(in_sync=0)
        (tmp_path / "files/team.hcl").unlink()
        watch.reaches(in_sync=1, undeclared=1, drift=1)
        assert admin.read("sys/policies/acl/team")
        assert watch.stop() == 0
    assert 'Error changing database_connection "postgres" "main"' in watch.log
    assert "files/team.hcl:1" in watch.log
    assert "rootpw" not in watch.log

    with Watch(admin, "-prune") as watch:
        watch.reaches(in_sync=1, undeclared=0, changes=1)
    assert admin.answer("GET", "sys/policies/acl/team").status == 404


def test_a_watch_at_rest_asks_one_question_and_still_undoes_a_change(servers, tmp_path):
    server = servers.prepare(audit=True)
    clock = Clock(server)
    server.start()
    admin = Administrator(server, tmp_path)
    admin.save("files/a.hcl", 'mount "kvv2" { type = "kv-v2" }\nauth_method "kubernetes" { type = "kubernetes" }')
    admin.save("files/b.hcl", 'app "shop" {\n  generate "key" {}\n}')
    admin.save("files/team.hcl", POLICY)
    log = Path(admin.server.folder, "audit.log")

    def await_runs(count):
        goal = watch.metrics()["runs"] + count
        eventually(lambda: watch.metrics()["runs"] >= goal, "the watch goes on")

    with Watch(admin) as watch:
        watch.reaches(in_sync=1)
        await_runs(2)
        before = log.stat().st_size
        admin.login("auth/token/create", ttl="1h").write("auth/token/renew-self")
        await_runs(2)
        entries = [json.loads(line) for line in log.read_bytes()[before:].split(b"\n")[:-1]]
        paths = {each["request"]["path"] for each in entries}
        assert paths == {"sys/config/watchers/files", "auth/token/create", "auth/token/renew-self"}
        admin.request("DELETE", "sys/policies/acl/team")
        watch.reaches(drift=1)
        assert watch.stop() == 0
    clock.shift(600)
    assert [each["id"] for each in admin.read("sys/problems")["problems"]] == ["watcher_silent:files"]
    admin.run("delete sys/config/watchers/files")
    assert admin.read("sys/problems")["problems"] == []


def test_a_watch_reads_only_the_written_secrets_that_its_files_name(servers, tmp_path):
    admin = Administrator(servers.start(audit=True), tmp_path)
    admin.save("files/a.hcl", 'mount "kvv2" { type = "kv-v2" }\nauth_method "kubernetes" { type = "kubernetes" }')
    admin.save("files/b.hcl", 'app "shop" {\n  generate "key" {}\n}\napp "mail" {\n  generate "key" {}\n}')
    admin.write("sys/mounts/other", type="kv")
    admin.write("sys/mounts/totp", type="totp")
    admin.write("totp/keys/ann", key="JBSWY3DPEHPK3PXP")
    admin.write("sys/auth/approle", type="approle")
    admin.write("auth/approle/role/job", token_ttl="1h")
    code = admin.read("totp/code/ann")["code"]
    log = Path(admin.server.folder, "audit.log")

    def await_runs(count):
        goal = watch.metrics()["runs"] + count
        eventually(lambda: watch.metrics()["runs"] >= goal, "the watch goes on")

    with Watch(admin) as watch:
        watch.reaches(in_sync=1)
        await_runs(2)
        before = log.stat().st_size
        admin.write("sys/capabilities-self", paths=["a"])
        admin.write("sys/tools/random")
        admin.write("cubbyhole/note", a="b")
        admin.write("totp/code/ann", code=code)
        admin.write("auth/approle/role/job/secret-id")
        wrapped = admin.request("POST", "sys/wrapping/wrap", {"a": "b"}, headers=[("X-Vault-Wrap-TTL", "60")])
        admin.write("sys/wrapping/unwrap", token=wrapped["wrap_info"]["token"])
        admin.write("auth/token/revoke", token=admin.login("auth/token/create", ttl="1h").token)
        assert admin.answer("POST", "sys/policies/acl/broken", {"policy": "path"}).status == 400
        admin.write("other/state", a="b")
        admin.write("kvv2/data/state", data={"a": "b"})
        admin.write("kvv2/data/shop/config", data={"key": "another value"})
        await_runs(2)
        entries = [json.loads(line) for line in log.read_bytes()[before:].split(b"\n")[:-1]]
        requests = [each["request"] for each in entries if each["type"] == "request"]
        reads = [each["path"] for each in requests if each["operation"] in ("read", "list")]
        assert reads == ["kvv2/subkeys/shop/config"]
        admin.request("DELETE", "kvv2/metadata/mail/config")
        watch.reaches(in_sync=0, pending=1)


def test_pruning_keeps_the_policy_of_its_own_token(servers, tmp_path):
    admin = Administrator(servers.start(), tmp_path)
    rule = 'path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }'
    for name in "own", "other":
        admin.write(f"sys/policies/acl/{name}", policy=rule)
    admin.save("files/team.hcl", rule)
    variables = {"VAULT_TOKEN": admin.login("auth/token/create", policies=["own"]).token}
    admin.run("config apply -prune files", variables=variables, says=['Kept policy "own"', "1 to delete"])
    assert admin.answer("GET", "sys/policies/acl/own").status == 200
    assert admin.answer("GET", "sys/policies/acl/other").status == 404


def test_schedules_of_snapshots_are_changed_and_exported_with_the_printed_rights(servers, tmp_path):
    admin = Administrator(servers.start(), tmp_path)
    block = f'snapshot_schedule "nightly" {{\nstorage_type = "local"\npath_prefix = "{tmp_path}/snapshots"\n%s\n}}'
    admin.save("files/a.hcl", block % 'interval = "24h"')
    admin.write("sys/policies/acl/git", policy=admin.run("config apply -output-policy files").stdout)
    variables = {"VAULT_TOKEN": admin.login("auth/token/create", policies=["git"]).token}
    for times in 'interval = "24h"', 'schedule = "0 3 * * *"', 'interval = "6h"', 'schedule = "30 4 * * *"':
        admin.save("files/a.hcl", block % times)
        admin.run("config apply files", says=["Success!"], variables=variables)
    admin.run("config export exported")
    assert '"30 4 * * *"' in (tmp_path / "exported/snapshots.hcl").read_text()
    admin.run("config plan exported", says=["No changes."])
