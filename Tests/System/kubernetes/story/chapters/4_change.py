"""An application of billing hears at once that somebody has changed its configuration."""

import json

from client import Client
from subscribers import Lines


def tell(story, team):
    secret = "kvv2/data/billing/config"
    with story.step("the application subscribes to changes of its configuration, which it may only read"):
        created = team.administrator.request("POST", "auth/token/create", {"policies": ["billing"]})
        application = Client(team.coffer, created["auth"]["client_token"])
        changes = Lines(team.coffer.port, application.token, tls=team.tls).subscribe(f"kv*?path={secret}")
    with story.step("somebody changes the configuration of both applications"):
        before = application.read(secret)["metadata"]["version"]
        for name in ("shop", "billing"):
            key = team.administrator.read(f"kvv2/data/{name}/config")["data"]
            team.administrator.write(f"kvv2/data/{name}/config", data=key)
    with story.step("the application hears of its own change, and reads the new version"):
        event = json.loads(changes.line())["data"]["event"]["metadata"]
        assert event["path"] == secret, event
        assert application.read(secret)["metadata"]["version"] == before + 1
        changes.close()
