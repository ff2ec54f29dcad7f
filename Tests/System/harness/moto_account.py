"""An AWS account in moto, an emulation that checks signatures and policies."""

import hashlib
import hmac
import json
import shutil
import subprocess
import tempfile
import time
import urllib.error
import urllib.parse
import urllib.request
from xml.etree import ElementTree

from harness.network import require_isolation
from harness.ports import free_port
from harness.paths import cache
from harness.programs import find
from harness.waiting import HANG_LIMIT, eventually

ARN = "arn:aws:iam::123456789012"
VERSIONS = {"iam": "2010-05-08", "sts": "2011-06-15"}


class Refused(Exception):
    """With the code of AWS's error."""


def allowing(*actions):
    return json.dumps(
        {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": list(actions), "Resource": "*"}]}
    )


def texts(answer, name):
    return [element.text for element in answer.iterfind(".//{*}" + name)]


class MotoAccount:
    """The users `admin` and `engine` may do everything, and `backup` has no access key. The policy `read` allows
    `ListUsers`. Keys are objects with the fields that the AWS engine returns. It needs a private network."""

    def __init__(self):
        program = find("moto_server", first=cache() / "programs/servers/bin")
        require_isolation()
        self.folder = tempfile.mkdtemp(prefix="coffer-moto-")
        self.host = f"127.0.0.1:{free_port()}"
        self.url = "http://" + self.host
        self.opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        # Without the variables and files of this machine, moto finds no real credentials.
        self.process = subprocess.Popen(
            [program, "-H", "127.0.0.1", "-p", self.host.split(":")[1]],
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
            env={"PATH": "/usr/bin:/bin", "HOME": self.folder, "AWS_EC2_METADATA_DISABLED": "true"},
        )
        try:
            self.prepare()
        except BaseException:
            self.remove()
            raise

    def prepare(self):
        self.admin = {"access_key": "AKIAUNCHECKED", "secret_key": "unchecked"}

        def creates_user():
            assert self.process.poll() is None, f"moto ended with {self.process.returncode}"
            return self.call("CreateUser", UserName="backup") is not None

        eventually(creates_user, "moto serves", every=0.1, tolerate=urllib.error.URLError)
        self.call("CreatePolicy", PolicyName="read", PolicyDocument=allowing("iam:ListUsers"))
        self.admin, self.engine_key = self.administrator("admin"), self.administrator("engine")
        # From now on, moto checks each request.
        self.opener.open(
            urllib.request.Request(self.url + "/moto-api/reset-auth", b"0", {"Content-Type": "text/plain"}),
            timeout=HANG_LIMIT,
        ).close()

    def administrator(self, name):
        self.call("CreateUser", UserName=name)
        self.call("PutUserPolicy", UserName=name, PolicyName="all", PolicyDocument=allowing("*"))
        answer = self.call("CreateAccessKey", UserName=name)
        return {"access_key": texts(answer, "AccessKeyId")[0], "secret_key": texts(answer, "SecretAccessKey")[0]}

    def call(self, action, key=None, service="iam", **parameters):
        """The XML of the response to a request with Signature Version 4, by default of `admin`."""
        key = key or self.admin
        body = urllib.parse.urlencode({"Action": action, "Version": VERSIONS[service], **parameters}).encode()
        now = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
        headers = {"content-type": "application/x-www-form-urlencoded", "host": self.host, "x-amz-date": now}
        if key.get("session_token"):
            headers["x-amz-security-token"] = key["session_token"]
        names, scope = ";".join(headers), f"{now[:8]}/us-east-1/{service}/aws4_request"
        canonical = "\n".join(
            [
                "POST",
                "/",
                "",
                *(f"{name}:{value}" for name, value in headers.items()),
                "",
                names,
                hashlib.sha256(body).hexdigest(),
            ]
        )
        signature = ("AWS4" + key["secret_key"]).encode()
        for part in (
            *scope.split("/"),
            f"AWS4-HMAC-SHA256\n{now}\n{scope}\n{hashlib.sha256(canonical.encode()).hexdigest()}",
        ):
            signature = hmac.digest(signature, part.encode(), "sha256")
        headers["authorization"] = (
            f"AWS4-HMAC-SHA256 Credential={key['access_key']}/{scope}, SignedHeaders={names}, Signature={signature.hex()}"
        )
        try:
            with self.opener.open(urllib.request.Request(self.url + "/", body, headers), timeout=HANG_LIMIT) as answer:
                return ElementTree.fromstring(answer.read())
        except urllib.error.HTTPError as error:
            if error.code >= 500:
                raise RuntimeError(f"moto fails at {action}") from error
            raise Refused(texts(ElementTree.fromstring(error.read()), "Code")[0]) from None

    def identity(self, key):
        """The ARN of the key's owner. None if the account does not know the key."""
        try:
            return texts(self.call("GetCallerIdentity", key, "sts"), "Arn")[0]
        except Refused as refused:
            if refused.args != ("InvalidClientTokenId",):
                raise
            return None

    def keys(self, user):
        return texts(self.call("ListAccessKeys", UserName=user), "AccessKeyId")

    def users(self):
        """The users that were created on demand: the access key of each, or its name while it has none."""
        found = set()
        for name in set(texts(self.call("ListUsers"), "UserName")) - {"admin", "engine", "backup"}:
            try:
                found.add((self.keys(name) or [name])[0])
            except Refused as refused:
                # The user was deleted in the meantime.
                if refused.args != ("NoSuchEntity",):
                    raise
        return found

    def remove(self):
        self.process.kill()
        self.process.wait()
        shutil.rmtree(self.folder, ignore_errors=True)
