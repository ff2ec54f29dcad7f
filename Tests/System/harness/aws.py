"""IAM and STS of an AWS account, as far as the AWS engine uses them."""

import contextlib
import json
import threading
import urllib.parse

from harness.http_mock import MockHandler, MockServer
from harness.ports import free_port

# Without a name, these are about the user that signs. A role is no user.
ACTIONS_ON_THE_CALLER = ("GetUser", "ListAccessKeys", "CreateAccessKey", "DeleteAccessKey")


class NoSuchEntity(Exception):
    pass


class AWS:
    """The user `engine` has the access key AKIA0, and the user `backup` has none. Signatures are not checked."""

    def __init__(self):
        self.lock = threading.Lock()
        self.keys = {"engine": ["AKIA0"], "backup": []}
        self.count = 0
        self.actions = []
        self.server = MockServer(self.handler(), port=free_port())
        self.url = self.server.url

    def role_environment(self):
        """The variables with which a program gets the keys of a role, as from EKS Pod Identity."""
        endpoints = {f"AWS_ENDPOINT_URL_{service}": self.url for service in ("IAM", "STS")}
        return endpoints | {"AWS_CONTAINER_CREDENTIALS_FULL_URI": self.url + "/v1/credentials"}

    def close(self):
        self.server.server_close()

    def users(self):
        """The users that were created on demand: the access key of each, or its name while it has none."""
        with self.lock:
            return {keys[0] if keys else name for name, keys in self.keys.items() if name not in ("engine", "backup")}

    def answer(self, action, user, form):
        """The body of the response."""
        if action in ("AssumeRole", "GetSessionToken"):
            return f"<AccessKeyId>ASIA1</AccessKeyId><SecretAccessKey>temporary</SecretAccessKey><SessionToken>for {form.get('RoleArn')}</SessionToken>"
        if action == "CreateUser":
            self.keys[user] = []
        elif user not in self.keys:
            raise NoSuchEntity()
        elif action == "DeleteUser":
            del self.keys[user]
        elif action == "DeleteAccessKey":
            if form["AccessKeyId"] not in self.keys[user]:
                raise NoSuchEntity()
            self.keys[user].remove(form["AccessKeyId"])
        elif action == "ListAccessKeys":
            return "".join(f"<AccessKeyId>{key}</AccessKeyId>" for key in self.keys[user])
        elif action == "CreateAccessKey":
            self.count += 1
            self.keys[user].append(f"AKIA{self.count}")
            return f"<AccessKeyId>AKIA{self.count}</AccessKeyId><SecretAccessKey>lasting-{self.count}</SecretAccessKey>"
        return ""

    def handler(self):
        account = self

        class Handler(MockHandler):
            def handle(self):
                # Tests kill the client.
                with contextlib.suppress(ConnectionError):
                    super().handle()

            def do_GET(self):
                keys = {"AccessKeyId": "ASIAROLE", "SecretAccessKey": "temporary", "Token": "session"}
                self.reply(200, json.dumps(keys | {"Expiration": "2100-01-01T00:00:00Z"}))

            def do_POST(self):
                length = int(self.headers["Content-Length"])
                body = self.rfile.read(length)
                if len(body) < length:
                    return
                form = dict(urllib.parse.parse_qsl(body.decode()))
                account.actions.append(form["Action"])
                is_role = "Credential=ASIA" in self.headers.get("Authorization", "")
                if is_role and "UserName" not in form and form["Action"] in ACTIONS_ON_THE_CALLER:
                    return self.reply(400, b"<Response><Code>ValidationError</Code></Response>")
                try:
                    with account.lock:
                        status, text = 200, account.answer(form["Action"], form.get("UserName", "engine"), form)
                except NoSuchEntity:
                    status, text = 404, "<Code>NoSuchEntity</Code>"
                answer = f"<Response>{text}</Response>".encode()
                self.reply(status, answer)

        return Handler
