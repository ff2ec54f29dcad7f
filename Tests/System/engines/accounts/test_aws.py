"""The AWS engine with moto, which checks signatures and policies."""

import json

import pytest

from harness import engines
from harness.moto_account import ARN, Refused, allowing, texts

from ..api import API

ERRORS = range(400, 600)


class Mount(API):
    def __init__(self, server, engine):
        super().__init__(server)
        self.root = engine.settings["aws/config/root"]
        engine.enable(server)

    def issue(self, role, expected=(200,), **request):
        self.ask("DELETE", "aws/roles/trial")
        self.write("aws/roles/trial", **role)
        return self.ask("POST", "aws/creds/trial", request, expected).json


@pytest.fixture(scope="module")
def aws(private_network):
    engine = engines.aws()
    yield engine
    engine.system.remove()


@pytest.fixture(scope="module")
def account(aws):
    return aws.system


@pytest.fixture(scope="module")
def mount(aws, module_servers):
    return Mount(module_servers.start(dev=True), aws)


def refusal(account, action, key):
    """The code of the error, or None if the key allows the action."""
    try:
        account.call(action, key)
    except Refused as refused:
        return refused.args[0]


def assert_temporary(credentials, seconds):
    data = credentials["data"]
    assert seconds - 120 < credentials["lease_duration"] <= seconds
    assert not credentials["renewable"]
    assert data["access_key"] and data["secret_key"] and data["session_token"]
    assert data["session_token"] == data["security_token"]


def test_an_iam_user_has_the_rights_of_its_role_until_it_is_revoked(mount, account):
    account.call("CreateGroup", GroupName="apps")
    account.call("PutGroupPolicy", GroupName="apps", PolicyName="roles", PolicyDocument=allowing("iam:ListRoles"))
    role = {
        "credential_type": "iam_user",
        "policy_arns": f"{ARN}:policy/read",
        "policy_document": allowing("iam:ListGroups"),
        "iam_groups": "apps",
        # No blanks: moto checks the signature of a form that it has encoded again, with + in place of %20.
        "iam_tags": {"team": "a=b+c/d"},
        "user_path": "/apps/",
        "permissions_boundary_arn": f"{ARN}:policy/read",
    }
    credentials = mount.issue(role)
    key = credentials["data"]
    owner = account.identity(key)
    assert owner.startswith(f"{ARN}:user/apps/coffer-")
    assert texts(account.call("ListUserTags", UserName=owner.split("/")[-1]), "Value") == ["a=b+c/d"]
    refusals = [refusal(account, action, key) for action in ("ListUsers", "ListGroups", "ListRoles", "ListPolicies")]
    assert refusals == [None, None, None, "AccessDenied"]
    mount.revoke(credentials["lease_id"])
    assert account.users() == set()
    assert account.identity(key) is None


def test_the_lease_of_a_deleted_user_can_be_revoked(mount, account):
    credentials = mount.issue({"credential_type": "iam_user"})
    name = account.identity(credentials["data"]).split("/")[-1]
    account.call("DeleteAccessKey", UserName=name, AccessKeyId=credentials["data"]["access_key"])
    account.call("DeleteUser", UserName=name)
    mount.revoke(credentials["lease_id"])


def test_ttl_only_shortens_the_lease_of_a_user(mount):
    leases = [mount.issue({"credential_type": "iam_user"}, ttl=ttl) for ttl in ("20m", "9000h", 0)]
    for lease in leases:
        mount.revoke(lease["lease_id"])
    short, long, usual = (lease["lease_duration"] for lease in leases)
    assert (short, long) == (1200, usual)


def test_the_maximum_of_the_mount_limits_temporary_credentials(mount):
    try:
        for limit, seconds in (("30m", 1800), ("1m", 900)):
            mount.write("sys/mounts/aws/tune", max_lease_ttl=limit)
            assert seconds - 120 < mount.issue({"credential_type": "session_token"}, ttl="2h")["data"]["ttl"] <= seconds
    finally:
        mount.write("sys/mounts/aws/tune", max_lease_ttl="system")


def test_a_failed_creation_leaves_no_user(mount, account):
    role = {"credential_type": "iam_user", "policy_arns": f"{ARN}:policy/read", "iam_groups": "absent"}
    assert "AWS refused AddUserToGroup: NoSuchEntity" in mount.issue(role, expected=[400])["errors"][0]
    assert account.users() == set()


def test_a_role_is_assumed_with_its_external_id(mount, account):
    trust = {
        "Effect": "Allow",
        "Action": "sts:AssumeRole",
        "Principal": {"AWS": f"{ARN}:user/engine"},
        "Condition": {"StringEquals": {"sts:ExternalId": "shop"}},
    }
    document = json.dumps({"Version": "2012-10-17", "Statement": [trust]})
    account.call("CreateRole", RoleName="deploy", AssumeRolePolicyDocument=document)
    account.call("AttachRolePolicy", RoleName="deploy", PolicyArn=f"{ARN}:policy/read")
    role = {"credential_type": "assumed_role", "role_arns": f"{ARN}:role/deploy", "session_tags": {"team": "a"}}
    credentials = mount.issue({**role, "external_id": "shop"}, ttl="15m", role_session_name="pipeline")
    key = credentials["data"]
    assert_temporary(credentials, 900)
    assert account.identity(key) == key["arn"] == "arn:aws:sts::123456789012:assumed-role/deploy/pipeline"
    assert [refusal(account, action, key) for action in ("ListUsers", "ListGroups")] == [None, "AccessDenied"]
    mount.revoke(credentials["lease_id"])
    answer = mount.issue({**role, "external_id": "other"}, expected=ERRORS)
    assert "AWS refused AssumeRole: AccessDenied" in answer["errors"][0]


def test_groups_limit_an_assumed_role(mount, account):
    account.call("CreateGroup", GroupName="limit")
    role = {"credential_type": "assumed_role", "role_arns": f"{ARN}:role/deploy", "external_id": "shop"}
    role["iam_groups"] = "limit"
    assert "nothing would limit" in mount.issue(role, expected=[400])["errors"][0]
    account.call("PutGroupPolicy", GroupName="limit", PolicyName="users", PolicyDocument=allowing("iam:ListUsers"))
    assert_temporary(mount.issue(role), 3600)


# For the next two, moto returns example keys that it does not accept afterwards.


def test_a_federation_token_has_the_limit_and_the_policy_of_its_role(mount):
    role = {"credential_type": "federation_token", "policy_document": allowing("s3:GetObject"), "max_sts_ttl": "2h"}
    assert_temporary(mount.issue(role, ttl="5h"), 7200)
    # The policy arrives: moto refuses one that is too long.
    answer = mount.issue({**role, "policy_document": allowing(*["s3:GetObject"] * 200)}, expected=[400])
    assert "AWS refused GetFederationToken: ValidationError" in answer["errors"][0]


def test_a_session_token_has_the_default_ttl_of_its_role(mount):
    assert_temporary(mount.issue({"credential_type": "session_token", "default_sts_ttl": "3h"}), 10800)


def test_a_static_role_replaces_the_oldest_key_of_its_user(mount, account):
    for _ in range(2):
        account.call("CreateAccessKey", UserName="backup")
    _, newer = account.keys("backup")
    mount.write("aws/static-roles/backup", username="backup", rotation_period="1h")
    key = mount.read("aws/static-creds/backup")
    assert account.identity(key) == f"{ARN}:user/backup"
    assert account.keys("backup") == [newer, key["access_key"]]
    answer = mount.ask("POST", "aws/static-roles/absent", {"username": "absent", "rotation_period": "1h"}, [400])
    assert "NoSuchEntity" in answer.json["errors"][0]
    assert mount.ask("LIST", "aws/static-roles").json["data"]["keys"] == ["backup"]
    mount.ask("DELETE", "aws/static-roles/backup")
    assert account.keys("backup") == [newer]


def test_a_wrong_secret_key_is_reported(mount):
    mount.write("aws/config/root", **{**mount.root, "secret_key": "wrong"})
    try:
        answer = mount.issue({"credential_type": "session_token"}, expected=ERRORS)
        assert "SignatureDoesNotMatch" in answer["errors"][0]
    finally:
        mount.write("aws/config/root", **mount.root)


# This is the last test, because afterwards only the server knows the key.
def test_the_engine_works_after_it_rotated_its_own_key(mount, account):
    new = mount.ask("POST", "aws/config/rotate-root").json["data"]["access_key"]
    assert account.keys("engine") == [new]
    rotated = mount.ask("GET", "sys/storage/raft/snapshot-rotations").json["data"]
    assert rotated["own_logins"] == ["aws/config/root"]
    assert account.identity(mount.root) is None
    mount.revoke(mount.issue({"credential_type": "iam_user"})["lease_id"])
