"""Mocks of the systems in which secrets engines create accounts: Kubernetes, RabbitMQ, and IAM and STS of AWS."""

import collections
import json
import time
import urllib.parse

from harness.http_mock import MockHandler, MockServer

from .clouds import encoded

Request = collections.namedtuple("Request", "action authorization fields")
# Nothing in the stored snapshot may end or become due.
LONG = 20 * 365 * 86400


def kubernetes(path):
    """Accepts every object without reading it, because Vault sends protobuf. Each token lasts for `LONG`."""
    if not path.endswith("/token"):
        return {"metadata": {"name": "created", "uid": "1"}}
    now = int(time.time())
    token = ".".join(
        encoded(json.dumps(part).encode()) for part in ({"alg": "RS256"}, {"iat": now, "exp": now + LONG}, "signature")
    )
    return {"status": {"token": token, "expirationTimestamp": after(LONG)}}


def after(seconds):
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + seconds))


def aws(form):
    action, user = form["Action"], form.get("UserName", "")
    end = after(int(form.get("DurationSeconds", 0)))
    key = f"<AccessKeyId>AKIA{user.upper():0>16}</AccessKeyId><SecretAccessKey>secret of {user}</SecretAccessKey>"
    result = {
        "GetUser": f"<User><UserName>{user}</UserName><UserId>AIDA0000000000000001</UserId></User>",
        "CreateAccessKey": f"<AccessKey><UserName>{user}</UserName>{key}</AccessKey>",
        "AssumeRole": f"<Credentials>{key}<SessionToken>session</SessionToken><Expiration>{end}</Expiration></Credentials>"
        "<AssumedRoleUser><Arn>arn:aws:sts::1:assumed-role/deploy/a</Arn></AssumedRoleUser>",
    }.get(action, "")
    return f"<{action}Response><{action}Result>{result}</{action}Result></{action}Response>"


class AccountSystems:
    """One server for all of them. `requests` has what it was asked: `METHOD PATH`, or the name of an action of AWS."""

    def __init__(self):
        self.requests = requests = []

        class Handler(MockHandler):
            def respond(self):
                path = urllib.parse.urlparse(self.path).path
                body = self.read_body()
                if path == "/":
                    fields = dict(urllib.parse.parse_qsl(body.decode()))
                    action, kind, text = fields["Action"], "text/xml", aws(fields)
                else:
                    fields = json.loads(body) if body.startswith(b"{") else {}
                    action, kind = f"{self.command} {path}", "application/json"
                    text = json.dumps(kubernetes(path) if self.command == "POST" else {})
                requests.append(Request(action, self.headers.get("Authorization", ""), fields))
                self.reply(201 if self.command == "PUT" else 200, text, {"Content-Type": kind})

            do_POST = do_PUT = do_DELETE = respond

        self.server = MockServer(Handler)
        self.address = self.server.url

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.server.server_close()
