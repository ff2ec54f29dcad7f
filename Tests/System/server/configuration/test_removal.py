"""What is removed from the files loses its access. kubernetes/api/test_configuration.py has a ConfigMap."""

import contextlib
import json

import pytest

from harness.issuer import Issuer

from .test_watch import Watch

MAIN = """
mount "kvv2" { type = "kv-v2" }
auth_method "K8s" { type = "kubernetes" }
auth_method "jwt" { type = "jwt" }
app_defaults {
  kubernetes_mount  = "K8s"
  pipeline_issuer   = "https://git.example.com"
  pipeline_audience = "coffer"
}
"""
SHOP = 'app "shop" {\n  repository = "acme/shop"\n  generate "key" {}\n}\n'
PIPELINE = "auth/jwt/role/gitea_cicd_shop"
OF_SHOP = {"sys/policies/acl/shop", "sys/policies/acl/shop-ops", "auth/K8s/role/shop", PIPELINE}
READ = 'path "secret/data/*" { capabilities = ["read"] }\n'
DENY = 'path "secret/data/payroll" { capabilities = ["deny"] }\n'
ALL = 'path "*" { capabilities = ["create", "read", "update", "patch", "delete", "list", "sudo"] }\n'
ROLE = """
jwt_role "jwt" "%s" {
  role_type       = "jwt"
  user_claim      = "sub"
  bound_audiences = ["coffer"]
  token_policies  = ["%s"]
}
"""
APPLY = "config apply -owner=git files"


def existing(admin, paths=OF_SHOP):
    return {path for path in paths if admin.answer("GET", path).status == 200}


def remove(admin, *names):
    for name in names:
        (admin.folder / "files" / name).unlink()


def token_with(admin, policy):
    admin.write("sys/policies/acl/runner", policy=policy)
    return {"VAULT_TOKEN": admin.login("auth/token/create", policies=["runner"]).token}


@pytest.fixture
def shop(admin):
    admin.save("files/main.hcl", MAIN)
    admin.save("files/shop.hcl", SHOP)
    admin.run(APPLY)
    assert existing(admin) == OF_SHOP


@pytest.fixture
def log_in(admin, shop, tmp_path):
    with contextlib.closing(Issuer(tmp_path)) as forge:
        admin.write("auth/jwt/config", oidc_discovery_url=forge.url)
        yield lambda role: admin.login("auth/jwt/login", role=role, jwt=forge.token(aud="coffer", sub=role))


def test_an_application_loses_its_access_and_keeps_its_data(admin, shop):
    token = admin.login("auth/token/create", policies=["shop"])
    admin.write("sys/policies/acl/by-hand", policy=READ)
    admin.save("files/shop.hcl", 'app "shop" {}')
    admin.run(APPLY, says=['- jwt_role "jwt" "gitea_cicd_shop"', "1 to delete", "Success!"])
    assert existing(admin) == OF_SHOP - {PIPELINE}

    remove(admin, "shop.hcl")
    plan = ['- kubernetes_role "K8s" "shop"', '- policy "shop"', "3 to delete", "loses read on kvv2/data/shop/config"]
    admin.run("config plan -owner=git files", says=plan)
    changes = json.loads(admin.run("config plan -owner=git -format=json files").stdout)["changes"]
    assert {change["path"] for change in changes} == existing(admin) == OF_SHOP - {PIPELINE}
    admin.run(APPLY, variables=token_with(admin, admin.run("config apply -owner=git -output-policy files").stdout))
    assert existing(admin) == set()
    token.is_refused("GET", "kvv2/data/shop/config")
    assert admin.read("kvv2/data/shop/config") and admin.read("sys/policies/acl/by-hand")

    # The name is free again.
    admin.write("sys/policies/acl/shop", policy=READ)
    admin.run(APPLY, says=["No changes."])


def test_only_policies_and_login_roles_go_also_with_their_method_or_namespace(admin, shop):
    others = """
    auth_method "approle" { type = "approle" }
    auth_method "userpass" { type = "userpass" }
    auth_method "ci/Jobs" { type = "jwt" }
    approle_role "approle" "machine" { token_ttl = "1h" }
    userpass_user "userpass" "ann" { password = "${env.PASSWORD}" }
    group "staff" {}
    """
    team = 'namespace "Team" {\n auth_method "jwt" { type = "jwt" }\n policy "web" { policy = %s }\n%s}'
    admin.save("files/others.hcl", others + (ROLE % ("Job", "a")).replace('"jwt" "', '"ci/Jobs" "'))
    admin.save("files/team.hcl", team % (json.dumps(READ), ROLE % ("web", "web")))
    admin.save("files/default.hcl", READ)
    admin.run(APPLY, variables={"PASSWORD": "correct-horse"})
    ending = {"auth/ci/Jobs/role/job", "Team/sys/policies/acl/web", "Team/auth/jwt/role/web"}
    staying = {"auth/approle/role/machine", "auth/userpass/users/ann", "identity/group/name/staff"}
    staying |= {"sys/policies/acl/default", "sys/namespaces/Team", "sys/auth/ci/Jobs", *OF_SHOP}
    assert existing(admin, ending) == ending
    remove(admin, "others.hcl", "team.hcl", "default.hcl")
    admin.run(APPLY, says=["3 to delete", "left alone: auth/approle/role/machine, auth/userpass/users/ann"])
    assert existing(admin, ending | staying) == staying


def test_empty_files_and_single_files_delete_nothing_and_forget_nothing(admin, shop):
    admin.run("config apply -owner=git files/main.hcl", says=["the command names single files"])
    remove(admin, "shop.hcl")
    admin.run("config apply -owner=git files/main.hcl", says=["the command names single files", PIPELINE])
    admin.save("files/main.hcl", '# Nothing yet.\nvariable "env" { default = "a" }\n')
    admin.run(APPLY, says=["the files are empty"])
    admin.run("config apply -owner= files", status=1, says=["cannot be empty"])
    assert existing(admin) == OF_SHOP
    admin.save("files/main.hcl", MAIN)
    admin.run(APPLY, says=["4 to delete"])
    assert existing(admin) == set()


def test_what_another_owner_declares_stays(admin, shop):
    admin.save("files/team.hcl", f'namespace "team" {{\n policy "web" {{ policy = {json.dumps(READ)} }}\n}}')
    admin.run(APPLY)
    admin.save("tenant/web.hcl", READ)
    admin.run("config apply -namespace=team -owner=git tenant")
    admin.save("other/all.hcl", MAIN + SHOP)
    admin.run("config apply -owner=shop-team other")
    remove(admin, "shop.hcl", "team.hcl")
    admin.run(
        APPLY, says=['Kept policy "shop", because the owner "shop-team" declares it', 'Kept policy "web" in team/']
    )
    assert existing(admin) == OF_SHOP and admin.read("team/sys/policies/acl/web")

    # This name leads to the same record.
    admin.run("config apply -owner=shop_team files", status=2, says=["Other files (-owner=shop-team) use the owner"])
    assert existing(admin) == OF_SHOP
    admin.save("other/all.hcl", MAIN)
    admin.run("config apply -owner=shop-team other")
    assert existing(admin) == set()


def test_a_run_keeps_its_own_role_and_policy_and_those_for_emergencies(admin, log_in):
    admin.save("files/pipeline.hcl", ALL)
    admin.save("files/oncall.hcl", READ)
    admin.save("files/role.hcl", ROLE % ("git", "pipeline") + ROLE % ("other", "pipeline"))
    admin.run(APPLY)
    admin.write("sys/emergency-access/night", policies="oncall")
    remove(admin, "pipeline.hcl", "oncall.hcl", "role.hcl")
    kept = ['Kept jwt_role "jwt" "git"', 'Kept policy "pipeline"', "the emergency access night", "1 to delete"]
    admin.run(APPLY, variables={"VAULT_TOKEN": log_in("git").token}, says=kept)
    paths = {"auth/jwt/role/git", "sys/policies/acl/pipeline", "sys/policies/acl/oncall"}
    assert existing(admin, {"auth/jwt/role/other", *paths}) == paths
    admin.run(APPLY)
    assert existing(admin, paths) == {"sys/policies/acl/oncall"}


def test_a_deny_stays_until_nobody_has_it(admin, log_in):
    names = ["of-token", "of-role", "of-new-role", "of-group", "unused"]
    paths = {f"sys/policies/acl/{name}" for name in names}
    for name in names:
        admin.save(f"files/{name}.hcl", DENY)
    admin.save("files/holders.hcl", ROLE % ("old", "unused") + 'group "Staff" { policies = ["unused"] }')
    admin.run(APPLY)
    log_in("old").write("auth/token/revoke-self")
    admin.write("secret/data/payroll", data={"ann": "1"})
    admin.write("sys/policies/acl/read", policy=READ)
    token = admin.login("auth/token/create", policies=["read", "of-token"])
    admin.write("identity/group", name="by-hand", policies="of-group")
    admin.write(
        "auth/K8s/role/a", bound_service_account_names="a", bound_service_account_namespaces="a", policies="of-role"
    )

    remove(admin, *[f"{name}.hcl" for name in names])
    admin.save("files/holders.hcl", ROLE % ("new", "of-new-role") + 'group "Staff" {}')
    admin.run(APPLY, says=['Kept policy "of-token", because it has a deny', "2 to delete"])
    assert existing(admin, paths) == paths - {"sys/policies/acl/unused"}
    token.is_refused("GET", "secret/data/payroll")
    token.write("auth/token/revoke-self")
    admin.run(APPLY, says=['- policy "of-token"', "1 to delete"])


def test_missing_rights_are_reported_and_the_next_run_tries_again(admin, shop):
    remove(admin, "shop.hcl")
    admin.save("files/new.hcl", READ)
    blind = token_with(admin, ALL + 'path "sys/config/owners/*" { capabilities = ["update"] }')
    admin.run("config plan -owner=git files", variables=blind, status=2, says=["Cannot read sys/config/owners/git"])
    admin.run(APPLY, variables=blind, status=2, says=["Cannot read sys/config/owners/git", PIPELINE])
    assert admin.read("sys/policies/acl/new") and existing(admin) == OF_SHOP

    limited = token_with(admin, ALL + 'path "auth/jwt/role/*" { capabilities = ["read"] }')
    done = admin.run(APPLY, variables=limited, status=2, says=['Error deleting jwt_role "jwt" "gitea_cicd_shop"'])
    assert "Success" not in done.stdout and existing(admin) == {PIPELINE}
    admin.run(APPLY, says=["1 to delete", "Success!"])
    assert existing(admin) == set()
    admin.run(APPLY, variables=token_with(admin, ALL + 'path "sys/config/owners/*" { capabilities = ["update"] }'))


def test_deletions_wait_for_their_successors_and_refused_files_own_nothing(admin, shop):
    admin.write("sys/policies/acl/blog", policy=READ)
    admin.save("files/blog.hcl", 'app "blog" {}')
    admin.run(APPLY, status=1, says=["-take-over=blog"])
    remove(admin, "blog.hcl", "shop.hcl")
    admin.save("files/broken.hcl", 'jwt_role "jwt" "broken" { role_type = "jwt" }')
    admin.run(APPLY, status=2, says=["Not deleted before the other changes are made"])
    assert existing(admin) == OF_SHOP
    remove(admin, "broken.hcl")
    admin.run(APPLY, says=["4 to delete"])
    assert existing(admin) == set() and admin.read("sys/policies/acl/blog")


def test_a_record_with_only_objects_counts_also_after_another_such_write(admin, shop):
    objects = admin.read("sys/config/owners/git")["objects"]
    admin.request("DELETE", "sys/config/owners/git")
    admin.write("sys/config/owners/git", objects=objects)
    admin.write("sys/config/owners/git", objects={path: "a.hcl:1" for path in objects if path != PIPELINE})
    remove(admin, "shop.hcl")
    admin.run("config apply -owner=git -prune -allow-destroy=secret files", says=["5 to delete"])
    assert existing(admin) == set()


def test_without_an_owner_the_leftovers_are_named(admin):
    admin.save("files/main.hcl", MAIN)
    admin.save("files/shop.hcl", SHOP)
    admin.run("config apply files")
    admin.run("config apply files/main.hcl")
    admin.save("files/shop.hcl", 'app "shop" {}')
    admin.run("config apply files", status=2, says=['jwt_role "jwt" "gitea_cicd_shop" of the application "shop"'])
    remove(admin, "shop.hcl")
    leftovers = ['policy "shop"', 'policy "shop-ops"', 'kubernetes_role "K8s" "shop"', '"gitea_cicd_shop"']
    admin.run("config plan files", says=leftovers)
    for files in "files", "files/main.hcl":
        assert "Success" not in admin.run(f"config apply {files}", status=2, says=leftovers).stdout
    admin.run(APPLY, says=leftovers)
    assert existing(admin) == OF_SHOP

    admin.save("other/all.hcl", MAIN + SHOP)
    admin.run("config apply -owner=other other")
    admin.run("config apply files", says=["No changes."])


def test_a_watch_deletes_only_under_an_owner(admin, shop):
    with Watch(admin, "-owner=git") as watch:
        watch.reaches(in_sync=1)
        remove(admin, "shop.hcl")
        watch.reaches(in_sync=1, changes=4, pending=0)
    assert existing(admin) == set()
    assert 'deleted policy "shop"' in watch.log

    admin.save("files/shop.hcl", SHOP)
    with Watch(admin) as watch:
        watch.reaches(in_sync=1)
        remove(admin, "shop.hcl")
        watch.reaches(in_sync=0)
    assert existing(admin) == OF_SHOP
    assert "These still give access" in watch.log
