"""Deleting a userpass user ends its access."""

import base64
import concurrent.futures
import hmac
import struct
import time
import urllib.parse

from harness.client import Client
from harness.people import person

from .people import child, reads

PASSWORD = {"password": "correct-horse"}


def test_its_logins_end_in_every_spelling_and_no_others(root):
    kim, kimberly = person(root, "kim", "maker", "small"), person(root, "kimberly", "small")
    ended = [kim, child(kim), child(kim, type="batch"), root.login("auth/userpass/login/KIM", **PASSWORD)]
    root.request("DELETE", "auth/userpass/users/Kim")
    assert [reads(token) for token in ended] == [set()] * 4
    assert reads(kimberly) == {"small"}


def test_a_new_user_of_that_name_inherits_nothing(root):
    old = person(root, "sam")
    root.write(f"identity/entity/id/{old.entity}", policies=["payroll"], name="the-first-sam")
    for _ in range(5):
        root.answer("POST", "auth/userpass/login/sam", {"password": "wrong"})
    root.request("DELETE", "auth/userpass/users/sam")
    new = person(root, "sam")
    assert new.entity != old.entity and reads(new) == set()
    assert root.read(f"identity/entity/id/{old.entity}")["aliases"] == []


def test_a_login_that_runs_meanwhile_gets_no_working_token(root):
    person(root, "kim", "small")

    def log_in_until_refused():
        tokens = []
        while (answer := root.answer("POST", "auth/userpass/login/kim", PASSWORD)).status == 200:
            tokens.append(Client(root.server, answer.json["auth"]["client_token"]))
        return tokens

    with concurrent.futures.ThreadPoolExecutor() as pool:
        logins = [pool.submit(log_in_until_refused) for _ in range(4)]
        root.login("auth/userpass/login/kim", **PASSWORD)
        root.request("DELETE", "auth/userpass/users/kim")
    assert [token for login in logins for token in login.result() if reads(token)] == []


def passcode(url):
    key = base64.b32decode(urllib.parse.parse_qs(urllib.parse.urlsplit(url).query)["secret"][0])
    digest = hmac.digest(key, struct.pack(">Q", int(time.time()) // 30), "sha1")
    return f"{(int.from_bytes(digest[digest[-1] & 15 :][:4]) & 0x7FFFFFFF) % 10**6:06}"


def test_a_login_that_waits_for_its_second_factor_ends(root):
    kim = person(root, "kim", "small")
    method = root.write("identity/mfa/method/totp", issuer="test")["method_id"]
    url = root.write("identity/mfa/method/totp/admin-generate", method_id=method, entity_id=kim.entity)["url"]
    root.write("identity/mfa/login-enforcement/all", mfa_method_ids=[method], auth_method_types=["userpass"])
    waiting = root.request("POST", "auth/userpass/login/kim", PASSWORD)["auth"]["mfa_requirement"]["mfa_request_id"]
    root.request("DELETE", "auth/userpass/users/kim")
    root.write("auth/userpass/users/kim", **PASSWORD)
    root.is_refused("POST", "sys/mfa/validate", {"mfa_request_id": waiting, "mfa_payload": {method: [passcode(url)]}})


def test_batch_tokens_are_named(root):
    root.write("auth/userpass/users/job", token_type="batch", **PASSWORD)
    assert "batch tokens" in root.answer("DELETE", "auth/userpass/users/job").headers["x-coffer-warning"]
