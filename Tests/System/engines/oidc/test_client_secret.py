"""Providers differ in how they refuse a client's secret."""

import pytest

from harness.authentik import Authentik, error
from harness.waiting import eventually
from server.configuration.administrator import Administrator

from .mount import Mount


class Gitea(Authentik):
    """Has the errors that `test_real_providers.py` meets. Only a refresh token tells a wrong secret apart."""

    def token(self, form):
        status, document = super().token(form)
        if form["grant_type"] == "refresh_token" and form["client_secret"] != self.secret:
            return error("invalid_client")
        return (status, document) if status == 200 else error("unauthorized_client")


class Vague(Authentik):
    """Has one error for everything."""

    code = "invalid_request"

    def token(self, form):
        status, document = super().token(form)
        return (status, document) if status == 200 else error(self.code)


@pytest.fixture(scope="module")
def server(module_servers):
    return module_servers.start(dev=True)


@pytest.fixture
def set_up(server, tmp_path):
    providers = []

    def provider_and_mount(kind=Authentik, at=server, **role):
        providers.append(kind(tmp_path))
        name = f"sso{providers[-1].server.server_port}"
        providers[-1].configure(at, name, **role)
        mounts.append(Mount(at, name))
        return providers[-1], mounts[-1]

    mounts = []
    yield provider_and_mount
    for mount in mounts:
        mount.root.request("DELETE", f"sys/auth/{mount.name}")
    for provider in providers:
        provider.close()


@pytest.mark.parametrize("kind", [Authentik, Gitea])
def test_each_write_and_the_check_tell_a_right_secret_from_a_wrong_one(server, set_up, kind):
    provider, mount = set_up(kind)
    assert mount.write(oidc_client_secret="typo").startswith("400 the provider refuses")
    assert provider.log_in(server, mount.name).status == 200 and mount.checks()["client"] == "ok"
    provider.secret = "second-secret"
    assert mount.checks()["client"] == "failed"
    assert mount.write(oidc_client_secret="second-secret") == "204"
    assert provider.log_in(server, mount.name).status == 200
    assert mount.write(**provider.settings()) == "204"
    assert mount.write(**provider.settings(oidc_client_secret="null")).startswith("200 oidc_client_secret is stored")
    assert provider.log_in(server, mount.name).status == 400 and provider.alerts == []


@pytest.mark.parametrize("code", ["invalid_request", "invalid_grant", "unauthorized_client"])
def test_an_unclear_response_is_a_warning(set_up, code):
    provider, mount = set_up(Vague)
    provider.code = code
    for fields in ({"oidc_client_secret": "typo"}, {"oidc_client_secret": provider.secret}, provider.settings()):
        assert mount.write(**fields).startswith("200 the new oidc_client_secret is stored, but could not be checked")
        assert mount.checks()["client"] == "skipped"


def test_a_token_endpoint_that_is_down_is_a_failure_once_a_login_has_met_it(server, set_up):
    provider, mount = set_up()
    provider.token = lambda _: (503, {})
    assert provider.log_in(server, mount.name).status >= 400
    (problem,) = eventually(mount.problems, "the mount has a problem")
    assert problem["kind"] == "connection_failed" and "token endpoint" in problem["cause"]
    del provider.token
    mount.await_recovery()


def test_a_dead_secret_is_a_failure_until_it_is_replaced(servers, set_up):
    server = servers.start()
    mounts = [set_up(kind, server) for kind in (Authentik, Gitea)]
    for provider, mount in mounts:
        provider.secret = "second-secret"
        assert provider.log_in(server, mount.name).status == 400
    for provider, mount in mounts:
        mount.await_failure()
        provider.received_secrets.clear()
    server.stop()
    probes = []
    for provider, _ in mounts:
        provider.discovery = lambda own=provider.discovery: probes.append(own) or own()
    server.start()
    eventually(lambda: len(set(probes)) == 2, "both mounts are probed")
    for provider, mount in mounts:
        assert mount.checks()["client"] == "failed" and mount.await_failure() and provider.received_secrets == []
    (authentik, repaired_here), (gitea, repaired_there) = mounts
    repaired_here.write(**authentik.settings(oidc_client_secret="null"))
    eventually(lambda: authentik.received_secrets == 4 * ["null"], "the write and a probe have tested the new secret")
    assert repaired_here.problems()
    assert repaired_here.write(oidc_client_secret=authentik.secret) == "204"
    gitea.secret = "first-secret"
    assert gitea.log_in(server, repaired_there.name).status == 200
    for _, mount in mounts:
        mount.await_recovery()


def test_a_made_up_code_starts_a_test_that_the_right_secret_passes(set_up):
    provider, mount = set_up(Gitea)
    provider.received_secrets.clear()
    mount.bring_made_up_code()
    eventually(lambda: len(provider.received_secrets) == 3, "the test has made its two requests")
    assert set(provider.received_secrets) == {provider.secret}
    assert mount.checks()["client"] == "ok" and mount.problems() == []


def test_errors_of_logins_name_their_cause(server, set_up):
    provider, mount = set_up(oidc_scopes=[])
    assert "requests only the scope openid" in provider.log_in(server, mount.name).json["reason"]
    provider.encrypts = True
    assert "it is encrypted" in provider.log_in(server, mount.name).json["errors"][0]
    assert "log in again" in mount.root.answer("GET", f"auth/{mount.name}/oidc/callback?state=s&code=c").json["reason"]


def test_doctor_reports_a_missing_default_role_and_an_untested_secret(server, set_up, tmp_path):
    (provider, lost), (_, vague) = set_up(), set_up(Vague)
    lost.write(**provider.settings(default_role="reader"))
    assert [name for name, result in lost.checks().items() if result != "ok"] == ["default_role"]
    administrator = Administrator(server, tmp_path)
    administrator.run(f"auth check {lost.name}", status=2, says=["issuer", 'role "reader" could not be found'])
    says = ['default_role: role "reader" could not be found', "its client secret cannot be checked", vague.name]
    administrator.run("doctor", status=2, says=says)
