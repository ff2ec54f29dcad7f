"""A login in the browser comes back to its namespace."""

from urllib.parse import parse_qsl, urlsplit

import pytest

from .peers import provider, web

PAGE = "https://coffer.example/ui/vault/{}/oidc/callback"
API = "https://coffer.example/v1/a/b/{}/oidc/callback"
OWN_PAGE = PAGE.replace("/ui/vault/", "/ui/vault/a/b/")
QUERY = "?namespace=a%2Fb"


@pytest.fixture
def path(tenant):
    return tenant.mount("auth/oidc")


@pytest.fixture
def begin(tenant, listen, path):
    def parameters_for_the_provider(allowed, requested, mode="client", **settings):
        url = listen(talk=web(provider)).url
        tenant.write(path + "/config", oidc_discovery_url=url, oidc_client_id="i", oidc_client_secret="s", **settings)
        tenant.write(
            path + "/role/app", user_claim="sub", allowed_redirect_uris=allowed.format(path), callback_mode=mode
        )
        login = tenant.write(path + "/oidc/auth_url", role="app", redirect_uri=requested.format(path), client_nonce="n")
        return dict(parse_qsl(urlsplit(login["auth_url"]).query))

    return parameters_for_the_provider


@pytest.mark.parametrize("removed", ["", ",ns=a/b"])
def test_the_namespace_moves_into_the_state(tenant, path, begin, removed):
    sent = begin(PAGE, PAGE + QUERY)
    assert sent["redirect_uri"] == PAGE.format(path) and sent["state"].endswith(",ns=a/b")
    callback = f"{path}/oidc/callback?client_nonce=n&state={sent['state'].removesuffix(removed)}"
    tenant.is_refused("GET", callback, status=400, error="No code or id_token")


def test_the_namespace_can_stay_in_the_query(path, begin):
    sent = begin(PAGE + QUERY, PAGE + QUERY, namespace_in_state=False)
    assert sent["redirect_uri"] == PAGE.format(path) + QUERY and sent["state"].isalnum()


def test_a_form_goes_to_the_namespace(tenant, path, begin):
    sent = begin(OWN_PAGE, OWN_PAGE, oidc_response_mode="form_post")
    assert sent["redirect_uri"] == API.format(path)
    page = tenant.answer("POST", path + "/oidc/callback", {"state": sent["state"], "code": "c"})
    assert "/ui/vault/a/b/auth/" in page.body.decode("unicode_escape")


@pytest.mark.parametrize("allowed", [API, OWN_PAGE], ids=["api", "page"])
def test_the_servers_callback_is_in_the_namespace(path, begin, allowed):
    sent = begin(allowed, "http://localhost:8250/oidc/callback", mode="direct")
    assert sent["redirect_uri"] == allowed.format(path)
