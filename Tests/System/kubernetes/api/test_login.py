"""Logins with tokens of ServiceAccounts, reviewed by a real Kubernetes API server."""

import contextlib
import http.client
import os
import signal
import subprocess
import urllib.parse

import pytest

from harness.api_server import ISSUER
from harness.client import Client
from harness.program import Program
from harness.programs import Missing, find
from harness.server_certificate import ServerCertificate
from harness.speed import speed_limit, takes_at_most
from harness.waiting import HANG_LIMIT, eventually

from .administrators import NAMESPACE, Terminal, admit_administrators, ask, has_ended, release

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


@speed_limit(15)
def test_a_login_ends_if_the_api_server_does_not_respond(method, api_server, limit):
    token = method.token()
    with silence(api_server), takes_at_most(limit):
        assert method.login(token) == (502, "the Kubernetes API server did not respond in time")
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


# `coffer kubernetes login`


@pytest.fixture(scope="module")
def login_namespace(api_server):
    api_server.kubectl("apply", "-f", "-", input=release(NAMESPACE, "coffer/lab"))


@pytest.fixture
def terminal(binary, api_server, server_in_pod, method, login_namespace, tmp_path):
    admit_administrators(server_in_pod)
    return Terminal(binary, api_server, server_in_pod, tmp_path)


def test_an_administrator_gets_an_hour_with_their_name_and_no_entity(terminal):
    # They belong to another server.
    terminal.environment |= {
        "VAULT_ADDR": "unix:///nowhere",
        "VAULT_AGENT_ADDR": "unix:///nowhere",
        "VAULT_TOKEN": "other",
    }
    token = terminal.token()
    assert (token["meta"]["username"], token["display_name"], token["entity_id"]) == ("admin", "kubernetes-admin", "")
    assert (token["policies"], token["creation_ttl"], token["explicit_max_ttl"]) == (
        ["coffer-admin", "default"],
        3600,
        3600,
    )
    [(process_id, words)] = terminal.kubectl_starts
    assert {"port-forward", "--namespace=coffer", "service/active", ":8200", "--address=127.0.0.1"} <= set(words)
    eventually(lambda: has_ended(process_id), "kubectl ends with the command")
    assert not (terminal.folder / ".vault-token").exists()


def test_the_status_of_the_command_is_passed_on(terminal):
    done = terminal.run("--", "sh", "-c", "cat; exit 7", input="text")
    assert (done.returncode, done.stdout, done.stderr) == (7, "text", "")


def test_the_shell_outlasts_ctrl_c_and_its_pod_and_ends_its_token(terminal, server_in_pod):
    with terminal.start() as shell:
        token = ask(shell, "trap : INT; echo $VAULT_TOKEN")
        read = f"{terminal.binary} read -field=audience auth/kubernetes/role/coffer-admin; echo"
        assert ask(shell, "kill -INT 0; " + read) == NAMESPACE
        [(process_id, _)] = terminal.kubectl_starts
        os.kill(process_id, signal.SIGKILL)
        eventually(lambda: has_ended(process_id), "kubectl has ended")
        assert ask(shell, read) == NAMESPACE
        assert "logged in to coffer/active as admin, for 60 minutes" in shell.communicate("exit\n")[1]
    Client(server_in_pod, token).is_refused("GET", "auth/token/lookup-self")


def test_kubectl_ends_when_the_command_is_killed(terminal):
    with terminal.start() as shell:
        assert ask(shell, "echo ready") == "ready"
        shell.kill()
        eventually(lambda: has_ended(terminal.kubectl_starts[0][0]), "kubectl ends")


def test_the_login_waits_for_a_pod(terminal):
    (terminal.folder / "failure").write_text("pod is not running")
    error, advice = terminal.run("-wait=0s").stderr.splitlines()
    assert error == "Error logging in: kubectl port-forward: pod is not running" and "coffer status" in advice
    with terminal.start("--", "echo", "in") as login:
        assert login.stderr.readline() == "Waiting for the server: kubectl port-forward: pod is not running\n"
        (terminal.folder / "failure").unlink()
        assert login.communicate()[0] == "in\n"


def test_only_an_address_works_without_kubectl(terminal, server_in_pod):
    terminal.environment["PATH"] = "/nowhere"
    assert terminal.run().stderr == "Error logging in: kubectl is not on PATH\n"
    assert terminal.token(f"-address={server_in_pod.url}")["meta"]["username"] == "admin"


def test_a_person_needs_the_right_to_create_tokens(terminal, api_server):
    terminal.environment["KUBECONFIG"] = api_server.path("mona")
    api_server.write(
        "mona", api_server.text("kubeconfig").replace("{token: admin-token}", "{token: admin-token, as: mona}")
    )
    assert "name the namespace with -login-namespace" in terminal.run().stderr

    def allow(name, verb, resource):
        api_server.kubectl(
            "create", "role", name, "-n", NAMESPACE, f"--verb={verb}", f"--resource={resource}", "--resource-name=admin"
        )
        api_server.kubectl("create", "rolebinding", name, "-n", NAMESPACE, f"--role={name}", "--user=mona")

    def attempt():
        return terminal.run(f"-login-namespace={NAMESPACE}", "--", "true")

    allow("read", "get", "serviceaccounts")
    eventually(lambda: "Only those who may create tokens" in attempt().stderr, "the token is refused")
    allow("tokens", "create", "serviceaccounts/token")
    eventually(lambda: attempt().returncode == 0, "the login succeeds")
    assert terminal.token(f"-login-namespace={NAMESPACE}")["meta"]["username"] == "mona"


def test_a_shared_account_needs_its_audience_and_a_name(terminal, method, api_server):
    login = {"role": "coffer-admin", "jwt": api_server.token("admin", NAMESPACE, f"--audience={NAMESPACE}")}
    method.anybody.is_refused("POST", "auth/kubernetes/login", login, 400, "missing username")
    method.anybody.is_refused(
        "POST", "auth/kubernetes/login", login | {"username": "a\nb"}, 400, "no control characters"
    )
    usual = {"jwt": api_server.token("admin", NAMESPACE), "username": "mona"}
    method.anybody.is_refused("POST", "auth/kubernetes/login", login | usual, 403, "invalid audience")
    method.root.is_refused("POST", "auth/kubernetes/role/coffer-admin", {"audience": ""}, 400, "needs an")
    method.root.write("auth/kubernetes/role/coffer-admin", shared_account=False)
    assert "needs shared_account = true" in terminal.run().stderr


def test_a_second_release_with_tls(terminal, api_server, servers, tmp_path):
    other, certificate = "coffer-login-second", ServerCertificate(tmp_path, ["127.0.0.2", "127.0.0.1"])
    server = servers.start(tls=certificate)
    root = Client(server, server.root)
    root.write("sys/auth/kubernetes", type="kubernetes")
    root.write(
        "auth/kubernetes/config",
        kubernetes_host=api_server.url,
        kubernetes_ca_cert=api_server.text("ca.crt"),
        token_reviewer_jwt="admin-token",
        disable_local_ca_jwt=True,
    )
    admit_administrators(server, other)
    terminal.lead_to(server)
    api_server.kubectl(
        "create", "secret", "generic", "tls", "-n", "coffer", f"--from-file=ca.crt={certificate.authority}"
    )
    api_server.kubectl(
        "apply", "-f", "-", input=release(other, "coffer/second", tls_server_name="127.0.0.2", ca_secret="tls")
    )
    try:
        choices = terminal.run().stderr
        assert (
            "Several releases fit" in choices
            and "-release=coffer/lab" in choices
            and "-release=coffer/second" in choices
        )
        assert "no release third" in terminal.run("-release=third").stderr
        assert terminal.token("-release=second")["meta"]["service_account_namespace"] == other
        assert "certificate" in terminal.run("-release=second", "-wait=0s", "-tls-server-name=127.0.0.3").stderr
    finally:
        api_server.kubectl("delete", "namespace", other, "--wait=false")


@pytest.mark.parametrize(
    ("flags", "error"),
    [
        ("-login-namespace=shop", 'must begin with "coffer-login-"'),
        ("-login-namespace=coffer-login-absent", "has no ServiceAccount coffer-login-absent/admin"),
        ("-port=65536", "-port must be between"),
        ("-ui -address=unix:///nowhere", "need the connection that -address replaces"),
    ],
)
def test_wrong_flags_of_the_login(terminal, flags, error):
    done = terminal.run(*flags.split())
    assert done.returncode != 0 and error in done.stderr


def link(login):
    return next(line.strip() for line in login.stderr if "http://" in line)


def test_the_web_interface_opens_logged_in(terminal, browser):
    with terminal.start("-ui") as shell:
        browser.open(link(shell))
        browser.await_text("admin")
        browser.wait("the first page", lambda: "/ui/home" in browser.url)
        token = ask(shell, "echo $VAULT_TOKEN")
        assert browser.run("return [sessionStorage.getItem('coffer.token'), document.cookie]") == [token, ""]
        addresses = browser.run("return performance.getEntries().map((entry) => entry.name)")
        assert [address for address in addresses if "hvs." in address] == []
        shell.communicate("exit\n")


def test_the_link_works_once_and_only_for_this_user(terminal, server_in_pod):
    if os.geteuid() != 0:
        raise Missing("acting as another user needs root")
    with terminal.start("-ui") as shell:
        url = link(shell)
        address = urllib.parse.urlsplit(url)

        def get(path):
            with contextlib.closing(http.client.HTTPConnection(address.netloc, timeout=HANG_LIMIT)) as connection:
                connection.request("GET", path)
                return connection.getresponse()

        assert get("/").status == 404
        visit = [find("curl"), "--silent", "--output", os.devnull, "--write-out", "%{http_code}", url]
        assert subprocess.check_output(visit, user="nobody", cwd="/", env={}, text=True) == "403"
        response = get(address.path)
        assert (response.status, response.headers["Location"]) == (303, ask(shell, "echo $VAULT_ADDR") + "/ui/")
        holder = Client(server_in_pod, response.headers["Set-Cookie"].partition(";")[0].partition("=")[2])
        assert holder.write("sys/wrapping/unwrap") == {"token": ask(shell, "echo $VAULT_TOKEN")}
        with pytest.raises(ConnectionRefusedError):
            get(address.path)
        shell.communicate("exit\n")


def test_the_forwarder_of_events_logs_in_again_when_its_token_ends(binary, method, server_in_pod, tmp_path):
    (tmp_path / "token").write_text(method.token())
    method.role(token_policies="forwarder")

    def accessors():
        found = method.root.request("LIST", "auth/token/accessors")["data"]["keys"]
        return [
            key
            for key in found
            if "forwarder" in method.root.write("auth/token/lookup-accessor", accessor=key)["policies"]
        ]

    # The server is also the receiver, which refuses all requests.
    command = [
        binary,
        "events",
        "forward",
        f"-address={server_in_pod.url}",
        f"-url={server_in_pod.url}/absent",
        "-role=app",
        f"-token-file={tmp_path}/token",
        "kv*",
    ]
    with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as process:
        try:
            for _ in range(2):
                assert any("subscribed" in line for line in process.stderr)
                [accessor] = accessors()
                method.root.write("auth/token/revoke-accessor", accessor=accessor)
        finally:
            process.kill()
