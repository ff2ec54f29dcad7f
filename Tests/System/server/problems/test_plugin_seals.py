"""The network stays open to plugins, so a seal should not use an identity that any process of the machine can get."""

import contextlib
import json
import re

from harness.http_mock import MockHandler, MockServer
from harness.kms import ACCESS_KEY, KMS, SECRET_KEY
from harness.waiting import eventually

from .site import run


class InstanceMetadata(MockHandler):
    def do_PUT(self):
        self.reply(200, "session")

    def do_GET(self):
        keys = {"AccessKeyId": ACCESS_KEY, "SecretAccessKey": SECRET_KEY, "Token": "t"}
        credentials = json.dumps(keys | {"Code": "Success", "Expiration": "2099-01-01T00:00:00Z"})
        self.reply(200, credentials if self.path.endswith("/role") else "role")


def test_doctor_warns_of_a_seal_with_the_machines_identity(servers, tmp_path):
    with contextlib.closing(KMS()) as kms, MockServer(InstanceMetadata) as metadata:
        variables = {"AWS_EC2_METADATA_SERVICE_ENDPOINT": metadata.url, "AWS_EC2_METADATA_DISABLED": "false"}
        variables |= {"HOME": str(tmp_path), "AWS_ACCESS_KEY_ID": "", "AWS_SECRET_ACCESS_KEY": ""}
        without_keys = re.sub(r"  (access|secret)_key.*\n", "", kms.stanza)
        plugins = f'plugin_directory = "{tmp_path}"'
        harmless = [
            servers.start(seal=kms.stanza, extra=plugins, environment=variables),
            servers.start(seal=without_keys, environment=variables),
        ]
        exposed = servers.start(seal=without_keys, extra=plugins, environment=variables)

        def warns(server):
            return "cloud identity" in run(server, server.root, "doctor").stdout

        eventually(lambda: warns(exposed), "doctor warns")
        assert not any(map(warns, harmless))
