"""Machines that logged in to a Vault by `aws` and `gcp` log in to the new server with what they have.

`clouds.snap` is from a Vault with roles for machines, and `clouds.json` has their documents and nonces. One mock stands
for EC2 and for the public keys of Google.
"""

import base64
import http.server
import json
import os
import subprocess
import threading
import time
import urllib.parse

HERE = os.path.dirname(os.path.abspath(__file__))
ACCOUNT = "web@shop.iam.gserviceaccount.com"


def encoded(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


class Google:
    """Signs tokens for machines."""

    def __init__(self, folder):
        self.key = os.path.join(folder, "google.key")
        self.run("genpkey", "-algorithm", "RSA", "-pkeyopt", "rsa_keygen_bits:2048", "-out", self.key)
        modulus = self.run("rsa", "-in", self.key, "-noout", "-modulus").decode().strip().split("=")[1]
        self.keys = {"keys": [{"kty": "RSA", "alg": "RS256", "kid": "k", "e": "AQAB", "n": encoded(bytes.fromhex(modulus))}]}

    @staticmethod
    def run(*arguments, data=None):
        return subprocess.run(["openssl", *arguments], input=data, capture_output=True, check=True).stdout

    def token(self, role, zone):
        machine = {"instance_id": "1", "instance_name": "vm-1", "project_id": "shop", "project_number": 7, "zone": zone}
        now = int(time.time())
        claims = {"iss": "https://accounts.google.com", "aud": f"http://vault/{role}", "sub": "107", "iat": now, "exp": now + 3600,
                  "email": ACCOUNT, "email_verified": True, "google": {"compute_engine": machine}}
        return self.sign(claims)

    def sign(self, claims):
        text = ".".join(encoded(json.dumps(part).encode()) for part in ({"alg": "RS256", "kid": "k"}, claims))
        return text + "." + encoded(self.run("dgst", "-sha256", "-sign", self.key, data=text.encode()))


class Clouds:
    def __init__(self, google, tag):
        class Handler(http.server.BaseHTTPRequestHandler):
            def answer(self, text):
                self.send_response(200)
                self.send_header("Content-Length", str(len(text)))
                self.end_headers()
                self.wfile.write(text.encode())

            def do_GET(self):
                self.answer(json.dumps(google.keys))

            def do_POST(self):
                form = urllib.parse.parse_qs(self.rfile.read(int(self.headers["Content-Length"])).decode())
                self.answer(
                    "<DescribeInstancesResponse><reservationSet><item><ownerId>123456789012</ownerId><instancesSet><item>"
                    f"<instanceId>{form['InstanceId.1'][0]}</instanceId><imageId>ami-1</imageId>"
                    f"<instanceState><name>running</name></instanceState><vpcId>vpc-1</vpcId><tagSet><item><key>VaultRole</key>"
                    f"<value>{tag}</value></item></tagSet></item></instancesSet></item></reservationSet></DescribeInstancesResponse>")

            def log_message(self, *_):
                pass

        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.address = f"http://127.0.0.1:{self.server.server_address[1]}"
        threading.Thread(target=self.server.serve_forever, daemon=True).start()


def clouds(folder, server, facts, expect):
    """Asks the new server, which is unsealed."""
    google = Google(folder)
    mock = Clouds(google, facts["role_tag"])
    root = facts["root_token"]
    server.send("POST", "auth/aws/config/client", {"endpoint": mock.address}, root)
    server.send("POST", "auth/gcp/config", {"custom_endpoint": {"api": mock.address}}, root)

    def machine(name, role, nonce):
        return server.send("POST", "auth/aws/login", {"role": role, "nonce": nonce, **facts["documents"][name]})

    status, answer = machine("i-0web", "web", facts["nonces"]["i-0web"])
    expect("a machine of AWS logs in with its nonce", status == 200 and answer["auth"]["policies"] == ["default", "shop"], answer)
    _, old = server.send("GET", "identity/entity/id?list=true", token=root)
    expect("it keeps its entity", status == 200 and answer["auth"]["entity_id"] in old["data"]["keys"] and len(old["data"]["keys"]) == 3, old)
    status, answer = machine("i-0web", "web", "other")
    expect("another program does not", status == 400 and answer["errors"] == ["client nonce mismatch"], answer)
    status, answer = machine("i-0one", "web", "")
    expect("a machine that wanted one login has no other", status == 400 and answer["errors"] == ["reauthentication is disabled"], answer)
    status, answer = machine("i-0tag", "tagged", facts["nonces"]["i-0tag"])
    expect("the tag of a machine still counts", status == 200 and answer["auth"]["policies"] == ["default", "dev"], answer)
    for zone, wanted in (("europe-west3-a", 200), ("europe-west3-b", 400)):
        status, answer = server.send("POST", "auth/gcp/login", {"role": "plain", "jwt": google.token("plain", zone)})
        expect(f"a machine of Google Cloud in {zone}", status == wanted, answer)
    mock.server.shutdown()
