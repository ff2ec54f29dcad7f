"""A pipeline of billing logs in with the token of its job."""

from client import Client
from permissions import uses_only

AUDIENCE = "https://vault.example.com"
BRANCH = {"repository": "acme/billing", "ref": "refs/heads/main", "ref_protected": "true"}
JOB = {"aud": AUDIENCE, "sub": "repo:acme/billing", **BRANCH}


def tell(story, team):
    pipeline = Client(team.coffer)
    forge, other_forge = team.forge, team.start_forge()

    def refused(token, error):
        login = {"role": "gitea_cicd_billing", "jwt": token}
        pipeline.is_refused("POST", "auth/jwt/login", login, status=400, error=error)

    with story.step("the pipeline of the protected branch logs in"):
        client = pipeline.login("auth/jwt/login", role="gitea_cicd_billing", jwt=forge.token(**JOB))
    uses_only(story, team, client, "billing", operates=True, uses_database=False)

    with story.step("other repositories and branches cannot log in"):
        refused(forge.token(**{**JOB, "repository": "acme/shop"}), 'claim "repository" does not match')
        refused(forge.token(**{**JOB, "ref": "refs/heads/try"}), 'claim "ref" does not match')
        refused(forge.token(**{**JOB, "ref_protected": "false"}), 'claim "ref_protected" does not match')
    with story.step("tokens for another service, of another forge, or with another key are refused"):
        refused(forge.token(**{**JOB, "aud": "https://registry.example.com"}), "error validating token")
        refused(forge.token(**JOB, iss=other_forge.url), "error validating token")
        refused(other_forge.token(**JOB, iss=forge.url), "error validating token")
