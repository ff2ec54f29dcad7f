"""Imports the archives of password managers. Python's zip module writes them."""

import io
import json
import zipfile

import pytest

from .importer import SECRET

BANK = {"password": SECRET, "ca.pem": "PEM", "name": "My Bank"}


class Unseekable(io.RawIOBase):
    """Makes the zip module write sizes behind the content, as programs do that stream an archive."""

    def __init__(self):
        self.content = b""

    def writable(self):
        return True

    def write(self, data):
        self.content += bytes(data)
        return len(data)


def archive(path, files):
    stream = Unseekable()
    with zipfile.ZipFile(stream, "w", zipfile.ZIP_DEFLATED) as file:
        for name, content in files.items():
            file.writestr(name, content)
    path.write_bytes(stream.content)
    return path


@pytest.fixture
def one_password(tmp_path):
    """An export with two items of the same name."""
    details = {
        "loginFields": [{"designation": "password", "value": SECRET}],
        "documentAttributes": {"fileName": "ca.pem", "documentId": "d"},
    }
    item = {"details": details, "overview": {"title": "My Bank"}}
    data = json.dumps({"accounts": [{"vaults": [{"attrs": {"name": "Ops"}, "items": [item, item]}]}]})
    return archive(tmp_path / "team.1pux", {"export.attributes": "{}", "export.data": data, "files/d___ca.pem": "PEM"})


def test_items_of_1password_keep_their_documents_and_get_unique_names(importer, one_password):
    importer.import_file("secret/one", one_password)
    assert importer.secret("one/Ops/My-Bank") == BANK
    assert importer.secret("one/Ops/My-Bank-2") is not None


def test_nothing_is_written_twice(importer, one_password):
    importer.import_file("secret/again", one_password)
    assert importer.import_file("secret/again", one_password).count("Unchanged: ") == 2
    assert importer.secret("again/Ops/My-Bank") == BANK


def test_items_of_bitwarden_keep_their_attachments(importer, tmp_path):
    item = {"id": "i", "name": "x", "login": {"password": SECRET}}
    data = json.dumps({"encrypted": False, "folders": [], "items": [item]})
    importer.import_file(
        "secret/two", archive(tmp_path / "team.zip", {"data.json": data, "attachments/i/photo": b"\xff"})
    )
    assert importer.secret("two/x") == {"password": SECRET, "photo.base64": "/w=="}


def test_a_zip_bomb_is_refused(importer, tmp_path):
    bomb = archive(tmp_path / "bomb.zip", {"data.json": b" " * (300 << 20)})
    result = importer.run("migrate", "file", "secret/bomb", bomb)
    assert result.returncode == 1
    assert "more than is allowed" in result.stderr
