"""Unusual files that OpenSSL writes: the engine uses them, or says what is wrong."""

import subprocess

import pytest

from ..api import API

EXPLICIT = "openssl ecparam -genkey -noout -name prime256v1 -param_enc explicit"
COMPRESSED = "openssl ecparam -genkey -name prime256v1 | openssl ec -conv_form compressed"


@pytest.fixture(scope="module")
def api(module_servers):
    api = API(module_servers.start(dev=True))
    for mount in ("pki", "other"):
        api.write(f"sys/mounts/{mount}", type="pki")
    api.write("pki/root/generate/internal", common_name="Shop Root", key_type="ec")
    api.write("pki/roles/web", allow_any_name=True, key_type="any", ttl="1h")
    return api


def output(command, folder):
    return subprocess.run(command, shell=True, cwd=folder, check=True, capture_output=True, text=True).stdout


@pytest.mark.parametrize(
    ("key", "cause"), [(EXPLICIT, "explicit curve"), (COMPRESSED, "compressed point")], ids=["explicit", "compressed"]
)
def test_keys_that_clients_cannot_use_are_refused(api, tmp_path, key, cause):
    request = output(f"{key} > key && openssl req -new -key key -subj /CN=a", tmp_path)
    root = output("openssl req -x509 -key key -subj /CN=a", tmp_path)
    attempts = [
        (path, {"csr": request, "ttl": "1h"}) for path in ("sign/web", "sign-verbatim", "root/sign-intermediate")
    ]
    attempts += [("config/ca", {"pem_bundle": root}), ("keys/import", {"pem_bundle": (tmp_path / "key").read_text()})]
    for path, fields in attempts:
        assert cause in api.ask("POST", f"pki/{path}", fields, expected=(400,)).json["errors"][0]


@pytest.mark.parametrize("curve", ["P-224", "P-384", "P-521"])
def test_all_named_curves_are_signed(api, tmp_path, curve):
    request = output(
        f"openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:{curve} -nodes -keyout key -subj /CN=a", tmp_path
    )
    signed = api.write("pki/sign/web", csr=request)
    (tmp_path / "leaf").write_text(signed["certificate"])
    (tmp_path / "root").write_text(signed["issuing_ca"])
    assert output("openssl verify -CAfile root leaf", tmp_path) == "leaf: OK\n"


def test_a_chain_in_pkcs7_completes_an_intermediate(api, tmp_path):
    request = api.write("other/intermediate/generate/internal", common_name="Shop Issuing", key_type="ec")["csr"]
    chain = api.write("pki/root/sign-intermediate", csr=request, ttl="10h")["ca_chain"]
    (tmp_path / "chain").write_text("\n".join(reversed(chain)) + "\n")
    api.write("other/intermediate/set-signed", certificate=output("openssl crl2pkcs7 -nocrl -certfile chain", tmp_path))
    assert [text.strip() for text in api.read("other/issuer/default")["ca_chain"]] == chain
