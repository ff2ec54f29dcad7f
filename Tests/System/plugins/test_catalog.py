"""The catalog's routes and commands, versions, reloads, and what cannot be registered."""

import json
import shutil

import pytest

from data.command_line import CommandLine

from .puppets import CATALOG, await_end, error_of, holder, root_of

RAW_CATALOG = "sys/raw/core/plugins"
HOST_VARIABLES = [
    *("VAULT_BACKEND_PLUGIN", "PLUGIN_PROTOCOL_VERSIONS", "VAULT_PLUGIN_AUTOMTLS_ENABLED", "VAULT_VERSION"),
    *("PLUGIN_CLIENT_CERT", "PLUGIN_UNIX_SOCKET_DIR", "TMPDIR"),
]


@pytest.fixture(scope="module")
def registered(site, node):
    puppet = site.puppet(node)
    return puppet.register(args=["one", "two words"], env=[puppet.variable, "KEY=not=for reading"])


@pytest.fixture(scope="module")
def mounted(site, node):
    return site.puppet(node).enable()


@pytest.fixture(scope="module")
def versioned(site, node):
    puppet = site.puppet(node)
    for version in ("1.9.0", "v1.10.0"):
        puppet.register(version=version, args=[version])
    return puppet


@pytest.fixture(scope="module")
def cli(node):
    return CommandLine(node)


def arguments_at(puppet, path):
    return puppet.calls("start", pid=puppet.root.read(f"{path}/process")["pid"])[0]["arguments"]


class TestEntries:
    def test_an_entry_is_read_back(self, site, root, registered):
        expected = {"name": registered.name, "command": "puppet", "args": ["one", "two words"], "version": ""}
        expected |= {"sha256": site.checksum, "builtin": False}
        assert expected.items() <= root.read(registered.catalog_path).items()

    def test_its_environment_is_never_shown(self, root, registered):
        assert "for reading" not in json.dumps([root.read(registered.catalog_path), root.read(CATALOG)])

    def test_it_is_listed_beside_the_built_in_engines(self, root, registered):
        assert {registered.name, "transit"} <= set(root.request("LIST", f"{CATALOG}/secret")["data"]["keys"])

    def test_it_is_listed_only_under_its_type(self, root, registered):
        catalog = root.read(CATALOG)
        assert [kind for kind in ("auth", "database", "secret") if registered.name in catalog[kind]] == ["secret"]

    def test_the_process_gets_the_arguments_and_variables(self, registered):
        (start,) = registered.calls("start", pid=registered.mount().pid())
        assert (start["arguments"], start["environment"]["KEY"]) == (["one", "two words"], "not=for reading")

    def test_the_checksum_has_an_older_name(self, site, root, puppet):
        root.write(puppet.catalog_path, command="puppet", sha_256=site.checksum)
        assert root.read(puppet.catalog_path)["sha256"] == site.checksum

    def test_the_command_may_hold_arguments(self, root, puppet):
        entry = root.read(puppet.register(command="puppet a b", args=[]).catalog_path)
        assert (entry["command"], entry["args"]) == ("puppet", ["a", "b"])

    def test_an_entry_is_removed(self, root, puppet):
        root.request("DELETE", puppet.register().catalog_path)
        assert root.answer("GET", puppet.catalog_path).status == 404

    @pytest.mark.parametrize("method", ["GET", "POST", "DELETE"])
    def test_entries_need_sudo(self, root, puppet, method):
        client = holder(root, {"sys/plugins/*": "create read update delete list"})
        client.is_refused(method, puppet.catalog_path, puppet.entry if method == "POST" else None)


class TestMounts:
    def test_a_mount_shows_its_program(self, site, mounted):
        entry = mounted.mount_entry()
        assert (entry["type"], entry["running_sha256"]) == (mounted.name, site.checksum)

    def test_the_type_plugin_takes_a_name(self, puppet):
        puppet.enable(type="plugin", config={"plugin_name": puppet.name})
        assert puppet.mount_entry()["type"] == puppet.name

    def test_the_plugin_gets_the_options_with_its_name_and_type(self, puppet):
        (setup,) = puppet.calls("setup", uuid=puppet.enable(options={"size": "large"}).read("process")["uuid"])
        assert {"size": "large", "plugin_name": puppet.name, "plugin_type": "secret"}.items() <= setup[
            "options"
        ].items()

    def test_each_mount_has_its_own_process(self, root, mounted):
        root.write("sys/mounts/second", type=mounted.name)
        assert root.read("second/process")["pid"] != mounted.pid()

    def test_a_plugin_without_multiplexing_works(self, puppet):
        puppet.orders["start"] = {"single": True}
        assert puppet.enable().answer("GET", "process").status == 200

    def test_an_unknown_plugin_is_not_mounted(self, puppet):
        assert puppet.try_to_mount().status == 400

    def test_a_secrets_engine_is_no_auth_method(self, root, mounted):
        assert root.answer("POST", "sys/auth/wrong", {"type": mounted.name}).status == 400

    def test_disabling_lets_the_plugin_clean_up_and_ends_it(self, root, puppet):
        pid = puppet.enable().pid()
        root.request("DELETE", puppet.mount_path)
        await_end(pid)
        assert puppet.calls("cleanup", pid=pid)

    def test_a_moved_mount_keeps_its_data(self, cli, root, puppet):
        puppet.enable().write("entries/a", value="kept")
        cli.output("secrets", "move", puppet.path, "moved")
        assert root.read("moved/entries/a") == {"value": "kept"}


class TestVersions:
    def test_a_version_is_read_in_either_spelling(self, root, versioned):
        found = [root.read(f"{versioned.catalog_path}?version={each}")["args"] for each in ("1.9.0", "v1.9.0")]
        assert found == [["1.9.0"], ["1.9.0"]]

    def test_a_versioned_entry_is_not_found_without_its_version(self, root, versioned):
        assert root.answer("GET", versioned.catalog_path).status == 404

    def test_the_details_list_each_version(self, root, versioned):
        details = root.read(CATALOG)["detailed"]
        assert [each["version"] for each in details if each["name"] == versioned.name] == ["v1.9.0", "v1.10.0"]

    def test_a_mount_takes_the_highest_version(self, versioned):
        entry = versioned.mount().mount_entry()
        assert (entry["plugin_version"], entry["running_plugin_version"]) == ("v1.10.0", "v1.10.0")

    def test_a_mount_takes_the_version_that_it_names(self, root, versioned):
        root.write("sys/mounts/named", type=versioned.name, config={"plugin_version": "v1.9.0"})
        assert arguments_at(versioned, "named") == ["1.9.0"]

    def test_a_mount_keeps_its_version_when_a_higher_one_arrives(self, root, puppet):
        puppet.register(version="v1.0.0", args=["first"]).mount().register(version="v2.0.0", args=["second"])
        root.write("sys/plugins/reload/backend", plugin=puppet.name)
        assert arguments_at(puppet, puppet.path) == ["first"]

    def test_a_tuned_version_applies_at_the_next_reload(self, root, versioned):
        root.write("sys/mounts/tuned", type=versioned.name)
        root.write("sys/mounts/tuned/tune", plugin_version="v1.9.0")
        before = arguments_at(versioned, "tuned")
        root.write("sys/plugins/reload/backend", mounts=["tuned"])
        assert (before, arguments_at(versioned, "tuned")) == (["v1.10.0"], ["1.9.0"])

    def test_an_unknown_version_cannot_be_tuned(self, mounted):
        assert mounted.root.answer("POST", f"{mounted.mount_path}/tune", {"plugin_version": "v7.0.0"}).status >= 400

    def test_removing_a_version_leaves_the_others(self, root, puppet):
        puppet.register(version="v1.0.0").register(version="v2.0.0")
        root.request("DELETE", f"{puppet.catalog_path}?version=v1.0.0")
        assert [each["version"] for each in root.read(CATALOG)["detailed"] if each["name"] == puppet.name] == ["v2.0.0"]

    def test_the_version_that_the_program_reports_is_adopted(self, root, puppet):
        puppet.orders["setup"] = {"version": "v3.1.4"}
        assert root.read(f"{puppet.register().catalog_path}?version=v3.1.4")["version"] == "v3.1.4"

    def test_a_file_that_has_changed_under_another_entry_gets_a_warning(self, site, puppet):
        puppet.register(version="v1.0.0", command="replaced", sha256=site.install("replaced"))
        answer = puppet.try_to_register(version="v2.0.0", command="replaced", sha256=site.install("replaced", tail=b"2"))
        assert "set plugin_version=v2.0.0" in f"{answer.json} {answer.headers}"

    def test_a_version_that_contradicts_the_program_is_refused(self, puppet):
        puppet.orders["setup"] = {"version": "v3.1.4"}
        assert "v3.1.4" in error_of(puppet.try_to_register(version="v2.0.0"))

    def test_a_version_must_be_semantic(self, puppet):
        assert puppet.try_to_register(version="latest").status == 400


class TestReloads:
    @pytest.mark.parametrize("way", ["plugin", "mounts", "path"])
    def test_a_reload_replaces_the_process(self, root, mounted, way):
        before = mounted.pid()
        if way == "path":
            root.write(f"sys/plugins/reload/secret/{mounted.name}")
        else:
            root.write("sys/plugins/reload/backend", **{way: mounted.name})
        await_end(before)
        assert mounted.pid() != before

    def test_a_reload_keeps_the_data_and_the_uuid(self, root, mounted):
        mounted.write("entries/a", value="kept")
        uuid = mounted.read("process")["uuid"]
        root.write("sys/plugins/reload/backend", mounts=[mounted.name])
        assert (mounted.read("entries/a"), mounted.read("process")["uuid"]) == ({"value": "kept"}, uuid)

    def test_a_reload_takes_the_entry_of_a_new_file(self, site, node, root):
        puppet = site.puppet(node, program="puppet").enable()
        checksum = site.install(puppet.name, tail=b"next release")
        puppet.register(sha256=checksum)
        root.write("sys/plugins/reload/backend", plugin=puppet.name)
        assert puppet.mount_entry()["running_sha256"] == checksum

    def test_an_unknown_plugin_is_only_a_warning(self, root):
        response = root.request("POST", "sys/plugins/reload/backend", {"plugin": "unknown"})
        assert response["warnings"] == ["no plugins were reloaded"]


class TestCommands:
    def test_register(self, site, cli, root, puppet):
        flags = [f"-sha256={site.checksum}", "-command=puppet", "-args=a,b", "-args=c", "-version=1.2.3"]
        output = cli.output("plugin", "register", *flags, f"-env={puppet.variable}", "secret", puppet.name)
        assert output == f"Success! Registered plugin: {puppet.name}\n"
        assert arguments_at(puppet.mount(plugin_version="v1.2.3"), puppet.path) == ["a,b", "c"]

    def test_register_takes_the_name_as_the_command(self, site, cli, root):
        cli.output("plugin", "register", f"-sha256={site.checksum}", "secret", "puppet")
        assert root.read(f"{CATALOG}/secret/puppet")["command"] == "puppet"

    def test_register_fails_with_the_servers_error(self, cli, puppet):
        done = cli.run("plugin", "register", "-sha256=" + "0" * 64, "-command=absent", "secret", puppet.name)
        assert done.returncode == 2 and done.stderr.startswith(f"Error registering plugin {puppet.name}:")

    def test_deregister(self, cli, root, puppet):
        output = cli.output("plugin", "deregister", "-version=v1.0.0", "secret", puppet.register(version="1.0.0").name)
        assert output == f"Success! Deregistered secret plugin: {puppet.name}\n"
        assert root.answer("GET", f"{puppet.catalog_path}?version=v1.0.0").status == 404

    def test_deregister_names_the_versions_that_exist(self, cli, versioned):
        done = cli.run("plugin", "deregister", "secret", versioned.name)
        assert done.returncode == 0 and "does not exist in the catalog" in done.stdout
        assert "It has: v1.9.0" in done.stderr

    @pytest.mark.parametrize(
        "words",
        [
            "register -version=1 -oci_image=a secret a",
            "register -version=1 -runtime=a secret a",
            "register -version=1 -download secret a",
            "runtime register -type=container a",
        ],
    )
    def test_what_is_not_supported_says_so(self, cli, words):
        done = cli.run("plugin", *words.split())
        assert done.returncode == 2 and "not supported" in done.stderr

    def test_list(self, cli, versioned):
        rows = [line.split() for line in cli.output("plugin", "list").splitlines() if versioned.name in line]
        assert rows == [[versioned.name, "secret", version] for version in ("v1.9.0", "v1.10.0")]

    def test_list_of_one_type(self, cli, versioned):
        rows = [line.split() for line in cli.output("plugin", "list", "secret").splitlines()]
        assert rows[0] == ["Name", "Version"] and [versioned.name, "v1.9.0"] in rows

    def test_list_as_json(self, cli, registered):
        assert registered.name in cli.json("plugin list", "secret")["secret"]

    def test_info(self, site, cli, versioned):
        output = cli.output("plugin", "info", "-version=v1.9.0", "secret", versioned.name)
        rows = {line.split()[0]: line.split()[1:] for line in output.splitlines()}
        expected = {"args": ["[1.9.0]"], "builtin": ["false"], "command": ["puppet"], "name": [versioned.name]}
        assert (expected | {"sha256": [site.checksum], "version": ["v1.9.0"]}).items() <= rows.items()

    def test_reload(self, cli, mounted):
        before = mounted.pid()
        output = cli.output("plugin", "reload", "-type=secret", f"-plugin={mounted.name}")
        assert output == f"Success! Reloaded plugin: {mounted.name}\n"
        assert mounted.pid() != before

    def test_enable_with_a_version(self, cli, versioned):
        cli.output("secrets", "enable", "-path=enabled", "-plugin-version=v1.9.0", versioned.name)
        assert arguments_at(versioned, "enabled") == ["1.9.0"]


class TestRefusals:
    @staticmethod
    def refusal(puppet, **fields):
        """The error, after which nothing must have run or be stored."""
        answer = puppet.try_to_register(**fields)
        assert (answer.status, puppet.reports) == (400, []), answer
        assert puppet.root.answer("GET", puppet.catalog_path).status == 404
        return error_of(answer)

    def test_a_wrong_checksum(self, puppet):
        assert "checksum" in self.refusal(puppet, sha256="0" * 64)

    @pytest.mark.parametrize("checksum", ["", "abc", "x" * 64])
    def test_what_is_no_checksum(self, puppet, checksum):
        self.refusal(puppet, sha256=checksum)

    def test_removing_an_entry_that_is_in_use(self, root, mounted):
        assert f"{mounted.path}/" in error_of(root.answer("DELETE", mounted.catalog_path))
        assert root.answer("GET", mounted.catalog_path).status == 200

    @pytest.mark.parametrize("name", ["secret/kv", "secret/kv-v2", "secret/transit", "auth/jwt", "auth/token"])
    def test_a_built_in_name(self, root, puppet, name):
        fields = puppet.entry | {"args": [name.partition("/")[0]]}
        root.is_refused("POST", f"{CATALOG}/{name}", fields, 400, "built")

    @pytest.mark.parametrize(
        "name", ["LD_PRELOAD", "LD_LIBRARY_PATH", "LD_AUDIT", "GCONV_PATH", "GLIBC_TUNABLES", *HOST_VARIABLES]
    )
    def test_a_variable_of_the_loader_or_the_host(self, puppet, name):
        assert name in self.refusal(puppet, env=[puppet.variable, f"{name}=1"])

    @pytest.fixture(scope="class")
    def outside(self, site):
        (site.folder / "below").mkdir()
        shutil.copy(site.folder / "puppet", site.folder / "below/puppet")
        (site.folder / "link").symlink_to(shutil.copy(site.folder / "puppet", site.top / "outside"))
        return site.top / "outside"

    @pytest.mark.parametrize("command", ["../outside", "{outside}", "link", "below/puppet", "below", "absent", ""])
    def test_a_command_that_is_no_file_in_the_folder(self, puppet, outside, command):
        self.refusal(puppet, command=command.format(outside=outside))

    @pytest.fixture(scope="class")
    def restored(self, site, outside):
        """By the field that was changed in the stored catalog before the snapshot, mounted plugins."""
        source = site.start("raw_storage_endpoint = true")
        changes = {
            "parent": lambda _: {"command": "../outside"},
            "absolute": lambda _: {"command": str(outside)},
            "link": lambda _: {"command": "link"},
            "variable": lambda puppet: {"env": [puppet.variable, "LD_LIBRARY_PATH=/"]},
            "nothing": lambda _: {},
        }
        puppets = {name: site.puppet(source).enable() for name in changes}
        catalog = json.loads(root_of(source).read(RAW_CATALOG)["value"])
        entries = {entry["name"]: entry for entry in catalog["entries"]}
        for name, puppet in puppets.items():
            entries[puppet.name] |= changes[name](puppet)
        root_of(source).write(RAW_CATALOG, value=json.dumps(catalog))
        copy = site.successor(source)
        snapshot = site.save_snapshot(source)
        source.kill()
        for puppet in puppets.values():
            puppet.root = root_of(copy)
        copy.start(flags=[f"-restore={snapshot}"])
        return puppets

    def test_a_restored_catalog_works(self, restored):
        assert restored["nothing"].answer("GET", "process").status == 200

    @pytest.mark.parametrize("change", ["parent", "absolute", "link", "variable"])
    def test_a_restored_catalog_has_the_same_limits(self, restored, change):
        puppet = restored[change]
        assert puppet.answer("GET", "process").status == 503
        assert puppet.calls("start", parent=puppet.root.server.process.pid) == []

    def test_a_server_without_a_plugin_folder(self, site, servers):
        assert "plugin_directory" in self.refusal(site.puppet(servers.start(dev=True)))

    @pytest.fixture(scope="class")
    def tenant(self, root):
        root.write("sys/namespaces/tenant")
        return "tenant"

    def test_registering_in_another_namespace(self, root, puppet, tenant):
        error_of(root.answer("POST", f"{tenant}/{puppet.catalog_path}", puppet.entry))
        assert (root.answer("GET", puppet.catalog_path).status, puppet.reports) == (404, [])

    def test_mounting_in_another_namespace(self, root, registered, tenant):
        root.is_refused("POST", f"{tenant}/sys/mounts/a", {"type": registered.name}, 400, "root namespace")

    def test_moving_a_mount_to_another_namespace(self, cli, root, puppet, tenant):
        cli.run("secrets", "move", puppet.enable().path, f"{tenant}/moved")
        assert "moved/" not in root.read(f"{tenant}/sys/mounts")

    @pytest.mark.parametrize(
        "fields",
        [{"download": True, "version": "v1.0.0"}, {"oci_image": "puppet"}, {"runtime": "runsc"}],
        ids=lambda fields: next(iter(fields)),
    )
    def test_downloads_and_containers(self, puppet, fields):
        assert "not supported" in self.refusal(puppet, **fields)

    def test_a_runtime(self, root):
        root.is_refused("POST", "sys/plugins/runtimes/catalog/container/a", {}, 400, "not supported")

    def test_a_pin(self, root, versioned):
        root.is_refused(
            "POST", f"sys/plugins/pins/secret/{versioned.name}", {"version": "v1.9.0"}, 400, "not supported"
        )

    def test_a_seal_plugin(self, root, puppet):
        root.is_refused("POST", f"{CATALOG}/kms/{puppet.name}", puppet.entry, 400, "not supported")
