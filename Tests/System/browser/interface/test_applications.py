"""Applications on a server that has been in use. Real logins and reads prove each grant."""

import pytest

from harness.client import Client
from harness.used_server import APPLICATIONS, UsedServer

from . import kubernetes_cluster
from .site import Site
from .terminal import apply_block, run_pasted
from .test_keyboard import ENTER
from .workloads import Workloads

SHARED = "secret/data/mail/credentials"
GRANT = "read-secret-mail-credentials"
LIST = "/ui/access/applications"
TOKENS = {
    "alias_metadata": {"team": "web"},
    "token_ttl": 600,
    "token_max_ttl": 7200,
    "token_bound_cidrs": "127.0.0.0/8",
}
KUBERNETES = {"bound_service_account_names": "job-*", "bound_service_account_namespaces": "ci", "audience": "coffer"}
JWT = {"role_type": "jwt", "user_claim": "sub", "bound_audiences": "coffer"}
# For each method: the fields of a role, and a text about whom it admits.
ROLES = {
    "kubernetes": (
        KUBERNETES | {"bound_service_account_namespace_selector": '{"matchLabels":{"ci":"yes"}}'},
        "job-* wildcard",
    ),
    "jwt": (JWT | {"bound_claims_type": "glob", "bound_claims": {"ref": "release/*"}}, "ref = release/* wildcard"),
    "approle": ({"role_id": "job-id", "bind_secret_id": False, "secret_id_ttl": 60}, "needs no secret ID"),
    "cert": ({"allowed_dns_sans": "*.ci.test", "display_name": "CI"}, "*.ci.test wildcard"),
    "aws": (
        {"bound_iam_principal_arn": "arn:aws:iam::123456789012:role/ci-*", "resolve_aws_unique_ids": False},
        "role/ci-* wildcard",
    ),
    "azure": ({"bound_subscription_ids": "s1", "bound_resource_groups": "ci"}, "Resource groups"),
    "gcp": ({"type": "gce", "bound_projects": "ci", "bound_labels": "tier:ci", "bound_zones": "eu-1"}, "tier = ci"),
}


@pytest.fixture(scope="module")
def site(module_servers, pytestconfig):
    return Site(module_servers, pytestconfig.getoption("disk"))


@pytest.fixture(scope="module")
def used(site):
    return UsedServer(site.server, rounds=1)


@pytest.fixture(scope="module")
def workloads(used):
    return Workloads(used.root, APPLICATIONS)


def give_shared(person):
    person.fill("Secret or folder", "secret/mail/credentials" + ENTER)


def options(person, name):
    person.element(name, "select")
    return person.run("return [...document.querySelectorAll('dialog option')].map(option => option.text)")


def test_a_grant_outlasts_the_service_account_and_can_be_removed(used, workloads, person):
    root, running = used.root, workloads.pods["shop"]
    own = root.read("sys/policies/acl/app-shop")
    person.log_in(used.people["olga"].token, to="/ui/secrets/secret/mail/credentials")
    person.act("click", "Access", "[role=tab]")
    person.press("Give access")
    person.press("A person")
    assert "dana" in options(person, "Person") and "shop/shop" not in options(person, "Person")
    person.press("An application")
    person.choose("Application", "shop (kubernetes/)")
    for text in ("Everybody who can log in as shop", "at their next login", "Renewals keep working"):
        person.await_text(text)
    person.confirm("Give access")
    person.await_text("Checked: from its next login, shop can read secret/mail/credentials")
    person.await_text("1 live token is from before this change")
    running.is_refused("GET", SHARED)
    running.write("auth/token/renew-self")
    assert root.read("sys/policies/acl/app-shop") == own

    again = workloads.reinstall("shop")
    assert again.read("auth/token/lookup-self")["entity_id"] != running.read("auth/token/lookup-self")["entity_id"]
    assert again.read(SHARED)["data"]["username"] == "mail"
    person.go("/ui/secrets/secret/mail/credentials")
    person.await_text("Who can read it\nApplication mail in kubernetes/")
    assert "Application shop in kubernetes/" in person.text and "shop/shop" not in person.text

    person.act("click", "Access", "[role=tab]")
    person.press("Remove access: shop")
    person.await_text(f"The policy {GRANT}")
    person.confirm("Remove access")
    person.await_text("1 live token is from before this change")
    assert "Checked" not in person.text
    assert again.read(SHARED) and root.read("auth/kubernetes/role/shop")["token_policies"] == ["app-shop"]
    person.confirm("Revoke its tokens")
    person.confirm("Revoke")
    person.await_text("Checked: the tokens are revoked")
    person.await_text("Checked: new logins of shop no longer have access")
    for client in (again, workloads.log_in("shop")):
        client.is_refused("GET", SHARED)
    assert workloads.pods["mail"].read(SHARED)


@pytest.mark.parametrize("method", ROLES)
def test_a_grant_and_its_removal_change_only_the_policies_of_a_role(used, workloads, person, method):
    root, (fields, admitted) = used.root, ROLES[method]
    mount = f"ci/{method}"
    root.write(f"sys/auth/{mount}", type=method)
    path = f"auth/{mount}/{'certs' if method == 'cert' else 'role'}/job"
    if method == "cert":
        root.write("sys/mounts/ci-pki", type="pki")
        authority = root.write("ci-pki/root/generate/internal", common_name="CI", key_type="ec")
        fields = fields | {"certificate": authority["certificate"]}
    if method == "jwt":
        root.write(f"auth/{mount}/config", jwt_validation_pubkeys=[workloads.issuer.public_key()])
    # Older tools use the name without `token_`, and a read then has both.
    root.write(path, **fields, **TOKENS, **{"policies" if method == "approle" else "token_policies": "app-wiki"})
    before = root.read(path)
    assert before["alias_metadata"] == {"team": "web"}
    logins = {
        "approle": {"role_id": "job-id"},
        "jwt": {"role": "job", "jwt": workloads.issuer.token(sub="job", aud="coffer", ref="release/1")},
    }
    running = method in logins and Client(root.server).login(f"auth/{mount}/login", **logins[method])

    person.log_in(to=f"{LIST}/{mount}/job")
    person.press("Give access")
    person.await_text("Their renewals will fail" if method == "cert" else "last up to 2 hours. Renewals keep working")
    assert admitted in person.run("return document.querySelector('dialog').innerText")
    give_shared(person)
    person.await_text("Checked: from its next login, job can read")
    assert root.read(path) == before | {
        name: ["app-wiki", GRANT] for name in ("token_policies", "policies") if name in before
    }
    if running:
        running.write("auth/token/renew-self")
        assert Client(root.server).login(f"auth/{mount}/login", **logins[method]).read(SHARED)
    person.confirm("Close")
    person.press("Remove access")
    person.press(f"The policy {GRANT}")
    person.await_text("Loses")
    person.confirm("Remove access")
    if running:
        person.await_text("1 live token is from before this change")
        person.confirm("Revoke its tokens")
        person.confirm("Revoke")
    person.await_text(f"Checked: new logins of job no longer have the policy {GRANT}")
    assert root.read(path) == before
    root.request("DELETE", f"sys/auth/{mount}")


def test_nothing_is_given_to_logins_that_were_not_shown(used, workloads, person):
    role = "auth/kubernetes/role/blog"
    person.log_in(to=f"{LIST}/kubernetes/blog")
    person.press("Give access")
    person.await_text("Everybody who can log in as blog")
    used.root.write(role, bound_service_account_namespaces="*")
    give_shared(person)
    person.await_text("does not admit the same logins as were shown")
    person.await_text("* any")
    assert used.root.read(role)["token_policies"] == ["app-blog"]


def test_a_write_that_changes_more_than_the_policies_is_no_success(used, workloads, person):
    person.log_in(to=f"{LIST}/kubernetes/redis")
    person.press("Give access")
    person.await_text("Everybody who can log in as redis")
    # As a server would that resets a field without declaring it.
    person.run("""const send = fetch;
      window.fetch = (url, options) => send(url, String(url).endsWith('role/redis') && options.method === 'POST'
        ? {...options, body: JSON.stringify({...JSON.parse(options.body), token_ttl: 60})} : options)""")
    give_shared(person)
    person.await_text("Check these fields: token_ttl (it was 0)")
    assert "Checked" not in person.text
    assert used.root.read("auth/kubernetes/role/redis")["token_policies"] == ["app-redis"]


def test_programs_are_among_applications_and_not_among_people(used, workloads, person):
    root = used.root
    workloads.add("support-desk", shared_account=True)
    root.write("identity/mfa/method/totp", issuer="Acme", method_name="phone")
    person.log_in(used.people["olga"].token, to="/ui/access/people")
    person.await_text("dana")
    assert "gitea/gitea" not in person.text
    person.act("click", "Roles", "[role=tab]")
    person.await_text("staff\nsso/ · perhaps programs")
    assert "support-desk" in person.text and "gitea" not in person.text
    person.act("click", "Groups", "[role=tab]")
    person.press("approvers")
    person.press("Edit")
    person.element("dana")
    assert "gitea/gitea" not in person.text
    person.go("/ui/access/mfa")
    person.await_text("dana")
    assert "gitea/gitea" not in person.text

    person.follow(LIST)
    person.await_text("staff\nsso/ · perhaps people")
    assert "woodpecker" in person.text and "operator\ncluster/" in person.text and "support-desk" not in person.text
    person.act("click", "Identities", "[role=tab]")
    person.press("gitea/gitea")
    person.await_text("This is one identity of a program")
    assert not person.has("Give access")


def test_an_application_tells_why_it_cannot_log_in_and_what_it_has(site, used, workloads, person):
    root = used.root
    root.write("sys/mounts/pki", type="pki")
    root.write("pki/root/generate/internal", common_name="Example CA", key_type="ec", ttl="48h")
    root.write("pki/roles/harbor", allow_any_name=True, key_type="ec", generate_lease=True, ttl="1h")
    root.write("sys/policies/acl/issues", policy='path "pki/issue/harbor" { capabilities = ["update"] }')
    workloads.add("harbor", token_policies="app-harbor,issues")
    workloads.log_in("harbor").write("pki/issue/harbor", common_name="harbor.test")
    workloads.fail_login("harbor", "default")
    person.log_in(used.people["olga"].token, to=LIST)
    person.await_text("service account name not authorized")
    assert person.run("return document.querySelector('tbody a').text") == "harbor"
    person.press("harbor")
    for text in (
        "ServiceAccounts\nharbor",
        "harbor/harbor from 127.0.0.1",
        "service account name not authorized",
        "ServiceAccount harbor/default not verified",
        "Live tokens\n2",
        "secret/harbor/",
        "pki/issue/harbor",
    ):
        person.await_text(text)
    assert "Secrets and pods" not in person.text
    person.press("Explain this refusal")
    person.await_text("auth/kubernetes/login")


def test_a_viewer_is_told_what_they_may_not_see(used, workloads, person):
    root = used.root
    root.write("sys/policies/acl/roles", policy='path "auth/kubernetes/role/*" { capabilities = ["read", "list"] }')
    person.log_in(root.login("auth/token/create", policies=["roles"]).token, to=LIST)
    person.await_text("You may not see logins and refusals")
    person.press("wiki")
    for text in ("Namespaces\nwiki", "its logins, refusals and leases", "what its policies allow", "of the cluster"):
        person.await_text(text)
    assert not person.has("Give access")
    person.follow(f"{LIST}/kubernetes/nothing")
    person.await_text("There is no such role")


def test_a_role_that_the_viewer_cannot_see_is_not_called_absent(used, workloads, person):
    person.log_in(used.root.login("auth/token/create", policies=["default"]).token, to=f"{LIST}/kubernetes/wiki")
    person.await_text("does not exist, or you may not see it")


def test_a_group_gets_a_folder_without_a_question_about_lists(used, workloads, person):
    root, sami = used.root, used.people["sami"]
    root.write("sys/policies/acl/names", policy='path "secret/*" { capabilities = ["list"] }')
    root.write("identity/group/name/support", policies=["support", "names"])
    person.log_in(to="/ui/secrets/secret/")
    person.press("Actions for wiki/")
    person.press("Give access")
    person.press("A group")
    person.choose("Group", "support")
    person.confirm("Give access")
    person.await_text("Checked: the group support can now read secret/wiki/")
    assert sami.read("secret/data/wiki/config") and sami.read("secret/metadata?list=true")

    person.go("/ui/access/people/" + sami.read("auth/token/lookup-self")["entity_id"])
    person.press("Give access")
    person.fill("Secret or folder", "secret/gitea/config" + ENTER)
    person.await_text("Checked: sami can now read secret/gitea/config")
    # Here, the rule for the secret does hide a list.
    root.write("secret/data/minio/config/old", data={"a": "1"})
    person.confirm("Close")
    person.press("Give access")
    person.fill("Secret or folder", "secret/minio/config" + ENTER)
    person.await_text("Loses\nsecret/metadata/minio/config: list")

    person.go("/ui/secrets/secret/wiki/config")
    person.act("click", "Access", "[role=tab]")
    person.press("Remove access: support")
    person.confirm("Remove access")
    person.await_text("Checked: the group support no longer has access")
    sami.is_refused("GET", "secret/data/wiki/config")


def test_taking_a_policy_from_ones_own_group_needs_a_confirmation(used, person):
    person.log_in(used.people["olga"].token, to="/ui/secrets/secret/gitea/credentials")
    person.act("click", "Access", "[role=tab]")
    person.press("Remove access: operations")
    person.confirm("Remove access")
    person.element("Change it anyway")
    assert used.root.read("identity/group/name/operations")["policies"] == ["operations"]


def test_the_lines_for_files_make_a_grant_last(used, workloads, person):
    root = used.root
    person.log_in(to=f"{LIST}/kubernetes/velero")
    person.press("Give access")
    person.fill("Secret or folder", "secret/minio/credentials" + ENTER)
    person.press("If files or Terraform manage this role, they will undo this. Show the lines to add")
    lines = person.value("the lines for Git")
    root.write("auth/kubernetes/role/velero", token_policies="app-velero")
    run_pasted(root, f"cd; cat > a.hcl <<'FILE'\n{lines}\nFILE\ncoffer config apply -owner=git a.hcl")
    assert workloads.log_in("velero").read("secret/data/minio/credentials")

    person.confirm("Close")
    person.press("Give access")
    person.fill("Secret or folder", "secret/redis/" + ENTER)
    person.await_text("Configuration as code will undo this")
    lines = person.value("the lines for Git")
    person.confirm("Cancel")
    person.await_text("Nothing was changed")
    apply_block(root, lines)
    assert workloads.log_in("velero").read("secret/data/redis/config")


@pytest.mark.parametrize("target", ["matrix/config", "immich/"])
def test_the_lines_for_an_app_block_give_the_access(used, workloads, person, target):
    def apply(lines):
        files = f'app_defaults {{ kv_mount = "secret" }}\napp "ledger" {{\n{lines}\n}}'
        run_pasted(used.root, f"cd; cat > a.hcl <<'FILE'\n{files}\nFILE\ncoffer config apply -owner=apps a.hcl")

    apply("")
    person.log_in(to=f"{LIST}/kubernetes/ledger")
    person.press("Give access")
    person.fill("Secret or folder", f"secret/{target}" + ENTER)
    person.await_text("is generated from the application ledger")
    apply(person.value("the lines for Git"))
    used.root.write("auth/kubernetes/role/ledger", audience="coffer")
    assert workloads.log_in("ledger").read(f"secret/data/{target.partition('/')[0]}/config")


def test_an_application_shows_only_its_own_secrets_and_pods(site, person):
    kubernetes_cluster.visit_application(site, person)
    for text in ("there is no such secret", "Deployment/web", "shop-store", "shop-api", "shop-worker"):
        person.await_text(text)
    assert "blog-" not in person.text
    person.await_text("1 more resource does not name a role")


def test_the_page_names_a_declared_value_that_nobody_has_entered(used, workloads, person):
    root = used.root
    rule = 'path "secret/data/mailer/config" { capabilities = ["read"] }\n'
    root.write("sys/policies/acl/mailer", policy=rule + "# Entered by a person: smtp in secret/mailer/config\n")
    root.write("auth/kubernetes/role/mailer", token_policies="mailer", **KUBERNETES)
    person.log_in(root.token, to=f"{LIST}/kubernetes/mailer")
    person.await_text("smtp in secret/mailer/config")
    root.request("DELETE", "auth/kubernetes/role/mailer")
    root.request("DELETE", "sys/policies/acl/mailer")
