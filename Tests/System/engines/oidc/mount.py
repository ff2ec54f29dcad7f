"""An OIDC auth method, as its administrator and a stranger see it."""

import urllib.parse

from harness.authentik import Authentik
from harness.client import Client
from harness.waiting import eventually


class Mount:
    def __init__(self, server, name):
        self.server, self.name, self.root = server, name, Client(server, server.root)

    def write(self, **fields):
        """The errors or warnings of a write of the configuration, in one text after the status."""
        answer = self.root.answer("POST", f"auth/{self.name}/config", fields)
        body = answer.json or {}
        return " ".join([str(answer.status), *(body.get("errors") or body.get("warnings") or ())])

    def checks(self):
        return {each["name"]: each["result"] for each in self.root.write(f"auth/{self.name}/config/check")["findings"]}

    def bring_made_up_code(self):
        stranger, path = Client(self.server), f"auth/{self.name}/oidc"
        url = stranger.write(f"{path}/auth_url", redirect_uri=Authentik.REDIRECT_URI)["auth_url"]
        state = dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(url).query))["state"]
        stranger.is_refused("GET", f"{path}/callback?state={state}&code=made-up", status=400, error="Error exchanging")

    def problems(self):
        return [each for each in self.root.read("sys/problems")["problems"] if f"auth/{self.name}/" in each["id"]]

    def await_failure(self):
        (problem,) = eventually(self.problems, "the mount has a problem")
        assert problem["id"].startswith("connection_failed:") and "client: the provider reported" in str(problem)
        return problem

    def await_recovery(self):
        eventually(lambda: not self.problems(), "the problem ends")
