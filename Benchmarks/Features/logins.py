"""The rows of the auth methods."""

import base64
import json
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import libraries
from samples import names
from work import Request, Row, Site, post

from harness.directory import ROOT
from harness.http_mock import MockHandler, MockServer
from harness.issuer import Issuer


def approle(site: Site, policies: int) -> Request:
    method = site.enable("approle")
    role = f"{method}/role/app"
    site.post(role, token_policies=names(policies))
    site.post(f"{role}/role-id", role_id=method)
    return post(f"{method}/login", role_id=method, secret_id=site.post(f"{role}/secret-id")["data"]["secret_id"])


def secret_id(site: Site, policies: int) -> Request:
    return post(approle(site, policies).path.replace("login", "role/app/secret-id"))


def userpass(site: Site, policies: int) -> Request:
    method = site.enable("userpass")
    site.post(f"{method}/users/ann", password="correct horse battery", token_policies=names(policies))
    return post(f"{method}/login/ann", password="correct horse battery")


def jwt(site: Site, groups: int) -> Request:
    method, issuer = site.enable("jwt"), Issuer(site.node.folder)
    site.post(f"{method}/config", jwt_validation_pubkeys=[issuer.public_key()])
    site.post(f"{method}/role/app", role_type="jwt", user_claim="sub", groups_claim="groups", bound_audiences="app")
    token = issuer.token(sub="ann", aud="app", groups=names(groups))
    issuer.close()
    return post(f"{method}/login", role="app", jwt=token)


class Answers(MockHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_GET(self) -> None:
        self.read_body()
        answer = vars(self.server)["answers"][self.path.partition("?")[0]]
        text, kind = (answer, "text/xml") if isinstance(answer, str) else (json.dumps(answer), "application/json")
        self.reply(200, text, {"Content-Type": kind})

    do_POST = do_GET


def answering(answers: dict[str, Any]) -> str:
    """The address of a server with a fixed answer for each path. It ends with the benchmark."""
    return str(MockServer(Answers, answers=answers).url)


def github(site: Site, teams: int) -> Request:
    method, company = site.enable("github"), {"id": 42, "login": "example"}
    answers = {
        "/orgs/example": company,
        "/user": {"id": 7, "login": "ann"},
        "/user/orgs": [company],
        "/user/teams": [{"name": name, "slug": name, "organization": company} for name in names(teams)],
    }
    site.post(f"{method}/config", organization="example", base_url=answering(answers))
    return post(f"{method}/login", token="example")


def aws(site: Site, policies: int) -> Request:
    def encoded(text: str) -> str:
        return base64.b64encode(text.encode()).decode()

    method, account = site.enable("aws"), "123456789012"
    caller = f"<Arn>arn:aws:sts::{account}:assumed-role/app/i-1</Arn><UserId>A:i-1</UserId><Account>{account}</Account>"
    answer = f"<GetCallerIdentityResult>{caller}</GetCallerIdentityResult>"
    url = answering({"/": f"<GetCallerIdentityResponse>{answer}</GetCallerIdentityResponse>"})
    site.post(f"{method}/config/client", sts_endpoint=url)
    role = {"bound_iam_principal_arn": f"arn:aws:iam::{account}:role/app", "resolve_aws_unique_ids": False}
    site.post(f"{method}/role/app", token_policies=names(policies), **role)
    scope = "Credential=A/20270101/us-east-1/sts/aws4_request, SignedHeaders=host;x-amz-date, Signature=0"
    headers = {
        "X-Amz-Date": time.strftime("%Y%m%dT%H%M%SZ", time.gmtime()),
        "Authorization": f"AWS4-HMAC-SHA256 {scope}",
    }
    return post(
        f"{method}/login",
        role="app",
        iam_http_request_method="POST",
        iam_request_url=encoded("https://sts.amazonaws.com/"),
        iam_request_body=encoded("Action=GetCallerIdentity&Version=2011-06-15"),
        iam_request_headers=encoded(json.dumps(headers)),
    )


def role(kind: str, **body: Any) -> Callable[[Site, int], Request]:
    """For the methods whose logins need their cloud."""
    return lambda site, policies: post(f"{site.enable(kind)}/role/app", token_policies=names(policies), **body)


def certificate(site: Site, count: int) -> Request:
    """The site's system is the `ServerCertificate` that the client presents."""
    method, trusted = site.enable("cert"), Path(site.system.authority).read_text()
    site.fill(count, lambda n: post(f"{method}/certs/{n}", certificate=trusted, allowed_common_names=f"host-{n}"))
    site.post(f"{method}/certs/app", certificate=trusted)
    return post(f"{method}/login", name="app")


def kubernetes(site: Site, policies: int) -> Request:
    method, cluster, account = site.enable("kubernetes"), site.system.system, site.name()
    cluster.kubectl("create", "serviceaccount", account, "-n", "shop")
    connection = {"kubernetes_host": cluster.url, "kubernetes_ca_cert": cluster.text("ca.crt")}
    cluster.kubectl(
        "create",
        "clusterrolebinding",
        account,
        "--clusterrole=system:auth-delegator",
        f"--serviceaccount=shop:{account}",
    )
    token = cluster.kubectl("create", "token", account, "-n", "shop").strip()
    site.post(f"{method}/config", token_reviewer_jwt=token, disable_local_ca_jwt=True, **connection)
    bounds = {"bound_service_account_names": account, "bound_service_account_namespaces": "shop"}
    site.post(f"{method}/role/app", token_policies=names(policies), **bounds)
    return post(f"{method}/login", role="app", jwt=token)


def ldap(site: Site, policies: int) -> Request:
    method = site.enable("ldap")
    search = {"userdn": ROOT, "groupdn": ROOT, "binddn": f"cn=vault,{ROOT}", "bindpass": "vault-pw"}
    site.post(f"{method}/config", url=site.system.system.url, token_policies=names(policies), **search)
    return post(f"{method}/login/vault", password="vault-pw")


METHODS: list[Row] = [
    Row("AppRole", 3, "policies", approle),
    Row("new SecretID", 3, "policies", secret_id),
    Row("password", 3, "policies", userpass, library=libraries.bcrypt),
    Row("JWT", 5, "groups", jwt),
    Row("GitHub", 5, "teams", github),
    Row("AWS", 3, "policies", aws),
    Row("write a role for Azure", 3, "policies", role("azure", bound_service_principal_ids="app")),
    Row(
        "write a role for Google",
        3,
        "policies",
        role("gcp", type="iam", bound_service_accounts="app@shop.iam.gserviceaccount.com"),
    ),
]
CERTIFICATES: list[Row] = [Row("login", 3, "roles", certificate)]
KUBERNETES: list[Row] = [Row("login", 3, "policies", kubernetes)]
LDAP: list[Row] = [Row("login", 3, "policies", ldap)]
