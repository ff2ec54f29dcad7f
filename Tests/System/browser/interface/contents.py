"""What the tests put into the server of a site."""

from harness import directory
from harness.aws import AWS
from harness.client import Client
from harness.databases import PostgreSQL
from harness.faults import Clock
from harness.programs import find

DATABASE = "/ui/secrets/secret/billing/production/database"
CREATION = ["CREATE ROLE \"{{name}}\" WITH LOGIN PASSWORD '{{password}}' VALID UNTIL '{{expiration}}'"]
TEAM = """# Members of the team read and write its secrets.
path "secret/data/team/*" {
  capabilities = ["create", "read", "update"]
}

path "secret/metadata/team/*" {
  capabilities = ["list"]
}
"""


def add_secrets(site):
    values = {"username": "billing", "url": "postgresql://db.internal:5432/billing", "port": 5432}
    for number in (1, 2, 3):
        certificate = f"-----BEGIN CERTIFICATE-----\nMIIB{number}\nqYtR\n-----END CERTIFICATE-----"
        site.root.write(
            "secret/data/billing/production/database",
            data={**values, "password": f"pa55-{number}", "certificate": certificate},
        )
    site.root.request(
        "POST", "secret/metadata/billing/production/database", {"custom_metadata": {"owner": "team-billing"}}
    )
    for path in (
        "billing/production/stripe",
        "billing/production/smtp",
        "billing/staging/database",
        "shared/npm",
        "web/session",
    ):
        site.root.write("secret/data/" + path, data={"key": "value"})
    site.root.write("sys/mounts/older", type="kv", options={"version": "1"})
    site.root.write("older/app/config", color="green")


def add_rotation_intervals(site):
    """For the secrets of `add_secrets`."""
    for name, interval in (
        ("billing/production/stripe", "1s"),
        ("billing/production/smtp", "90d"),
        ("shared/npm", "soon"),
    ):
        metadata = {"owner": "payments", "rotation_interval": interval}
        site.root.request("POST", "secret/metadata/" + name, {"custom_metadata": metadata})


def write_many(site, folder, count, batch=100):
    """Sends many requests before it reads their answers."""
    connection = site.root.server.connection()
    connection.open()
    for first in range(0, count, batch):
        connection.socket.sendall(
            b"".join(
                f"POST /v1/secret/data/{folder}/{number:06} HTTP/1.1\r\nHost: localhost\r\n"
                f"X-Vault-Token: {site.root.token}\r\n"
                'Content-Length: 11\r\n\r\n{"data":{}}'.encode()
                for number in range(first, first + batch)
            )
        )
        for _ in range(batch):
            answer = connection.answer()
            assert answer.status == 200, answer
    connection.close()


def add_staff(site):
    site.root.write("sys/auth/userpass", type="userpass", config={"listing_visibility": "unauth"}, description="Staff")
    site.root.write(
        "sys/policies/acl/staff", policy='path "secret/*" { capabilities = ["create", "read", "update", "list"] }'
    )
    site.root.write("auth/userpass/users/ann", password="correct-horse", token_policies=["staff"])


def add_teams(site):
    """Users of the method of `add_staff`, with their policies, a group and two refusals."""
    for name in ("team", "billing", "deploy"):
        site.root.write("sys/policies/acl/" + name, policy=TEAM.replace("team", name))
    site.root.write("sys/auth/approle", type="approle", description="Programs")
    for name in ("lea", "bob", "mona"):
        site.root.write("auth/userpass/users/" + name, password="pa55", token_policies="team")
    lea = site.root.login("auth/userpass/login/lea", password="pa55")
    lea.is_refused("GET", "secret/data/billing/production/database")
    lea.is_refused("DELETE", "secret/data/team/database")
    site.root.login("auth/userpass/login/bob", password="pa55")
    members = site.root.request("LIST", "identity/entity/id")["data"]["keys"]
    site.root.write("identity/group", name="platform", policies=["deploy"], member_entity_ids=members)


def add_totp(site):
    site.root.write("sys/mounts/totp", type="totp")
    site.root.write("totp/keys/github", generate=True, issuer="GitHub", account_name="ops@example.com")


def add_ssh(site):
    site.root.write("sys/mounts/ssh", type="ssh")
    site.root.write("ssh/config/ca", generate_signing_key=True, key_type="ed25519")
    site.root.write(
        "ssh/roles/deploy",
        key_type="ca",
        allow_user_certificates=True,
        allowed_users="deploy",
        default_user="deploy",
        ttl="30m",
    )
    site.root.write("ssh/roles/emergency", key_type="otp", default_user="ubuntu", cidr_list="10.0.0.0/8")


def add_pki(site):
    site.root.write("sys/mounts/pki", type="pki")
    site.root.write("pki/root/generate/internal", common_name="Example CA", ttl="8760h")
    site.root.write("pki/roles/web", allowed_domains="example.com", allow_subdomains=True, max_ttl="720h")


def add_certificates(site):
    """Returns their serial numbers by the first part of their names."""
    site.root.write("pki/roles/quick", allow_any_name=True, key_type="ec")
    return {
        name: site.root.write("pki/issue/quick", common_name=name + ".example.com", ttl=ttl)["serial_number"]
        for name, ttl in {"shop": "600h", "mail": "48h", "test": "10s"}.items()
    }


def add_audit_log(site):
    site.root.write("sys/audit/recent", type="file", options={"file_path": f"{site.server.folder}/recent.log"})


def add_database(site):
    database = PostgreSQL()
    site.servers.callback(database.remove)
    site.root.write("sys/mounts/database", type="database")
    site.root.write(
        "database/config/shop", **database.configuration(), allowed_roles="*", username="root", password="rootpw"
    )
    site.root.write(
        "database/roles/reporting", db_name="shop", creation_statements=CREATION, default_ttl="1h", max_ttl="4h"
    )
    return database


def add_aws(site):
    aws = AWS()
    site.servers.callback(aws.close)
    site.root.write("sys/mounts/aws", type="aws")
    site.root.write(
        "aws/config/root", access_key="AKIA0", secret_key="root", iam_endpoint=aws.url, sts_endpoint=aws.url
    )
    site.root.write(
        "aws/roles/upload", credential_type="iam_user", policy_arns=["arn:aws:iam::aws:policy/AmazonS3FullAccess"]
    )
    site.root.write(
        "aws/roles/audit",
        credential_type="assumed_role",
        role_arns=["arn:aws:iam::1:role/logs", "arn:aws:iam::2:role/logs"],
    )
    site.root.write("aws/static-roles/backup", username="backup", rotation_period="24h")
    return aws


def start_directory(site):
    find("slapd")
    find("ldapsearch")
    ldap = directory.Directory()
    site.servers.callback(ldap.remove)
    return ldap


def add_directory(site):
    ldap = start_directory(site)
    root = directory.ROOT
    site.root.write("sys/mounts/ldap", type="ldap")
    site.root.write(
        "ldap/config",
        url=ldap.url,
        binddn=f"cn=vault,{root}",
        bindpass="vault-pw",
        schema="openldap",
        userdn=f"ou=services,{root}",
        userattr="uid",
    )
    site.root.write("ldap/static-role/deploy", username="deploy", rotation_period="24h")
    site.root.write("ldap/library/on-call", service_account_names="report")
    entry = f"dn: cn={{{{.Username}}}},{root}\n"
    site.root.write(
        "ldap/role/helpdesk",
        default_ttl="1h",
        deletion_ldif=entry + "changetype: delete\n",
        creation_ldif=entry
        + "objectClass: person\ncn: {{.Username}}\nsn: {{.Username}}\nuserPassword: {{.Password}}\n",
    )
    return ldap


def add_on_call(root):
    """Returns clients of Ann, who may ask for the role `db-admin`, and of Bob, who approves."""
    if "staff/" not in root.read("sys/auth"):
        root.write("sys/auth/staff", type="userpass")
    root.write("sys/policies/acl/db-admin", policy='path "secret/data/db" { capabilities = ["read"] }')
    clients = []
    for name, group in (("ann", "on-call"), ("bob", "leads")):
        root.write(f"auth/staff/users/{name}", password="pa55")
        client = root.login(f"auth/staff/login/{name}", password="pa55")
        root.write(
            f"identity/group/name/{group}", member_entity_ids=[client.read("auth/token/lookup-self")["entity_id"]]
        )
        clients.append(client)
    root.write(
        "sys/access/roles/db-admin", policies=["db-admin"], requester_groups=["on-call"], approver_groups=["leads"]
    )
    return clients


def visit_unused(site, person, to="/ui/inventory/unused?days=30"):
    """Logs in to another server, which has counted uses for 40 days."""
    server = site.servers.prepare(dev=True)
    clock = Clock(server)
    clock.shift(-40 * 86400)
    server.start()
    root = Client(server, server.root)
    for name in ("%3Cb%3Eold", "read"):
        root.write(f"secret/data/shop/{name}", data={"password": "pa55"})
    root.write("auth/token/roles/old")
    root.read("sys/unused")
    clock.shift(0)
    root.write("sys/clock/reset")
    root.read("secret/data/shop/read")
    person.address = site.address_of(server)
    person.log_in(to=to)
    return root
