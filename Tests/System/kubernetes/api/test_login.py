"""Logins with tokens of ServiceAccounts, reviewed by a real Kubernetes API server."""

import contextlib
import os
import signal
import time

import pytest

from harness.api_server import ISSUER
from harness.client import Client
from harness.program import Program
from harness.waiting import eventually

DENIED = (403, "permission denied")


class Method:
    """The auth method, with the role `app`. It is for the ServiceAccount `billing` in `shop`."""

    def __init__(self, cluster, server):
        self.cluster, self.root, self.anybody = cluster, Client(server, server.root), Client(server)

    def configure(self, **settings):
        self.root.write("auth/kubernetes/config", kubernetes_host=self.cluster.url, **settings)

    def role(self, **settings):
        usual = {
            "bound_service_account_names": "billing",
            "bound_service_account_namespaces": "shop",
            "bound_service_account_namespace_selector": "",
            "audience": "vault",
            "token_policies": "billing",
        }
        self.root.write("auth/kubernetes/role/app", **usual | settings)

    def token(self, account="billing", audience="vault"):
        return self.cluster.token(account, "shop", f"--audience={audience}")

    def login(self, token):
        """The `auth` of the response, or the status and the error."""
        answer = self.anybody.answer("POST", "auth/kubernetes/login", {"role": "app", "jwt": token})
        return answer.json["auth"] if answer.status == 200 else (answer.status, answer.json["errors"][0])

    def accepts(self, token):
        answer = self.login(token)
        assert isinstance(answer, dict), answer
        assert answer["policies"] == ["billing", "default"]
        return answer


@pytest.fixture(scope="module")
def server_in_pod(binary, api_server):
    """It runs like a pod in the namespace `coffer`."""
    for namespace, accounts in {"coffer": ["coffer"], "shop": ["billing", "cart"]}.items():
        api_server.kubectl("create", "namespace", namespace)
        for account in accounts:
            api_server.kubectl("create", "serviceaccount", account, "-n", namespace)
    api_server.allow_reviews("coffer", "coffer")
    api_server.be_pod("coffer", "coffer")
    server = Program(api_server.program_in_pod(binary), dev=True)
    try:
        server.start()
        Client(server, server.root).write("sys/auth/kubernetes", type="kubernetes")
        yield server
    finally:
        server.remove()


@pytest.fixture
def method(api_server, server_in_pod):
    method = Method(api_server, server_in_pod)
    method.configure()
    method.role()
    return method


@contextlib.contextmanager
def silence(api_server):
    api_server.process.send_signal(signal.SIGSTOP)
    try:
        # Its other threads go on until one of them has taken the signal.
        os.waitid(os.P_PID, api_server.process.pid, os.WSTOPPED)
        yield
    finally:
        api_server.process.send_signal(signal.SIGCONT)


@contextlib.contextmanager
def pod_token(api_server, token):
    api_server.write("pod/token", token)
    try:
        yield
    finally:
        api_server.be_pod("coffer", "coffer")


def with_wrong_signature(token):
    return token[:-8] + "AAAAAAAA"


def test_only_the_host_is_configured(method):
    metadata = method.accepts(method.token())["metadata"]
    assert (metadata["service_account_namespace"], metadata["service_account_name"]) == ("shop", "billing")


def test_other_tokens_are_refused(method, api_server):
    other_audience = (403, "invalid audience (aud) claim: audience claim does not match any expected audience")
    other_account = (403, "service account name not authorized")
    assert method.login(method.token(audience="other")) == other_audience
    assert method.login(method.token("cart")) == other_account
    assert method.login(api_server.token("coffer", "coffer", "--audience=vault")) == other_account
    assert method.login(with_wrong_signature(method.token())) == DENIED


def test_the_pods_new_token_is_used(method, api_server):
    token = method.token()
    with pod_token(api_server, "expired"):
        assert method.login(token) == DENIED
    method.accepts(token)


def test_only_a_review_refuses_tokens_of_deleted_accounts(method, api_server):
    method.role(bound_service_account_names="*")
    api_server.kubectl("create", "serviceaccount", "gone", "-n", "shop")
    token = method.token("gone")
    method.accepts(token)
    api_server.kubectl("delete", "serviceaccount", "gone", "-n", "shop")
    # The API server caches the results of reviews for some seconds.
    eventually(lambda: not isinstance(method.login(token), dict), "the login fails", every=0.5)
    assert method.login(token) == DENIED
    # This is the price of local validation.
    method.configure(local_validation=True)
    method.accepts(token)


def test_local_validation_needs_no_api_server(method, api_server):
    method.configure(local_validation=True)
    token = method.token()
    method.accepts(token)
    with silence(api_server):
        method.accepts(token)
    assert method.login(with_wrong_signature(token)) == DENIED


def test_a_role_selects_namespaces_by_label(method, api_server):
    selector = '{"matchLabels":{"team":"sales"}}'
    method.role(bound_service_account_namespaces="none", bound_service_account_namespace_selector=selector)
    token = method.token()
    assert method.login(token) == (403, "namespace not authorized: cannot read its labels (status 403)")
    api_server.kubectl("create", "clusterrole", "labels", "--verb=get", "--resource=namespaces")
    api_server.kubectl(
        "create", "clusterrolebinding", "labels", "--clusterrole=labels", "--serviceaccount=coffer:coffer"
    )
    eventually(lambda: api_server.may("coffer", "coffer", "get", "namespaces"), "Coffer may read labels")
    assert method.login(token) == (403, "namespace not authorized")
    api_server.kubectl("label", "namespace", "shop", "team=sales")
    method.accepts(token)


def test_a_server_outside_of_the_cluster(method, api_server):
    """Without a token of its own, Coffer reviews with the token that logs in."""
    method.configure(disable_local_ca_jwt=True)
    method.role(audience=ISSUER)
    token = method.token(audience=ISSUER)
    assert method.login(token) == (
        502,
        "no trusted TLS connection to the Kubernetes API server: check kubernetes_ca_cert",
    )
    outside = {"disable_local_ca_jwt": True, "kubernetes_ca_cert": api_server.text("ca.crt")}
    method.configure(**outside)
    assert method.login(token) == DENIED
    api_server.allow_reviews("billing", "shop")
    method.accepts(token)
    method.configure(**outside, token_reviewer_jwt=api_server.token("coffer", "coffer"))
    method.role()
    method.accepts(method.token())


def test_a_login_ends_if_the_api_server_does_not_respond(method, api_server):
    token = method.token()
    with silence(api_server):
        began = time.monotonic()
        assert method.login(token) == (502, "the Kubernetes API server did not respond in time")
        assert time.monotonic() - began < 15
    method.accepts(token)


def test_the_check_explains_refusals(method, api_server):
    def failures(token):
        findings = method.root.write("auth/kubernetes/config/check", role="app", jwt=token)["findings"]
        return [(finding["name"], finding["found"]) for finding in findings if finding["result"] != "ok"]

    token = method.token()
    assert failures(token) == []
    found = failures(method.token("cart", "other"))
    assert found[:2] == [("ServiceAccount", "cart"), ("audience", "other")]
    assert found[2][0] == "review"
    with pod_token(api_server, api_server.token("cart", "shop")):
        found = failures(token)
    assert found[0] == ("reviewer", "not allowed: the ServiceAccount needs the ClusterRole system:auth-delegator")
