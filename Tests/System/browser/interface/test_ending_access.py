"""Ending an application's access, and forms that must not replace. Real requests confirm what the pages say."""

import pytest

from harness.client import Client

from .site import Site
from .workloads import Workloads

LIST = "/ui/access/applications"
MAKES = 'path "auth/token/create*" { capabilities = ["update"] }'


@pytest.fixture(scope="module")
def site(module_servers, pytestconfig):
    site = Site(module_servers, pytestconfig.getoption("disk"))
    site.root.write("sys/auth/approle", type="approle")
    site.root.write("sys/policies/acl/makes", policy=MAKES)
    for name in ("web", "direct", "grouped"):
        site.root.write(f"secret/data/{name}/db", data={"password": name})
        policy = f'path "secret/data/{name}/*" {{ capabilities = ["read"] }}'
        site.root.write(f"sys/policies/acl/reads-{name}", policy=policy)
    return site


def reads(client, name):
    return client.answer("GET", f"secret/data/{name}/db").status == 200


def app_role(root, name, **fields):
    """Returns what logs in."""
    bounds = {"role_id": name, "bind_secret_id": False, "token_bound_cidrs": "127.0.0.0/8"}
    root.write(f"auth/approle/role/{name}", token_policies="makes,reads-web", **bounds, **fields)
    return lambda: Client(root.server).login("auth/approle/login", role_id=name)


def test_what_an_identity_and_its_groups_give_is_shown_and_ended(site, person):
    root = site.root
    workloads = Workloads(root, ["web"])
    entity = workloads.pods["web"].read("auth/token/lookup-self")["entity_id"]
    root.write(f"identity/entity/id/{entity}", policies=["reads-direct"])
    inner = root.write("identity/group/name/pods", member_entity_ids=[entity])["id"]
    root.write("identity/group/name/all", member_group_ids=[inner], policies=["reads-grouped"])
    person.log_in(to=f"{LIST}/kubernetes/web")
    for text in ("secret/web/", "secret/direct/", "secret/grouped/"):
        person.await_text(text)

    person.press("Remove access")
    person.press("The policy app-web")
    person.confirm("Remove access")
    person.confirm("Revoke its tokens")
    person.confirm("Revoke")
    person.await_gone("1 live token")
    for text in ("web still has access", "The policy reads-direct of its identity web/web", "Membership in pods"):
        person.await_text(text)
    again = workloads.log_in("web")
    assert "Checked" not in person.text
    assert [reads(again, name) for name in ("web", "direct", "grouped")] == [False, True, True]

    person.confirm("Remove what is left")
    person.await_text("The ticked ones will end")
    person.run("for (const box of document.querySelectorAll('dialog:modal [type=checkbox]')) box.click()")
    person.confirm("Remove access")
    person.await_text("Checked: new logins of web no longer have the policies")
    for client in (again, workloads.log_in("web")):
        assert not any(reads(client, name) for name in ("web", "direct", "grouped"))


def test_revoking_ends_orphans_and_spares_other_roles(site, person):
    login, other = app_role(site.root, "job")(), app_role(site.root, "other")()
    orphan = login.login("auth/token/create-orphan")
    tokens = [orphan, orphan.login("auth/token/create"), orphan.login("auth/token/create-orphan")]
    spared = other.login("auth/token/create-orphan")
    login.write("auth/token/revoke-self")
    person.log_in(to=f"{LIST}/approle/job")
    person.await_text("Live tokens\n3")
    person.press("Revoke its tokens")
    assert all(reads(token, "web") for token in tokens)
    person.confirm("Revoke")
    person.await_text("Checked: the tokens are revoked")
    assert not any(reads(token, "web") for token in tokens) and reads(spared, "web")


def test_batch_tokens_are_named_and_nothing_is_checked(site, person):
    token = app_role(site.root, "quick", token_type="batch")()
    person.log_in(to=f"{LIST}/approle/quick")
    person.press("Remove access")
    person.press("The policy reads-web")
    person.confirm("Remove access")
    person.await_text("The access may not have ended:\nThe role issues batch tokens")
    assert "Checked" not in person.text and reads(token, "web")


def test_deleting_a_role_offers_to_revoke_its_tokens(site, person):
    login = app_role(site.root, "gone")()
    orphan = login.login("auth/token/create-orphan")
    person.log_in(to="/ui/access/logins/approle/role/gone")
    person.press("Delete")
    person.await_text("Revoke its 2 live tokens")
    person.confirm("Delete")
    person.await_text("Checked: the tokens are revoked")
    assert not reads(login, "web") and not reads(orphan, "web")
    assert site.root.answer("GET", "auth/approle/role/gone").status == 404


def test_the_tokens_of_a_deleted_role_can_be_revoked(site, person):
    login = app_role(site.root, "late")()
    site.root.request("DELETE", "auth/approle/role/late")
    person.log_in(to=f"{LIST}/approle/late")
    person.await_text("has left 1 live token")
    person.press("Revoke its tokens")
    person.confirm("Revoke")
    person.await_text("Checked: the tokens are revoked")
    assert not reads(login, "web")


def test_a_new_object_replaces_none_that_the_person_cannot_read(site, person):
    root = site.root
    app_role(root, "kept", token_ttl=600)
    paths = ["sys/policies/acl/makes", "auth/approle/role/kept"]
    before = [root.read(path) for path in paths]
    blind = '{ capabilities = ["create", "update", "list"] }'
    root.write("sys/policies/acl/blind", policy=f'path "sys/policies/acl/*" {blind}\npath "auth/approle/*" {blind}')
    person.log_in(root.login("auth/token/create", policies=["blind"]).token, to="/ui/access/policies?new")
    person.fill("Name", "Makes")
    person.press("Save")
    person.await_text("There is a policy with this name")
    person.fill("Name", "fresh")
    person.press("Save")
    person.await_text("Saved")
    assert root.read("sys/policies/acl/fresh")

    person.go("/ui/access/logins/approle/")
    person.press("New role")
    person.fill("Name", "kept")
    person.confirm("Create")
    person.await_text("This exists already")
    assert [root.read(path) for path in paths] == before
