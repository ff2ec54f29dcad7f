"""Plugins and their mounts in the files of `config apply`."""

import pytest

from server.configuration.administrator import Administrator

from .databases import PuppetDatabase
from .puppets import CATALOG


class Files:
    """The files of one plugin, and the commands for them."""

    def __init__(self, puppet, admin):
        self.puppet, self.admin, self.token = puppet, admin, admin.token

    def declare(self, mount="", **fields):
        puppet = self.puppet
        fields = {"command": "puppet", "sha256": puppet.site.checksum, "env": "${env.VARIABLES}"} | fields
        lines = "".join(f'{name} = "{value}"\n' for name, value in ({"args": puppet.kind} | fields).items())
        text = f'plugin "{puppet.kind}/{puppet.name}" {{\n{lines}}}\n'
        if mount is not None:
            block = "auth_method" if puppet.kind == "auth" else "mount"
            text += f'{block} "{puppet.name}" {{\ntype = "{puppet.name}"\n{mount}\n}}\n'
        self.admin.save("files/main.hcl", text)

    def run(self, command, variables="", **expected):
        environment = {"VARIABLES": f"{self.puppet.variable}\n{variables}", "VAULT_TOKEN": self.token}
        return self.admin.run(f"config {command} files", variables=environment, **expected)

    def apply(self, flags="", variables=""):
        self.run(f"apply {flags}", variables)
        self.run(f"plan {flags}", says=["No changes."])

    def running(self):
        entry = self.puppet.mount_entry()
        return entry["running_plugin_version"], entry["running_sha256"]


@pytest.fixture(scope="module")
def successor(site):
    return {"command": "successor", "sha256": site.install("successor", tail=b"2")}


@pytest.fixture
def files(puppet, node, tmp_path):
    yield Files(puppet, Administrator(node, tmp_path))
    remove(puppet)


def remove(puppet):
    """`-prune` and exports concern the whole server."""
    puppet.root.request("DELETE", puppet.mount_path)
    for version in versions(puppet):
        puppet.root.request("DELETE", f"{puppet.catalog_path}?version={version}")


def versions(puppet):
    return [each["version"] for each in puppet.root.read(CATALOG)["detailed"] if each["name"] == puppet.name]


@pytest.mark.parametrize("kind", ["secret", "auth"])
def test_an_upgrade_with_the_printed_policy(site, node, root, tmp_path, successor, kind):
    files = Files(site.puppet(node, kind), Administrator(node, tmp_path))
    files.declare(version="1.0")
    root.write(f"sys/policies/acl/{kind}", policy=files.run("apply -prune -output-policy").stdout)
    files.token = root.login("auth/token/create", policies=[kind]).token
    files.apply()
    assert files.running() == ("v1.0.0", site.checksum)
    files.declare(version="2.0", **successor)
    files.apply("-prune")
    assert (files.running(), versions(files.puppet)) == (("v2.0.0", successor["sha256"]), ["v2.0.0"])
    remove(files.puppet)


@pytest.mark.parametrize(("first", "second"), [("", ""), ("", "v2.0.0"), ("v1.0.0", "v2.0.0"), ("v1.0.0", "v1.0.0")])
def test_a_block_without_a_version_takes_that_of_its_program(files, puppet, successor, first, second):
    puppet.orders["setup"] = {"version": first}
    files.declare()
    files.apply()
    puppet.orders["setup"] = {"version": second}
    files.declare(**successor)
    files.apply("-prune")
    assert (files.running(), versions(puppet)) == ((second, successor["sha256"]), [second])


def test_a_changed_entry_reloads_a_mount_that_is_not_declared(files, puppet):
    puppet.enable()
    files.declare(mount=None, args="other")
    files.apply(variables="KEY=a,b")
    (start,) = puppet.calls("start", pid=puppet.pid())
    assert (start["arguments"], start["environment"]["KEY"]) == (["other"], "a,b")


def test_changed_options_reach_the_plugin(files, puppet):
    for size in ("small", "large"):
        files.declare(mount=f'options = {{ size = "{size}" }}')
        files.apply()
    assert "large" in str(puppet.calls("setup", pid=puppet.pid()))


def test_apply_fails_until_the_declared_program_runs(files, puppet, root, successor):
    puppet.enable().register(**successor)
    files.declare(**successor)
    files.run("plan", says=["running_sha256"])
    policy = files.run("apply -output-policy").stdout.replace("sys/plugins/reload", "elsewhere")
    root.write("sys/policies/acl/no-reload", policy=policy)
    files.token = root.login("auth/token/create", policies=["no-reload"]).token
    files.run("apply", status=2, says=["sys/plugins/reload/backend"])
    files.token = root.token
    files.apply()
    assert files.running() == ("", successor["sha256"])


def test_an_export_has_each_version(files, puppet):
    puppet.register(version="1.0.0").mount().register(version="2.0.0")
    files.run("export", says=["Not exported: env of plugin"])
    assert (files.admin.folder / "files/plugins.hcl").read_text().count(puppet.name) == 2
    files.run("plan -prune", says=["No changes."])


def test_an_export_has_references_for_arguments_and_options(files, puppet):
    files.declare(mount='options = { license = "Hush" }', args="${env.ARGUMENTS}")
    variables = {"VARIABLES": puppet.variable, "ARGUMENTS": f'["{puppet.kind}", "-token=Hush"]'}
    files.admin.run("config apply files", variables=variables)
    assert puppet.root.read(puppet.catalog_path)["args"] == [puppet.kind, "-token=Hush"]
    for format in ("hcl", "tofu"):
        files.admin.run(f"config export -format={format} {format}")
        assert not [file for file in (files.admin.folder / format).rglob("*.*") if "Hush" in file.read_text()]
    files.admin.run("config plan hcl", says=["No changes."])


def test_a_plugin_that_a_database_connection_uses_is_not_pruned(files, site, node):
    database = PuppetDatabase(site, node).register().connect()
    files.declare(mount=None)
    files.run("plan -prune", says=["it is in use", f"{database.path}/config/main"])
    remove(database)
