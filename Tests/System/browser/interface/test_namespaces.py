"""Pages stay inside the namespace of their address."""

import json

import pytest

EVERYTHING = 'path "*" { capabilities = ["create", "read", "update", "patch", "delete", "list", "sudo"] }'
PAGES = """home secrets/ approvals access/policies access/logins access/people access/tokens access/mfa access/oidc
inventory/leases inventory/shares setup/engines setup/guides setup/namespaces setup/server account inventory/audit
inventory/unused"""
FAILED_REQUESTS = """return performance.getEntriesByType('resource')
  .filter(({responseStatus}) => responseStatus >= 400 && responseStatus !== 404).map(({name}) => name)"""


def add_team(root):
    root.write("secret/data/db", data={"password": "of the root"})
    root.write("sys/namespaces/team")
    root.write("team/sys/mounts/secret", type="kv-v2")
    root.write("team/secret/data/db", data={"password": "of the team"})
    root.write("team/sys/policies/acl/admin", policy=EVERYTHING)


def log_in_as_ann(person):
    person.choose("Method", "Username and password")
    person.fill("Username", "ann")
    person.fill("Password", "pa55")
    person.press("Log in")


def test_a_tenant_logs_in_and_gets_only_pages_that_work(site, person):
    add_team(site.root)
    site.root.write("team/sys/auth/userpass", type="userpass")
    site.root.write("team/auth/userpass/users/ann", password="pa55", token_policies=["admin"])
    person.go("/ui/")
    person.press("Log in to a namespace")
    person.fill("Namespace", "team")
    log_in_as_ann(person)
    person.await_path("/ui/home?namespace=team")
    person.element("Namespace: team/")
    person.press("Secrets")
    person.press("Old secrets")
    person.await_path("/ui/inventory/old-secrets?namespace=team")
    assert not any(map(person.has, ("Operations", "Health", "Snapshots")))
    person.run("performance.setResourceTimingBufferSize(5000)")
    for page in PAGES.split():
        person.follow(f"/ui/{page}?namespace=team")
        person.await_quiet()
    assert person.run(FAILED_REQUESTS) == []


def test_a_member_from_the_root_picks_the_namespace(site, person):
    add_team(site.root)
    site.root.write("sys/auth/userpass", type="userpass")
    site.root.write("auth/userpass/users/ann", password="pa55")
    ann = site.root.login("auth/userpass/login/ann", password="pa55")
    site.root.write("team/sys/policies/acl/writer", policy=EVERYTHING.replace("*", "secret/*"))
    entity = ann.read("auth/token/lookup-self")["entity_id"]
    site.root.write("team/identity/group/name/writers", policies=["writer"], member_entity_ids=[entity])
    person.go("/ui/")
    person.choose("Method", "Token")
    person.fill("Token", ann.token)
    person.press("Stay logged in, also in other tabs")
    person.press("Log in")
    person.press("Namespace: root")
    person.press("team/")
    person.await_path("/ui/home?namespace=team")
    person.press("Secrets")
    person.press("db")
    assert person.value("password") == "of the team"
    assert person.has("Edit")
    assert ann.token not in person.run("return JSON.stringify(sessionStorage)")
    person.press("Account: ann")
    person.press("Commands for this page")
    person.await_text("coffer read -namespace=team/ secret/data/db")


def test_creates_locks_and_deletes_a_namespace(site, person):
    def choose(action):
        person.press("Actions for team")
        person.press(action)

    person.log_in(to="/ui/setup/namespaces")
    person.press("New namespace")
    person.fill("Name", "team")
    person.confirm("Create")
    choose("Lock")
    person.confirm("Lock")
    key = person.value("Unlock key")
    assert site.root.read("sys/namespaces/team")["locked"]
    person.confirm("Close")
    choose("Unlock")
    person.fill("Unlock key", key)
    person.confirm("Unlock")
    person.await_text("Active")
    choose("Delete")
    person.fill("Type team to confirm", "team")
    person.confirm("Delete")
    person.await_text("No namespaces below this one")
    site.root.is_refused("GET", "sys/namespaces/team", status=404, error="")


@pytest.mark.parametrize("arrives_in", ["", "team/"], ids=["root", "tenant"])
def test_a_code_goes_only_to_the_namespace_at_whose_callback_it_arrives(site, person, arrives_in):
    site.root.write("sys/namespaces/team")
    for namespace in "", "team/":
        site.root.write(f"{namespace}sys/auth/oidc", type="oidc")
    callback = f"{arrives_in}auth/oidc/oidc/callback"
    begun = {"namespace": "team/", "mount": "oidc", "state": "s", "nonce": "n", "to": "/ui/"}
    person.go("/ui/login")
    person.run(f"sessionStorage.setItem('coffer.oidc', JSON.stringify({json.dumps(begun)}))")
    person.go(f"/ui/vault/{callback}?state=s&code=secret")
    person.element("Back to the login")
    assert any("code=secret" in address for address in person.run(FAILED_REQUESTS)) == bool(arrives_in)

    query = "?state=direct_s%2Cns%3Dteam&code=secret"
    person.go(f"/ui/vault/{callback}{query}")
    person.await_path(f"/v1/{callback}{query}")


def test_a_shared_link_names_the_namespace_of_its_sender(site, person):
    site.root.write("sys/namespaces/team")
    wrapped = site.root.request("POST", "team/sys/wrapping/wrap", {"a": "b"}, [("X-Vault-Wrap-TTL", "600")])
    person.go("/ui/open#" + wrapped["wrap_info"]["token"])
    person.await_text("It comes from the namespace team/")


def test_a_mount_that_has_become_a_namespace_shows_no_token(site, person):
    site.root.write("sys/mounts/old", type="kv")
    site.root.write("old/auth/token/lookup-self", a="b")
    person.log_in(to="/ui/secrets/old/auth/token/")
    person.element("lookup-self")
    person.await_quiet()
    site.root.request("DELETE", "sys/mounts/old")
    site.root.write("sys/namespaces/old")
    person.press("lookup-self")
    person.await_text("not to an engine")


def test_pages_about_the_whole_server_lead_to_the_root(site, person):
    site.root.write("sys/namespaces/team")
    site.root.is_refused("GET", "team/sys/key-status", status=400, error="only available in root")
    person.log_in(to="/ui/home?namespace=team")
    for page in (
        "operations/audit",
        "operations/snapshots",
        "operations/health",
        "inventory/kubernetes",
        "operations/seals",
    ):
        person.await_quiet()
        person.follow(f"/ui/{page}?namespace=team")
        person.await_text("Only the root namespace has this page")
    person.press("Open it in the root namespace")
    person.await_text(f"Version\n{site.root.read('sys/key-status')['term']}")
