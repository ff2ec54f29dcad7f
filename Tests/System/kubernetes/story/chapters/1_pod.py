"""A pod of billing logs in with its ServiceAccount."""

import json

from client import Client
from permissions import uses_only

LOGIN = ("write", "-field=token", "auth/kubernetes/login", "role=billing", "jwt=@/vault-token/token")


def tell(story, team):
    pods = team.pods
    with story.step("the team deploys its applications"):
        pods.deploy("billing", "shop")

    with story.step("the pod of billing logs in, and reads its configuration"):
        token = pods.vault("billing", *LOGIN)
        config = json.loads(pods.vault("billing", "read", "-format=json", "kvv2/data/billing/config", token=token))["data"]["data"]
        assert config == {"key": "billing-key"}, config
    uses_only(story, team, Client(team.coffer, token), "billing")

    with story.step("the pod of shop cannot log in as billing"):
        try:
            pods.vault("shop", *LOGIN)
        except AssertionError as error:
            assert "Code: 403" in str(error), error
        else:
            raise AssertionError("it logged in")
