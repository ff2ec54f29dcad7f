"""The module of `config export -format=tofu`, with OpenTofu and a Vault provider that is already built."""

import http.server
import json
import os
import re
import shutil
import subprocess
import threading

from aws import AWS
from postgresql import Cluster
from program import Program

ACCOUNT = "arn:aws:iam::123456789012"
TOKEN = {
    "token_ttl": "1h", "token_max_ttl": "2h", "token_explicit_max_ttl": "3h", "token_period": "30m", "token_policies": "b,a",
    "token_bound_cidrs": "10.0.0.0/8", "token_no_default_policy": True, "token_num_uses": 9, "token_type": "service"}
TUNING = {"description": "tuned", "default_lease_ttl": "90m", "max_lease_ttl": "48h", "listing_visibility": "unauth",
          "audit_non_hmac_request_keys": ["b", "a"], "passthrough_request_headers": ["X-A"]}

# Each update must send their secrets, so the first apply writes them.
REWRITTEN = {"vault_jwt_auth_backend.sso", "vault_kubernetes_auth_backend_config.remote"}


def more_objects(site, port, password):
    """Fields that the provider spells in its own way, or for which it has other defaults."""
    database = f"127.0.0.1:{port}"
    connection = {"username": "coffer", "password": password, "verify_connection": False}
    return [
        *[(f"sys/auth/{name}/tune", TUNING) for name in ("jwt", "ldap", "github", "gcp", "approle")],
        *[(f"sys/mounts/{name}/tune", TUNING) for name in ("aws", "directory", "transit")],
        ("sys/auth/sso", {"type": "oidc"}),
        ("auth/sso/config", {"oidc_discovery_url": site, "oidc_client_id": "coffer", "oidc_client_secret": password, "default_role": "people"}),
        ("auth/sso/role/people", {"user_claim": "sub", "allowed_redirect_uris": "http://localhost:8250/oidc/callback", "oidc_scopes": "b,a", **TOKEN}),
        ("auth/jwt/role/commas", {"role_type": "jwt", "user_claim": "sub", "bound_audiences": "a", "bound_claims": {"dn": "cn=a,ou=b"}}),
        # Outside of a pod, Vault needs this.
        ("auth/kubernetes/config", {"kubernetes_host": site, "disable_local_ca_jwt": True}),
        ("auth/aws/config/client", {"sts_region": "us-east-1"}),
        ("sys/auth/remote", {"type": "kubernetes"}),
        ("auth/remote/config", {"kubernetes_host": site, "token_reviewer_jwt": "e30.e30.YQ", "disable_local_ca_jwt": True}),
        ("auth/github/config", {"organization": "acme", "organization_id": 5, "base_url": site + "/", **TOKEN}),
        ("auth/ldap/config", {"groupdn": "ou=c", "userattr": "uid", "username_as_alias": True, "request_timeout": 20, **TOKEN}),
        ("auth/gcp/config", {"custom_endpoint": dict.fromkeys(("api", "iam", "crm", "compute"), site), "iam_alias": "unique_id"}),
        ("auth/gcp/role/short", {"type": "iam", "bound_service_accounts": "*", "bound_projects": "example-project", "max_jwt_exp": "10m", **TOKEN}),
        ("auth/aws/role/machines", {
            "auth_type": "ec2", "bound_account_id": "123456789012", "bound_region": "b,a", "bound_vpc_id": "vpc-1", "bound_subnet_id": "subnet-1",
            "bound_ec2_instance_id": "i-1", "bound_iam_role_arn": f"{ACCOUNT}:role/a", "bound_iam_instance_profile_arn": f"{ACCOUNT}:instance-profile/a"}),
        ("auth/approle/role/token", {"local_secret_ids": False, "secret_id_bound_cidrs": "10.0.0.0/8", **TOKEN}),
        ("auth/token/roles/bound", {"token_bound_cidrs": "10.0.0.0/8", "renewable": False, "token_num_uses": 3, "allowed_policies_glob": "a*"}),
        ("databases/postgres/config/real", {
            "plugin_name": "postgresql-database-plugin", "connection_url": "postgresql://{{username}}:{{password}}@" + database + "/postgres",
            **connection, "verify_connection": True, "allowed_roles": "report", "password_policy": "simple", "max_connection_lifetime": "1m"}),
        ("databases/postgres/static-roles/report", {"db_name": "real", "username": "report", "rotation_period": "24h"}),
        ("databases/postgres/config/mysql", {
            "plugin_name": "mysql-database-plugin", "connection_url": "{{username}}:{{password}}@tcp(" + database + ")/", **connection}),
        ("databases/postgres/config/mongodb", {
            "plugin_name": "mongodb-database-plugin", "connection_url": "mongodb://{{username}}:{{password}}@" + database, **connection}),
        ("databases/postgres/config/redis", {"plugin_name": "redis-database-plugin", "host": "127.0.0.1", "port": port, **connection}),
        ("databases/postgres/config/typed", {"plugin_name": "redis-database-plugin", "host": "127.0.0.1", "port": str(port), **connection}),
        ("aws/roles/assumed", {"credential_type": "assumed_role", "role_arns": f"{ACCOUNT}:role/a", "default_sts_ttl": "20m", "session_tags": {"a": "b"}}),
        ("pki/roles/curve", {"key_type": "ed25519", "ttl": "1h", "not_before_duration": "90s", "key_usage": [], "ou": "b,a", "allow_localhost": False}),
        ("pki/roles/any", {"key_type": "any", "policy_identifiers": "1.2.3", "ext_key_usage": "ServerAuth", "cn_validations": "disabled"}),
        ("ssh/roles/keys", {
            "key_type": "ca", "allow_host_certificates": True, "allowed_user_key_lengths": {"rsa": [4096, 3072], "ed25519": 0}, "not_before_duration": "2m"}),
        ("ssh/roles/excluded", {"key_type": "otp", "default_user": "a", "cidr_list": "10.0.0.0/8", "exclude_cidr_list": "10.1.0.0/16,10.2.0.0/16", "port": 2222}),
        ("transit/keys/small/rotate", {}),
        ("transit/keys/small/config", {"min_decryption_version": 2, "deletion_allowed": True}),
    ]


class Site(http.server.BaseHTTPRequestHandler):
    """An OpenID provider, as far as a new configuration asks it. Other settings name it, but send it nothing."""

    def do_GET(self):
        url = f"http://127.0.0.1:{self.server.server_port}"
        body = json.dumps({"issuer": url, "jwks_uri": url + "/keys", "authorization_endpoint": url + "/a", "token_endpoint": url + "/t", "keys": []})
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body.encode())

    def log_message(self, *_):
        pass


class WholeAnswers(AWS):
    """With the elements around the values, which the library in Vault needs."""

    def answer(self, action, user, form):
        text = super().answer(action, user, form)
        if action == "GetUser":
            text = f"<User><UserName>{user}</UserName><UserId>AIDA1</UserId><Arn>{ACCOUNT}:user/{user}</Arn></User>"
        elif action == "CreateAccessKey":
            text = f"<AccessKey>{text}</AccessKey>"
        return f"<{action}Result>{text}</{action}Result>"


class ProviderTest:
    def __init__(self, test, provider, password):
        self.test, self.password = test, password
        test.write("tofurc", f'provider_installation {{\n  dev_overrides {{ "hashicorp/vault" = "{os.path.abspath(provider)}" }}\n}}\n')

    def run(self, reference):
        test = self.test
        site = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Site)
        threading.Thread(target=site.serve_forever, daemon=True).start()
        cluster = Cluster()
        test.servers.append(cluster)
        cluster.query(f"CREATE ROLE coffer LOGIN SUPERUSER PASSWORD '{self.password}'; CREATE ROLE report LOGIN")
        test.aws.close()
        test.aws = WholeAnswers()
        source = test.server()
        test.fill(source)
        for path, body in more_objects(f"http://127.0.0.1:{site.server_port}", cluster.port, self.password):
            test.ask(source, "POST", path, body)
        test.expect("export", test.run(source, "config", "export", "before"), 0)
        done = test.run(source, "config", "export", "-format=tofu", "module")
        test.expect("export for OpenTofu", done, 0)
        print(done.stderr, end="")
        self.take_over(source)
        copy = test.server()
        self.create("Coffer", copy)
        self.compare(copy, done.stderr)
        if reference:
            self.create("Vault", self.vault(reference))

    def take_over(self, server):
        test = self.test
        shutil.copytree(test.path("module"), test.path("imported"))
        changes = self.changes("the plan of the import", server, "imported")
        test.check("the import changes nothing", changes.keys() == REWRITTEN, self.text(changes))
        self.apply("the import", server, "imported")
        test.expect("the server after the import", test.run(server, "config", "drift", "before"), 0, "No differences.")
        test.ask(server, "POST", "auth/userpass/login/ann", {"password": self.password})

    def create(self, name, server):
        test = self.test
        shutil.copytree(test.path("module"), test.path(name), ignore=shutil.ignore_patterns("imports.tf"))
        if name == "Vault":
            # Only its Enterprise edition has lease limits. With an audit device, it fails to read RabbitMQ roles that have topics.
            with open(test.path("Vault/vault.tf")) as file:
                test.write("Vault/vault.tf", re.sub(r'resource "vault_(quota_lease_count|audit)".*?\n}\n', "", file.read(), flags=re.S))
        test.ask(server, "DELETE", "sys/mounts/secret")
        test.ask(server, "POST", "identity/entity/name/ann", {})
        self.apply(f"an empty {name}", server, name)

    def compare(self, copy, warnings):
        """An empty plan would not show a field that the module lacks."""
        done = self.test.run(copy, "config", "drift", "-format=json", "before")
        for change in json.loads(done.stdout)["changes"]:
            parts = [change["object"]] if change["action"] == "create" else [f"{field['field']} of {change['object']}" for field in change["fields"]]
            self.test.check("the export names what the copy lacks", all(re.search(f": {re.escape(part)}[,\n]", warnings) for part in parts), change)

    def vault(self, binary):
        server = Program(binary, dev=True)
        self.test.servers.append(server)
        environment = {"PATH": os.environ["PATH"], "HOME": server.folder, "AWS_EC2_METADATA_DISABLED": "true", "AWS_REGION": "us-east-1"}
        server.process = subprocess.Popen(
            [binary, "server", "-dev", "-dev-root-token-id=root", "-dev-no-store-token", f"-dev-listen-address=127.0.0.1:{server.port}"],
            stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, env=environment, text=True)
        next(line for line in server.process.stdout if "Root Token" in line)
        return server

    def apply(self, name, server, folder):
        self.succeed(f"apply to {name}", self.tofu(server, folder, "apply", "-auto-approve"))
        changes = self.changes(f"the second plan for {name}", server, folder)
        self.test.check(f"the second plan for {name} is empty", not changes, self.text(changes))

    def changes(self, name, server, folder):
        self.succeed(name, self.tofu(server, folder, "plan", "-out=plan"))
        plan = json.loads(self.tofu(server, folder, "show", "-json", "plan").stdout or "{}")
        return {each["address"]: each["change"] for each in plan.get("resource_changes", []) if each["change"]["actions"] != ["no-op"]}

    def succeed(self, name, done):
        self.test.check(name, done.returncode == 0, done.stderr)

    @staticmethod
    def text(changes):
        lines = []
        for address, change in changes.items():
            before, after = change["before"], change["after"] or {}
            fields = {name: (before.get(name), value) for name, value in after.items() if before and before.get(name) != value}
            lines.append(f"\n  {address} {change['actions']} {fields}")
        return "".join(lines)

    def tofu(self, server, folder, command, *flags):
        environment = {
            "PATH": os.environ["PATH"], "HOME": self.test.folder, "TF_CLI_CONFIG_FILE": self.test.path("tofurc"), "TF_INPUT": "0",
            "VAULT_ADDR": f"http://127.0.0.1:{server.port}", "VAULT_TOKEN": server.root}
        secrets = {"gcp_credentials": self.test.account, "directory_bindpass": "vault-pw", "aws_access_key": "AKIA0", "remote_token_reviewer_jwt": "e30.e30.YQ"}
        with open(self.test.path(f"{folder}/vault.tf")) as file:
            for name in re.findall(r'^variable "(\w+)"', file.read(), re.M):
                environment["TF_VAR_" + name] = secrets.get(name, self.password)
        return subprocess.run(
            ["tofu", command, "-no-color", *flags], capture_output=True, text=True, env=environment, cwd=self.test.path(folder), timeout=900)
