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


def bitwarden_json(path, *items):
    path.write_text(json.dumps({"encrypted": False, "items": items}))
    return path


def one_password_archive(path, *items):
    data = {"accounts": [{"vaults": [{"attrs": {"name": "Lab"}, "items": items}]}]}
    return archive(path, {"export.data": json.dumps(data)})


@pytest.mark.parametrize(
    ("key", "text"),
    [
        ("custom", f"name,fields,login_password\ndb,password: other,{SECRET}\n"),
        ("form", f"title,login_password,password\ndb,other,{SECRET}\n"),
    ],
)
def test_the_password_of_the_login_keeps_its_name_in_a_table(importer, tmp_path, key, text):
    (tmp_path / "a.csv").write_text(text)
    assert "password, which became password-2" in importer.import_file(f"secret/{key}", tmp_path / "a.csv")
    assert importer.secret(f"{key}/db") == {"password": SECRET, "password-2": "other"}


def test_the_designated_fields_of_1password_keep_their_names(importer, tmp_path):
    form = [{"name": name, "value": "other"} for name in ("password", "totp", "url")]
    details = {
        "loginFields": [*form, {"name": "pw", "designation": "password", "value": SECRET}],
        "sections": [{"fields": [{"value": {"totp": "seed"}}]}],
    }
    item = {"overview": {"title": "db", "url": "https://db"}, "details": details}
    importer.import_file("secret/designated", one_password_archive(tmp_path / "a.1pux", item))
    numbered = dict.fromkeys(("password-2", "totp-2", "url-2"), "other")
    assert importer.secret("designated/Lab/db") == {"password": SECRET, "totp": "seed", "url": "https://db", **numbered}


def test_the_live_item_gets_the_plain_path(importer, tmp_path):
    def login(password, **more):
        return {"type": 1, "name": "db", "login": {"password": password}, **more}

    def item(password, **more):
        return {"overview": {"title": "db"}, "details": {"password": password}, **more}

    day = "2026-01-01T00:00:00Z"
    (tmp_path / "a.csv").write_text(f"Title,Password,Archived\ndb,old,TRUE\ndb,{SECRET},false\n")
    (tmp_path / "b.csv").write_text(f"name,login_password,archivedDate\ndb,old,{day}\ndb,{SECRET},\n")
    bitwarden_json(tmp_path / "c.json", login("gone", deletedDate=day), login("old", archivedDate=day), login(SECRET))
    one_password_archive(tmp_path / "d.1pux", item("gone", trashed=True), item("old", state="archived"), item(SECRET))
    for file, folder in {"a.csv": "", "b.csv": "", "c.json": "", "d.1pux": "/Lab"}.items():
        report = importer.import_file(f"secret/live/{file}", tmp_path / file)
        key = f"live/{file}{folder}/db"
        assert [importer.secret(key + end)["password"] for end in ("", "-2")] == [SECRET, "old"]
        assert f"{key}-2 is archived" in report and f"{key}-2 has a number" in report


def test_names_from_a_file_do_not_drive_the_terminal(importer, tmp_path):
    name = "a\x1b[2J\u202e"
    (tmp_path / "a.csv").write_text(f'collections,name,password,{name}\n"x,{name}",db,p,v\n')
    report = importer.import_file("-dry-run", "secret/odd", tmp_path / "a.csv")
    assert report.count("a\\x1b[2J\\u202e") == 2
    (tmp_path / "a.json").write_text(json.dumps({name: 1}))
    assert "a\\x1b[2J\\u202e" in importer.run("migrate", "file", "-each", "secret/odd", tmp_path / "a.json").stderr


def test_an_export_of_bitwarden_secrets_manager_is_named(importer, tmp_path):
    export = {"projects": [], "secrets": [{"id": "1", "key": "DB", "value": SECRET, "note": "", "projectIds": []}]}
    (tmp_path / "a.json").write_text(json.dumps(export))
    result = importer.run("migrate", "file", "secret/manager", tmp_path / "a.json")
    assert result.returncode == 1 and "Bitwarden Secrets Manager" in result.stderr
    assert importer.secret("manager") is None
