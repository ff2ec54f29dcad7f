"""Imports files with settings, plain ones and those that the real SOPS has encrypted."""

import json
import subprocess

import pytest

from harness.programs import find

from .importer import SECRET

FILES = {
    "a.yaml": (
        f"db:\n  password: {SECRET}\n  port: 5432\nlist: [a, 1.5, true]\n",
        {"db": {"password": SECRET, "port": 5432}, "list": ["a", 1.5, True]},
    ),
    "a.json": (json.dumps({"password": SECRET, "text": "two\nlines"}), {"password": SECRET, "text": "two\nlines"}),
    # As from `sops exec-env`: quotes and `#` belong to the value.
    "a.env": (
        f'PASSWORD={SECRET} #5\n# A comment\nB=a=b\nC=two\\nlines\nD="\nE="x"\n',
        {"PASSWORD": f"{SECRET} #5", "B": "a=b", "C": "two\nlines", "D": '"', "E": '"x"'},
    ),
}


def run(program, *words):
    return subprocess.check_output([find(program), *words], text=True)


def new_key(path):
    run("age-keygen", "-o", path)
    return path


@pytest.fixture
def key(tmp_path):
    return new_key(tmp_path / "age.txt")


def encrypted(name, key):
    """The path of one of the files, encrypted for this key."""
    plain, file = key.with_name(name), key.with_name(f"encrypted-{name}")
    plain.write_text(FILES[name][0])
    file.write_text(run("sops", "--encrypt", "--age", run("age-keygen", "-y", key).strip(), plain))
    assert SECRET not in file.read_text()
    return file


def test_variables_from_standard_input_become_a_secret(importer):
    importer.import_file("-type=env", "secret/web", "-", input='A=1\nB="two words"\n')
    assert importer.secret("web") == {"A": "1", "B": "two words"}


@pytest.mark.parametrize("name", FILES)
def test_a_file_of_sops_is_decrypted(importer, key, name):
    importer.import_file(f"secret/{name}", encrypted(name, key), SOPS_AGE_KEY_FILE=key)
    assert importer.secret(name) == FILES[name][1]


def test_sops_decrypts_standard_input(importer, key):
    text = encrypted("a.yaml", key).read_text()
    importer.import_file("-type=yaml", "secret/piped", "-", input=text, SOPS_AGE_KEY_FILE=key)
    assert importer.secret("piped") == FILES["a.yaml"][1]


def test_another_key_imports_nothing(importer, key):
    other = new_key(key.with_name("other.txt"))
    result = importer.run("migrate", "file", "secret/other", encrypted("a.yaml", key), SOPS_AGE_KEY_FILE=other)
    assert result.returncode == 1
    assert "refused to decrypt" in result.stderr
    assert importer.secret("other") is None


def test_all_secrets_of_an_encrypted_manifest_are_decrypted(importer, key):
    file = key.with_name("secrets.yaml")
    manifest = "apiVersion: v1\nkind: Secret\nmetadata: {name: %s, namespace: shop}\nstringData: {password: %s}\n"
    file.write_text("---\n".join(manifest % (name, SECRET) for name in ("db", "mail")))
    recipient = run("age-keygen", "-y", key).strip()
    run("sops", "--encrypt", "--in-place", "--age", recipient, "--encrypted-regex", "^(data|stringData)$", file)
    assert SECRET not in file.read_text()
    result = importer.run("migrate", "kubernetes", f"-to={key.parent}/out", "secret/flux", file, SOPS_AGE_KEY_FILE=key)
    assert result.returncode == 0, result
    assert importer.secret("flux/shop/db") == importer.secret("flux/shop/mail") == {"password": SECRET}
