"""A server that has been in use for two weeks: applications, people from single sign-on, and workloads that poll.

All requests are real. A device records them, and its entries then become the rotated files of the days before.
"""

import datetime
import gzip
import json
import uuid
from pathlib import Path

from harness.client import Client
from harness.issuer import Issuer
from harness.people import controlled_rule

APPLICATIONS = [
    *("authentik", "billing", "blog", "cert-manager", "dev-portal", "gitea", "grafana", "harbor", "immich", "jellyfin"),
    *("keycloak", "livekit", "longhorn", "mail", "matrix", "minio", "nextcloud", "paperless", "postgres", "products"),
    *("prometheus", "redis", "registry", "shop", "test-runner", "traefik", "vaultwarden", "velero", "wiki"),
    "woodpecker",
]
WITH_STAGES = ("billing", "blog", "shop")
NESTED_MOUNT = "homelab/infra/kv"
POLLED = [name for name in APPLICATIONS if name not in WITH_STAGES][:16]
DAYS = 14
RULE = 'path "%s" { capabilities = [%s] }\n'
WRITE = '"create", "read", "update", "patch", "list"'
TEAMS = {
    "operations": (["olga", "noor"], RULE % ("*", WRITE + ', "delete", "sudo"')),
    "developers": (["dana", "emil"], RULE % ("secret/*", WRITE) + RULE % ("secret/data/shop/prod", '"deny"')),
    "support": (["sami"], controlled_rule("secret/data/shop/prod")),
}
# Days ago, who, which secret and which field.
CHANGES = [
    (13, "dana", "blog/dev", "DATABASE_PASSWORD"),
    (12, "noor", "grafana/credentials", "password"),
    (10, "olga", "shop/prod", "API_KEY"),
    (8, "emil", "shop/staging", "DATABASE_PASSWORD"),
    (5, "noor", "gitea/credentials", "password"),
    (3, "dana", "wiki/config", "url"),
    (1, "emil", "billing/dev", "API_KEY"),
    (0, "noor", "harbor/credentials", "password"),
]


class UsedServer:
    """`people` has the clients by their names. Each rotated file repeats the workloads' reads `rounds` times."""

    def __init__(self, server, rounds=10):
        self.server, self.root = server, Client(server, server.root)
        self.log = Path(server.folder, "audit", "audit.log")
        self.log.parent.mkdir()
        self.recording = Path(server.folder, "recording.log")
        if "secret/" not in self.root.read("sys/mounts"):
            self.root.write("sys/mounts/secret", type="kv-v2")
        self.add_logins()
        self.root.write("sys/audit/recording", type="file", options={"file_path": str(self.recording)})
        with self.recording.open() as recorded:
            recorded.read()
            self.poll()
            polls = recorded.readlines()
            self.add_secrets()
            for age in range(DAYS, 0, -1):
                self.change(age)
                self.rotate(age, recorded.readlines() + polls * rounds)
        self.root.write("sys/audit/file", type="file", options={"file_path": str(self.log)})
        self.root.request("DELETE", "sys/audit/recording")
        self.change(0)
        self.people["dana"].is_refused("GET", "secret/data/shop/prod")
        self.people["sami"].write("secret/data/shop/prod", data={"API_KEY": "proposed"})
        self.poll()

    def add_logins(self):
        root, issuer = self.root, Issuer(self.server.folder)
        issuer.close()
        for mount in ("sso", "cluster"):
            root.write(f"sys/auth/{mount}", type="jwt")
            root.write(f"auth/{mount}/config", jwt_validation_pubkeys=[issuer.public_key()])
        role = {"role_type": "jwt", "user_claim": "sub", "bound_audiences": "coffer"}
        root.write("auth/sso/role/staff", **role, groups_claim="groups")
        root.write("sys/policies/acl/workloads", policy=RULE % ("secret/data/*", '"read"'))
        root.write("auth/cluster/role/operator", **role, token_policies="workloads")
        accessor = root.read("sys/auth")["sso/"]["accessor"]
        root.write("identity/group", name="approvers")
        self.people = {}
        for team, (names, policy) in TEAMS.items():
            root.write(f"sys/policies/acl/{team}", policy=policy)
            group = root.write("identity/group", name=team, type="external", policies=[team])["id"]
            root.write("identity/group-alias", name=team, mount_accessor=accessor, canonical_id=group)
            for name in names:
                token = issuer.token(sub=name, aud="coffer", groups=[team])
                self.people[name] = Client(self.server).login("auth/sso/login", role="staff", jwt=token)
        approvers = [self.people[name].read("auth/token/lookup-self")["entity_id"] for name in ("olga", "noor")]
        root.write("identity/group/name/approvers", member_entity_ids=approvers)
        token = issuer.token(sub="secrets-operator", aud="coffer")
        self.operator = Client(self.server).login("auth/cluster/login", role="operator", jwt=token)
        for name in POLLED:
            self.add_application(root, name)

    @staticmethod
    def add_application(author, name):
        author.write(f"secret/data/{name}/config", data={"url": f"https://{name}.example.com", "port": 8080})
        author.write(f"secret/data/{name}/credentials", data={"username": name, "password": f"pa55-{name}"})

    def add_secrets(self):
        noor = self.people["noor"]
        for name in APPLICATIONS:
            if name not in (*POLLED, *WITH_STAGES):
                self.add_application(noor, name)
        for name in WITH_STAGES:
            for stage in ("dev", "staging", "prod"):
                values = {
                    key: f"{key}-{stage}" for key in ("API_KEY", "DATABASE_PASSWORD", "DATABASE_URL", "SMTP_TOKEN")
                }
                values["SESSION_SECRET"] = "only-dev" if stage == "dev" else "copied-from-staging"
                if stage != "prod":
                    values["SENTRY_DSN"] = "https://key@sentry.example/1"
                noor.write(f"secret/data/{name}/{stage}", data=values)
        noor.write("secret/metadata/shop/prod", custom_metadata={"owner": "operations", "rotation_interval": "90d"})
        noor.write(f"sys/mounts/{NESTED_MOUNT}", type="kv-v2")
        noor.write(f"{NESTED_MOUNT}/data/router", data={"password": "pasted\n", "guest_password": ""})

    def change(self, age):
        for _, name, secret, field in (change for change in CHANGES if change[0] == age):
            values = self.root.read(f"secret/data/{secret}")["data"] | {field: f"changed-{age}"}
            self.people[name].write(f"secret/data/{secret}", data=values)

    def poll(self):
        for name in POLLED:
            self.operator.read(f"secret/data/{name}/credentials")
        self.operator.write("auth/token/renew-self")

    def rotate(self, age, lines):
        """Spreads the entries over a day. Only the newest file is not compressed yet."""
        start = datetime.datetime.now(datetime.UTC) - datetime.timedelta(days=age, hours=1)
        entries, ids = [], {}
        for number, entry in enumerate(map(json.loads, lines)):
            if entry["type"] == "request":
                ids[entry["request"]["id"]] = str(uuid.uuid4())
            entry["request"]["id"] = ids[entry["request"]["id"]]
            entry["time"] = f"{start + datetime.timedelta(days=number / len(lines)):%Y-%m-%dT%H:%M:%S.%fZ}"
            entries.append(json.dumps(entry, separators=(",", ":")) + "\n")
        path = f"{self.log}-{start + datetime.timedelta(days=1):%Y%m%dT%H%M%SZ}"
        content = "".join(entries).encode()
        if age > 1:
            path, content = path + ".gz", gzip.compress(content, compresslevel=6)
        Path(path).write_bytes(content)
