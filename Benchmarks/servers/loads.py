"""The requests of a typical application, and the rate at which a node serves them."""

import json
import re
import subprocess

from .nodes import Node

CLIENTS: int = 32
SECRETS: int = 1000
SECRET: dict[str, object] = {"data": {"user": "app", "password": "x" * 32}}
# For wrk. A %d in the path becomes the number of each secret in turn.
SCRIPT: str = """
local count = 0
request = function()
  count = count + 1
  return wrk.format({method}, string.format({path}, count % {secrets}), nil, {body})
end
"""

# The method, the path and the body.
Load = tuple[str, str, object]


def prepare(leader: Node) -> dict[str, Load]:
    leader.send("PUT", "sys/mounts/secret", {"type": "kv-v2"})
    leader.send("PUT", "sys/mounts/transit", {"type": "transit"})
    leader.send("PUT", "transit/keys/app", {})
    leader.send("PUT", "sys/auth/approle", {"type": "approle"})
    rule = 'path "{}" {{ capabilities = ["create", "read", "update"] }}\n'
    leader.send("PUT", "sys/policies/acl/app", {"policy": rule.format("secret/*") + rule.format("transit/*")})
    role = "auth/approle/role/app"
    leader.send("PUT", role, {"token_policies": "app", "token_ttl": "1h"})
    login = {
        "role_id": leader.send("GET", f"{role}/role-id")["data"]["role_id"],
        "secret_id": leader.send("PUT", f"{role}/secret-id", {})["data"]["secret_id"],
    }
    # A root token would skip the policies.
    leader.token = leader.send("PUT", "auth/approle/login", login)["auth"]["client_token"]
    leader.await_answer("secret/config")
    for number in range(SECRETS):
        leader.send("PUT", f"secret/data/app/{number}", SECRET)
    return {
        "reads": ("GET", "secret/data/app/%d", None),
        "encryptions": ("PUT", "transit/encrypt/app", {"plaintext": "eHh4" * 16}),
        "writes": ("PUT", "secret/data/app/%d", SECRET),
        "logins": ("PUT", "auth/approle/login", login),
    }


def wrk(leader: Node, load: Load, seconds: int) -> str:
    method, path, body = load
    script = leader.folder / "load.lua"
    content = json.dumps(json.dumps(body)) if body else "nil"
    script.write_text(SCRIPT.format(method=f'"{method}"', path=f'"/v1/{path}"', secrets=SECRETS, body=content))
    token = [] if path.endswith("/login") else ["-H", f"X-Vault-Token: {leader.token}"]
    options = ["-t1", f"-c{CLIENTS}", f"-d{seconds}s", "--timeout=30s", "--latency", f"--script={script}"]
    command = ["wrk", *options, *token, leader.url]
    output = subprocess.check_output(command, text=True, timeout=seconds + 60)
    if re.search("Non-2xx|Socket errors", output):
        raise SystemExit(f"{leader.program}: requests for {path} have failed:\n{output}")
    return output


def rate(leader: Node, load: Load, seconds: int) -> float:
    return float(re.findall(r"Requests/sec:\s+([\d.]+)", wrk(leader, load, seconds))[0])


def slowest_percent(leader: Node, load: Load, seconds: int) -> float:
    """The milliseconds that 99 % of the requests stay below."""
    number, unit = re.findall(r"99%\s+([\d.]+)(us|ms|s)", wrk(leader, load, seconds))[0]
    return float(number) * {"us": 1e-3, "ms": 1, "s": 1e3}[unit]


def h2load(leader: Node, load: Load, *options: str) -> str:
    """Sends a load without a body over HTTP/2."""
    addresses = leader.folder / "addresses.txt"
    addresses.write_text("".join(f"{leader.url}/v1/{load[1] % number}\n" for number in range(SECRETS)))
    command = ["h2load", f"--input-file={addresses}", f"--header=X-Vault-Token: {leader.token}", *options]
    output = subprocess.check_output(command, text=True, timeout=600)
    if not re.search(r"Application protocol: h2.* 0 failed, 0 errored.* 0 3xx, 0 4xx, 0 5xx", output, re.S):
        raise SystemExit(f"{leader.program}: requests over HTTP/2 have failed:\n{output}")
    return output


def http2_rate(leader: Node, load: Load, connections: int, streams: int, seconds: int) -> float:
    output = h2load(leader, load, f"-c{connections}", f"-m{streams}", f"-D{seconds}")
    return float(re.findall(r"finished in .*?, ([\d.]+) req/s", output)[0])
