"""Adding colleagues, and giving and removing their access. Real requests of the person prove each result."""

import pytest

from harness.client import Client
from harness.people import controlled_rule

from . import contents
from .terminal import apply_block, run_pasted
from .test_keyboard import ENTER, reach

SECRET = "secret/data/db"
READER = 'path "secret/data/db" { capabilities = ["read"] }'
FILES = """policy "db-admin" { policy = "path \\"secret/data/db\\" { capabilities = [\\"read\\"] }" }
group "readers" { policies = ["db-admin"] }"""


@pytest.fixture
def root(site):
    site.root.write(SECRET, data={"password": "s3cret"})
    return site.root


def entity_of(client):
    return client.read("auth/token/lookup-self")["entity_id"]


def log_in(root, name="ann"):
    return root.login(f"auth/staff/login/{name}", password="pa55")


def approved(ann, bob):
    held = ann.request("POST", "sys/access/request/db-admin", {"reason": "incident"})["wrap_info"]
    bob.write("sys/control-group/authorize", accessor=held["accessor"])
    return held["token"]


def test_adds_a_colleague_gives_access_and_offboards(site, root, person):
    contents.add_audit_log(site)
    root.write("secret/data/team/unread", data={"a": "1"})
    person.log_in(to="/ui/access/people")
    person.element("Add a colleague")
    reach(person, "Add a colleague", most=5)
    person.keys(ENTER)
    person.await_focus("Username")
    person.keys("Ann Lee" + ENTER)
    person.await_text("Use up to 64 letters")
    person.fill("Username", "Ann" + ENTER)
    person.await_text("a login with the password works")
    password = person.value("Password")
    ann = root.login("auth/userpass/login/ann", password=password)
    second = root.login("auth/userpass/login/ann", password=password)
    person.confirm("Close")
    person.press("Add a colleague")
    person.fill("Username", "ann" + ENTER)
    person.await_text("ann exists already")
    person.confirm("Cancel")

    person.press("ann")
    person.press("Give access")
    person.fill("Secret or folder", "secret/d*" + ENTER)
    person.await_text("without wildcards")
    person.fill("Secret or folder", "secret/team" + ENTER)
    person.await_text("add a slash")
    person.confirm("Cancel")
    person.fill("Secret or folder", "secret/db" + ENTER)
    person.await_text("Checked: ann can now read secret/db")
    assert ann.read(SECRET)["data"] == {"password": "s3cret"}
    ann.is_refused("GET", "secret/data/team/unread")
    person.confirm("Close")

    person.press("Offboard")
    person.confirm("Offboard")
    person.await_text("Checked: ann cannot log in")
    person.element("secret/db")
    assert "unread" not in person.text
    for client in (ann, second):
        client.is_refused("GET", "auth/token/lookup-self")
    assert root.answer("POST", "auth/userpass/login/ann", {"password": password}).status == 400


def test_removes_every_source_and_says_what_is_left(root, person):
    _, bob = contents.add_on_call(root)
    root.write("auth/staff/users/ann", token_policies="db-admin,other", alias_metadata={"desk": "4"})
    ann = log_in(root)
    inner = root.write("identity/group", name="inner", member_entity_ids=[entity_of(ann), entity_of(bob)])["id"]
    root.write("identity/group", name="outer", policies=["db-admin"], member_group_ids=[inner])
    root.write(f"identity/entity/id/{entity_of(ann)}", policies=["db-admin"])
    temporary, unused = ann.login("sys/wrapping/unwrap", token=approved(ann, bob)), approved(ann, bob)
    person.log_in(to="/ui/secrets/secret/db")
    person.act("click", "Access", "[role=tab]")
    person.element("Remove access: ann")
    names = person.run("return [...document.querySelectorAll('.holder')].map(cell => cell.innerText.trim())")
    assert [name for name in names if "ann" in name] == ["ann"] and "entity_" not in person.text
    person.press("Remove access: ann")
    for source in ("assigned directly", "user in staff/", "in inner", "in on-call", "Temporary access", "1 live token"):
        person.await_text(source)
    person.await_text("Leaving the group also ends all other access that it gives")
    boxes = "[...document.querySelectorAll('dialog input:not(:checked)')]"
    unticked = person.run(f"return {boxes}.map(box => box.labels[0].innerText.split(':')[0].trim())")
    assert sorted(unticked) == ["Membership in inner", "Membership in on-call"]
    person.run(f"{boxes}.forEach(box => box.click())")
    with person.cut_off("auth/token/revoke-accessor"):
        person.confirm("Remove access")
        person.await_text("ann still has access")
    assert "Checked" not in person.text
    person.confirm("Close")
    person.press("Remove access: ann")
    person.confirm("Remove access")
    person.await_text("Checked: ann no longer has access")
    for client in (ann, temporary, log_in(root)):
        client.is_refused("GET", SECRET)
    assert Client(root.server, unused).answer("POST", "sys/wrapping/unwrap").status >= 400
    assert bob.read(SECRET) and root.read("auth/staff/users/ann")["token_policies"] == ["other"]
    assert root.read("auth/staff/users/ann")["alias_metadata"] == {"desk": "4"}


def test_saving_a_user_does_not_pass_for_the_end_of_access(root, person):
    contents.add_on_call(root)
    root.write("auth/staff/users/bob", token_policies="db-admin")
    bob = log_in(root, "bob")
    person.log_in(to="/ui/access/logins/staff/users/bob")
    person.press("db-admin")
    assert "token_policies" not in person.text
    person.press("Save")
    person.await_text("saved, but bob still has the policy db-admin")
    person.confirm("Remove access")
    person.await_text("Checked: bob no longer has")
    bob.is_refused("GET", SECRET)


def test_access_that_another_policy_denies_is_no_success(root, person):
    contents.add_on_call(root)
    root.write("sys/policies/acl/never", policy=READER.replace("read", "deny"))
    root.write("auth/staff/users/cleo", password="pa55", token_policies="never")
    person.log_in(to="/ui/secrets/secret/db")
    person.act("click", "Access", "[role=tab]")
    person.press("Give access")
    person.choose("Person", "cleo")
    person.confirm("Give access")
    person.await_text("cleo still lacks the access")


def test_appoints_administrators_from_above_and_new_ones(root, person):
    ann, _ = contents.add_on_call(root)
    root.write("sys/namespaces/team")
    person.log_in(to="/ui/setup/namespaces")
    person.press("Actions for team")
    person.press("Appoint an administrator")
    person.choose("Person", "ann (root)")
    person.confirm("Appoint")
    person.await_text("Checked: ann (root) administers team/")
    ann.write("team/sys/mounts/kv", type="kv")
    ann.is_refused("GET", SECRET)
    person.confirm("Close")
    person.press("Appoint an administrator")
    person.choose("Person", "A new colleague…")
    person.confirm("Appoint")
    person.fill("Username", "dan" + ENTER)
    dan = root.login("team/auth/userpass/login/dan", password=person.value("Password"))
    person.confirm("Close")
    person.await_text("Checked: dan administers team/")
    assert "kv/" in dan.read("team/sys/mounts")


def test_shows_who_gains_and_loses_and_the_lines_for_git(root, person):
    ann, _ = contents.add_on_call(root)
    run_pasted(root, f"cd; cat > a.hcl <<'END'\n{FILES}\nEND\ncoffer config apply -owner=git a.hcl")
    person.log_in(to=f"/ui/access/people/{entity_of(ann)}")
    for name in ("Give access", "Groups and policies", "readers"):
        person.press(name)
    person.await_text("secret/data/db: read")
    person.confirm("Give access")
    person.await_text("a.hcl:2 of the files “git”")
    lines = person.value("the lines for Git")
    person.confirm("Cancel")
    person.await_text("Nothing was changed")
    ann.is_refused("GET", SECRET)
    apply_block(root, lines)
    assert ann.read(SECRET)
    person.confirm("Cancel")

    person.follow("/ui/access/people/group/" + root.read("identity/group/name/readers")["id"])
    for name in ("Edit", "ann", "bob", "Save"):
        person.press(name)
    person.await_text("ann\nLoses\nsecret/data/db: read")
    person.await_text("bob\nGains\nsecret/data/db: read")
    person.confirm("Cancel")
    person.confirm("Cancel")

    person.follow("/ui/access/policies/db-admin")
    person.fill("Text of db-admin", READER.replace("read", "update"))
    person.press("Save")
    person.await_text("Gains\nsecret/data/db: update\nLoses\nsecret/data/db: read")
    person.confirm("Save the change")
    apply_block(root, person.value("the lines for Git"))
    ann.is_refused("GET", SECRET)


def test_exceptions_in_a_folder_are_no_success_and_orphan_tokens_end(root, person):
    contents.add_on_call(root)
    creates = 'path "auth/token/create" { capabilities = ["update", "sudo"] }'
    root.write("sys/policies/acl/odd", policy=READER.replace("read", "deny") + "\n" + creates)
    root.write("auth/staff/users/ann", token_policies="odd,never")
    root.write("sys/policies/acl/never", policy=READER.replace("read", "deny"))
    orphan = log_in(root).login("auth/token/create", no_parent=True)
    person.log_in(to="/ui/access/people")
    person.press("Actions for ann")
    person.press("Give access")
    person.fill("Secret or folder", "secret/" + ENTER)
    person.await_text("ann still lacks the access here, because a policy denies it:\nsecret/data/db")
    root.write("identity/entity", name="aaron")
    person.confirm("Close")
    person.await_text("aaron")
    person.await_focus("Actions for ann")
    person.keys(ENTER)
    person.press("Remove access")
    person.await_text("1 token that they have created")
    person.confirm("Remove access")
    person.await_text("Checked: ann no longer has")
    orphan.is_refused("GET", "auth/token/lookup-self")
    assert root.read("auth/staff/users/ann")["token_policies"] == ["never"]


@pytest.mark.parametrize(
    ("policy", "verdict"),
    [
        ('path "secret/data/+/master-key" { capabilities = ["deny"] }', "because a policy denies it"),
        (controlled_rule("secret/data/*", '"read"'), "ann still needs an approval here"),
        ('path "secret/data/*" { capabilities = ["read"] }', "Checked: ann can now read"),
    ],
    ids=["denial", "approval", "same rights"],
)
def test_giving_keeps_denials_and_approvals(root, person, policy, verdict):
    ann, bob = contents.add_on_call(root)
    root.write("identity/group/name/approvers", member_entity_ids=[entity_of(bob)])
    root.write("sys/policies/acl/before", policy=policy)
    root.write("identity/group/name/on-call", policies=["before"])
    key = "secret/data/wiki/master-key"
    root.write(key, data={"key": "s3cret"})
    person.log_in(to=f"/ui/access/people/{entity_of(ann)}")
    person.press("Give access")
    person.fill("Secret or folder", "secret/wiki/" + ENTER)
    person.await_text(verdict)
    assert ("s3cret" in ann.answer("GET", key).body.decode()) == ("Checked" in person.text)


@pytest.mark.parametrize(
    ("rules", "effect"),
    [('capabilities = ["read", "delete"]', "Loses"), ('capabilities = ["read"]\n min_wrapping_ttl = 60', "conditions")],
    ids=["right", "limit"],
)
def test_giving_asks_before_it_hides_something_and_copies_nothing(root, person, rules, effect):
    ann, _ = contents.add_on_call(root)
    root.write("sys/policies/acl/before", policy=f'path "secret/*" {{\n {rules}\n}}')
    root.write("identity/group/name/on-call", policies=["before"])
    person.log_in(to=f"/ui/access/people/{entity_of(ann)}")
    person.press("Give access")
    person.fill("Secret or folder", "secret/db" + ENTER)
    person.await_text("This change does more than you asked for")
    person.await_text(effect)
    person.confirm("Change it anyway")
    person.await_text("Checked: ann can now read")
    root.write("identity/group/name/on-call", member_entity_ids=[])
    assert ann.read(SECRET) and ann.read("secret/subkeys/db")
    ann.is_refused("DELETE", "secret/metadata/db")
    person.confirm("Close")
    person.press("Give access")
    person.fill("Secret or folder", "secret/db" + ENTER)
    person.await_text("can already read")


def test_offboarding_ends_tokens_in_the_namespaces_below(root, person):
    ann, _ = contents.add_on_call(root)
    root.write("sys/namespaces/shop")
    root.write("sys/policies/acl/db-admin", policy='path "shop/*" { capabilities = ["update", "sudo"] }')
    root.write("identity/group/name/on-call", policies=["db-admin"])
    orphan = ann.login("shop/auth/token/create-orphan", policies=["default"])
    person.log_in(to=f"/ui/access/people/{entity_of(ann)}")
    person.press("Offboard")
    person.confirm("Offboard")
    for text in ("Checked: ann cannot log in", "could not be examined", "Batch tokens", "Wrapped responses"):
        person.await_text(text)
    orphan.is_refused("GET", "shop/auth/token/lookup-self")


def test_a_group_that_lifts_a_denial_needs_a_confirmation(root, person):
    ann, _ = contents.add_on_call(root)
    root.write("sys/policies/acl/never", policy='path "secret/data/*" { capabilities = ["deny"] }')
    root.write("identity/group/name/on-call", policies=["never"])
    root.write("identity/group/name/readers", policies=["db-admin"])
    person.log_in(to=f"/ui/access/people/{entity_of(ann)}")
    for name in ("Give access", "Groups and policies", "readers"):
        person.press(name)
    person.confirm("Give access")
    person.await_text("This change does more than you asked for")
    person.await_text("No longer denied\nsecret/data/db: read")
    person.confirm("Cancel")
    ann.is_refused("GET", SECRET)


def test_giving_to_oneself_leaves_no_policy_behind(root, person):
    ann, _ = contents.add_on_call(root)
    everything = 'path "%s" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }\n'
    root.write("sys/policies/acl/admin", policy=everything % "sys/*" + everything % "identity/*")
    root.write("sys/policies/acl/names", policy='path "secret/metadata/*" { capabilities = ["read", "list"] }')
    root.write("identity/group/name/on-call", policies=["admin", "names"])
    policies = root.read("sys/policies/acl?list=true")
    person.log_in(token=ann.token, to="/ui/access/people")
    person.press("Actions for ann")
    person.press("Give access")
    person.fill("Secret or folder", "secret/db" + ENTER)
    person.await_text("You cannot change your own entry")
    assert root.read("sys/policies/acl?list=true") == policies


def test_offboarding_ends_share_links_and_makes_known_secrets_due(site, root, person):
    contents.add_audit_log(site)
    ann, _ = contents.add_on_call(root)
    page = f"/ui/access/people/{entity_of(ann)}"
    root.write(SECRET, data={"password": "s3cret", "key": "k3y"})
    root.write("identity/group/name/on-call", policies=["db-admin"])
    known = ann.read(SECRET)["data"]
    link = ann.request("POST", "sys/wrapping/wrap", known, [("X-Vault-Wrap-TTL", "1h")])["wrap_info"]["token"]
    ann.write("sys/wrapping/shares", token=link, description="secret/db")
    person.log_in(to=page)
    person.press("Offboard")
    person.await_text("1 share link that nobody has opened")
    person.confirm("Offboard")
    person.await_text("Checked: ann cannot log in")
    assert Client(root.server, link).answer("POST", "sys/wrapping/unwrap").status >= 400
    assert root.read("secret/rotation?list=true")["keys"] == ["db"]
    for fields, text in (({"password": "new"}, "They still know: key"), ({"key": "next"}, "has only new values")):
        known |= fields
        root.write(SECRET, data=known)
        person.go(page)
        person.press("Known secrets")
        person.await_text(text)
    assert root.read("secret/rotation?list=true")["keys"] == []


def test_a_limited_administrator_ends_what_they_may_but_not_their_own_access(root, person):
    ann, bob = contents.add_on_call(root)
    rule = 'path "%s" { capabilities = ["read", "list", "update", "sudo"] }\n'
    paths = ("identity/*", "sys/policies/*", "sys/auth", "secret/*")
    root.write("sys/policies/acl/limited", policy="".join(rule % path for path in paths))
    root.write(f"identity/entity/id/{entity_of(bob)}", policies=["limited"])
    root.write(f"identity/entity/id/{entity_of(ann)}", policies=["db-admin"])
    root.write("auth/staff/users/ann", token_policies="other")
    bob.write(SECRET, data={"password": "new"})
    person.log_in(token=bob.token, to="/ui/secrets/secret/db")
    person.await_text("by bob")
    person.follow("/ui/access/people")
    person.press("Actions for ann")
    person.press("Remove access")
    person.await_text("Your policies do not let you change auth/staff/users/ann")
    person.confirm("Remove access")
    person.await_text("ann still has")
    ann.is_refused("GET", SECRET)
    person.confirm("Close")
    person.press("Actions for bob")
    person.press("Remove access")
    person.await_text("Ask another administrator")
