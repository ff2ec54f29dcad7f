"""What the fuzzer damages, and what the server may do with it.

Each target is a generator. It makes one input and yields it, so that it can be kept. Then it sends the input.
"""

import base64
import contextlib
import os
import re
import socket
import subprocess
import urllib.parse

from harness.issuer import Issuer, encoded
from harness.ports import free_port
from harness.program import Silence

from . import seeds
from .certificates import Certificates, damaged_pem
from .directory import ANSWERS, Directory

DEADLINE = 30.0
# Less than the server's own limit for headers, which would end a connection that hangs.
HTTP_DEADLINE = 8.0


def database_url(port):
    return "postgresql://{{username}}:{{password}}@127.0.0.1:" + str(port)


class Targets(contextlib.ExitStack):
    def __init__(self, program, database):
        super().__init__()
        self.program, self.database = program, database
        self.connection = self.enter_context(contextlib.closing(program.connection(timeout=DEADLINE)))
        self.limited = None
        self.closed_port = free_port()
        self.restore()
        self.prepare_ssh()
        self.prepare_transit()
        self.prepare_database()
        self.prepare_authority()
        self.prepare_issuer()
        self.prepare_directory()
        certificates = Certificates(self.exchange)
        self.requests = [
            self.http,
            self.http,
            self.body,
            self.policy,
            self.password,
            self.key_url,
            self.token,
            self.path,
            self.template,
            self.schedule,
            self.statement,
            self.certificate,
            self.ssh_key,
            self.json_web_token,
            self.issuer_document,
            self.ciphertext,
            self.signature,
            self.backup,
            self.imported,
            self.directory_response,
            certificates.certificate_login,
            certificates.authority_import,
        ]
        self.commands = [self.configuration, self.audit_log, self.offline, self.imported_file]

    def restore(self):
        for method, path, body in [
            ("POST", "/v1/sys/mounts/secret", {"type": "kv", "options": {"version": "2"}}),
            ("DELETE", "/v1/sys/mounts/fuzz", None),
            ("POST", "/v1/sys/mounts/totp", {"type": "totp"}),
            ("POST", "/v1/sys/mounts/database", {"type": "database"}),
            (
                "PUT",
                "/v1/sys/audit/file",
                {"type": "file", "options": {"file_path": os.path.join(self.program.folder, "audit.log")}},
            ),
        ]:
            self.connection.request(method, path, body)
        # Otherwise the audit log would fill the disk.
        open(os.path.join(self.program.folder, "audit.log"), "w").close()

    def prepare_ssh(self):
        """Keys of every kind, of the server's own making."""

        def data(path, body):
            return (self.connection.request("POST", "/v1/" + path, body).json or {}).get("data") or {}

        self.connection.request("POST", "/v1/sys/mounts/ssh", {"type": "ssh"})
        data(
            "ssh/roles/fuzz",
            {"key_type": "ca", "allow_user_certificates": True, "allowed_users": "*", "default_user": "a"},
        )
        self.public_keys, self.private_keys = [], []
        for kind, bits in [("rsa", 2048), ("ec", 256), ("ec", 521), ("ed25519", 0)]:
            self.connection.request("DELETE", "/v1/ssh/config/ca")
            self.public_keys.append(data("ssh/config/ca", {"key_type": kind, "key_bits": bits})["public_key"].encode())
            issued = data("ssh/issue/fuzz", {"key_type": kind, "key_bits": bits})
            self.public_keys.append(issued["signed_key"].encode())
            self.private_keys.append(issued["private_key"].encode())
        self.connection.request("POST", "/v1/sys/mounts/ssh-import", {"type": "ssh"})

    def prepare_database(self):
        """A database for statements, with a user who may not do much."""
        self.database.query("CREATE ROLE maker LOGIN CREATEROLE PASSWORD 'maker'")
        answer = self.connection.request(
            "POST",
            "/v1/database/config/real",
            {
                "plugin_name": "postgresql-database-plugin",
                "allowed_roles": "*",
                "username": "maker",
                "password": "maker",
                "connection_url": database_url(self.database.port) + "/postgres?sslmode=disable",
            },
        )
        assert answer.status == 204, f"the database is not taken: {answer}"

    def prepare_authority(self):
        certificate, key = (os.path.join(self.program.folder, name) for name in ("authority.pem", "authority.key"))
        subprocess.run(
            [
                "openssl",
                "req",
                "-x509",
                "-newkey",
                "ec",
                "-pkeyopt",
                "ec_paramgen_curve:P-256",
                "-nodes",
                "-keyout",
                key,
                "-out",
                certificate,
                "-subj",
                "/CN=Trial CA",
            ],
            check=True,
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
        )
        with open(certificate, "rb") as file, open(key, "rb") as key_file:
            self.authority = {"ca_cert": file.read(), "ca_private_key": key_file.read()}

    def prepare_issuer(self):
        self.issuer = self.enter_context(contextlib.closing(Issuer(self.program.folder)))
        self.signed_token = self.issuer.token(aud="fuzz", sub="a", groups=["b", "c"], nested={"d": [1, "e", None]})
        with open(self.issuer.file, "rb") as file:
            public = subprocess.run(
                ["openssl", "rsa", "-pubout"], stdin=file, check=True, capture_output=True, text=True
            ).stdout
        role = {
            "role_type": "jwt",
            "user_claim": "sub",
            "bound_audiences": "fuzz",
            "groups_claim": "groups",
            "claim_mappings": {"/nested/d/1": "e"},
        }
        for mount, config in (
            ("keys", {"jwt_validation_pubkeys": public}),
            ("issuer", {"oidc_discovery_url": self.issuer.url}),
        ):
            self.connection.request("POST", "/v1/sys/auth/" + mount, {"type": "jwt"})
            self.connection.request("POST", f"/v1/auth/{mount}/config", config)
            self.connection.request("POST", f"/v1/auth/{mount}/role/fuzz", role)
            answer = self.connection.request(
                "POST", f"/v1/auth/{mount}/login", {"role": "fuzz", "jwt": self.signed_token}
            )
            assert answer.status == 200, f"a good token is refused: {answer}"

    def prepare_directory(self):
        self.directory = self.enter_context(Directory())
        self.callback(self.directory.shutdown)
        self.connection.request("POST", "/v1/sys/auth/ldap", {"type": "ldap"})
        answer = self.connection.request(
            "POST",
            "/v1/auth/ldap/config",
            {
                "url": self.directory.url,
                "binddn": "cn=reader",
                "bindpass": "pw",
                "userdn": "ou=people,dc=example",
                "userattr": "uid",
                "groupdn": "ou=groups",
                "request_timeout": 2,
                "connection_timeout": 2,
            },
        )
        assert answer.status == 204, f"the directory is not taken: {answer}"
        self.directory.damage = None, None
        assert self.log_in("ann") == 200, "the directory lets nobody in"

    def log_in(self, name):
        return self.connection.request("POST", f"/v1/auth/ldap/login/{name}", {"password": "pw"}, token=None).status

    def prepare_transit(self):
        """What keys of every kind make, and the keys themselves as they leave."""

        def call(path, body=None):
            answer = self.connection.request("POST" if body is not None else "GET", "/v1/transit/" + path, body)
            return (answer.json or {}).get("data") or {}

        self.connection.request(
            "POST", "/v1/sys/mounts/transit", {"type": "transit", "options": {"extended_key_types": "true"}}
        )
        # Imports are made by handing the keys on to this very server.
        call("keys/wrapping/import", {"type": "rsa-4096", "public_key": call("wrapping_key")["public_key"]})
        self.ciphertexts, self.proofs, self.backups, self.imports, self.public_parts = [], [], [], [], []
        for name, fields in seeds.TRANSIT_KEYS.items():
            call("keys/" + name, {"exportable": True, "allow_plaintext_backup": True, **fields})
            call(f"keys/{name}/rotate", {})
            context = {"context": seeds.TRANSIT_CONTEXT} if fields.get("derived") else {}
            if ciphertext := call("encrypt/" + name, {"plaintext": seeds.TRANSIT_INPUT, **context}).get("ciphertext"):
                self.ciphertexts.append((name, context, ciphertext.encode()))
            for kind in ("sign", "hmac", "cmac"):
                field = "signature" if kind == "sign" else kind
                if proof := call(f"{kind}/{name}", {"input": seeds.TRANSIT_INPUT, **context}).get(field):
                    self.proofs.append((name, context, field, proof.encode()))
            self.backups.append(base64.b64decode(call("backup/" + name)["backup"]))
            blob = base64.b64decode(call("byok-export/wrapping/" + name)["keys"]["1"])
            if public := call("export/public-key/" + name).get("keys"):
                self.public_parts.append(public["1"].encode())
            self.imports.append((name, fields, blob))

    # Targets

    def http(self, hostile):
        """Bytes on a connection of their own, in one piece or in several; the answer, if there is one, must be HTTP."""
        data = hostile.damaged(hostile.random.choice(seeds.MESSAGES))
        yield data
        with socket.create_connection(("127.0.0.1", self.program.port), timeout=HTTP_DEADLINE) as stream:
            pieces = [data]
            if hostile.random.random() < 0.3 and len(data) > 2:
                cut = hostile.random.randrange(1, len(data))
                pieces = [data[:cut], data[cut:]]
            answer = b""
            try:
                for piece in pieces:
                    stream.sendall(piece)
                stream.shutdown(socket.SHUT_WR)
                while piece := stream.recv(1 << 16):
                    answer += piece
            except TimeoutError:
                raise AssertionError("neither an answer nor an end in time") from None
            except ConnectionError:
                pass
            if answer and not answer.startswith((b"HTTP/1.", b"\x00\x00")):
                raise AssertionError(f"not an answer: {answer[:100]!r}")
            self.judge(answer[9:12], answer)

    def body(self, hostile):
        method, path, body = hostile.random.choice(seeds.BODIES)
        body = hostile.damaged(body)
        yield f"{method} {path} {body!r}".encode()
        headers = [("Content-Type", "application/merge-patch+json")] if method == "PATCH" else []
        self.send(method, path, body, headers)

    def policy(self, hostile):
        body = hostile.damaged(hostile.random.choice(seeds.POLICIES))
        yield body
        text = body.decode("latin-1" if hostile.random.random() < 0.3 else "utf-8", "replace")
        if self.send("PUT", "/v1/sys/policies/acl/fuzz", {"policy": text}) == 204:
            if self.limited is None:
                answer = self.connection.request(
                    "POST", "/v1/auth/token/create", {"policies": ["fuzz"], "no_default_policy": True}
                )
                self.limited = answer.json["auth"]["client_token"]
            self.send("POST", "/v1/secret/data/b/x1", {"data": {"a": 1}, "a": "b"}, token=self.limited)
            self.send("LIST", "/v1/secret/data", None, token=self.limited)

    def password(self, hostile):
        body = hostile.damaged(hostile.random.choice(seeds.RULES))
        yield body
        if self.send("PUT", "/v1/sys/policies/password/fuzz", {"policy": body.decode("utf-8", "replace")}) == 204:
            self.send("GET", "/v1/sys/policies/password/fuzz/generate", None)

    def key_url(self, hostile):
        url = hostile.damaged(hostile.random.choice(seeds.KEY_URLS))
        yield url
        if self.send("PUT", "/v1/totp/keys/fuzz", {"url": url.decode("utf-8", "replace")}) == 204:
            self.send("GET", "/v1/totp/code/fuzz", None)
            self.send("PUT", "/v1/totp/code/fuzz", {"code": url[-6:].decode("latin-1")})

    def template(self, hostile):
        body = hostile.damaged(hostile.random.choice(seeds.TEMPLATES))
        yield body
        self.send(
            "POST",
            "/v1/database/config/fuzz",
            {
                "plugin_name": "postgresql-database-plugin",
                "verify_connection": False,
                "allowed_roles": "*",
                "username": "a",
                "password": "b",
                "connection_url": database_url(self.closed_port) + "/a",
                "username_template": body.decode("utf-8", "replace"),
            },
        )

    def statement(self, hostile):
        """Whatever the database says to them, there is an answer; what was made is taken back."""
        text = hostile.damaged(hostile.random.choice(seeds.STATEMENTS))
        yield text
        body = {
            "db_name": "real",
            "creation_statements": text.decode("utf-8", "replace"),
            "default_ttl": "1h",
            "revocation_statements": ['DROP ROLE IF EXISTS "{{name}}"'],
        }
        if self.send("POST", "/v1/database/roles/fuzz", body) not in (200, 204):
            return
        answer = self.connection.request("GET", "/v1/database/creds/fuzz")
        refusals = ("failed to execute query", "empty creation statements")
        if answer.status == 500 and any(text in answer.body.decode("utf-8", "replace") for text in refusals):
            return
        self.judge(str(answer.status).encode(), answer.body)
        if answer.status == 200:
            self.send("PUT", "/v1/sys/leases/revoke", {"lease_id": answer.json["lease_id"], "sync": True})

    def certificate(self, hostile):
        """Authorities that were damaged as texts, or inside."""
        name = hostile.random.choice(list(self.authority))
        text = damaged_pem(hostile, self.authority[name])
        yield text
        config = {each: value.decode("utf-8", "replace") for each, value in {**self.authority, name: text}.items()}
        body = {
            "db_name": "real",
            "credential_type": "client_certificate",
            "credential_config": {"key_type": "ed25519", **config},
            "creation_statements": 'CREATE ROLE "{{name}}"',
        }
        if self.send("POST", "/v1/database/roles/certificates", body) == 204:
            answer = self.exchange("GET", "/v1/database/creds/certificates", None)
            if answer.status == 200:
                self.send("PUT", "/v1/sys/leases/revoke", {"lease_id": answer.json["lease_id"], "sync": True})

    def schedule(self, hostile):
        body = hostile.damaged(hostile.random.choice(seeds.SCHEDULES))
        yield body
        self.send(
            "POST",
            "/v1/database/static-roles/fuzz",
            {
                "db_name": "fuzz",
                "username": "a",
                "skip_import_rotation": True,
                "rotation_schedule": body.decode("utf-8", "replace"),
            },
        )

    def ssh_key(self, hostile):
        """Keys that were damaged as texts, or inside."""
        is_public = hostile.random.random() < 0.7
        key = hostile.random.choice(self.public_keys if is_public else self.private_keys)
        if hostile.random.random() < 0.3:
            key = hostile.damaged(key)
        elif is_public:
            name, blob = key.split()[:2]
            key = name + b" " + base64.b64encode(hostile.damaged(base64.b64decode(blob)))
        else:
            head, *body, tail = key.split(b"\n")[:-1]
            key = head + b"\n" + base64.b64encode(hostile.damaged(base64.b64decode(b"".join(body)))) + b"\n" + tail
        yield key
        text = key.decode("utf-8", "replace")
        if is_public:
            self.send("POST", "/v1/ssh/sign/fuzz", {"public_key": text})
        elif (
            self.send(
                "POST", "/v1/ssh-import/config/ca", {"private_key": text, "public_key": self.public_keys[0].decode()}
            )
            == 204
        ):
            raise AssertionError("took a private key that is not of the public key")

    def json_web_token(self, hostile):
        """Damaged as texts, or inside of a part; only the one that was signed may log in."""
        parts = self.signed_token.split(".")
        if hostile.random.random() < 0.3:
            text = hostile.damaged(self.signed_token.encode()).decode("utf-8", "replace")
        else:
            place = hostile.random.randrange(3)
            parts[place] = encoded(hostile.damaged(base64.urlsafe_b64decode(parts[place] + "==")))
            text = ".".join(parts)
        yield text.encode()
        status = self.send("POST", "/v1/auth/keys/login", {"role": "fuzz", "jwt": text}, token=None)
        # White space around a token does not count.
        if status == 200 and "".join(text.split()) != self.signed_token:
            raise AssertionError("a token that was never signed logged in")

    def issuer_document(self, hostile):
        """Key sets and discovery documents, when the configuration is written and when somebody logs in."""
        path, text = hostile.random.choice(
            [("/keys", self.issuer.key_set), ("/.well-known/openid-configuration", self.issuer.discovery())]
        )
        # URLs stay whole: a damaged one could lead the server to another machine.
        pieces = re.split(rb'("http[^"]*")', text)
        place = hostile.random.randrange(0, len(pieces), 2)
        pieces[place] = hostile.damaged(pieces[place])
        text = b"".join(pieces)
        yield text
        self.issuer.documents[path] = text
        field = {"/keys": {"jwks_url": self.issuer.url + path}}.get(path, {"oidc_discovery_url": self.issuer.url})
        self.send("POST", "/v1/auth/issuer/config", field)
        login = self.exchange("POST", "/v1/auth/issuer/login", {"role": "fuzz", "jwt": self.signed_token}, token=None)
        self.issuer.documents.clear()
        # Most logins succeed, and the server has its storage in memory.
        if login.status == 200:
            self.send("POST", "/v1/auth/token/revoke", {"token": login.json["auth"]["client_token"]})

    def ciphertext(self, hostile):
        """Damaged as texts, or inside; nothing but the text that went in may come out."""
        name, context, text = hostile.random.choice(self.ciphertexts)
        text = self.damaged_text(hostile, text)
        yield text
        path = hostile.random.choice(["decrypt", "rewrap"])
        body = {"ciphertext": text.decode("utf-8", "replace"), **context}
        if hostile.random.random() < 0.2:
            body = {"batch_input": [body, {"ciphertext": body["ciphertext"], "context": "eA=="}]}
        answer = self.exchange("POST", f"/v1/transit/{path}/{name}", body)
        if (
            answer.status == 200
            and path == "decrypt"
            and answer.json["data"].get("plaintext", seeds.TRANSIT_INPUT) != seeds.TRANSIT_INPUT
        ):
            raise AssertionError("a damaged ciphertext was decrypted to something else")

    def signature(self, hostile):
        """Signatures and codes; none but the one that was made may be good."""
        name, context, field, proof = hostile.random.choice(self.proofs)
        text = self.damaged_text(hostile, proof)
        yield text
        marshaling = hostile.random.choice(["asn1", "asn1", "jws"])
        body = {
            "input": seeds.TRANSIT_INPUT,
            field: text.decode("utf-8", "replace"),
            "marshaling_algorithm": marshaling,
            **context,
        }
        answer = self.exchange("POST", "/v1/transit/verify/" + name, body)
        if answer.status == 200 and answer.json["data"]["valid"]:
            assert self.bare(text) == self.bare(proof), "a damaged signature was found good"

    def backup(self, hostile):
        """What is taken as a key can be used, or says why not."""
        backup = hostile.damaged(hostile.random.choice(self.backups))
        yield backup
        if (
            self.send("POST", "/v1/transit/restore/fuzz", {"backup": base64.b64encode(backup).decode(), "force": True})
            == 204
        ):
            self.send("GET", "/v1/transit/keys/fuzz", None)
            for path, field in (("encrypt", "plaintext"), ("sign", "input"), ("hmac", "input"), ("cmac", "input")):
                self.send(
                    "POST", f"/v1/transit/{path}/fuzz", {field: seeds.TRANSIT_INPUT, "context": seeds.TRANSIT_CONTEXT}
                )
            self.send("GET", "/v1/transit/export/signing-key/fuzz", None)
            self.send("GET", "/v1/transit/backup/fuzz", None)

    def imported(self, hostile):
        """Wrapped keys, and public keys bare."""
        if hostile.random.random() < 0.4:
            text = hostile.damaged(hostile.random.choice(self.public_parts))
            yield text
            name = hostile.random.choice(["rsa-2048", "ecdsa-p256", "ed25519", "ml-dsa"])
            body = {"type": name, "parameter_set": "44", "public_key": text.decode("utf-8", "replace")}
        else:
            name, fields, blob = hostile.random.choice(self.imports)
            blob = blob[:512] + hostile.damaged(blob[512:]) if hostile.random.random() < 0.5 else hostile.damaged(blob)
            yield blob
            if any(blob == whole for _, _, whole in self.imports):
                return
            body = {"type": name, **fields, "ciphertext": base64.b64encode(blob).decode()}
        # Under a name that is free again afterwards, since a key is imported only once.
        if self.send("POST", "/v1/transit/keys/imported/import", body) == 204:
            if "ciphertext" in body:
                raise AssertionError("a damaged key was imported")
            self.send(
                "POST", "/v1/transit/verify/imported", {"input": seeds.TRANSIT_INPUT, "signature": "vault:v1:MAA="}
            )
            self.send("POST", "/v1/transit/keys/imported/config", {"deletion_allowed": True})
            self.send("DELETE", "/v1/transit/keys/imported", None)

    def damaged_text(self, hostile, text):
        if hostile.random.random() < 0.4:
            return hostile.damaged(text)
        head, body = text.rsplit(b":", 1)
        return head + b":" + base64.b64encode(hostile.damaged(base64.b64decode(body)))

    def bare(self, text):
        """The bytes after the version, read as servers of this kind read base64: line breaks in it do not count."""
        text = text.rsplit(b":", 1)[-1].translate(bytes.maketrans(b"-_", b"+/"), b"\r\n").rstrip(b"=")
        try:
            return base64.b64decode(text + b"=" * (-len(text) % 4), validate=True)
        except ValueError:
            return None

    def directory_response(self, hostile):
        """A login fails or succeeds, also if the directory's responses make no sense."""
        step = hostile.random.randrange(len(ANSWERS))
        yield f"response {step}".encode()
        self.directory.damage = step, hostile
        # A name of its own each time, because failed logins lock names out.
        status = self.log_in(f"ann{hostile.random.randrange(1 << 40)}")
        if status not in (200, 400, 500):
            raise AssertionError(f"a login ended with status {status}")

    def token(self, hostile):
        token = hostile.damaged(hostile.random.choice(seeds.TOKENS)).decode("latin-1")
        yield token.encode()
        header = "".join(c for c in token if c not in "\r\n\0").strip()
        if header != "root":
            status = self.send("GET", "/v1/sys/mounts", None, token=header)
            if status == 200:
                raise AssertionError("a token that was never issued was let in")
        path = hostile.random.choice(["lookup", "renew", "lookup-accessor", "renew-accessor", "revoke-accessor"])
        self.send("POST", "/v1/auth/token/" + path, {"token": token, "accessor": token})

    def path(self, hostile):
        path = hostile.damaged(hostile.random.choice(seeds.PATHS))
        yield path
        if hostile.random.random() < 0.6:
            text = urllib.parse.quote(path, safe="/?&=%" if hostile.random.random() < 0.5 else "/")
        else:
            text = "".join(c for c in path.decode("latin-1") if c not in "\r\n ")
        method = hostile.random.choice(["GET", "LIST", "POST", "DELETE", "PUT"])
        if method == "DELETE" and text.startswith("sys/"):
            method = "GET"
        self.send(method, "/v1/" + text, {"data": {"a": 1}} if method in ("POST", "PUT") else None)

    def configuration(self, hostile):
        text = hostile.damaged(hostile.random.choice(seeds.CONFIGURATIONS))
        # The check opens what the file names, so damage must not make a path lead elsewhere.
        text = re.sub(rb'(?<=")/+|\.\./', b"", text).replace(b"FOLDER", self.program.folder.encode() + b"/c")
        yield text
        file = self.save("fuzz" + hostile.random.choice([".hcl", ".json"]), text)
        self.run(["server", "-config=" + file, "-test"], statuses=(0, 1))

    def audit_log(self, hostile):
        text = hostile.damaged(seeds.AUDIT_LOG)
        yield text
        file = self.save("fuzz.log", text)
        self.run(["audit", "verify", file], statuses=(1, 2, 3))
        self.run(
            ["audit", "query", "-path=**/a*", "-denied", "-since=2000-01-01T00:00:00Z", "-value=a", file],
            statuses=(0, 2),
        )

    def offline(self, hostile):
        suffix, text = hostile.random.choice(seeds.OFFLINE)
        text = hostile.damaged(text)
        yield text
        file = self.save("offline" + suffix, text)
        self.run(
            ["policy", *(["simulate", "-audit=" + file] if suffix == ".log" else ["test", file])], statuses=(0, 1, 2)
        )

    def imported_file(self, hostile):
        suffix, text = hostile.random.choice(seeds.IMPORTS)
        text = hostile.damaged(text)
        yield text
        file = self.save("import" + suffix, text)
        self.run(["migrate", "file", "-dry-run", "secret/imported", file], statuses=(0, 1), given=b"password\n")

    def save(self, name, text):
        path = os.path.join(self.program.folder, name)
        with open(path, "wb") as file:
            file.write(text)
        return path

    def run(self, words, statuses, given=b""):
        environment = {"VAULT_ADDR": self.program.url, "VAULT_TOKEN": self.program.root}
        done = subprocess.run(
            [self.program.binary, *words],
            input=given,
            capture_output=True,
            timeout=DEADLINE,
            cwd=self.program.folder,
            env=environment,
        )
        assert done.returncode in statuses, f"{words} ended with {done.returncode}: {done.stderr[-2000:]!r}"

    def send(self, method, path, body, headers=(), token="root"):
        return self.exchange(method, path, body, headers, token).status

    def exchange(self, method, path, body, headers=(), token="root"):
        try:
            answer = self.connection.request(method, path, body, headers, token)
        except (Silence, OSError) as problem:
            raise AssertionError(f"{method} {path}: {problem}") from None
        self.judge(str(answer.status).encode(), answer.body)
        return answer

    def judge(self, status, answer):
        if status[:1] == b"5" and status not in (b"501", b"505"):
            raise AssertionError(f"answered {answer[:400]!r}")
