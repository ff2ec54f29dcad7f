"""Policies, explanations, logins, people, tokens and leases."""

import pytest

from . import contents


def token(site, *policies):
    return site.root.request("POST", "auth/token/create", {"policies": policies, "ttl": "1h"})["auth"]


@pytest.fixture(autouse=True)
def prepared(site):
    contents.add_staff(site)
    contents.add_teams(site)


def test_writes_a_policy_with_an_editor_that_checks_it(site, person):
    """The editor checks while somebody types, and every change can be undone."""
    person.log_in(to="/ui/access/policies")
    person.press("New policy")
    person.fill("Name", "Readers")
    person.fill("Text of the policy", 'path "secret/data/<b>" {\n  capabilities = ["reed"]\n}')
    person.await_text('invalid capability "reed"')
    assert "Line 1: " in person.text
    person.press("Save")
    person.await_text("What you typed is still here")
    person.fill("Text of the policy", 'path "secret/data/<b>" {\n  capabilities = ["read"]\n}')
    person.await_text("The policy is valid")
    person.press("Save")
    person.await_text("Saved readers")
    person.await_path("/ui/access/policies/readers")
    assert "<b>" in site.root.read("sys/policies/acl/readers")["policy"]
    person.fill("Text of readers", 'path "secret/data/other" {\n  capabilities = ["read"]\n}')
    person.press("billing")
    person.await_text("Your changes are not saved")
    person.press("Cancel")
    person.press("Save")
    person.await_text("No changes")
    person.press("Undo")
    person.await_text("secret/data/<b>")
    person.await_quiet()
    assert "<b>" in site.root.read("sys/policies/acl/readers")["policy"]
    person.fill("Text of readers", 'path "mine" { capabilities = ["read"] }')
    site.root.write("sys/policies/acl/readers", policy='path "theirs" { capabilities = ["read"] }')
    person.press("Save")
    person.await_text('path "theirs"')
    person.press("Cancel")
    person.await_text("Nothing was saved")
    assert "theirs" in site.root.read("sys/policies/acl/readers")["policy"]
    person.press("Save")
    person.press("Save anyway")
    person.await_text("No changes")
    assert "mine" in site.root.read("sys/policies/acl/readers")["policy"]
    person.press("Delete")
    person.await_text("Deleted readers")
    site.root.is_refused("GET", "sys/policies/acl/readers", status=404, error="")
    person.press("Undo")
    person.wait(
        "the policy is not back", lambda: "readers" in site.root.request("LIST", "sys/policies/acl")["data"]["keys"]
    )


def test_explains_a_refusal_and_adds_the_missing_rule(site, person):
    """From a refusal to the rule that helps."""
    site.root.write("sys/policies/acl/narrow", policy='path "secret/data/a" { capabilities = ["list"] }')
    client = site.root.login("auth/userpass/login/mona", password="pa55")
    client.is_refused("GET", "secret/data/missing/rule")
    person.log_in(to="/ui/inventory/audit")
    person.fill("Filter refusals", "missing mona")
    person.press("secret/data/missing/rule")
    person.await_text("Not allowed to read secret/data/missing/rule")
    person.press("Add to a policy")
    person.press("Add the rule")
    person.await_text("Select the policy that gets the rule")
    person.choose("Policy", "team (used by this request)")
    person.await_text("All holders gain this access")
    assert "bob" in person.text
    person.press("Add the rule")
    person.await_text("Allowed to read secret/data/missing/rule")
    client.is_refused("GET", "secret/data/missing/rule", status=404, error="")
    person.press("Undo")
    person.await_text("Not allowed to read")
    person.go("/ui/access/map?explain")
    person.choose("Who", "Holders of these policies")
    person.fill("Policies", "narrow")
    person.choose("Operation", "Delete")
    person.fill("Path", "/v1/secret/data/a")
    person.press("Explain")
    person.await_text("Not allowed to delete secret/data/a")
    person.await_text("narrow, line 1")


def test_adds_and_deletes_users(site, person):
    person.log_in(to="/ui/access/logins")
    person.press("userpass")
    person.press("New user")
    person.fill("Name", "eve")
    person.confirm("Create")
    person.wait("the password is not asked for", lambda: person.focus == "Password")
    assert "must be supplied" not in person.text
    person.fill("Password", "pa55")
    person.press("team")
    person.press("billing")
    person.confirm("Create")
    person.press("eve")
    assert site.root.login("auth/userpass/login/eve", password="pa55")
    person.fill("Password", "changed")
    person.press("billing")
    person.press("Save")
    person.await_text("eve still has the policy billing")
    person.confirm("Cancel")
    eve = site.root.login("auth/userpass/login/eve", password="changed")
    assert eve.read("auth/token/lookup-self")["policies"] == ["default", "team"]
    person.press("userpass")
    person.press("New user")
    person.fill("Name", "lea")
    person.fill("Password", "other")
    person.confirm("Create")
    person.await_text("This exists already")
    assert site.root.login("auth/userpass/login/lea", password="pa55")
    person.press("Cancel")
    person.press("Delete eve")
    person.confirm("Delete")
    person.await_text("Deleted eve")
    site.root.is_refused("GET", "auth/userpass/users/eve", status=404, error="")


def test_enables_a_login_method(site, person):
    """A new method appears on the login page."""
    person.log_in(to="/ui/access/logins")
    person.press("Enable a method")
    person.press("Username and password")
    person.fill("Path", "staff")
    person.confirm("Enable")
    person.await_text("Enabled staff")
    person.wait("the page stays", lambda: person.url.endswith("/access/logins/staff/"))
    method = site.root.read("sys/auth")["staff/"]
    assert method["type"] == "userpass" and method["config"]["listing_visibility"] == "unauth", method


def test_does_not_give_back_access_that_somebody_has_withdrawn(site, person):
    ids = {name: site.root.write("identity/entity", name=name, policies=["editor"])["id"] for name in ("a", "b", "c")}
    group = site.root.write("identity/group", name="G", policies=["editor"], member_entity_ids=[ids["a"], ids["b"]])
    person.log_in(to=f"/ui/access/people/group/{group['id']}")
    person.press("Edit")
    person.press("c")
    site.root.write("identity/group/name/G", policies=["other"], member_entity_ids=[ids["a"]])
    person.press("Save")
    person.confirm("Save the change")
    person.await_text("Saved G")
    saved = site.root.read("identity/group/name/G")
    assert (saved["policies"], set(saved["member_entity_ids"])) == (["other"], {ids["a"], ids["c"]})
    person.follow(f"/ui/access/people/{ids['a']}")
    person.press("More actions")
    person.press("Edit")
    person.press("team")
    site.root.write(f"identity/entity/id/{ids['a']}", name="renamed", policies=["other"])
    person.press("Save")
    person.await_text("renamed")
    assert set(site.root.read("identity/entity/name/renamed")["policies"]) == {"other", "team"}


def test_an_undo_does_not_replace_a_newer_policy(site, person):
    site.root.write("sys/policies/acl/both", policy="# first")
    person.log_in(to="/ui/access/policies/both")
    person.press("Delete")
    person.await_text("Deleted both")
    site.root.write("sys/policies/acl/both", policy="# second")
    person.press("Undo")
    person.await_text("Somebody else has changed")
    assert site.root.read("sys/policies/acl/both")["policy"] == "# second"


def test_disables_people_and_puts_them_into_groups(site, person):
    person.log_in(to="/ui/access/people")
    person.press("bob")
    person.press("More actions")
    person.press("Disable")
    person.await_text("This person cannot log in")
    person.press("Undo")
    person.await_gone("This person cannot log in")
    person.go("/ui/access/people")
    person.press("Groups")
    person.press("New group")
    person.press("lea")
    person.press("bob")
    person.fill("Name", "platform")
    person.press("Create")
    person.await_text("There is a group with this name")
    assert site.root.read("identity/group/name/platform")["policies"] == ["deploy"]
    person.fill("Name", "night shift")
    person.press("Create")
    person.confirm("Save the change")
    person.await_text("Saved night shift")
    assert len(site.root.read("identity/group/name/night%20shift")["member_entity_ids"]) == 2
    person.press("Edit")
    person.press("deploy")
    person.press("Save")
    person.confirm("Save the change")
    person.wait(
        "the policy is not saved", lambda: site.root.read("identity/group/name/night%20shift")["policies"] == ["deploy"]
    )
    assert len(site.root.read("identity/group/name/night%20shift")["member_entity_ids"]) == 2
    person.press("Delete night shift")
    person.press("Delete")
    person.await_text("Deleted night shift")


def test_revokes_a_token(site, person):
    """Ending a token logs its holder out at once."""
    ended = token(site, "billing")
    person.log_in(to="/ui/access/tokens")
    person.fill("Filter tokens", ended["accessor"])
    person.press("Actions: token")
    person.press("Revoke")
    person.confirm("Revoke")
    person.await_text("Revoked the token of token")
    assert not any(ended["client_token"] in address or ended["accessor"] in address for address in person.addresses())
    site.root.is_refused(
        "POST", "auth/token/lookup-accessor", {"accessor": ended["accessor"]}, status=400, error="invalid accessor"
    )


def test_revokes_leases(site, person):
    """One lease, then all of a role. Those of a role with a longer name stay."""
    aws = contents.add_aws(site)

    def users(role, count):
        site.root.write(
            "aws/roles/" + role, credential_type="iam_user", policy_arns=["arn:aws:iam::aws:policy/ReadOnlyAccess"]
        )
        return [site.root.request("GET", "aws/creds/" + role) for _ in range(count)]

    def working(answers):
        return [answer for answer in answers if [answer["data"]["access_key"]] in list(aws.keys.values())]

    builds, others = users("build", 3), users("builder", 1)
    first = builds[0]["lease_id"].rpartition("/")[2]
    person.log_in(to="/ui/inventory/leases")
    person.press("aws/creds/build")
    with person.cut_off("sys/leases/revoke"):
        person.press("Revoke " + first)
        person.press("Revoke")
        person.await_text("The server does not answer")
    person.press("Close")
    person.press("Revoke " + first)
    person.press("Revoke")
    person.await_text("Revoked the lease")
    person.await_gone(first)
    assert working(builds) == builds[1:]
    person.press("Revoke all")
    person.confirm("Revoke all")
    person.await_text("Revoked all leases below aws/creds/build/")
    assert working(builds + others) == others


def test_shows_only_the_allowed_pages_of_access(site, person):
    """Areas and pages without anything for the person do not appear."""
    contents.add_totp(site)
    site.root.write("sys/policies/acl/auditor", policy='path "sys/policies/acl/*" { capabilities = ["read", "list"] }')
    person.log_in(token(site, "auditor")["client_token"], to="/ui/access/")
    person.press("team")
    person.await_text("You may read this policy, but not change it.")
    assert not any(
        person.has(name)
        for name in ("New policy", "Save", "Delete", "Tokens", "Operations", "Credentials", "Map", "Explain")
    )
