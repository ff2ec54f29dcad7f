"""What `doctor` and the reports about access say about plugins."""

import json

import pytest

from harness.waiting import eventually
from server.configuration.administrator import Administrator

from .puppets import root_of


@pytest.fixture
def admin(node, tmp_path):
    return Administrator(node, tmp_path)


@pytest.fixture(scope="module")
def engine(site, node):
    return site.puppet(node).enable()


@pytest.fixture(scope="module")
def method(site, node):
    return site.puppet(node, "auth").enable()


def test_doctor_names_a_standby_that_lacks_a_program(own_site, tmp_path):
    folder = own_site.top / "other"
    folder.mkdir(0o755)
    leader = own_site.start()
    settings = own_site.settings.replace(str(own_site.folder), str(folder))
    own_site.servers.start(node="bare", joins=leader, extra=settings)
    own_site.puppet(leader).register()
    used = own_site.puppet(leader).enable()

    def missing():
        return [each for each in root_of(leader).read("sys/problems")["problems"] if each["kind"] == "plugin_missing"]

    (problem,) = eventually(missing, "the standby reports the program")
    assert (problem["node"], problem["id"]) == ("bare", f"plugin_missing:secret/{used.name}")
    output = Administrator(leader, tmp_path).run("doctor -quick").stdout
    assert "(on bare)" in output and "cannot find puppet" in output

    (folder / "puppet").write_bytes(b"partial")
    (folder / "puppet").chmod(0o755)
    eventually(lambda: "cannot find" not in missing()[0]["cause"], "the standby reports the wrong file")
    (folder / "puppet").write_bytes((own_site.folder / "puppet").read_bytes())
    eventually(lambda: not missing(), "the problem ends")


def test_doctor_says_that_a_plugin_is_not_checked(admin, engine, method):
    admin.run("doctor -quick", says=[f"[skipped] {each.path}: it is a plugin" for each in (engine, method)])


def test_the_holders_of_an_auth_plugin_are_unknown(root, engine, method):
    before = len(engine.reports + method.reports)
    report = root.read(f"sys/policies/who-can?path={engine.path}/a")
    assert report["gaps"] == [f"The roles and users of {method.path}/ are unknown, because it is a plugin."]
    assert len(engine.reports + method.reports) == before


def test_a_change_in_an_auth_plugin_is_not_compared(root, method):
    change = {"path": f"{method.path}/role/a", "data": {"token_policies": ["default"]}}
    preview = root.request("POST", "sys/policies/preview", {"changes": [change]})["data"]
    assert preview["holders"] == [] and "only its plugin knows" in json.dumps(preview["gaps"])


def test_a_rule_for_a_plugin_is_not_checked(admin, engine):
    admin.save("a.hcl", f'path "{engine.path}/any" {{ capabilities = ["read"] }}')
    assert "Success" not in admin.run("policy check a.hcl", says=["only the mount's plugin knows"]).stdout


def test_an_explanation_says_that_the_plugin_was_not_asked(admin, engine):
    before = len(engine.reports)
    admin.run(f"policy explain -policy=default update {engine.path}/entries/a", says=["was not asked"])
    assert len(engine.reports) == before


def test_a_check_of_manifests_does_not_call_a_role_absent(root, engine):
    root.write("sys/auth/kubernetes", type="kubernetes")
    root.write("sys/policies/acl/app", policy=f'path "{engine.path}/*" {{ capabilities = ["read"] }}')
    bindings = {"bound_service_account_names": "a", "bound_service_account_namespaces": "b"}
    root.write("auth/kubernetes/role/app", token_policies="app", **bindings)
    question = {"mount": "kubernetes", "role": "app", "requests": [{"path": f"{engine.path}/creds/a"}]}
    account = {"service_account_name": "a", "service_account_namespace": "b"}
    (found,) = root.request("POST", "sys/kubernetes/check", question | account)["data"]["requests"]
    assert (found["allowed"], found["exists"]) == (True, None)
