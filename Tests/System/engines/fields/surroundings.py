"""What subjects refer to: keys, and other systems on loopback. Their values stand in the subjects as `{{name}}`."""

import contextlib
import json
import subprocess
import tempfile
from pathlib import Path

from harness import network
from harness.databases import PostgreSQL
from harness.directory import Directory
from harness.issuer import Issuer
from harness.server_certificate import ServerCertificate


@contextlib.contextmanager
def surroundings():
    """Gives the values by name. Empty settings make servers use default addresses, so this needs a private network."""
    network.require_isolation()
    with contextlib.ExitStack() as stack:
        folder = stack.enter_context(tempfile.TemporaryDirectory())
        files = ServerCertificate(folder, ["127.0.0.1"])
        mock = stack.enter_context(contextlib.closing(Issuer(folder)))
        mock.documents["/github/orgs/shop"] = b'{"id": 7, "login": "shop"}'
        directory = Directory()
        stack.callback(directory.remove)
        database = PostgreSQL()
        stack.callback(database.remove)
        database.query("CREATE ROLE app LOGIN")
        public_key = ["openssl", "pkey", "-in", files.key, "-pubout"]
        google_key = {
            "type": "service_account",
            "client_email": "server@shop.iam.gserviceaccount.com",
            "client_id": "1",
            "private_key": Path(mock.file).read_text(),
            "private_key_id": "2",
            "project_id": "shop",
        }
        yield {
            "certificate": Path(files.certificate).read_text(),
            "directory": directory.url,
            "google_key": json.dumps(google_key),
            "key": Path(files.key).read_text(),
            "mock": mock.url,
            "postgresql": database.configuration()["connection_url"],
            "public_key": subprocess.run(public_key, check=True, capture_output=True, text=True).stdout,
        }
