"""Secrets in logs, errors and output, and requests without an audit entry."""

import os
import stat
import subprocess
from pathlib import Path

from harness.client import Client
from harness.ports import free_port
from harness.programs import find
from harness.waiting import HANG_LIMIT

from .bench import CANARY


def test_canaries(bench):
    """Logs, audit entries and errors contain no secrets.

    CVE-2024-8365, CVE-2025-62513, CVE-2025-62705, CVE-2025-4166, CVE-2025-52893.
    """
    path = bench.file_device("canaries")
    made = bench.write("auth/token/create", {"policies": ["default"], "meta": {"a": "b"}}).json["auth"]
    token = made["client_token"]
    bench.write(
        "secret/data/canary",
        {"data": {"password": CANARY, "nested": {"list": [CANARY + "-1", {"deep": CANARY + "-2"}]}}},
    )
    bench.read("secret/data/canary")
    bench.write("cubbyhole/canary", {"password": CANARY}, token=token)
    bench.read("cubbyhole/canary", token=token)
    bench.root.request("GET", "/v1/secret/data/canary", headers=[("X-Vault-Wrap-TTL", "60s")])
    answers = [
        bench.root.request("POST", "/v1/secret/data/canary", b'{"data":{"password":"' + CANARY.encode() + b'"}'),
        bench.root.request("POST", "/v1/secret/data/canary", b'{"data":"' + CANARY.encode() + b'"}'),
        bench.root.request("POST", "/v1/secret/data/canary", b'"' + CANARY.encode() + b'"'),
        bench.root.request(
            "POST", "/v1/secret/data/canary", b'{"data":{"a":"b"},"options":{"cas":"' + CANARY.encode() + b'"}}'
        ),
        bench.root.request(
            "POST",
            "/v1/secret/data/canary",
            ("password=" + CANARY).encode(),
            [("Content-Type", "application/x-www-form-urlencoded")],
        ),
        bench.root.request("PATCH", "/v1/secret/data/canary", {"data": {"password": CANARY}}),
        bench.root.request("POST", "/v1/secret/nowhere/x", {"password": CANARY}),
        bench.root.request("GET", "/v1/sys/mounts", token=CANARY),
        bench.root.request("GET", "/v1/sys/mounts", token="hvs." + CANARY),
        bench.root.request("GET", "/v1/sys/mounts", headers=[("Authorization", "Bearer " + CANARY)], token=None),
        bench.root.request("POST", "/v1/auth/token/lookup", {"token": CANARY}),
        bench.root.request("POST", "/v1/sys/wrapping/unwrap", {"token": CANARY}),
        bench.root.request("POST", "/v1/sys/unseal", {"key": CANARY}),
        bench.root.request("POST", "/v1/sys/wrapping/wrap", {"password": CANARY}, [("X-Vault-Wrap-TTL", "bad")]),
    ]
    for answer in answers:
        if answer.status >= 400:
            assert CANARY.encode() not in answer.body, f"an error shows the secret: {answer}"
    bench.root.request("DELETE", "/v1/sys/audit/canaries")
    with open(path, "rb") as file:
        written = file.read()
    assert written.count(b"\n") > 20
    for name, data in (("the audit log", written), ("the server's log", Path(bench.program.log_path).read_bytes())):
        for secret in (CANARY, token, made["accessor"]):
            assert [line for line in data.splitlines() if secret.encode() in line] == [], name


def test_audit_devices_have_separate_options(bench):
    """CVE-2024-0831: `log_raw` of one audit device does not affect another."""
    hashed, raw = bench.file_device("hashed"), bench.file_device("raw", log_raw="true")
    bench.write("secret/data/raw", {"data": {"password": CANARY}})
    bench.root.request("DELETE", "/v1/sys/audit/raw")
    bench.root.request("DELETE", "/v1/sys/audit/hashed")
    assert CANARY.encode() in Path(raw).read_bytes() and CANARY.encode() not in Path(hashed).read_bytes()


def test_audit_files_are_not_executable(bench):
    """CVE-2025-6000: clients choose neither the first bytes of an audit file nor an executable mode."""
    folder = bench.program.folder
    for options in (
        {"prefix": "#!/bin/sh\n"},
        {"mode": "0777"},
        {"mode": "0755"},
        {"mode": "4755"},
        {"mode": "-1"},
        {"mode": "x"},
    ):
        path = os.path.join(folder, "program.log")
        answer = bench.root.request(
            "POST", "/v1/sys/audit/program", {"type": "file", "options": {"file_path": path, **options}}
        )
        if os.path.exists(path):
            mode = stat.S_IMODE(os.stat(path).st_mode)
            assert not mode & 0o6111, f"{options}: a file with mode {mode:o}"
            assert Path(path).read_bytes()[:1] in (b"", b"{"), f"{options}: the file begins as asked"
            os.unlink(path)
        assert answer.status == 400 or "prefix" not in options, f"{options}: {answer}"
        bench.root.request("DELETE", "/v1/sys/audit/program")


def test_audit_before_effect(bench):
    """CVE-2026-115357: a request that no device can record changes nothing and returns no secrets."""
    bench.write("secret/data/recorded", {"data": {"password": CANARY}})
    bench.file_device("full")
    rules = [
        ("POST", "secret/data/recorded", {"data": {"password": "changed"}}),
        ("DELETE", "secret/metadata/recorded", None),
        ("GET", "secret/data/recorded", None),
        ("PUT", "sys/policies/acl/unrecorded", {"policy": 'path "a" { capabilities = ["read"] }'}),
        ("POST", "auth/token/create", {}),
        ("POST", "sys/mounts/unrecorded", {"type": "kv"}),
        ("DELETE", "sys/mounts/secret", None),
        ("POST", "sys/wrapping/wrap", {"a": CANARY}),
        ("POST", "sys/rotate", None),
        ("PUT", "sys/generate-root/attempt", {}),
        ("DELETE", "sys/audit/full", None),
    ]
    limit_file_size(bench.program.process.pid, 1)
    try:
        for method, path, body in rules:
            headers = [("X-Vault-Wrap-TTL", "60s")] if "wrapping" in path else []
            answer = bench.root.request(method, "/v1/" + path, body, headers)
            assert answer.status == 500, f"{method} {path} without a record: {answer}"
            assert CANARY.encode() not in answer.body and b"hvs." not in answer.body, f"{method} {path} shows {answer}"
    finally:
        limit_file_size(bench.program.process.pid, None)
    kept = bench.read("secret/data/recorded").json["data"]
    assert kept["data"]["password"] == CANARY and kept["metadata"]["version"] == 1, "an unrecorded write took place"
    assert bench.read("sys/policies/acl/unrecorded").status == 404
    assert (
        "unrecorded/" not in bench.read("sys/mounts").json["data"] and "full/" in bench.read("sys/audit").json["data"]
    )
    assert bench.read("sys/key-status").json["data"]["term"] == 1, "the key was rotated without a record"
    bench.root.request("DELETE", "/v1/sys/audit/full")


def limit_file_size(pid, size):
    """Makes writes of a process fail above this size, as on a full disk. None removes the limit."""
    subprocess.run(
        [find("prlimit"), "--pid", str(pid), f"--fsize={size if size is not None else 'unlimited'}:unlimited"],
        check=True,
    )


def test_client_hides_tokens(bench):
    """CVE-2026-55102: the output of the client does not contain the token."""
    home = os.path.join(bench.program.folder, "home")
    os.makedirs(home, exist_ok=True)
    token = bench.write("auth/token/create", {"policies": ["default"]}).json["auth"]["client_token"]
    environment = {"HOME": home, "PATH": os.environ["PATH"], "VAULT_ADDR": bench.program.url}

    def run(*words, given=None, **more):
        done = subprocess.run(
            [bench.program.binary, *words],
            capture_output=True,
            env={**environment, **more},
            input=given,
            timeout=HANG_LIMIT,
        )
        return done.returncode, done.stdout + done.stderr

    status, said = run("login", "-no-print", "-", given=token.encode())
    assert status == 0 and token.encode() not in said, said
    path = os.path.join(home, ".vault-token")
    assert Path(path).read_text() == token and stat.S_IMODE(os.stat(path).st_mode) == 0o600
    for words in (
        ["read", "secret/data/x"],
        ["kv", "get", "secret/x"],
        ["list", "sys/nowhere"],
        ["read", "-output-curl-string", "secret/data/x"],
        ["kv", "get", "-output-policy", "secret/x"],
        ["status"],
        ["token", "revoke", "-accessor", "nothing"],
    ):
        _, said = run(*words)
        assert token.encode() not in said, f"{words}: {said}"
    _, said = run("read", "secret/x", VAULT_ADDR=f"http://127.0.0.1:{free_port()}", VAULT_MAX_RETRIES="0")
    assert token.encode() not in said, said


def test_passwords_in_addresses_of_keys(server):
    root = Client(server, server.root)
    root.write("sys/auth/jwt", type="jwt")
    answer = root.answer("POST", "auth/jwt/config", {"jwks_url": server.url.replace("//", "//u:s3cret@") + "/v1/none"})
    assert answer.status == 400 and "s3cret" not in answer.body.decode() + server.log_tail()
