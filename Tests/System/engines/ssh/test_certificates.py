"""ssh-keygen reads the engine's keys and certificates, and the engine reads its keys."""

import pytest

from .openssh import KEYS, Key, describe, fingerprint, keygen, write


@pytest.mark.parametrize(
    "authority", ["ecdsa-sha2-nistp256", "ecdsa-sha2-nistp384", "ecdsa-sha2-nistp521", "ssh-rsa", "ssh-ed25519"]
)
def test_ssh_keygen_reads_certificates_for_every_kind_of_key(api, keys, tmp_path, authority):
    api.write("ssh/config/ca", key_type=authority, key_bits=2048 if authority == "ssh-rsa" else 0)
    algorithm = "rsa-sha2-256" if authority == "ssh-rsa" else authority
    for key in keys.values():
        data = api.write(
            "ssh/sign/all",
            public_key=key.public,
            valid_principals="mona,root",
            key_id="an id",
            extensions={"permit-pty": "", "x@y": "z"},
            critical_options={"force-command": "/bin/true"},
        )
        said = describe(data["signed_key"], tmp_path)
        assert f"(using {algorithm})" in said["Signing CA"]
        assert said["Public key"].split()[-1] == fingerprint(key.public_path)
        assert said["Key ID"] == '"an id"'
        assert said["Principals"] == ["mona", "root"]
        assert int(said["Serial"]) == int(data["serial_number"], 16)
        assert said["Critical Options"] == ["force-command /bin/true"]
        assert said["Extensions"][0] == "permit-pty"
        assert said["Extensions"][1].startswith("x@y")


@pytest.mark.parametrize("kind", ["rsa", "ec", "ed25519"])
def test_ssh_keygen_reads_issued_keys(api, tmp_path, kind):
    api.write("ssh/config/ca", key_type="ssh-ed25519")
    data = api.write("ssh/issue/all", key_type=kind, valid_principals="mona")
    public = write(tmp_path / "issued.pub", keygen("-y", "-f", write(tmp_path / "issued", data["private_key"])))
    assert describe(data["signed_key"], tmp_path)["Public key"].split()[-1] == fingerprint(public)


IMPORTED = {
    "pem": [*KEYS["rsa"], "-m", "PEM"],
    "pkcs8": ["-t", "ecdsa", "-m", "PKCS8"],
    **{name: KEYS[name] for name in ("ed", "ec521", "rsa")},
}


def test_keys_of_ssh_keygen_become_the_authority(api, tmp_path):
    for name, options in IMPORTED.items():
        key = Key(tmp_path / name, *options)
        api.ask("POST", "ssh/config/ca", {"private_key": key.path.read_text(), "public_key": key.public}, [204])
        assert api.ask("GET", "ssh/public_key", token=None).body.decode() == key.public
        said = describe(api.write("ssh/sign/all", public_key=key.public, valid_principals="a")["signed_key"], tmp_path)
        assert said["Signing CA"].split()[1] == said["Public key"].split()[-1], name
        api.ask("DELETE", "ssh/config/ca")


def test_a_key_with_a_passphrase_is_refused(api, tmp_path):
    key = Key(tmp_path / "secret", *KEYS["ed"])
    keygen("-q", "-p", "-N", "a passphrase", "-f", key.path)
    answer = api.ask("POST", "ssh/config/ca", {"private_key": key.path.read_text(), "public_key": key.public}, [400])
    assert "passphrase" in answer.json["errors"][0]
    # The mount is still free for another authority.
    assert api.write("ssh/config/ca", key_type="ed25519")
