"""The home page, the list of problems behind it, and what both say about Kubernetes."""

from . import contents, kubernetes_cluster
from .test_environments import api_calls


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
    person.element("Turn on the audit log")
    person.await_text("secret/old")
    person.element("Secrets to rotate")
    assert "unknown" not in person.text.replace("unknown block", "") and len(api_calls(person)) <= 15, api_calls(person)
    person.click(".health")
    person.await_text("a.hcl:1: unknown block\nfiles_not_applied:git")
    person.element("Open pki")
    assert not person.has("Accept: The certificate authority pki has critical problems")
    assert person.text.index("critical problems") < person.text.index("No audit device is enabled")
    person.press("Manage audit devices")
    person.await_path("/ui/operations/audit")
    person.follow("/ui/operations/seals")
    person.await_text("Encryption key")
    assert root.answer("LIST", "sys/policies/explain").status == 404
    with person.cut_off("sys/doctor*"):
        person.follow("/ui/home")
        person.await_text("The server could not be checked")


def test_nothing_moves_while_it_loads(site, person):
    contents.add_secrets(site)
    person.log_in(to=contents.DATABASE)
    person.press("Pin to Home")
    person.follow("/ui/secrets/secret/web/session")
    person.element("Copy key")
    person.run("""window.shifts = 0;
      new PerformanceObserver(list => list.getEntries().forEach(entry => {
        if (entry.sources.some(({node}) => node?.closest?.('main'))) window.shifts += 1
      })).observe({type: 'layout-shift'})""")
    person.follow("/ui/home")
    person.await_text("Pinned\nsecret/billing/production/database\nRecent\nsecret/web/session")
    person.await_gone("is checking itself")
    person.await_text("Open work")
    assert person.run("return window.shifts") == 0


def test_is_well_once_the_warnings_are_accepted(person):
    person.log_in(to="/ui/operations/health")
    while person.has("Accept"):
        person.press("Accept")
        person.fill("Reason", "only a lab")
        person.press("7 days")
        person.confirm("Accept")
    person.press("Home")
    person.press("No problems are known")
    person.press("Accepted warnings")
    person.await_text("“only a lab”. It returns in 7 days")
    person.press("Reopen")
    person.element("Accept")


def test_adds_a_colleague_and_offers_to_give_access(site, person):
    person.log_in()
    person.press("Add a colleague")
    person.fill("Username", "ann")
    person.confirm("Add")
    person.confirm("Give access")
    person.fill("Secret or folder", "secret/")
    person.confirm("Give access")
    person.await_text("Checked: ann can now read secret/")


def test_an_administrator_has_at_most_17_destinations(site, person):
    contents.add_pki(site)
    person.log_in()
    person.await_quiet()
    links = "return [...document.querySelectorAll('.nav a')].map(link => link.pathname)"
    destinations = set(person.run(links))
    for area in ("Access", "Operations", "Setup"):
        person.act("click", area, ".nav a")
        person.await_quiet()
        destinations.update(person.run(links))
    assert 15 < len(destinations) <= 17, destinations


def test_shows_developers_their_engines_and_credentials(site, person):
    contents.add_pki(site)
    policy = 'path "secret/data/a" { capabilities = ["read"] }\npath "pki/issue/web" { capabilities = ["update"] }'
    site.root.write("sys/policies/acl/developer", policy=policy)
    person.log_in(site.root.login("auth/token/create", policies=["developer"]).token)
    person.element("secret/")
    person.element("pki/web")
    assert "The server" not in person.text and "Get started" not in person.text
    assert site.root.answer("LIST", "sys/policies/explain").status == 404
    person.press("pki/web")
    person.await_path("/ui/credentials/pki/web")


def test_shows_what_is_out_of_sync_in_kubernetes(site, person):
    person.log_in(to="/ui/inventory/kubernetes")
    person.await_text("The state of Kubernetes is unknown")
    kubernetes_cluster.visit(site, person, to="/ui/home")
    person.await_text("shop/mail")
    person.press("Not ready in Kubernetes")
    person.await_text("the server may not list cronjobs")
    assert person.text.index("correct the path") < person.text.index("Deployment/web")
    person.fill("Filter resources", "deployment web")
    person.await_gone("correct the path")
    person.press("secret/data/shop/database")
    person.await_path("/ui/secrets/secret/shop/database")
    person.await_text("VaultStaticSecret/database")
    assert "Deployment/web" in person.text and "VaultStaticSecret/mail" not in person.text
