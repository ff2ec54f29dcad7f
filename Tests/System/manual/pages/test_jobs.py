"""The manual's jobs for Git hosts, with a login that is refused and with one that works."""

import contextlib
import os
import re
import subprocess

import pytest
import yaml

from harness.client import Client
from harness.issuer import Issuer
from harness.waiting import HANG_LIMIT

from .settings import PAGES


def scripts(node):
    if isinstance(node, dict) and ("script" in node or "steps" in node):
        yield "\n".join(node.get("script") or [step.get("run", "") for step in node["steps"]])
    elif isinstance(node, dict):
        for child in node.values():
            yield from scripts(child)


JOBS = [
    pytest.param(script, id=name)
    for name, page in sorted(PAGES.items())
    for block in re.findall(r"^```yaml\n(.*?)^```$", page.read_text(), re.S | re.M)
    if re.search(r"^ +(script|steps):", block, re.M)
    for script in scripts(yaml.safe_load(block))
]
assert len(JOBS) >= 5


@pytest.mark.parametrize("script", JOBS)
def test_a_job_ends_at_a_refused_login(server, binary, tmp_path, script):
    api = Client(server, server.root)
    programs = {"curl": """echo '{"value": "'$JWT'"}'""", "deploy": 'echo "$SMTP_PASSWORD" > deployed'}
    for name, text in (programs | {"coffer": f'echo "$1" >> commands; exec {binary} "$@"'}).items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{text}\n")
        (tmp_path / name).chmod(0o755)

    def run(token):
        variables = {"PATH": f"{tmp_path}:{os.environ['PATH']}", "VAULT_ADDR": api.server.url, "HOME": tmp_path}
        variables |= {"JWT": token, "ID_TOKEN": token}
        return subprocess.run(["bash", "-ec", script], cwd=tmp_path, env=variables, timeout=HANG_LIMIT).returncode

    assert run("refused") != 0
    assert (tmp_path / "commands").read_text() in ("login\n", "exec\n") and not (tmp_path / "deployed").exists()
    if mount := re.search(r"-mount=(\S+)", script):
        with contextlib.closing(Issuer(tmp_path)) as issuer:
            api.write("sys/mounts/kvv2", type="kv-v2")
            api.write("kvv2/data/billing/config", data={"smtp_password": "right"})
            api.write("sys/policies/acl/billing", policy='path "kvv2/*" { capabilities = ["read"] }')
            api.write(f"sys/auth/{mount[1]}", type="jwt")
            api.write(f"auth/{mount[1]}/config", oidc_discovery_url=issuer.url)
            role = {"role_type": "jwt", "user_claim": "sub", "bound_subject": "job", "bound_audiences": "a"}
            api.write(f"auth/{mount[1]}/role/billing", token_policies="billing", **role)
            assert run(issuer.token(sub="job", aud="a")) == 0
        assert (tmp_path / "deployed").read_text() == "right\n"
