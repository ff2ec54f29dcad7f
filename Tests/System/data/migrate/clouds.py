"""One mock that stands for EC2 and for the public keys of Google."""

import base64
import json
import os
import subprocess
import time
import urllib.parse

from harness.http_mock import MockHandler, MockServer

ACCOUNT = "web@shop.iam.gserviceaccount.com"


def encoded(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


class Google:
    """Signs tokens for machines."""

    def __init__(self, folder):
        self.key = os.path.join(folder, "google.key")
        self.run("genpkey", "-algorithm", "RSA", "-pkeyopt", "rsa_keygen_bits:2048", "-out", self.key)
        modulus = self.run("rsa", "-in", self.key, "-noout", "-modulus").decode().strip().split("=")[1]
        self.keys = {
            "keys": [{"kty": "RSA", "alg": "RS256", "kid": "k", "e": "AQAB", "n": encoded(bytes.fromhex(modulus))}]
        }

    @staticmethod
    def run(*arguments, data=None):
        return subprocess.run(["openssl", *arguments], input=data, capture_output=True, check=True).stdout

    def token(self, role, zone):
        machine = {"instance_id": "1", "instance_name": "vm-1", "project_id": "shop", "project_number": 7, "zone": zone}
        now = int(time.time())
        claims = {
            "iss": "https://accounts.google.com",
            "aud": f"http://vault/{role}",
            "sub": "107",
            "iat": now,
            "exp": now + 3600,
            "email": ACCOUNT,
            "email_verified": True,
            "google": {"compute_engine": machine},
        }
        return self.sign(claims)

    def sign(self, claims):
        text = ".".join(encoded(json.dumps(part).encode()) for part in ({"alg": "RS256", "kid": "k"}, claims))
        return text + "." + encoded(self.run("dgst", "-sha256", "-sign", self.key, data=text.encode()))


class Clouds:
    def __init__(self, google, tag):
        class Handler(MockHandler):
            def do_GET(self):
                self.reply(200, json.dumps(google.keys))

            def do_POST(self):
                form = urllib.parse.parse_qs(self.read_body().decode())
                self.reply(
                    200,
                    "<DescribeInstancesResponse><reservationSet><item><ownerId>123456789012</ownerId><instancesSet><item>"
                    f"<instanceId>{form['InstanceId.1'][0]}</instanceId><imageId>ami-1</imageId>"
                    f"<instanceState><name>running</name></instanceState><vpcId>vpc-1</vpcId><tagSet><item><key>VaultRole</key>"
                    f"<value>{tag}</value></item></tagSet></item></instancesSet></item></reservationSet></DescribeInstancesResponse>",
                )

        self.server = MockServer(Handler)
        self.address = self.server.url

    def close(self):
        self.server.server_close()
