"""An application fits the layouts that teams have, and reads no more than it names."""

import re

import pytest

from harness.client import Client

from .administrator import Administrator

ONE_FOLDER_FOR_EACH = """
app_defaults { kv_mount = "secret" }
app "shared" {
  service_accounts = []
  share "smtp" { with = ["shop"] }
}
app "shop" {
  folders = ["shop"]
  reads   = ["shared/smtp"]
}
app "wiki" { folders = ["wiki/*"] }
"""
NESTED = """
app_defaults { kv_mount = "secret" }
app "content-gen" {
  folders = ["blog/content-gen"]
  secret "blog/content-gen/openai" {
    generate "webhook_key" { format = "hex" }
    value "api_key" {}
  }
}
app "comments" { folders = ["blog/comments"] }
"""
DEEP_MOUNT = """
mount "homelab/infra/kv-secret" { type = "kv-v2" }
app_defaults { kv_mount = "homelab/infra/kv-secret" }
app "grafana" {
  generate "key" {}
  secret "monitoring/grafana/oidc" {}
}
"""


@pytest.fixture
def administrator(server, tmp_path):
    return Administrator(server, tmp_path)


def apply(administrator, text):
    administrator.save(
        "mounts.hcl", 'auth_method "kubernetes" { type = "kubernetes" }\nmount "secret" { type = "kv-v2" }'
    )
    administrator.save("apps.hcl", text)
    administrator.run("config apply")


def holder(administrator, policy):
    response = administrator.request("POST", "auth/token/create", {"policies": [policy]})
    return Client(administrator.server, response["auth"]["client_token"])


def readable(administrator, policy, mount, paths):
    for path in paths:
        administrator.write(f"{mount}/data/{path}", data={"key": "value"})
    client = holder(administrator, policy)
    return [path for path in paths if client.answer("GET", f"{mount}/data/{path}").status == 200]


def test_each_service_has_a_folder_and_one_secret_is_shared(administrator):
    apply(administrator, ONE_FOLDER_FOR_EACH)
    paths = ["shop/stripe", "shop/mail/key", "shared/smtp", "shared/other", "shop-old/key", "wiki/key"]
    assert readable(administrator, "shop", "secret", paths) == paths[:3]
    assert readable(administrator, "wiki", "secret", paths) == ["wiki/key"]
    assert holder(administrator, "shop").answer("LIST", "secret/metadata/shop/").status == 200
    assert holder(administrator, "shop").answer("POST", "secret/data/shop/new", {"data": {"a": "b"}}).status == 403
    assert holder(administrator, "shop-ops").answer("POST", "secret/data/shop/new", {"data": {"a": "b"}}).status == 200


def test_a_folder_can_be_nested_and_have_declared_values(administrator):
    apply(administrator, NESTED)
    assert len(administrator.read("secret/data/blog/content-gen/openai")["data"]["webhook_key"]) == 64
    administrator.run("app missing", status=2, says=["secret/blog/content-gen/openai", "api_key"])
    administrator.run("app explain content-gen", says=["all below secret/blog/content-gen/"])
    administrator.run("app manifests content-gen", says=["name: content-gen-openai", "path: blog/content-gen/openai"])
    paths = ["blog/content-gen/images/key", "blog/comments/key", "blog/key"]
    assert readable(administrator, "content-gen", "secret", paths) == paths[:1]


def test_an_explanation_has_the_access_that_no_file_names(administrator):
    apply(administrator, NESTED)
    root = Client(administrator.server, administrator.token)
    root.write("sys/policies/acl/peek", policy='path "secret/data/blog/content-gen/x" { capabilities = ["read"] }')
    root.write("identity/group/name/auditors", policies=["peek"])
    entity = root.write("identity/entity", name="the-pod", policies=["comments"])["id"]
    account = {"canonical_id": entity, "mount_accessor": root.read("sys/auth")["kubernetes/"]["accessor"]}
    root.write("auth/kubernetes/role/content-gen", alias_name_source="serviceaccount_name")
    root.write("identity/entity-alias", name="content-gen/content-gen", **account)
    orphan = root.login("auth/token/create-orphan", policies=["content-gen"], display_name="forgotten")
    assert orphan.read("secret/data/blog/content-gen/openai")
    done = administrator.run("app explain content-gen", says=["token-forgotten", "auditors"])
    assert re.search(r"^comments +entity ", done.stdout, re.M)
    administrator.run("app explain content-gen", variables={"VAULT_TOKEN": orphan.token}, status=2, says=["sudo"])
    administrator.run("app explain content-gen", variables={"VAULT_TOKEN": ""}, says=["Log in to see them"])


def test_an_application_is_explained_before_its_mounts_exist(administrator, tmp_path):
    file = tmp_path / "new.hcl"
    file.write_text('app_defaults { kv_mount = "planned" }\napp "new" { folders = ["files"] }\n')
    administrator.run(f"app explain new {file}", says=["The server does not have this yet."])


def test_the_mount_can_have_a_long_path(administrator):
    apply(administrator, DEEP_MOUNT)
    mount = "homelab/infra/kv-secret"
    assert administrator.read(f"{mount}/data/grafana/config")["data"]["key"]
    administrator.run("app manifests grafana", says=[f"mount: {mount}", "path: monitoring/grafana/oidc"])
    paths = ["monitoring/grafana/oidc", "monitoring/grafana/other", "grafana/other"]
    assert readable(administrator, "grafana", mount, paths) == paths[:1]
