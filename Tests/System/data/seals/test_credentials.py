"""How seals get their credentials, and log in to their systems."""

import contextlib
from pathlib import Path

import pytest

from harness.client import Client
from harness.programs import compile_library
from harness.waiting import HANG_LIMIT, eventually

from .key_systems import AWS, HSM, SOFTHSM, SYSTEMS

pytestmark = pytest.mark.independent

# Vault 2.0.1 resolves references in these settings, and in `tls_client_key` and `session_token`. It has no `pkcs11`.
REFERENCES = {
    "transit": ["token"],
    "awskms": ["access_key", "secret_key"],
    "gcpckms": ["credentials"],
    "azurekeyvault": ["tenant_id", "client_id", "client_secret"],
    "pkcs11": ["pin"],
}


def is_usable(server):
    return [each["usable"] for each in Client(server, server.root).write("sys/verify-seal")["seals"]]


@pytest.mark.parametrize(
    ("seal", "scheme"),
    [
        pytest.param(seal, scheme, marks=[] if scheme == "file" else [pytest.mark.long])
        for seal in REFERENCES
        for scheme in ("file", "env", "string")
    ],
)
def test_credentials_can_be_references(servers, tmp_path, seal, scheme):
    system = SYSTEMS[seal](servers, tmp_path)
    for name in REFERENCES[seal]:
        value = system.environment["SEAL_" + name] = system.settings[name]
        forms = {
            "file": system.secret_file(name, value + "\n"),
            "env": "env://SEAL_" + name,
            "string": "string://" + value,
        }
        system.settings[name] = forms[scheme]
    server = servers.start(seal=system.stanza(), environment=system.environment)
    assert is_usable(server) == [True]
    if scheme == "file" and seal != "pkcs11":
        (tmp_path / REFERENCES[seal][0]).unlink()
        assert is_usable(server) == [False]


@pytest.mark.parametrize(
    ("seal", "setting", "reference", "error"),
    [
        ("awskms", "session_token", "env://UNSET", "UNSET is not set"),
        ("transit", "tls_client_key", "file:///missing", "cannot read the file /missing"),
    ],
)
def test_a_reference_without_a_value_stops_the_start(servers, tmp_path, seal, setting, reference, error):
    system = SYSTEMS[seal](servers, tmp_path)
    server = servers.prepare(seal=system.stanza(**{setting: reference}), environment=system.environment)
    server.start(wait=False)
    assert server.process.wait(HANG_LIMIT) != 0
    assert error in server.log_tail()


def test_the_log_has_the_status_of_a_credential_process(servers, tmp_path):
    system = AWS(servers, tmp_path)
    (tmp_path / "profiles").write_text("[default]\ncredential_process = echo hidden >&2; exit 42\n")
    seal = system.stanza(access_key="", secret_key="", shared_creds_filename=f"{tmp_path}/profiles")
    server = servers.prepare(seal=seal, environment=system.environment)
    server.start(wait=False)
    eventually(lambda: "has failed" in server.log_tail(100), "the program has run")
    assert "ended with status 42" in server.log_tail(100)
    assert "hidden" not in server.log_tail(100)


def strict_hsm(folder, writes_nonce=True):
    flags = [f'-DLIBRARY="{SOFTHSM}"', f"-DWRITES_NONCE={int(writes_nonce)}"]
    return compile_library(Path(__file__).with_name("strict_hsm.c"), folder / "strict.so", *flags)


def test_the_server_does_not_end_in_the_middle_of_a_call_of_an_hsm(servers, tmp_path):
    system = HSM(servers, tmp_path)
    server = servers.start(seal=system.stanza(lib=str(strict_hsm(tmp_path))), environment=system.environment)
    slow = Path(server.folder, "slow")
    slow.touch()
    with contextlib.closing(server.connection()) as connection:
        connection.open()
        request = f"POST /v1/sys/verify-seal HTTP/1.1\r\nHost: coffer\r\nX-Vault-Token: {server.root}\r\n\r\n"
        connection.socket.sendall(request.encode())
        eventually(lambda: not slow.exists(), "the library is called")
        assert server.stop() == 0
    assert not Path(server.folder, "busy").exists()


@pytest.mark.parametrize("writes_nonce", [True, False])
def test_an_hsm_may_choose_the_nonce_and_lack_read_only_sessions(servers, tmp_path, writes_nonce):
    system, library = HSM(servers, tmp_path), strict_hsm(tmp_path, writes_nonce)
    seal = system.stanza(lib=str(library), mechanism="CKM_AES_GCM")
    server = servers.prepare(seal=seal, environment=system.environment)
    if not writes_nonce:
        with pytest.raises(AssertionError, match="cannot use the key with this mechanism"):
            server.start()
        return
    server.start()
    server.stop()
    server.seal = system.stanza(lib=str(library), generate_key="false")
    server.configure()
    server.start()
    assert is_usable(server) == [True]
