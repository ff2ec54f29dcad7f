"""Identity tokens and the code flow with PKCE, for the client library Authlib. OpenSSL checks the signatures."""

import hashlib
import urllib.parse

import pytest
from authlib.common import security
from authlib.integrations import requests_client
from authlib.oauth2.claims import JWTClaims
from authlib.oidc.core import CodeIDToken
from joserfc import jwk, jwt

from . import signatures
from .provider import ALGORITHMS, NAME, Provider, fetch_json

# Nothing connects to it.
REDIRECT = "http://127.0.0.1:8251/callback"


def verify_with_openssl(token, keys, folder):
    header = signatures.header_of(token)
    (key,) = (key for key in keys["keys"] if key["kid"] == header["kid"])
    assert key["alg"] == header["alg"]
    signatures.verify(token, jwk.import_key(key).as_pem(), folder)


def validated_claims(token, keys, algorithm, kind=JWTClaims, **options):
    decoded = jwt.decode(token, jwk.KeySet.import_key_set(keys), [algorithm])
    claims = kind(decoded.claims, decoded.header, **options)
    claims.validate()
    return claims


@pytest.mark.parametrize("algorithm", ALGORITHMS)
def test_identity_tokens_are_verified_before_and_after_a_rotation(server, tmp_path, algorithm):
    provider = Provider(server, algorithm)
    template = '{"name": {{identity.entity.name}}, "nbf": {{time.now}}}'
    provider.write("identity/oidc/role/r", key="k", ttl="10m", template=template)
    first = provider.read("identity/oidc/token/r", token=provider.token)
    discovery = fetch_json(f"{server.url}/v1/identity/oidc/.well-known/openid-configuration")
    keys = fetch_json(discovery["jwks_uri"])
    assert signatures.header_of(first["token"])["alg"] == algorithm
    verify_with_openssl(first["token"], keys, tmp_path)
    claims = validated_claims(first["token"], keys, algorithm)
    assert (claims["iss"], claims["aud"]) == (discovery["issuer"], first["client_id"])
    assert (claims["sub"], claims["name"]) == (provider.entity, NAME)

    # The keys from before the rotation verify the next token, and the keys from after it verify the old one.
    provider.write("identity/oidc/key/k/rotate")
    later = provider.read("identity/oidc/token/r", token=provider.token)
    validated_claims(later["token"], keys, algorithm)
    verify_with_openssl(first["token"], fetch_json(discovery["jwks_uri"]), tmp_path)


@pytest.mark.parametrize(
    ("algorithm", "method"),
    [(algorithm, "client_secret_basic") for algorithm in ALGORITHMS]
    + [("RS256", "client_secret_post"), ("RS256", "none")],
)
def test_a_code_gives_tokens_once(server, tmp_path, monkeypatch, algorithm, method):
    # The server speaks HTTP, on loopback.
    monkeypatch.setenv("AUTHLIB_INSECURE_TRANSPORT", "1")
    provider = Provider(server, algorithm)
    kind = "public" if method == "none" else "confidential"
    client = provider.register(REDIRECT, client_type=kind, access_token_ttl="5m", id_token_ttl="10m")
    discovery = fetch_json(provider.issuer + "/.well-known/openid-configuration")
    assert discovery["issuer"] == provider.issuer

    session = requests_client.OAuth2Session(
        client["client_id"],
        client.get("client_secret"),
        scope="openid profile groups",
        redirect_uri=REDIRECT,
        token_endpoint_auth_method=method,
        code_challenge_method="S256",
    )
    verifier, nonce = security.generate_token(48), security.generate_token(24)
    url, state = session.create_authorization_url(
        discovery["authorization_endpoint"], code_verifier=verifier, nonce=nonce, max_age=600
    )
    authorized = provider.authorize(url)
    assert authorized["state"] == state

    def redeem_code():
        back = REDIRECT + "?" + urllib.parse.urlencode(authorized)
        endpoint = discovery["token_endpoint"]
        return session.fetch_token(endpoint, authorization_response=back, code_verifier=verifier, state=state)

    tokens = redeem_code()
    assert (tokens["token_type"], tokens["expires_in"]) == ("Bearer", 300)
    keys = fetch_json(discovery["jwks_uri"])
    parameters = {"nonce": nonce, "client_id": client["client_id"], "max_age": 600}
    parameters["access_token"] = tokens["access_token"]
    required = {
        "iss": {"essential": True, "value": provider.issuer},
        "aud": {"essential": True, "value": client["client_id"]},
    }
    claims = validated_claims(tokens["id_token"], keys, algorithm, CodeIDToken, options=required, params=parameters)
    if algorithm == "EdDSA":
        assert signatures.decoded(claims["at_hash"]) == hashlib.sha512(tokens["access_token"].encode()).digest()[:32]
    user = {"sub": provider.entity, "name": NAME, "mail": "ada@example.com", "groups": ["staff"]}
    assert {name: claims[name] for name in user} == user
    assert claims["exp"] - claims["iat"] == 600
    verify_with_openssl(tokens["id_token"], keys, tmp_path)

    info = session.get(discovery["userinfo_endpoint"])
    assert (info.status_code, info.json()) == (200, user)
    with pytest.raises(requests_client.OAuthError) as refusal:
        redeem_code()
    assert refusal.value.error == "invalid_grant"
    assert session.get(discovery["userinfo_endpoint"]).status_code == 401


@pytest.mark.parametrize("uri", ["/callback", "https://app.example/#top", "javascript:alert(1)", "https://"])
def test_a_redirect_uri_must_name_a_place(server, uri):
    provider = Provider(server, "ES256")
    provider.ask("POST", "identity/oidc/client/app", {"key": "k", "redirect_uris": [uri]}, expected=(400,))
    assert provider.register("com.example.app:/callback")["redirect_uris"] == ["com.example.app:/callback"]
