"""The shipped example, with the real program."""

import urllib.error

import pytest

from harness.providers import Keycloak

pytestmark = [pytest.mark.long, pytest.mark.timeout(1200)]

AUTHORIZATION = {
    "policyEnforcementMode": "PERMISSIVE",
    "decisionStrategy": "AFFIRMATIVE",
    "allowRemoteResourceManagement": True,
    "resources": [{"name": "orders", "uris": ["/orders/*"]}],
    "policies": [
        {"name": "self", "type": "client", "config": {"clients": '["shop"]'}},
        {"name": "may", "type": "resource", "config": {"resources": '["orders"]', "applyPolicies": '["self"]'}},
    ],
}
SHOP = {
    "id": "CLIENT-UUID",
    "clientId": "shop",
    "secret": "first",
    "name": "The Shop",
    "description": "sells",
    **dict.fromkeys(("rootUrl", "baseUrl", "adminUrl"), "https://shop.test"),
    "redirectUris": ["https://shop.test/*"],
    "webOrigins": ["https://shop.test"],
    **dict.fromkeys(("alwaysDisplayInConsole", "consentRequired", "surrogateAuthRequired", "frontchannelLogout"), True),
    **dict.fromkeys(("implicitFlowEnabled", "directAccessGrantsEnabled", "authorizationServicesEnabled"), True),
    "standardFlowEnabled": False,
    "fullScopeAllowed": False,
    "notBefore": 1000,
    "nodeReRegistrationTimeout": 60,
    "defaultClientScopes": ["email"],
    "optionalClientScopes": ["phone"],
    "attributes": {"pkce.code.challenge.method": "S256", "access.token.lifespan": "77"},
    "protocolMappers": [{"name": "sub", "protocol": "openid-connect", "protocolMapper": "oidc-sub-mapper"}],
    "authorizationSettings": AUTHORIZATION,
}
REALM = {
    "realm": "home",
    "enabled": True,
    "clients": [each | {"serviceAccountsEnabled": True} for each in (SHOP, {"clientId": "rotator", "secret": "a&b c"})],
    "users": [
        {
            "username": "service-account-rotator",
            "enabled": True,
            "serviceAccountClientId": "rotator",
            "clientRoles": {"realm-management": ["manage-clients"]},
        }
    ],
}


def test_only_the_client_secret_changes(owner, tmp_path_factory):
    with Keycloak(tmp_path_factory.mktemp("keycloak")).start() as keycloak:

        def settings():
            client = keycloak.administer("realms/home/clients/CLIENT-UUID")
            account = keycloak.administer("realms/home/clients/CLIENT-UUID/service-account-user")
            rules = keycloak.administer("realms/home/clients/CLIENT-UUID/authz/resource-server/settings")
            client["attributes"].pop("client.secret.creation.time", None)
            assert client["frontchannelLogout"] and {"self", "may"} <= {each["name"] for each in rules["policies"]}
            return client | {"secret": ""}, account, rules

        keycloak.administer("realms", REALM)
        before = settings()
        owner.declare("keycloak", keycloak.port, keycloak.tls.authority)
        owner.write("secret/data/shop/keycloak", data={"client_secret": "first"})
        owner.write("secret/data/rotators/keycloak", data={"client_secret": "wrong"})
        owner.run("config rotate keycloak", status=2, says=["login:", "401"])
        owner.write("secret/data/rotators/keycloak", data={"client_secret": "a&b c"})
        owner.run("config rotate keycloak")
        assert keycloak.token("home", grant_type="client_credentials", client_id="shop", **owner.value("shop/keycloak"))
        with pytest.raises(urllib.error.HTTPError, match="401"):
            keycloak.token("home", grant_type="client_credentials", client_id="shop", client_secret="first")
        assert settings() == before and owner.problems() == []
