"""accounts_fill VAULT: writes `accounts.snap` and `accounts.json` anew, with the program of HashiCorp.

It fills a Vault with the engines that create accounts in other systems, and with the auth method `azure`.
The stored snapshot has its checksums in another order than their sealed copy, which Vault does at random. Keep one that
has, because no other test covers this.
"""

import json
import os
import sys
import tempfile

from harness.directory import ROOT, Directory
from harness.ports import free_port

from .account_systems import LONG, AccountSystems
from .recorded import HERE
from .server import Vault

ENTRY = "dn: cn={{.Username}},ou=people," + ROOT
CREATION = ENTRY + "\nobjectClass: person\ncn: {{.Username}}\nsn: temporary\nuserPassword: {{.Password}}\n"
RULES = '{"rules":[{"apiGroups":[""],"resources":["pods"],"verbs":["list"]}]}'
POLICY = '{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"s3:*","Resource":"*"}]}'


def connections(systems, directory):
    """The settings with addresses."""
    return {
        "kubernetes/config": {
            "kubernetes_host": systems.address,
            "service_account_jwt": "cluster-token",
            "disable_local_ca_jwt": True,
        },
        "rabbitmq/config/connection": {
            "connection_uri": systems.address,
            "username": "admin",
            "password": "admin-pw",
            "verify_connection": False,
            "username_template": "app-{{random 8}}",
        },
        "aws/config/root": {
            "access_key": "AKIAROOT",
            "secret_key": "root-secret",
            "region": "eu-central-1",
            "iam_endpoint": systems.address,
            "sts_endpoint": systems.address,
            "sts_region": "eu-west-1",
            "max_retries": 2,
        },
        "ldap/config": {
            "url": directory.url,
            "binddn": f"cn=vault,{ROOT}",
            "bindpass": "vault-pw",
            "userdn": f"ou=services,{ROOT}",
            "userattr": "uid",
            "password_policy": "short",
            "request_timeout": 45,
        },
    }


def cluster_role(**fields):
    return {"allowed_kubernetes_namespaces": ["shop"], "token_default_ttl": LONG, **fields}


# What both servers return in the same way.
SETTINGS = {
    "kubernetes/roles/existing": cluster_role(
        service_account_name="web", token_default_audiences=["api"], token_max_ttl=LONG
    ),
    "kubernetes/roles/bound": cluster_role(kubernetes_role_name="view", kubernetes_role_type="ClusterRole"),
    "kubernetes/roles/generated": cluster_role(
        generated_role_rules=RULES,
        name_template="job-{{random 8 | lowercase}}",
        extra_labels={"team": "a"},
        extra_annotations={"b": "c"},
    ),
    "kubernetes/roles/wide": cluster_role(generated_role_rules=RULES, kubernetes_role_type="ClusterRole"),
    "kubernetes/roles/selected": {
        "allowed_kubernetes_namespace_selector": '{"matchLabels":{"a":"b"}}',
        "service_account_name": "web",
    },
    "rabbitmq/config/lease": {"ttl": LONG, "max_ttl": LONG},
    "rabbitmq/roles/app": {
        "tags": "management",
        "vhosts": '{"shop":{"configure":"","write":"orders","read":".*"}}',
        "vhost_topics": '{"shop":{"amq.topic":{"write":"a","read":"b"}}}',
    },
    "rabbitmq/roles/watch": {"tags": "monitoring"},
    "aws/config/lease": {"lease": f"{LONG}s", "lease_max": f"{LONG}s"},
    "aws/roles/user": {
        "credential_type": "iam_user",
        "policy_document": POLICY,
        "policy_arns": ["arn:aws:iam::1:policy/read"],
        "iam_groups": ["apps"],
        "iam_tags": {"team": "a"},
        "user_path": "/apps/",
        "permissions_boundary_arn": "arn:aws:iam::1:policy/limit",
    },
    "aws/roles/deploy": {
        "credential_type": "assumed_role",
        "role_arns": ["arn:aws:iam::1:role/deploy"],
        "default_sts_ttl": LONG,
        "max_sts_ttl": LONG,
        "external_id": "outside",
        "session_tags": {"job": "deploy"},
    },
    "aws/roles/grouped": {
        "credential_type": "assumed_role",
        "role_arns": ["arn:aws:iam::1:role/deploy"],
        "iam_groups": ["apps"],
    },
    "aws-machine/config/root": {"region": "eu-central-1"},
    "aws/roles/session": {"credential_type": "session_token", "mfa_serial_number": "arn:aws:iam::1:mfa/root"},
    "aws/static-roles/backup": {"username": "backup", "rotation_period": LONG},
    "ldap/role/team/temporary": {
        "creation_ldif": CREATION,
        "deletion_ldif": ENTRY + "\nchangetype: delete\n",
        "default_ttl": LONG,
        "max_ttl": LONG,
        "username_template": 'v_{{.RoleName | replace "/" "_"}}_{{random 8}}',
    },
    "ldap/static-role/team/deploy": {
        "username": "deploy",
        "dn": f"uid=deploy,ou=services,{ROOT}",
        "rotation_period": LONG,
    },
    "ldap/library/team/shared": {"service_account_names": ["backup", "report"], "ttl": LONG, "max_ttl": LONG},
    "openldap/config": {
        "binddn": "admin",
        "bindpass": "admin-pw",
        "schema": "racf",
        "credential_type": "phrase",
        "length": 20,
    },
    "auth/azure/config": {
        "tenant_id": "00000000-0000-0000-0000-000000000001",
        "resource": "https://vault.example.com",
        "client_id": "app",
    },
    "auth/azure/role/web": {
        "bound_service_principal_ids": ["principal"],
        "bound_subscription_ids": ["subscription"],
        "bound_resource_groups": ["shop"],
        "bound_scale_sets": ["web"],
        "token_policies": ["shop"],
        "token_ttl": 600,
        "token_bound_cidrs": ["10.0.0.0/8"],
    },
    "auth/azure/role/staff": {"bound_group_ids": ["staff"], "policies": ["staff"], "max_ttl": 900},
}
# What this program does not take.
REFUSED = {
    "auth/azure/role/located": {"bound_group_ids": ["staff"], "bound_locations": ["westeurope"]},
}
ISSUED = {
    "existing": ("POST", "kubernetes/creds/existing", {}),
    "bound": ("POST", "kubernetes/creds/bound", {}),
    "bound in the cluster": ("POST", "kubernetes/creds/bound", {"cluster_role_binding": True}),
    "generated": ("POST", "kubernetes/creds/generated", {}),
    "wide": ("POST", "kubernetes/creds/wide", {"cluster_role_binding": True}),
    "rabbitmq": ("GET", "rabbitmq/creds/app", None),
    "user": ("GET", "aws/creds/user", None),
    "session": ("GET", "aws/creds/deploy", None),
    "temporary": ("GET", "ldap/creds/team/temporary", None),
    "borrowed": ("POST", "ldap/library/team/shared/check-out", {}),
}


def fill(vault, folder, systems, directory):
    """Writes `accounts.snap` into the folder. Returns the keys, and the answers of the Vault."""
    data = os.path.join(folder, "vault")
    os.mkdir(data)
    # The SDK of AWS must not look for credentials of this machine.
    prefix = ["env", "AWS_EC2_METADATA_DISABLED=true"]
    with Vault(
        vault, folder, data, free_port(), f'max_lease_ttl = "{2 * LONG}s"', name="vault", prefix=prefix
    ) as server:
        started = server.send("PUT", "sys/init", {"secret_shares": 1, "secret_threshold": 1})[1]
        root = started["root_token"]
        server.unseal(started["keys"])

        def send(method, path, body=None):
            return server.require(method, path, body, root)

        for path in ("kubernetes", "rabbitmq", "aws", "aws-machine", "ldap", "openldap", "consul"):
            send("POST", "sys/mounts/" + path, {"type": path.split("-")[0]})
        send("POST", "sys/auth/azure", {"type": "azure"})
        send("POST", "sys/policies/password/short", {"policy": 'length = 12\nrule "charset" { charset = "abcdef" }'})
        for path, body in {**connections(systems, directory), **SETTINGS, **REFUSED}.items():
            send("POST", path, body)
        send("POST", "ldap/rotate-role/team/deploy", {})
        issued = {name: send(*request) for name, request in ISSUED.items()}
        paths = [
            *SETTINGS,
            "kubernetes/config",
            "aws/config/root",
            "ldap/config",
            "aws/static-creds/backup",
            "ldap/static-cred/team/deploy",
        ]
        answers = {path: send("GET", path)["data"] for path in paths}
        server.save_snapshot(os.path.join(folder, "accounts.snap"), root)
    leases = {name: {"id": answer["lease_id"], **answer["data"]} for name, answer in issued.items()}
    return {"key": started["keys"][0], "root_token": root, "answers": answers, "leases": leases}


def main():
    directory = Directory()
    try:
        with tempfile.TemporaryDirectory() as folder, AccountSystems() as systems:
            facts = fill(sys.argv[1], folder, systems, directory)
            with (
                open(os.path.join(folder, "accounts.snap"), "rb") as source,
                open(os.path.join(HERE, "accounts.snap"), "wb") as file,
            ):
                file.write(source.read())
    finally:
        directory.remove()
    with open(os.path.join(HERE, "accounts.json"), "w") as file:
        print(json.dumps(facts, indent=1, sort_keys=True), file=file)


if __name__ == "__main__":
    main()
