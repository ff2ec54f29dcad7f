"""Ann of billing logs in with single sign-on."""

from client import Client
from permissions import uses_only
from single_sign_on import Provider, login

REDIRECT = "http://localhost:8250/oidc/callback"


def tell(story, team):
    with story.step("the company's OpenID provider knows Ann and Bob, who need a one-time password"):
        provider = Provider(team.start(dev=True))
        provider.add("ann", group="billing")
        provider.add("bob", group="marketing")
        provider.require_second_factor()
    with story.step("the administrator admits the people of billing"):
        client = provider.register(REDIRECT)
        variables = {"provider": client["oidc_discovery_url"], "client_id": client["oidc_client_id"]}
        team.apply("people.hcl", variables, OIDC_CLIENT_SECRET=client["oidc_client_secret"])

    with story.step("without the one-time password, Ann does not get past the provider"):
        assert provider.session("ann", passcode=False) is None
    with story.step("Ann logs in with `coffer login`"):
        client = Client(team.coffer, login(team, provider, "ann"))
    uses_only(story, team, client, "billing", operates=True)
    with story.step("Bob of marketing cannot log in"):
        try:
            login(team, provider, "bob")
        except AssertionError as error:
            assert 'claim "groups" does not match' in str(error), error
        else:
            raise AssertionError("he logged in")
