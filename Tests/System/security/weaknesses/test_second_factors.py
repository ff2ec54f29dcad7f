"""Second factors at login."""

import base64
import concurrent.futures
import hashlib
import hmac
import json
import re
import struct
import time
import urllib.parse

from harness.client import Client

from .bench import CANARY


def code_of(url, step=0):
    """The code that an authenticator program shows for the key in the URL (RFC 6238)."""
    query = dict(urllib.parse.parse_qsl(urllib.parse.urlparse(url).query))
    counter = int(time.time()) // int(query["period"]) + step
    secret = base64.b32decode(query["secret"] + "=" * (-len(query["secret"]) % 8))
    digest = hmac.new(secret, struct.pack(">Q", counter), hashlib.sha1).digest()
    at = digest[-1] & 15
    number = struct.unpack(">I", digest[at : at + 4])[0] & 0x7FFFFFFF
    return str(number % 10 ** int(query["digits"])).zfill(int(query["digits"]))


class Enrolled:
    """A user of userpass whose entity needs a second factor, with codes that last an hour."""

    def __init__(self, bench, name="bob"):
        self.bench, self.name = bench, name
        bench.write("sys/auth/userpass", {"type": "userpass"})
        bench.write("auth/userpass/users/" + name, {"password": CANARY})
        self.method = bench.write(
            "identity/mfa/method/totp", {"issuer": "Acme", "method_name": "phone", "period": "1h"}
        ).json["data"]["method_id"]
        entity = self.login(name).json["auth"]["entity_id"]
        self.url = bench.write(
            "identity/mfa/method/totp/admin-generate", {"method_id": self.method, "entity_id": entity}
        ).json["data"]["url"]
        bench.write(
            "identity/mfa/login-enforcement/trial", {"mfa_method_ids": [self.method], "identity_entity_ids": [entity]}
        )

    def login(self, name, headers=()):
        body = {"password": CANARY}
        return self.bench.root.request("POST", "/v1/auth/userpass/login/" + name, body, headers=headers, token=None)

    def pending(self):
        return self.login(self.name).json["auth"]["mfa_requirement"]["mfa_request_id"]


def test_second_factor_with_other_spellings(bench):
    """CVE-2025-6013: another spelling of a user name does not avoid the second factor."""
    enrolled = Enrolled(bench)
    for name in ("bob", "BOB", "Bob", "%20bob", "bob%20", "%42ob", "bob/", "bob%5c20", "bob%00", "%09bob", "b%6fb"):
        answer = enrolled.login(name)
        token = (answer.json.get("auth") or {}).get("client_token") if answer.status == 200 else ""
        assert not token, f"{name} got in without a second factor: {answer}"
    entities = bench.root.request("LIST", "/v1/identity/entity/id").json["data"]["keys"]
    assert len(entities) == 1, f"a spelling made an entity: {entities}"


def test_second_factor_works_once(bench):
    """CVE-2025-6014, CVE-2025-6015: of simultaneous logins with one code, only one succeeds."""
    enrolled = Enrolled(bench)
    # Tries at the same time count before one of them is right.
    bench.write("identity/mfa/method/totp/" + enrolled.method, {"issuer": "Acme", "max_validation_attempts": 100})
    code, other = code_of(enrolled.url), code_of(enrolled.url, 1)
    spellings = [code, " " + code, code + " ", code[:3] + " " + code[3:]]
    requests = [enrolled.pending() for _ in range(8)]

    def validate(job):
        request, passcode = job
        body = {"mfa_request_id": request, "mfa_payload": {"phone": [passcode]}}
        return Client(bench.program).answer("POST", "sys/mfa/validate", body)

    def all_at_once(jobs):
        with concurrent.futures.ThreadPoolExecutor(len(jobs)) as pool:
            answers = list(pool.map(validate, jobs))
        assert all(answer.status in (200, 400, 403) for answer in answers), answers
        return sum(1 for answer in answers if answer.status == 200)

    tokens = all_at_once([(request, spellings[at % 4]) for at, request in enumerate(requests)])
    assert tokens == 1, f"one code made {tokens} tokens"
    pending = enrolled.pending()
    tokens = all_at_once([(pending, other) for _ in range(8)])
    assert tokens == 1, f"one login made {tokens} tokens"


def test_second_factor_guesses_are_limited(bench):
    """CVE-2025-6015: the limit applies over all logins and both ways to send a code."""
    enrolled = Enrolled(bench)
    looked_at = 0
    for attempt in range(12):
        if attempt % 2:
            answer = enrolled.login("bob", headers=[("X-Vault-MFA", "phone:x")])
        else:
            body = {"mfa_request_id": enrolled.pending(), "mfa_payload": {enrolled.method: ["x"]}}
            answer = bench.root.request("POST", "/v1/sys/mfa/validate", body, token=None)
        assert answer.status == 403, answer
        looked_at += b"failed to validate" in answer.body
    # Five in all. Every second one came in a header, and those are refused without a reason.
    assert looked_at == 3, f"{looked_at} guesses were looked at"
    answer = enrolled.login("bob", headers=[("X-Vault-MFA", "phone:" + code_of(enrolled.url))])
    assert answer.status == 403, answer
    body = {"mfa_request_id": enrolled.pending(), "mfa_payload": {enrolled.method: [code_of(enrolled.url)]}}
    answer = bench.root.request("POST", "/v1/sys/mfa/validate", body, token=None)
    assert answer.status == 403 and b"exceeded" in answer.body, answer


def test_pending_logins_end_when_their_mount_moves(bench):
    """The token would have a path by which the removal of the mount could not find it."""
    enrolled = Enrolled(bench)
    body = {"mfa_request_id": enrolled.pending(), "mfa_payload": {"phone": [code_of(enrolled.url)]}}
    bench.write("sys/remount", {"from": "auth/userpass", "to": "auth/moved"})
    assert bench.root.request("POST", "/v1/sys/mfa/validate", body, token=None).status == 403


def test_second_factor_is_not_logged(bench):
    """The audit log contains neither codes nor keys of second factors."""
    enrolled = Enrolled(bench)
    path = bench.file_device("trial")
    bench.write("sys/config/auditing/request-headers/X-Vault-MFA", {"hmac": False})
    code, other = code_of(enrolled.url), code_of(enrolled.url, 1)
    body = {"mfa_request_id": enrolled.pending(), "mfa_payload": {"phone": [code]}}
    assert bench.root.request("POST", "/v1/sys/mfa/validate", body, token=None).status == 200
    assert enrolled.login("bob", headers=[("X-Vault-MFA", "phone:" + other)]).status == 200
    assert enrolled.login("bob", headers=[("X-Vault-MFA", "phone:" + other)]).status == 403
    made = bench.write("identity/mfa/method/totp", {"issuer": "Acme"}).json["data"]["method_id"]
    entity = bench.root.request("LIST", "/v1/identity/entity/id").json["data"]["keys"][0]
    url = bench.write("identity/mfa/method/totp/admin-generate", {"method_id": made, "entity_id": entity}).json["data"][
        "url"
    ]
    with open(path) as log:
        entries = [json.loads(line) for line in log]
    assert any("x-vault-mfa" in (entry["request"].get("headers") or {}) for entry in entries), (
        "the header was not recorded"
    )
    values = [text for entry in entries for text in texts_in(entry)]
    for secret in ("phone:" + other, code, other, url, urllib.parse.urlparse(url).query):
        # Times and IDs can contain the digits of a code by chance, but not as a word.
        word = re.compile(rf"(?<![\w.]){re.escape(secret)}(?!\w)")
        assert not any(map(word.search, values)), f"a line of the audit log holds {secret}"


def texts_in(value):
    """All strings in a JSON value."""
    if isinstance(value, dict):
        return [text for part in value.values() for text in texts_in(part)]
    if isinstance(value, list):
        return [text for part in value for text in texts_in(part)]
    return [value] if isinstance(value, str) and not value.startswith("hmac-sha256:") else []
