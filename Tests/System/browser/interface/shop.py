"""A team with one application in three environments, for tests and pictures."""

from harness.client import Client
from harness.people import controlled_rule

MERGE_PATCH = ("Content-Type", "application/merge-patch+json")
SHARED = {"DATABASE_USER": "shop", "MAIL_FROM": "shop@example.com", "PAYMENT_WEBHOOK": "whsec_1"}
RULE = 'path "%s" { capabilities = [%s] }\n'
READ_WRITE = '"create", "read", "update", "patch", "list"'
POLICIES = {
    "shop-developer": RULE % ("secret/data/shop/*", READ_WRITE)
    + RULE % ("secret/metadata/*", '"read", "list"')
    + RULE % ("secret/data/shop/prod", '"deny"'),
    "shop-production": RULE % ("secret/data/shop/*", READ_WRITE) + RULE % ("secret/metadata/*", '"read", "list"'),
    "shop-support": controlled_rule("secret/data/shop/prod", '"read"'),
    "shop-app": RULE % ("secret/data/shop/prod", '"read"'),
}
GROUPS = {
    "developers": ("shop-developer", ["dana", "emil"]),
    "operations": ("shop-production", ["olga"]),
    "support": ("shop-support", ["sami"]),
}


def add_shop(root):
    """Returns the people by their names."""
    for name, policy in POLICIES.items():
        root.write(f"sys/policies/acl/{name}", policy=policy)
    for path, type in (("office", "userpass"), ("cluster", "kubernetes")):
        root.write(f"sys/auth/{path}", type=type)
    bounds = {"bound_service_account_names": "shop", "bound_service_account_namespaces": "production"}
    root.write("auth/cluster/role/shop", **bounds, token_policies="shop-app")
    people = {}
    for group, (policy, names) in GROUPS.items():
        for name in names:
            root.write(f"auth/office/users/{name}", password="pa55")
            people[name] = Client(root.server).login(f"auth/office/login/{name}", password="pa55")
            people[name].entity = people[name].read("auth/token/lookup-self")["entity_id"]
        root.write(
            f"identity/group/name/{group}", policies=[policy], member_entity_ids=[people[n].entity for n in names]
        )
    root.write("identity/group/name/approvers", member_entity_ids=[people["olga"].entity])
    for stage, author in (("dev", "dana"), ("staging", "emil"), ("prod", "olga")):
        values = SHARED | {
            "API_KEY": "live-1" if stage == "prod" else "test-1",
            "DATABASE_PASSWORD": f"pa55-{stage}",
            "DATABASE_PORT": 5432,
            "SESSION_SECRET": f"session-{stage}",
        }
        if stage != "prod":
            values["SENTRY_DSN"] = "https://key@sentry.example/1"
        people[author].write(f"secret/data/shop/{stage}", data=values)
    people["olga"].request("PATCH", "secret/data/shop/prod", {"data": {"API_KEY": "live-2"}}, [MERGE_PATCH])
    root.write("secret/metadata/shop/prod", custom_metadata={"owner": "operations", "rotation_interval": "90d"})
    return people
