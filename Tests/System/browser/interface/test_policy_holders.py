"""Who has access, and the editor's help with rules."""

import pytest

from . import contents


@pytest.fixture(autouse=True)
def prepared(site):
    contents.add_staff(site)
    contents.add_teams(site)


def test_builds_a_rule_and_corrects_one_that_cannot_match(site, person):
    site.root.write("secret/data/shop/db", data={"a": "1"})
    site.root.write("secret/data/web/db", data={"a": "2"})
    person.log_in(to="/ui/access/policies?new")
    person.fill("Name", "shop")
    person.fill("Text of the policy", 'path "secret/web/*" { capabilities = ["read", "list"] }')
    person.await_text("matches nothing")
    assert "The policy is valid" not in person.text
    person.press("Add data/")
    person.press("Move list to metadata/")
    person.press("Add a rule")
    person.fill("Path", "secret/data/own")
    person.choose("Level of access", "Read and write this folder")
    person.confirm("Add")
    person.press("Add a rule")
    person.choose("Mount", "secret/")
    offered = "return [...document.querySelector('dialog input').list.options].map(option => option.value)"
    person.wait("the folder is not offered", lambda: "secret/data/shop/*" in person.run(offered))
    person.fill("Path", "secret/data/shop/*")
    person.press("list")
    person.confirm("Add")
    person.await_text("The policy is valid")
    person.fill("Name", "team")
    person.press("Save")
    person.await_text("There is a policy with this name")
    person.fill("Name", "shop")
    person.await_gone("There is a policy with this name")
    person.press("Save")
    person.await_text("Saved shop")
    client = site.root.login("auth/token/create", policies=["shop"])
    client.write("secret/data/own/db", data={"a": "3"})
    client.is_refused("DELETE", "secret/metadata/own/db")
    for name in ("shop", "web", "own"):
        assert client.request("LIST", "secret/metadata/" + name)["data"]["keys"] == ["db"]
    assert [client.read(f"secret/data/{name}/db")["data"]["a"] for name in ("shop", "web")] == ["1", "2"]


def test_leads_from_a_path_to_a_person_and_a_policy(site, person):
    id = site.root.login("auth/userpass/login/lea", password="pa55").read("auth/token/lookup-self")["entity_id"]
    site.root.write("identity/entity/id/" + id, name="Lea Lang")
    person.log_in(to="/ui/access/map?explain&everybody&path=secret/data/deploy/key")
    person.await_text("Group platform")
    assert "mona" not in person.text
    person.press("Lea Lang")
    person.await_text("User lea in userpass/")
    person.press("team")
    person.press("Holders")
    person.await_text("mona")
    person.press("Rules")
    person.press("Delete")
    person.await_text("Delete the policy team?")
    assert "mona" in person.text and site.root.read("sys/policies/acl/team")
    person.confirm("Delete")
    person.await_text("Deleted team")
    assert site.root.answer("GET", "sys/policies/acl/team").status == 404
