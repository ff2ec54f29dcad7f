"""The home page, and what it says about Kubernetes."""

from . import contents, kubernetes_cluster


def test_leads_an_administrator_to_each_remedy_without_a_refusal(site, person):
    root = site.root
    root.write("sys/mounts/pki", type="pki")
    root.write("pki/root/generate/internal", common_name="Short", key_type="ec", ttl="48h")
    root.write("secret/data/old", data={"a": "1"})
    root.write("secret/metadata/old", custom_metadata={"rotation_interval": "1s"})
    person.wait("it is not overdue", lambda: root.request("LIST", "secret/rotation")["data"].get("keys"))
    root.write("sys/policies/acl/admin", policy='path "*" { capabilities = ["read", "list", "update", "sudo"] }')
    root.write("sys/config/watchers/git", interval="1m", error="a.hcl:1: unknown block")
    person.log_in(root.login("auth/token/create", policies=["admin"]).token)
    person.await_text("Get started")
    person.await_text("a.hcl:1: unknown block\nfiles_not_applied:git")
    person.await_text("1\nsecret/old")
    person.element("Open pki")
    assert not person.has("Accept: The certificate authority pki has critical problems")
    assert person.text.index("critical problems") < person.text.index("No audit device is enabled")
    person.press("Manage audit devices")
    person.await_path("/ui/operations/audit")
    for page, text in {"health": "Home lists", "seals": "Encryption key"}.items():
        person.follow(f"/ui/operations/{page}")
        person.await_text(text)
    assert root.answer("LIST", "sys/policies/explain").status == 404
    with person.cut_off("sys/doctor*"):
        person.follow("/ui/home")
        person.await_text("Some checks were left out")


def test_can_be_emptied_by_accepting_warnings(person):
    person.log_in()
    while person.has("Accept"):
        person.press("Accept")
        person.fill("Reason", "only a lab")
        person.press("7 days")
        person.confirm("Accept")
    person.await_text("Nothing needs attention now")
    person.press("Accepted warnings")
    person.await_text("“only a lab”. It returns in 7 days")
    person.press("Reopen")
    person.element("Accept")


def test_shows_developers_their_engines_and_credentials(site, person):
    contents.add_pki(site)
    policy = 'path "secret/data/a" { capabilities = ["read"] }\npath "pki/issue/web" { capabilities = ["update"] }'
    site.root.write("sys/policies/acl/developer", policy=policy)
    person.log_in(site.root.login("auth/token/create", policies=["developer"]).token)
    person.element("secret/")
    person.element("pki/web")
    assert "Needs attention" not in person.text and "Get started" not in person.text
    assert site.root.answer("LIST", "sys/policies/explain").status == 404
    person.press("pki/web")
    person.await_path("/ui/credentials/pki/web")


def test_shows_what_is_out_of_sync_in_kubernetes(site, person):
    person.log_in(to="/ui/inventory/kubernetes")
    person.await_text("The state of Kubernetes is unknown")
    kubernetes_cluster.visit(site, person, to="/ui/home")
    person.await_text("at least 1")
    person.press("Kubernetes: not ready")
    person.await_text("the server may not list cronjobs")
    assert person.text.index("correct the path") < person.text.index("Deployment/web")
    person.fill("Filter resources", "deployment web")
    person.await_gone("correct the path")
    person.press("secret/data/shop/database")
    person.await_path("/ui/secrets/secret/shop/database")
    person.act("click", "Access", "[role=tab]")
    person.await_text("VaultStaticSecret/database")
    assert "Deployment/web" in person.text and "VaultStaticSecret/mail" not in person.text
