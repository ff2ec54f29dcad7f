"""Runs the workflows that import the secrets of a forge."""

import contextlib
import subprocess

import pytest

from harness.ports import free_port

from .forge import REQUEST_TOKEN, Forge, Workflow
from .importer import SECRET, Importer

SHELLS = {"dash": ["dash", "-e"], "bash": ["bash", "--noprofile", "--norc", "-eo", "pipefail"]}
VALUES = {
    "PASSWORD": SECRET,
    "QUOTES": "a\"b'c\\d\\n$(e)`f` {{g}}",
    "LINES": "-----BEGIN\nkey\n\n",
    "FILE": "@/etc/hostname",
    "UNICODE": "pässword 🔑\t\x01",
    "if": "-x",
    "LONG": "x" * 40000,
}


def allow(forge, client, address):
    """A role for the jobs of one repository."""
    client.write("sys/auth/jwt", type="jwt")
    client.write("auth/jwt/config", oidc_discovery_url=forge.issuer.url)
    policy = 'path "secret/data/shop/*" { capabilities = ["create", "update"] }'
    client.write("sys/policies/acl/shop-ops", policy=policy)
    client.write(
        "auth/jwt/role/gitea_cicd_shop",
        role_type="jwt",
        user_claim="repository",
        bound_audiences=address,
        bound_claims={"repository": "acme/shop"},
        token_policies="shop-ops",
    )


@pytest.fixture(scope="module")
def forge(importer, tmp_path_factory):
    with contextlib.closing(Forge(tmp_path_factory.mktemp("forge"))) as forge:
        allow(forge, importer.client, importer.url)
        yield forge


@pytest.mark.parametrize("shell", SHELLS)
@pytest.mark.parametrize("kind", ["gitea", "forgejo", "github", "gitlab"])
class TestWorkflow:
    @pytest.fixture
    def key(self, kind, shell, request):
        return f"shop/{kind}-{shell}/{request.function.__name__}"

    @pytest.fixture
    def workflow(self, importer, forge, kind, key, tmp_path):
        flags = [f"-type={kind}", "-path=jwt", "-role=gitea_cicd_shop"]
        return Workflow(importer.output("migrate", "forge", *flags, f"secret/{key}", *VALUES), forge, tmp_path)

    @pytest.fixture
    def run(self, importer, workflow, shell):
        return lambda **changed: workflow.run(SHELLS[shell], {**VALUES, **changed}, importer.url)

    def test_it_stores_the_values_once_and_shows_none(self, importer, key, workflow, run):
        first = run()
        assert first.returncode == 0, first
        assert importer.secret(key) == VALUES
        shown = first.stdout + first.stderr + workflow.arguments()
        assert not [
            part for part in [*VALUES.values(), workflow.token, REQUEST_TOKEN] if len(part) > 2 and part in shown
        ]

        second = run(PASSWORD="other")
        assert second.returncode != 0
        assert "check-and-set" in second.stderr
        assert importer.secret(key) == VALUES

    def test_it_names_a_missing_secret(self, run):
        result = run(PASSWORD="")
        assert result.returncode != 0
        assert "not there: PASSWORD" in result.stderr

    def test_another_repository_cannot_log_in(self, forge, run, monkeypatch):
        monkeypatch.setitem(forge.claims, "repository", "acme/other")
        result = run()
        assert result.returncode != 0
        assert "The login failed" in result.stderr


def test_force_replaces_a_secret(importer, forge, tmp_path):
    importer.client.write("secret/data/shop/forced", data=VALUES)
    text = importer.output("migrate", "forge", "-force", "secret/shop/forced", "PASSWORD")
    tokens = importer.client.read("auth/token/accessors?list=true")["keys"]
    result = Workflow(text, forge, tmp_path).run(SHELLS["dash"], {"PASSWORD": "new"}, importer.url)
    assert result.returncode == 0, result
    assert importer.client.read("auth/token/accessors?list=true")["keys"] == tokens
    assert importer.secret("shop/forced") == {"PASSWORD": "new"}


def test_a_workflow_trusts_a_certificate_that_the_runner_does_not_know(servers, forge, tmp_path):
    certificate, key, port = tmp_path / "server.pem", tmp_path / "server.key", free_port()
    request = ["openssl", "req", "-x509", "-newkey", "ed25519", "-noenc", "-days", "2", "-subj", "/CN=vault"]
    subprocess.run(
        [*request, "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", certificate], check=True
    )
    listener = f"""listener "tcp" {{
  address = "127.0.0.1:{port}"
  tls_cert_file = "{certificate}"
  tls_key_file = "{key}"
}}"""
    importer, address = Importer(servers.start(extra=listener)), f"https://127.0.0.1:{port}"
    importer.client.write("sys/mounts/secret", type="kv", options={"version": "2"})
    allow(forge, importer.client, address)

    text = importer.output(
        "migrate", "forge", "secret/shop/config", "PASSWORD", VAULT_ADDR=address, VAULT_CACERT=certificate
    )
    result = Workflow(text, forge, tmp_path).run(SHELLS["dash"], {"PASSWORD": SECRET}, address)
    assert result.returncode == 0, result
    assert importer.secret("shop/config") == {"PASSWORD": SECRET}
