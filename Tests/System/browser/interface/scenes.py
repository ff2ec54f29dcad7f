"""Every page in each of its states, for pictures and checks.

A scene is a name, an address and steps. The address can be a function of the site. A step is the name of something to
press, or a function of the site and the person.
"""

import itertools
import os

from harness.client import Client

from . import contents, kubernetes_cluster
from .site import UNSEAL_KEYS
from .workloads import Workloads

SECRET = "/ui/secrets/secret/billing/production/database"
# Each width visits a scene again.
NAMES = (f"guest{number}" for number in itertools.count(1))


def shared(site):
    """A link that works once."""
    answer = site.root.request(
        "POST", "sys/wrapping/wrap", {"username": "ann", "password": "pa55"}, [("X-Vault-Wrap-TTL", "1h")]
    )
    return "/ui/open#" + answer["wrap_info"]["token"]


def tracked(site):
    site.root.write(
        "sys/wrapping/shares", token=shared(site).partition("#")[2], description="secret/web/session for Ann"
    )
    return "/ui/inventory/shares"


def certified(site):
    contents.add_certificates(site)
    return "/ui/inventory/certificates"


def audited(site):
    if "recent/" not in site.root.read("sys/audit"):
        contents.add_audit_log(site)
    return "/ui/inventory/audit"


def active(site):
    """A log without entries would show none of the sentences and their links."""
    address = audited(site)
    mona = site.root.login("auth/userpass/login/mona", password="pa55")
    mona.is_refused("GET", "secret/data/payroll")
    site.root.write("secret/data/web/logged", data={"a": "1"})
    return address


def used(site):
    link = shared(site)
    Client(site.server, link.partition("#")[2]).write("sys/wrapping/unwrap")
    return link


def transit(site):
    if "transit/" not in site.root.read("sys/mounts"):
        site.root.write("sys/mounts/transit", type="transit")
    site.root.write("transit/keys/orders", auto_rotate_period="720h")
    site.root.write("transit/keys/releases", type="rsa-2048")
    return "/ui/tools/transit"


def refusal(site):
    keys = site.root.request("LIST", "sys/policies/explain")["data"]["key_info"]
    return "/ui/inventory/audit/" + next(id for id, one in keys.items() if one["path"] == "secret/data/team/database")


def entity(site):
    return "/ui/access/people/" + site.root.read("identity/group/name/platform")["member_entity_ids"][0]


def group(site):
    return "/ui/access/people/group/" + site.root.read("identity/group/name/platform")["id"]


def newcomer(_, person):
    person.fill("Username", next(NAMES))
    person.confirm("Add")
    person.await_text("is added")


def leaver(site):
    audited(site)
    name = next(NAMES)
    site.root.write(f"auth/userpass/users/{name}", password="pa55", token_policies="staff")
    guest = site.root.login(f"auth/userpass/login/{name}", password="pa55")
    guest.read("secret/data/billing/production/database")
    return "/ui/access/people/" + guest.read("auth/token/lookup-self")["entity_id"]


def owned(site):
    site.root.write("sys/config/owners/platform", objects={"identity/group/name/platform": "people.hcl:12"})
    return entity(site)


def kubernetes_role(site):
    if "kubernetes/" not in site.root.read("sys/auth"):
        site.root.write("sys/auth/kubernetes", type="kubernetes")
    site.root.write(
        "auth/kubernetes/role/shop", bound_service_account_names="*", bound_service_account_namespaces="shop"
    )
    return "/ui/access/logins/kubernetes/role/shop"


def applications(site):
    if "app-wiki" not in site.root.request("LIST", "sys/policies/acl")["data"]["keys"]:
        workloads = Workloads(site.root, ["billing", "web", "wiki"])
        workloads.add("billing", bound_service_account_names="billing,job-*")
        workloads.fail_login("billing", "default")
    return "/ui/access/applications"


def application(site):
    return applications(site) + "/kubernetes/billing"


def to_the_end(_, person):
    person.await_quiet()
    person.run("scrollTo(0, document.body.scrollHeight)")


def granted(_, person):
    person.fill("Secret or folder", f"secret/{next(NAMES)}/")
    person.confirm("Give access")
    person.confirm("Give access anyway")
    person.await_text("Checked")


def as_approver(site, person):
    person.log_in(site.root.login("auth/staff/login/bob", password="pa55").token)
    person.element("Review")


def held(site):
    ann, _ = contents.add_on_call(site.root)
    answer = ann.request("POST", "sys/access/request/db-admin", {"reason": "Incident 42: the orders are stuck"})
    return "/ui/approvals/" + answer["wrap_info"]["accessor"]


def teams(site):
    site.root.write("sys/namespaces/payments", custom_metadata={"owner": "billing"})
    return "/ui/setup/namespaces"


def second_factors(site):
    """For an entity that never logs in, so that other scenes need no code."""
    method = site.root.write("identity/mfa/method/totp", issuer="Acme", method_name="phone")["method_id"]
    site.root.write("identity/entity/name/contractor")
    subject = site.root.read("identity/entity/name/contractor")["id"]
    site.root.write("identity/mfa/method/totp/admin-destroy", method_id=method, entity_id=subject)
    site.root.write("identity/mfa/login-enforcement/guests", mfa_method_ids=[method], identity_entity_ids=[subject])
    return "/ui/access/mfa"


def oidc_clients(site):
    site.root.write("identity/oidc/client/wiki", redirect_uris=["https://wiki.example.com/callback"])
    return "/ui/access/oidc"


def own_account(site, person):
    site.root.write("sys/policies/acl/own", policy='path "auth/userpass/change-password" { capabilities = ["update"] }')
    site.root.write("auth/userpass/users/noah", password="pa55", token_policies="own")
    person.log_in(site.root.login("auth/userpass/login/noah", password="pa55").token, to="/ui/account")
    person.element("Change password")


def deleted(site):
    site.root.write("secret/data/web/retired", data={"key": "value"})
    site.root.request("DELETE", "secret/data/web/retired")
    return "/ui/secrets/secret/web/retired"


def contested(site):
    site.root.write("secret/data/web/contested", data={"password": "first", "url": "first"})
    return "/ui/secrets/secret/web/contested?edit"


def conflict(site, person):
    person.fill("Value of password", "mine")
    person.fill("Value of url", "mine")
    site.root.write("secret/data/web/contested", data={"password": "theirs"})
    person.press("Save")
    person.await_text("You both changed these fields")


def expiry(site, person):
    token = site.root.request("POST", "auth/token/create", {"ttl": "1h", "renewable": False})["auth"]["client_token"]
    person.log_in(token, to=SECRET)
    person.await_text("Version")
    person.let_pass(minutes=61)
    person.await_text("Your session has ended")


def typing(name, text, answer):
    def step(_, person):
        person.fill(name, text)
        person.await_text(answer)

    return step


def failing(path, *names):
    """Presses something, or loads the page again, while requests for this path get no answer."""

    def step(_, person):
        with person.cut_off(path):
            for name in names:
                person.press(name)
            if not names:
                person.open(person.url)
            person.await_quiet()

    return step


def unconfirmed(_, person):
    person.await_text("Read just now")
    with person.cut_off("sys/seal-status"):
        person.let_pass(minutes=2)


def search(_, person):
    person.press("Search or paste a path")
    person.await_text("Server settings")


def gallery(_, person):
    person.element("Log in")
    with open(os.path.join(os.path.dirname(os.path.abspath(__file__)), "gallery.js")) as file:
        person.run("return (\n" + file.read().rstrip().removesuffix(";") + ")")
    person.await_text("Gallery")


def with_schedule(site, person):
    server = site.servers.start()
    schedule = {"interval": "1h", "storage_type": "local", "path_prefix": server.folder}
    Client(server, server.root).write("sys/storage/raft/snapshot-auto/config/disk", **schedule)
    person.address = site.address_of(server)
    person.log_in(server.root, to="/ui/operations/snapshots")


def first_start(site, person, look=lambda name: None):
    """Sets up and unseals a new server, and calls `look` at each of its scenes."""
    site.uninitialised(person, seal=UNSEAL_KEYS)
    person.go("/ui/")
    person.await_text("Set up this server")
    look("start-new")
    person.press("Join a cluster")
    look("start-join")
    person.press("Create a cluster")
    person.fill("Shares", "3")
    person.fill("Needed to unseal", "2")
    person.press("Set up")
    person.await_text("Hand out the unseal keys")
    look("start-keys")
    person.catch_copies()
    secrets = {}
    for name in ("Share 1", "Share 2", "Root token"):
        person.run("delete window.copied")
        person.press(f"Copy {name}")
        secrets[name] = person.copied()
    person.press("Show Share 1")
    person.await_text(secrets["Share 1"])
    person.press("Continue")
    person.await_text("Store the shares")
    person.press("I have stored all of them")
    person.press("Continue")
    person.await_text("0 of 2 shares")
    person.fill("Share of the unseal key", secrets["Share 1"])
    person.press("Unseal")
    person.await_text("1 of 2 shares")
    look("start-sealed")
    person.fill("Share of the unseal key", secrets["Share 1"])
    person.press("Unseal")
    person.await_text("This share was entered before")
    person.fill("Share of the unseal key", secrets["Share 2"])
    person.press("Unseal")
    person.await_text("The server is ready")
    look("start-ready")
    person.press("Log in")
    person.fill("Token", secrets["Root token"])
    person.press("Log in")
    person.await_text("There is no place for secrets yet")


WITHOUT_LOGIN = [
    ("gallery", "/ui/", [gallery]),
    ("login", "/ui/", []),
    (
        "login-failed",
        "/ui/",
        [
            typing("Username", "ann", "Password"),
            typing("Password", "pa55", "Password"),
            failing("auth/userpass/login/*", "Log in"),
        ],
    ),
    ("open", shared, []),
    ("open-shown", shared, ["Show the secret"]),
    ("open-used", used, []),
    ("open-incomplete", "/ui/open", []),
]

WITH_DATA = [
    ("secrets", "/ui/secrets/", []),
    ("secrets-folder", "/ui/secrets/secret/billing/", []),
    ("secrets-table", "/ui/secrets/secret/billing/production/", ["Select smtp", "Actions for 1 selected"]),
    ("secrets-move", SECRET, ["More actions", "Move or rename"]),
    ("grid-folders", "/ui/secrets/secret/billing/?grid", []),
    ("grid", "/ui/secrets/secret/shop/?grid", ["Compare values"]),
    ("grid-edit", "/ui/secrets/secret/shop/?grid", ["SENTRY_DSN in prod", "Set a value"]),
    ("secret-answers", "/ui/secrets/secret/shop/prod", ["Pin to Home", "Edit API_KEY"]),
    ("access-map", "/ui/access/map?path=secret/shop/", []),
    ("secrets-password", SECRET + "?edit", ["Generate a password for password"]),
    ("secrets-failed", "/ui/secrets/secret/", [failing("secret/metadata/*")]),
    ("secret", SECRET, []),
    ("secret-shown", SECRET, ["Show password"]),
    ("secret-versions", SECRET, ["Versions"]),
    ("secret-destroy", SECRET, ["Versions", "Actions for version 2", "Destroy"]),
    ("secret-details", SECRET, ["Details"]),
    ("secret-details-edit", SECRET, ["Details", "Edit details"]),
    ("secret-access", SECRET, ["Access"]),
    ("secret-activity", SECRET, ["Activity"]),
    ("secret-menu", SECRET, ["More actions"]),
    ("secret-share", SECRET, ["Share"]),
    ("secret-commands", SECRET, ["More actions", "Commands for this page"]),
    ("secret-compare", SECRET + "?compare=1..3", ["Show values"]),
    ("secret-edit", SECRET + "?edit", []),
    ("secret-edit-json", SECRET + "?edit", ["JSON"]),
    ("secret-merge", contested, [conflict]),
    ("secret-new", "/ui/secrets/secret/billing/?new", []),
    ("secret-deleted", deleted, []),
    ("secret-absent", "/ui/secrets/secret/nothing", []),
    ("secret-failed", SECRET, [failing("secret/data/*")]),
    (
        "secret-action-failed",
        SECRET,
        [failing("secret/delete/*", "More actions", "Delete version 3", "Delete version 3")],
    ),
    ("absent", "/ui/nothing", []),
    ("search", SECRET, [search]),
    ("search-nothing", SECRET, [search, typing("Search or paste a path", "nowhere", "Nothing found")]),
    ("account", SECRET, ["Account"]),
    ("keys", SECRET, ["Account", "Keyboard shortcuts"]),
    ("expired", SECRET, [expiry]),
    ("access-policies", "/ui/access/policies", []),
    ("access-policy", "/ui/access/policies/team", []),
    ("access-policy-new", "/ui/access/policies?new", []),
    (
        "access-policy-wrong",
        "/ui/access/policies/team",
        [typing("Text of team", 'path "secret/data/team/*" {\n  capabilities = ["reed"]\n}', "invalid capability")],
    ),
    ("access-explain", "/ui/access/map?explain&policies=team&operation=delete&path=secret/data/team/database", []),
    ("access-policy-holders", "/ui/access/policies/team", ["Holders"]),
    ("access-policy-rule", "/ui/access/policies/team", ["Add a rule", typing("Path", "secret/data/web/*", "web/*")]),
    ("access-policy-delete", "/ui/access/policies/team", ["Delete"]),
    ("access-who-can", "/ui/access/map?explain&everybody&path=secret/data/team/database", []),
    ("access-refusals", "/ui/inventory/audit?show=refusals", []),
    ("access-refusal", refusal, []),
    ("access-refusal-rule", refusal, ["Add to a policy"]),
    ("setup-engines", "/ui/setup/engines", []),
    ("setup-engines-new", "/ui/setup/engines?new", []),
    ("setup-engine", "/ui/setup/engines/pki/", []),
    ("setup-engine-role", "/ui/setup/engines/pki/roles/web", ["More settings", "Show as code"]),
    ("setup-server", "/ui/setup/server", []),
    ("setup-server-object", "/ui/setup/server/config/cors", []),
    ("access-logins", "/ui/access/logins", []),
    ("access-login-method", "/ui/access/logins/userpass/", []),
    ("access-login-empty", "/ui/access/logins/approle/", []),
    ("access-login-role", "/ui/access/logins/userpass/users/ann", []),
    ("access-people", "/ui/access/people", []),
    ("access-groups", "/ui/access/people", ["Groups"]),
    ("access-entity", entity, []),
    ("people-add", "/ui/access/people", ["People", "Add a colleague", "platform"]),
    ("people-added", "/ui/access/people", ["People", "Add a colleague", newcomer]),
    ("people-give", entity, ["Give access", typing("Secret or folder", "secret/billing/", "What this allows")]),
    ("people-remove", entity, ["Remove access"]),
    ("people-offboarded", leaver, ["Offboard", lambda _, person: person.confirm("Offboard")]),
    ("people-consequences", group, ["Edit", "billing", "lea", "Save"]),
    ("people-owned", owned, ["Remove access", lambda _, person: person.confirm("Remove access")]),
    ("access-kubernetes-role", kubernetes_role, []),
    ("applications", applications, []),
    ("applications-identities", applications, ["Identities"]),
    ("application", application, []),
    ("application-absent", lambda site: applications(site) + "/kubernetes/nothing", []),
    ("application-cluster", "/ui/access/applications", [kubernetes_cluster.visit_application, to_the_end]),
    ("application-remove", application, ["Remove access", "The policy app-billing"]),
    ("application-given", lambda site: applications(site) + "/kubernetes/web", ["Give access", granted]),
    (
        "application-give",
        lambda site: applications(site) and SECRET,
        ["Access", "Give access", lambda _, person: person.choose("Application", "billing (kubernetes/)")],
    ),
    ("people-roles", "/ui/access/people", ["Roles"]),
    ("access-group", group, []),
    ("access-group-edit", group, ["Edit"]),
    ("access-mfa", second_factors, []),
    ("access-mfa-enforcement", second_factors, ["New enforcement"]),
    ("access-mfa-key", second_factors, ["Enrol: contractor, phone"]),
    ("access-oidc", oidc_clients, []),
    ("access-oidc-client", oidc_clients, ["wiki"]),
    ("account-page", "/ui/account", [own_account]),
    ("access-tokens", "/ui/access/tokens", []),
    ("access-tokens-failed", "/ui/access/tokens", [failing("auth/token/accessors*")]),
    ("inventory-certificates", certified, []),
    ("inventory-authority", "/ui/inventory/certificates", ["Example CA"]),
    ("inventory-shares", tracked, []),
    ("inventory-audit", active, [lambda _, person: person.await_text("mona tried to read")]),
    ("access-leases", "/ui/inventory/leases", []),
    ("access-leases-folder", "/ui/inventory/leases?in=auth/userpass/login/lea/", []),
    ("guides", "/ui/setup/guides", []),
    ("guides-sso", "/ui/setup/guides/sso", ["More options", "Continue"]),
    (
        "guides-postgresql",
        "/ui/setup/guides/postgresql",
        [typing("Application", "shop", "Schema"), typing("Database", "sales", "Schema"), "Continue"],
    ),
    ("guides-review", "/ui/setup/guides/ca", [typing("Domain", "acme.test", "Domain"), "Continue", "Continue"]),
    (
        "guides-failed",
        "/ui/setup/guides/ca",
        [
            typing("Domain", "acme.test", "Domain"),
            typing("Name of the role", "new", "Domain"),
            "Continue",
            "Continue",
            failing("pki/issue/*", "Create"),
        ],
    ),
    ("tools-transit", transit, []),
    ("tools-transit-key", lambda site: transit(site) + "/transit/releases", ["Data key", "Generate"]),
    (
        "tools-console",
        "/ui/tools/console",
        [typing("Path", "sys/policies/acl/default", "{name}"), "Send", "Show Response"],
    ),
    ("credentials", "/ui/credentials/", []),
    ("credentials-totp", "/ui/credentials/totp/github", ["Show code"]),
    ("credentials-ssh", "/ui/credentials/ssh/deploy", []),
    ("credentials-pki", "/ui/credentials/pki/web", []),
    ("credentials-aws", "/ui/credentials/aws/upload", ["Create an access key"]),
    ("credentials-aws-role", "/ui/credentials/aws/audit", []),
    ("credentials-absent", "/ui/credentials/pki/nothing", []),
    ("home", "/ui/home", [lambda site, person: person.await_text("Open work")]),
    ("home-own-login", "/ui/home", ["Get a login of your own"]),
    ("health-accept", "/ui/operations/health", ["Accept"]),
    ("operations-kubernetes", "/ui/inventory/kubernetes", [kubernetes_cluster.visit]),
    ("operations-health", "/ui/operations/health", []),
    ("operations-health-unknown", "/ui/operations/health", [unconfirmed]),
    ("operations-overdue", "/ui/inventory/old-secrets", []),
    ("unused", "/ui/inventory/unused", [contents.visit_unused]),
    ("operations-seals", "/ui/operations/seals", []),
    ("operations-snapshots", "/ui/operations/snapshots", []),
    ("operations-restore", "/ui/operations/snapshots", [with_schedule, "Restore a snapshot"]),
    ("operations-schedule", "/ui/operations/snapshots", [with_schedule, "New schedule", "S3"]),
    ("operations-audit", "/ui/operations/audit", []),
    ("approval", held, []),
    ("home-approver", held, [as_approver]),
    ("approvals", "/ui/approvals", []),
    ("namespaces", teams, ["Namespace: root"]),
    (
        "people-appoint",
        teams,
        ["Actions for payments", "Appoint an administrator", lambda _, person: person.element("Appoint")],
    ),
]

WITH_DATABASE = [
    ("credentials-database", "/ui/credentials/database/reporting", ["Create a login"]),
]

# On a server that nobody has used yet.
WITHOUT_DATA = [
    ("empty-secrets", "/ui/secrets/secret/", []),
    ("empty-credentials", "/ui/credentials/", []),
    ("empty-refusals", "/ui/inventory/audit", []),
    ("empty-applications", "/ui/access/applications", []),
    ("empty-people", "/ui/access/people", []),
    ("empty-groups", "/ui/access/people", ["Groups"]),
    ("empty-leases", "/ui/inventory/leases", []),
    ("empty-overdue", "/ui/inventory/old-secrets", []),
    ("empty-unused", "/ui/inventory/unused", []),
]
