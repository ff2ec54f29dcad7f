"""Entities, aliases, second factors, the OIDC provider, tokens and the own account."""

import pytest

from harness.client import Client
from security.weaknesses.test_second_factors import code_of

from . import contents

LOGIN = "auth/userpass/login/ann"


@pytest.fixture
def ann(site):
    contents.add_staff(site)
    return site.root.login(LOGIN, password="correct-horse")


def entity_of(client):
    return client.read("auth/token/lookup-self")["entity_id"]


def submit(person, opener, fields, action="Create"):
    person.press(opener)
    for label, text in fields.items():
        person.press(label) if text is True else person.fill(label, text)
    person.confirm(action)


def test_creates_merges_and_deletes_an_entity(site, person, ann):
    site.root.write(f"identity/entity/id/{entity_of(ann)}", name="old", policies=["lost"])
    person.log_in(to="/ui/access/people")
    person.press("More actions")
    submit(person, "New entity", {"Name": "OLD", "staff": True})
    person.await_text("There is an entity with this name")
    person.fill("Name", "Ann Lee")
    person.confirm("Create")
    person.press("Add alias")
    person.choose("Auth method", "userpass")
    person.fill("Name", "Ann")
    person.confirm("Save")
    person.await_text("This alias belongs to the entity old")
    person.fill("Name", "alee")
    person.confirm("Save")
    person.await_text("Added the alias")
    person.press("More actions")
    person.press("Merge")
    person.choose("Duplicate", "old")
    person.choose("Alias to keep for userpass", "ann")
    assert "Policies that are lost\nlost" in person.text
    person.confirm("Merge")
    person.await_text("Merged old into Ann Lee")
    merged = site.root.read("identity/entity/name/Ann%20Lee")
    assert ([alias["name"] for alias in merged["aliases"]], merged["policies"]) == (["ann"], ["staff"])
    person.press("More actions")
    submit(person, "Delete Ann Lee", {}, "Delete")
    person.await_text("never logged in")


def test_warns_before_an_enforcement_locks_people_out(site, person, ann):
    site.root.write("auth/userpass/users/new", password="pa55")
    person.log_in(to="/ui/access/mfa")
    submit(person, "New TOTP method", {"Name": "phone", "Name in the app": "Acme"})
    submit(person, "New enforcement", {"Name": "staff", "userpass": True})
    person.await_text("This locks out 2 people")
    person.confirm("Cancel")
    person.await_quiet()
    assert site.root.answer("GET", "identity/mfa/login-enforcement/staff").status == 404
    person.confirm("Create")
    person.confirm("Enforce anyway")
    person.press("Enrol: ann, phone")
    url = person.value("URL")
    person.confirm("The key is saved")
    submit(person, "Enrol: new, phone", {}, "The key is saved")
    person.await_text("Nobody")
    assert site.root.login(LOGIN, password="correct-horse").token == ""
    answer = site.root.request("POST", LOGIN, {"password": "correct-horse"}, [("X-Vault-MFA", f"phone:{code_of(url)}")])
    assert answer["auth"]["client_token"]
    submit(person, "Reset: ann, phone", {}, "Reset")
    person.await_text("Not enrolled")


def test_a_user_changes_the_own_password_and_enrols(site, person, ann):
    method = site.root.write("identity/mfa/method/totp", issuer="Acme")["method_id"]
    person.log_in(ann.token, to="/ui/account")
    person.await_text("You may not change it yourself")
    assert person.value("my token") == ann.token and not person.has("Set up")
    assert site.root.answer("LIST", "sys/policies/explain").status == 404
    person.log_in(to="/ui/access/people")
    for grant in ("Let users of userpass change their password", "Let people enrol in TOTP themselves"):
        person.press("More actions")
        person.press(grant)
        person.choose("Policy", "default")
        person.confirm("Add the rule")
    person.await_quiet()
    person.log_in(ann.token, to="/ui/account")
    person.fill("New password", "battery")
    for current, repeated, answer in (
        ("wrong", "other", "passwords differ"),
        ("wrong", "battery", "not your current password"),
        ("correct-horse", "battery", "Changed your password"),
    ):
        person.fill("Current password", current)
        person.fill("Repeat the new password", repeated)
        person.press("Change password")
        if repeated == "battery":
            person.confirm("Use it anyway")
        person.await_text(answer)
    assert site.root.login(LOGIN, password="battery").token
    submit(person, "Set up", {}, "Show the QR code")
    person.confirm("The key is saved")
    assert site.root.read("identity/mfa/enrolments")["entity_ids"] == {method: [entity_of(ann)]}


def test_sets_up_a_client_of_the_oidc_provider(site, person, ann):
    person.log_in(to="/ui/access/oidc")
    person.press("Assignments")
    submit(person, "New assignment", {"Name": "staff", "Entities": "anne"})
    person.await_text("Replace “anne”")
    person.fill("Entities", "ann")
    person.confirm("Create")
    person.press("Clients")
    assert site.root.read("identity/oidc/assignment/staff")["entity_ids"] == [entity_of(ann)]
    submit(person, "New client", {"Name": "wiki", "Redirect URIs": "https://wiki.example.com/back"})
    person.await_text("the client has no assignment")
    submit(person, "Edit", {"Assignments": "staff"}, "Save")
    person.await_gone("the client has no assignment")
    client = site.root.read("identity/oidc/client/wiki")
    assert (client["assignments"], client["redirect_uris"]) == (["staff"], ["https://wiki.example.com/back"])
    assert person.value("Client secret") == client["client_secret"] and client["client_secret"] not in person.text
    assert person.value("Issuer URL") == site.root.read("identity/oidc/provider/default")["issuer"]


def test_creates_and_renews_a_token(site, person, ann):
    person.log_in(to="/ui/access/tokens")
    person.press("New token")
    submit(person, "Orphan", {"Display name": "ci", "Policies": "staff", "TTL": "1h"})
    holder = Client(site.server, person.value("Token"))
    person.confirm("Close")
    person.press("Actions: token-ci")
    submit(person, "Renew", {"New TTL": "2 days"}, "Renew")
    person.await_text("The token is valid for 2 d")
    token = holder.read("auth/token/lookup-self")
    assert (token["policies"], token["orphan"], token["creation_ttl"]) == (["default", "staff"], True, 3600)
    assert token["ttl"] > 86400


@pytest.mark.long
def test_creates_a_token_with_a_new_role(site, person, ann):
    person.log_in(to="/ui/access/tokens")
    person.press("Token roles")
    submit(person, "New role", {"Name": "ci", "Allowed policies": "staff"})
    submit(person, "Create a token: ci", {})
    token = Client(site.server, person.value("Token")).read("auth/token/lookup-self")
    assert (token["role"], token["policies"]) == ("ci", ["default", "staff"])


@pytest.mark.long
def test_maps_an_external_group(site, person):
    contents.add_staff(site)
    site.root.write("sys/auth/sso", type="oidc")
    person.log_in(to="/ui/access/people")
    person.press("Groups")
    submit(person, "New external group", {"Name": "admins", "staff": True})
    person.press("Add alias")
    person.choose("Auth method", "sso")
    person.fill("Name", "ops")
    person.confirm("Save")
    person.press("Actions for sso: ops")
    submit(person, "Edit sso: ops", {"Name": "operators"}, "Save")
    person.element("Actions for sso: operators")
    group = site.root.read("identity/group/name/admins")
    assert (group["type"], group["alias"]["name"], group["alias"]["mount_path"]) == (
        "external",
        "operators",
        "auth/sso/",
    )
    person.press("Actions for sso: operators")
    submit(person, "Delete sso: operators", {}, "Delete")
    person.await_text("until it has an alias")


@pytest.mark.long
def test_editing_second_factors_keeps_their_other_settings(site, person, ann):
    method = site.root.write("identity/mfa/method/totp", issuer="Acme", method_name="phone", digits=8)["method_id"]
    paths = f"identity/mfa/method/totp/{method}", "identity/mfa/login-enforcement/staff"
    site.root.write(paths[1], mfa_method_ids=[method], auth_method_types=["userpass"])
    before = [site.root.read(path) for path in paths]
    person.log_in(to="/ui/access/mfa")
    person.press("Actions for phone")
    submit(person, "Edit phone", {"Name in the app": "Other"}, "Save")
    person.press("Actions for staff")
    submit(person, "Edit staff", {"ann": True}, "Save")
    person.confirm("Enforce anyway")
    person.await_text("Saved staff")
    assert site.root.read(paths[0]) == before[0] | {"issuer": "Other"}
    assert site.root.read(paths[1]) == before[1] | {"identity_entity_ids": [entity_of(ann)]}


@pytest.mark.long
def test_sets_up_scopes_providers_and_keys(site, person):
    site.root.write("identity/oidc/client/wiki")
    person.log_in(to="/ui/access/oidc")
    person.press("Scopes")
    submit(person, "New scope", {"Name": "profile"})
    person.press("Providers")
    submit(person, "New provider", {"Name": "company", "Allowed clients": "wiki", "Scopes supported": "profile"})
    person.press("Keys")
    provider = site.root.read("identity/oidc/provider/company")
    assert provider["allowed_client_ids"] == [site.root.read("identity/oidc/client/wiki")["client_id"]]
    assert provider["scopes_supported"] == ["profile"]
    published = "identity/oidc/provider/company/.well-known/keys"
    before = site.root.request("GET", published)
    submit(person, "Rotate: default", {}, "Rotate")
    person.await_text("Rotated default")
    assert site.root.request("GET", published) != before and not person.has("Delete default")


@pytest.mark.long
def test_a_user_with_few_rights_is_never_refused_and_learns_what_a_token_inherits(site, person, ann):
    site.root.write("sys/policies/acl/maker", policy='path "auth/token/create" { capabilities = ["update"] }')
    site.root.write(f"identity/entity/id/{entity_of(ann)}", policies=["maker"])
    person.log_in(ann.token, to=f"/ui/access/people/{entity_of(ann)}")
    person.await_text("Policies assigned directly")
    assert not any(map(person.has, ("Edit", "Merge", "Add alias", "Actions for userpass: ann")))
    for page in ("people", "mfa", "oidc", "tokens"):
        person.follow("/ui/access/" + page)
        person.await_quiet()
        person.await_text("do not allow this list")
    person.press("New token")
    person.await_text("gets no other policy of your entity and groups")
    person.fill("Policies", "default")
    person.confirm("Create")
    person.await_text("It is a child of your token")
    assert "maker" not in person.text
    person.press("Close")
    submit(person, "New token", {"Policies": "maker"})
    person.await_text("it also has these policies: maker")
    assert site.root.answer("LIST", "sys/policies/explain").status == 404
