"""fill VAULT FOLDER: fills a fresh Vault as a team does in a year. VAULT is the program of HashiCorp.

Afterwards, FOLDER has `vault.snap`, `facts.json` for `questions`, and the stopped node's folder `data`.
Ages are 10 years where Vault allows it, so that the data stays usable.

facts.json has three parts:
  keys, root, tokens, ids, …   what a client would have written down
  logins                       requests that log in, and what came back
  asks                         requests that change nothing, and what came back
"""

import base64, hashlib, json, os, pathlib, subprocess, sys, time, urllib.error, urllib.parse, urllib.request

from harness.ports import free_port
from harness.postgresql import Cluster

from .accounts_fill import SETTINGS
from .server import Vault

folder = pathlib.Path(sys.argv[2]).resolve()
(folder / "data").mkdir()
# The SDK of AWS must not look for credentials of this machine.
server = Vault(
    os.path.abspath(sys.argv[1]),
    folder,
    folder / "data",
    free_port(),
    name="node1",
    prefix=["env", "AWS_EC2_METADATA_DISABLED=true"],
)
address = server.address
# For systems that are configured, but never called.
unused = f"127.0.0.1:{free_port()}"
LONG = "87600h"  # 10 years
facts = {"tokens": {}, "ids": {}, "logins": {}, "asks": []}
tokens, ids = facts["tokens"], facts["ids"]


# ---- Requests ------------------------------------------------------------------------------------------------------


def send(method, path, body=None, token=None, wrap=None, kind="application/json"):
    """Returns the status and the answer. The token is the root token if none is given; "" sends none."""
    headers = {"Content-Type": kind}
    token = facts.get("root") if token is None else token
    if token:
        headers["X-Vault-Token"] = token
    if wrap:
        headers["X-Vault-Wrap-TTL"] = wrap
    data = body if isinstance(body, bytes) else None if body is None else json.dumps(body).encode()
    url = f"{address}/v1/" + urllib.parse.quote(path, safe="/?=&%")
    try:
        with urllib.request.urlopen(urllib.request.Request(url, data, headers, method=method), timeout=60) as r:
            status, text = r.status, r.read()
    except urllib.error.HTTPError as e:
        status, text = e.code, e.read()
    try:
        return status, json.loads(text) if text else {}
    except ValueError:
        return status, {"text": text.decode("utf-8", "replace")}


def put(path, body=None, **more):
    """Writes, and stops the script if Vault refuses."""
    status, answer = send("POST", path, body or {}, **more)
    if status >= 300:
        raise SystemExit(f"POST {path}: {status} {answer}")
    return answer.get("auth") or answer.get("wrap_info") or answer.get("data") or answer


def get(path, **more):
    status, answer = send("GET", path, **more)
    if status >= 300:
        raise SystemExit(f"GET {path}: {status} {answer}")
    return answer.get("data") or answer


def without(value, names):
    if isinstance(value, dict):
        return {k: without(v, names) for k, v in value.items() if k not in names}
    return [without(v, names) for v in value] if isinstance(value, list) else value


def ask(name, method, path, body=None, token="root", drop=()):
    """Notes what Vault answers now. `questions` asks the same again. `token` is a name in `tokens`. `drop`: fields that change with time."""
    status, answer = send(method, path, body, token=tokens[token])
    note = {"name": name, "method": method, "path": path, "status": status}
    if body is not None:
        note["body"] = body
    if token != "root":
        note["token"] = token
    data = answer.get("data") if "request_id" in answer else without(answer, ["errors", "warnings"])
    if data:
        note["data"] = without(data, drop)
    if status >= 500 or (status >= 400 and "refused" not in name and "gone" not in name):
        raise SystemExit(f"{name}: {method} {path}: {status} {answer}")
    facts["asks"].append(note)


def login(name, path, body, keep=None):
    """Logs in and notes what came back. `keep` puts the new token among the live ones."""
    auth = put(path, body, token="")
    facts["logins"][name] = {
        "path": path,
        "body": body,
        "auth": without(auth, ["client_token", "accessor", "mfa_requirement"]),
    }
    if keep:
        tokens[keep] = auth["client_token"]
    return auth


def run(*command, stdin=None, **more):
    return subprocess.run(
        command, input=stdin, check=True, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, cwd=folder, **more
    ).stdout


def b64(text):
    return base64.b64encode(text.encode() if isinstance(text, str) else text).decode()


def b64url(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


# ---- The year ------------------------------------------------------------------------------------------------------


def initialise():
    first = put("sys/init", {"secret_shares": 3, "secret_threshold": 2}, token="")
    for key in first["keys_base64"][:2]:
        put("sys/unseal", {"key": key}, token="")
    facts["root"] = tokens["root"] = first["root_token"]
    facts["keys"] = first["keys_base64"]
    server.wait({200})


def new_unseal_keys():
    """Half a year later somebody left the team, so the unseal keys were changed."""
    nonce = put("sys/rekey/init", {"secret_shares": 3, "secret_threshold": 2})["nonce"]
    facts["old_keys"] = facts["keys"]
    for key in facts["keys"][:2]:
        answer = put("sys/rekey/update", {"key": key, "nonce": nonce})
    facts["keys"] = answer["keys_base64"]


def system():
    # Long lives are allowed everywhere that a token or a lease may come from.
    put("sys/auth/token/tune", {"max_lease_ttl": LONG, "description": "Tokens of the team"})
    # The path is relative, so that the file can be opened wherever the snapshot is restored.
    put(
        "sys/audit/file",
        {"type": "file", "description": "Everything", "options": {"file_path": "audit.log", "mode": "0600"}},
    )
    put("sys/config/auditing/request-headers/X-Team", {"hmac": True})
    put("sys/config/auditing/request-headers/X-Request-Source", {"hmac": False})
    put(
        "sys/config/cors",
        {"enabled": True, "allowed_origins": ["https://console.example.test"], "allowed_headers": ["X-Team"]},
    )
    put("sys/config/ui/headers/X-Robots-Tag", {"values": ["noindex"]})
    put(
        "sys/storage/raft/autopilot/configuration",
        {"cleanup_dead_servers": True, "dead_server_last_contact_threshold": "24h", "min_quorum": 3},
    )
    put("sys/rotate/config", {"enabled": True, "max_operations": 3000000000, "interval": LONG})
    put(
        "sys/policies/password/team",
        {
            "policy": 'length = 24\nrule "charset" {\n  charset   = "abcdefghijkmnpqrstuvwxyz"\n  min-chars = 2\n}\nrule "charset" {\n  charset   = "23456789"\n  min-chars = 3\n}\n'
        },
    )


def policies():
    texts = {
        "ops": '# The people on call.\npath "secret/*" { capabilities = ["create", "read", "update", "delete", "list", "patch"] }\npath "sys/mounts" { capabilities = ["read"] }\npath "transit/+/orders" { capabilities = ["update"] }\n',
        "billing": 'path "secret/data/billing/*" { capabilities = ["read"] }\npath "secret/metadata/billing/*" { capabilities = ["list", "read"] }\npath "secret/data/billing/forbidden" { capabilities = ["deny"] }\n',
        "ci": 'path "secret/data/app/*" { capabilities = ["read"] }\npath "kv/*" { capabilities = ["read", "list"] }\npath "pki-int/issue/web" {\n  capabilities       = ["update"]\n  required_parameters = ["common_name"]\n  allowed_parameters = { "common_name" = ["*.example.test"], "ttl" = [] }\n}\n',
        "own-folder": 'path "secret/data/entities/{{identity.entity.name}}/*" { capabilities = ["create", "read", "update"] }\npath "secret/data/teams/{{identity.entity.metadata.team}}/*" { capabilities = ["read"] }\n',
        "wrapped-only": 'path "secret/data/app/config" {\n  capabilities     = ["read"]\n  min_wrapping_ttl = "1s"\n  max_wrapping_ttl = "90s"\n}\n',
        "from-json": json.dumps({"path": {"kv/smtp": {"capabilities": ["read"]}}}),
        "subscriber": 'path "identity/oidc/provider/team/authorize" { capabilities = ["read", "update"] }\npath "identity/oidc/token/jobs" { capabilities = ["read"] }\n',
    }
    for name, text in texts.items():
        put(f"sys/policies/acl/{name}", {"policy": text})


def key_value():
    put("sys/mounts/secret", {"type": "kv", "options": {"version": "2"}, "description": "Secrets of all applications"})
    put("sys/mounts/kv", {"type": "kv", "options": {"version": "1"}, "config": {"default_lease_ttl": "2h"}})
    put(
        "sys/mounts/team/strict",
        {
            "type": "kv",
            "options": {"version": "2"},
            "config": {"listing_visibility": "unauth", "audit_non_hmac_request_keys": ["team"]},
        },
    )
    put("sys/mounts/older", {"type": "kv", "options": {"version": "1"}})
    put("older/kept", {"from": "version 1"})
    put("older/folder/kept", {"n": 1})
    time.sleep(2)  # a new engine of version 2 refuses requests for a moment

    def write(path, *versions, mount="secret"):
        for data in versions:
            put(f"{mount}/data/{path}", {"data": data})

    write(
        "app/config",
        {"password": "one"},
        {"password": "two"},
        {"password": "three", "user": "app"},
        {"password": "four", "user": "app"},
    )
    put("secret/metadata/app/config", {"custom_metadata": {"owner": "ops", "ticket": "T-1"}})
    put("secret/delete/app/config", {"versions": [2]})
    put("secret/destroy/app/config", {"versions": [1]})
    write("billing/database", {"url": "postgres://127.0.0.1/billing"})
    put("secret/metadata/billing/database", {"cas_required": True, "max_versions": 4})
    put("secret/data/billing/database", {"data": {"url": "postgres://127.0.0.1/billing2"}, "options": {"cas": 1}})
    write("billing/forbidden", {"a": 1})
    put("secret/metadata/expiring", {"delete_version_after": LONG})
    write("expiring", {"a": 1})
    put("secret/metadata/few", {"max_versions": 3})
    write("few", *({"n": n} for n in range(1, 7)))
    put("secret/metadata/empty", {"custom_metadata": {"note": "no version yet"}})
    write("last-deleted", {"a": 1}, {"a": 2})
    send("DELETE", "secret/data/last-deleted")
    write("undeleted", {"a": 1})
    send("DELETE", "secret/data/undeleted")
    put("secret/undelete/undeleted", {"versions": [1]})
    write(
        "types",
        {
            "text": '<&>"\\ \u2028 ü 日本 🔑',
            "number": 12345678901234567890,
            "fraction": 1.5,
            "yes": True,
            "nothing": None,
            "list": [1, "a", {"b": []}],
            "object": {"deep": {"er": {}}},
            "": "no name",
        },
    )
    write("no-fields", {})
    write("long", {"text": "".join(hashlib.sha256(str(n).encode()).hexdigest() for n in range(400))})
    for path in [
        "team",
        "team/a",
        "team/a/b/c/d",
        "ümläut/日本",
        "with blank/and more",
        "a+b@c:d",
        "100%25",
        "UPPER",
        "upper",
        ".hidden",
        "~tilde",
        "x" * 100,
    ]:
        write(path, {"path": path})
    write("entities/billing-app/own", {"mine": True})
    write("teams/payments/shared", {"ours": True})
    for n in range(40):
        write(f"many/{n:02}", {"n": n})
    put("team/strict/config", {"max_versions": 5, "cas_required": True, "delete_version_after": LONG})
    put("team/strict/data/a", {"data": {"a": 1}, "options": {"cas": 0}})
    put("kv/smtp", {"host": "127.0.0.1", "port": 25, "ttl": "30m"})
    put("kv/folder/deep/er", {"a": "b"})
    put("kv/folder", {"same": "name"})
    # An engine of version 1 was turned into version 2, and another one got a new name.
    put("sys/mounts/older/tune", {"options": {"version": "2"}})
    put("sys/mounts/first-name", {"type": "kv", "options": {"version": "2"}})
    time.sleep(2)
    write("x", {"moved": True}, mount="first-name")
    move = put("sys/remount", {"from": "first-name", "to": "archive/2025"})
    while get(f"sys/remount/status/{move['migration_id']}")["migration_info"]["status"] == "in-progress":
        time.sleep(0.2)


def transit():
    put("sys/mounts/transit", {"type": "transit"})
    kinds = {
        "orders": {},
        "small": {"type": "aes128-gcm96"},
        "chacha": {"type": "chacha20-poly1305"},
        "derived": {"derived": True},
        "same-text": {"derived": True, "convergent_encryption": True},
        "rsa": {"type": "rsa-2048"},
        "rsa3072": {"type": "rsa-3072"},
        "rsa4096": {"type": "rsa-4096"},
        "ecdsa": {"type": "ecdsa-p256"},
        "ecdsa384": {"type": "ecdsa-p384"},
        "ecdsa521": {"type": "ecdsa-p521"},
        "ed25519": {"type": "ed25519"},
        "ed25519-derived": {"type": "ed25519", "derived": True},
        "mac": {"type": "hmac", "key_size": 32},
        "open": {"exportable": True, "allow_plaintext_backup": True},
    }
    for name, more in kinds.items():
        put(f"transit/keys/{name}", more)

    def seal(key, note, text=None, **more):
        text = text or f"text of {note}"
        sealed = put(f"transit/encrypt/{key}", {"plaintext": b64(text), **more})["ciphertext"]
        later.append((f"transit: {note} decrypts", "POST", f"transit/decrypt/{key}", {"ciphertext": sealed, **more}))
        return sealed

    context = {"context": b64("customer 7")}
    seal("orders", "aes256 version 1")
    old = put("transit/encrypt/orders", {"plaintext": b64("too old")})["ciphertext"]
    for _ in range(3):
        put("transit/keys/orders/rotate")
    seal("orders", "aes256 version 4")
    seal("orders", "aes256 with associated data", associated_data=b64("order 9"))
    seal("orders", "aes256 version 3 on request", key_version=3)
    later[-1][3].pop("key_version")
    for key in ["small", "chacha", "rsa", "rsa3072", "rsa4096", "open"]:
        seal(key, key)
    seal("derived", "derived", **context)
    put("transit/keys/derived/rotate")
    seal("derived", "derived version 2", **context)
    ids["convergent"] = {"plaintext": b64("the same"), **context}
    ids["convergent"]["ciphertext"] = seal("same-text", "convergent", "the same", **context)
    seal("open", "data key", b64(os.urandom(32)))
    key = put("transit/datakey/plaintext/orders")
    later.append(
        ("transit: a data key comes back", "POST", "transit/decrypt/orders", {"ciphertext": key["ciphertext"]})
    )
    text = {"input": b64("signed text")}
    for name in ["rsa", "ecdsa", "ecdsa384", "ecdsa521", "ed25519", "ed25519-derived"]:
        more = dict(context) if name == "ed25519-derived" else {}
        if name == "rsa":
            more["signature_algorithm"] = "pkcs1v15"
        signed = put(f"transit/sign/{name}", {**text, **more})["signature"]
        later.append(
            (
                f"transit: the signature of {name} verifies",
                "POST",
                f"transit/verify/{name}",
                {**text, **more, "signature": signed},
            )
        )
        later.append(
            (
                f"transit: key {name}",
                "GET",
                f"transit/keys/{name}"
                + ("?context=" + urllib.parse.quote(context["context"], safe="") if "derived" in name else ""),
                None,
            )
        )
    for name in ["mac", "orders"]:
        later.append((f"transit: the same HMAC with {name}", "POST", f"transit/hmac/{name}", text))
    put("transit/keys/ecdsa/rotate")
    put(
        "transit/keys/orders/config",
        {
            "min_decryption_version": 1,
            "min_encryption_version": 3,
            "auto_rotate_period": LONG,
            "deletion_allowed": True,
        },
    )
    # This key has lost its first versions: they stay in the archive, and old texts are refused.
    put("transit/keys/archived", {})
    gone = put("transit/encrypt/archived", {"plaintext": b64("too old")})["ciphertext"]
    for _ in range(2):
        put("transit/keys/archived/rotate")
    seal("archived", "a key with an archive")
    put("transit/keys/archived/config", {"min_decryption_version": 2})
    later.append(
        (
            "transit: a text older than min_decryption_version is refused",
            "POST",
            "transit/decrypt/archived",
            {"ciphertext": gone},
        )
    )
    ids["archived"] = gone
    put("transit/keys/trimmed", {})
    [put("transit/keys/trimmed/rotate") for _ in range(3)]
    put("transit/keys/trimmed/config", {"min_decryption_version": 3, "min_encryption_version": 3})
    put("transit/keys/trimmed/trim", {"min_available_version": 2})
    for name in ["orders", "archived", "trimmed", "derived", "same-text", "open", "mac", "small", "chacha"]:
        later.append((f"transit: key {name}", "GET", f"transit/keys/{name}", None))
    later.append(("transit: the exported key is the same", "GET", "transit/export/encryption-key/open", None))
    later.append(
        ("transit: a key that is not exportable is refused", "GET", "transit/export/encryption-key/orders", None)
    )
    later.append(("transit: all keys", "LIST", "transit/keys", None))


def certificates():
    for mount in ["pki", "pki-int"]:
        put(f"sys/mounts/{mount}", {"type": "pki", "config": {"max_lease_ttl": LONG}})
    root = put(
        "pki/root/generate/internal",
        {
            "common_name": "Team Root",
            "key_type": "ec",
            "ttl": "87590h",
            "issuer_name": "root-2025",
            "key_name": "root-key",
        },
    )
    put(
        "pki/config/urls",
        {"issuing_certificates": [f"{address}/v1/pki/ca"], "crl_distribution_points": [f"{address}/v1/pki/crl"]},
    )
    request = put("pki-int/intermediate/generate/internal", {"common_name": "Team Intermediate", "key_type": "ec"})[
        "csr"
    ]
    signed = put(
        "pki/root/sign-intermediate",
        {"csr": request, "common_name": "Team Intermediate", "ttl": "87580h", "format": "pem_bundle"},
    )
    put("pki-int/intermediate/set-signed", {"certificate": signed["certificate"] + "\n" + root["certificate"]})
    put("pki-int/config/crl", {"expiry": LONG, "auto_rebuild": False})
    put("pki/config/crl", {"expiry": LONG})
    put(
        "pki-int/roles/web",
        {
            "allowed_domains": ["example.test"],
            "allow_subdomains": True,
            "key_type": "ec",
            "max_ttl": "87500h",
            "ttl": "87500h",
            "organization": ["Team"],
            "ou": ["Web"],
        },
    )
    put(
        "pki-int/roles/clients",
        {
            "allow_any_name": True,
            "enforce_hostnames": False,
            "server_flag": False,
            "key_type": "rsa",
            "key_bits": 2048,
            "generate_lease": True,
            "ttl": "87500h",
            "max_ttl": "87500h",
        },
    )
    live = put("pki-int/issue/web", {"common_name": "shop.example.test", "alt_names": "www.example.test"})
    bad = put("pki-int/issue/web", {"common_name": "lost.example.test"})
    put("pki-int/revoke", {"serial_number": bad["serial_number"]})
    put("pki-int/issue/clients", {"common_name": "with a lease"})
    put("pki-int/config/cluster", {"path": f"{address}/v1/pki-int", "aia_path": f"{address}/v1/pki-int"})
    put(
        "sys/mounts/pki-int/tune",
        {
            "allowed_response_headers": ["Last-Modified", "Location", "Replay-Nonce", "Link"],
            "passthrough_request_headers": ["If-Modified-Since"],
        },
    )
    put("pki-int/config/acme", {"enabled": True, "allowed_roles": ["web"], "eab_policy": "always-required"})
    put("pki-int/acme/new-eab")
    later.append(("pki: ACME", "GET", "pki-int/config/acme", None))
    later.append(("pki: ACME's directory", "GET", "pki-int/acme/directory", None))
    later.append(("pki: ACME's unused account binding", "LIST", "pki-int/eab", None))
    later.append(("pki: certificates with a lease", "LIST", "sys/leases/lookup/pki-int/issue/clients", None))
    put(
        "pki/root/rotate/internal",
        {"common_name": "Team Root 2", "key_type": "ec", "ttl": "87590h", "issuer_name": "root-2026"},
    )
    ids.update(
        live_certificate=live["serial_number"],
        revoked_certificate=bad["serial_number"],
        issuing_ca=live["issuing_ca"],
        certificate=live["certificate"],
    )
    for name, path in {
        "the root": "pki/cert/ca",
        "the intermediate": "pki-int/cert/ca",
        "a live certificate": f"pki-int/cert/{ids['live_certificate']}",
        "a revoked certificate": f"pki-int/cert/{ids['revoked_certificate']}",
        "role web": "pki-int/roles/web",
        "role clients": "pki-int/roles/clients",
        "addresses": "pki/config/urls",
        "settings of the revocation list": "pki-int/config/crl",
        "default issuer": "pki/config/issuers",
        "an issuer by its name": "pki/issuer/root-2025",
        "a key by its name": "pki/key/root-key",
    }.items():
        later.append((f"pki: {name}", "GET", path, None))
    for name, path in {
        "certificates": "pki-int/certs",
        "revoked certificates": "pki-int/certs/revoked",
        "issuers": "pki/issuers",
        "keys": "pki/keys",
    }.items():
        later.append((f"pki: list of {name}", "LIST", path, None))


def ssh_and_totp():
    put("sys/mounts/ssh", {"type": "ssh", "config": {"max_lease_ttl": LONG, "default_lease_ttl": LONG}})
    put("ssh/config/ca", {"generate_signing_key": True, "key_type": "ed25519"})
    put(
        "ssh/roles/people",
        {
            "key_type": "ca",
            "allow_user_certificates": True,
            "allowed_users": "deploy,ops",
            "default_user": "deploy",
            "ttl": "8h",
            "default_extensions": {"permit-pty": ""},
            "algorithm_signer": "default",
        },
    )
    put(
        "ssh/roles/hosts",
        {
            "key_type": "ca",
            "allow_host_certificates": True,
            "allowed_domains": "example.test",
            "allow_subdomains": True,
            "ttl": LONG,
            "max_ttl": LONG,
        },
    )
    put("ssh/roles/once", {"key_type": "otp", "default_user": "deploy", "cidr_list": "127.0.0.0/8"})
    ids["ssh_once"] = put("ssh/creds/once", {"ip": "127.0.0.1"})["key"]
    run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "deploy", "-f", "person")
    ids["ssh_key"] = (folder / "person.pub").read_text()
    for name, path in {
        "the CA's public key": "ssh/config/ca",
        "role people": "ssh/roles/people",
        "role hosts": "ssh/roles/hosts",
        "role once": "ssh/roles/once",
    }.items():
        later.append((f"ssh: {name}", "GET", path, None))
    put("sys/mounts/totp", {"type": "totp"})
    made = put("totp/keys/made", {"generate": True, "exported": True, "issuer": "Team", "account_name": "deploy"})
    ids["totp_made"] = urllib.parse.parse_qs(urllib.parse.urlparse(made["url"]).query)["secret"][0]
    ids["totp_given"] = "JBSWY3DPEHPK3PXPJBSWY3DPEHPK3PXP"
    put("totp/keys/given", {"url": f"otpauth://totp/Site:ops?secret={ids['totp_given']}&issuer=Site"})
    for name in ["made", "given"]:
        later.append((f"totp: key {name}", "GET", f"totp/keys/{name}", None))


def databases(cluster):
    cluster.query(
        "CREATE ROLE vault LOGIN SUPERUSER PASSWORD 'first-password'; CREATE ROLE reporting LOGIN; CREATE ROLE readers"
    )
    put("sys/mounts/database", {"type": "database", "config": {"max_lease_ttl": LONG, "default_lease_ttl": LONG}})
    url = "postgresql://{{username}}:{{password}}@127.0.0.1:%d/postgres?sslmode=disable" % cluster.port
    put(
        "database/config/main",
        {
            "plugin_name": "postgresql-database-plugin",
            "connection_url": url,
            "username": "vault",
            "password": "first-password",
            "allowed_roles": ["readonly", "reporting"],
            "password_policy": "team",
        },
    )
    put("database/rotate-root/main")  # now only Vault knows this password
    # This one was never reachable.
    put(
        "database/config/planned",
        {
            "plugin_name": "postgresql-database-plugin",
            "connection_url": url.replace("/postgres?", "/planned?"),
            "username": "a",
            "password": "b",
            "allowed_roles": ["*"],
            "verify_connection": False,
        },
    )
    put(
        "database/roles/readonly",
        {
            "db_name": "main",
            "default_ttl": LONG,
            "max_ttl": LONG,
            "creation_statements": [
                "CREATE ROLE \"{{name}}\" LOGIN PASSWORD '{{password}}' VALID UNTIL '{{expiration}}' IN ROLE readers"
            ],
            "revocation_statements": ['DROP ROLE "{{name}}"'],
        },
    )
    put("database/roles/planned", {"db_name": "planned", "default_ttl": "1h", "creation_statements": ["SELECT 1"]})
    put("database/static-roles/reporting", {"db_name": "main", "username": "reporting", "rotation_period": LONG})
    status, answer = send("GET", "database/creds/readonly")
    ids["database_lease"] = answer["lease_id"]
    ids["database_user"] = answer["data"]["username"]
    for name, path in {
        "connection main": "database/config/main",
        "connection planned": "database/config/planned",
        "role readonly": "database/roles/readonly",
        "role planned": "database/roles/planned",
        "static role": "database/static-roles/reporting",
    }.items():
        later.append((f"database: {name}", "GET", path, None))
    later.append(("database: the password of the static role", "GET", "database/static-creds/reporting", None))
    later.append(("database: a live lease", "PUT", "sys/leases/lookup", {"lease_id": ids["database_lease"]}))


def logins():
    """Ways to log in, and who came through them."""
    for mount, kind in {
        "userpass": "userpass",
        "staff": "userpass",
        "approle": "approle",
        "jwt": "jwt",
        "kubernetes": "kubernetes",
        "ldap": "ldap",
        "cert": "cert",
    }.items():
        put(f"sys/auth/{mount}", {"type": kind, "config": {"max_lease_ttl": LONG}, "description": f"Logins by {mount}"})
    put(
        "sys/auth/userpass/tune",
        {
            "listing_visibility": "unauth",
            "user_lockout_config": {
                "lockout_threshold": "3",
                "lockout_duration": LONG,
                "lockout_counter_reset_duration": "1h",
            },
        },
    )
    facts["accessors"] = accessors = {
        path.strip("/"): mount["accessor"]
        for path, mount in get("sys/auth").items()
        if isinstance(mount, dict) and "accessor" in mount
    }
    for name, more in {
        "deploy": {"token_policies": ["ci"], "token_ttl": "1h", "token_max_ttl": "5h"},
        "billing": {"token_policies": ["billing"], "token_period": LONG},
        "batch": {"token_type": "batch", "token_ttl": "20m"},
        "locked": {},
        "narrow": {
            "token_bound_cidrs": ["127.0.0.0/8"],
            "token_num_uses": 3,
            "token_no_default_policy": True,
            "token_policies": ["ci"],
        },
    }.items():
        put(f"auth/userpass/users/{name}", {"password": f"password of {name}", **more})
        if name != "locked":
            login(
                f"userpass {name}",
                f"auth/userpass/login/{name}",
                {"password": f"password of {name}"},
                keep="userpass billing" if name == "billing" else None,
            )
    for _ in range(3):
        send("POST", "auth/userpass/login/locked", {"password": "wrong"}, token="")
    put("auth/staff/users/ops", {"password": "password of ops", "token_policies": ["ops"]})

    roles = {
        "ci": {"token_policies": ["ci"], "token_ttl": "20m", "token_max_ttl": "30m"},
        "billing": {
            "token_policies": ["billing", "own-folder", "subscriber"],
            "secret_id_num_uses": 5,
            "secret_id_ttl": LONG,
            "token_ttl": LONG,
            "token_max_ttl": LONG,
        },
        "near": {
            "secret_id_bound_cidrs": ["127.0.0.0/8"],
            "token_bound_cidrs": ["127.0.0.0/8"],
            "token_type": "batch",
            "token_ttl": "10m",
        },
        "no-secret": {"bind_secret_id": False, "token_bound_cidrs": ["127.0.0.1/32"], "token_policies": ["from-json"]},
        "local": {"local_secret_ids": True},
    }
    secret = ids["secret_ids"] = {}
    for name, more in roles.items():
        put(f"auth/approle/role/{name}", more)
        if name == "near":
            put(f"auth/approle/role/{name}/role-id", {"role_id": "Chosen-By-Hand"})
        role = get(f"auth/approle/role/{name}/role-id")["role_id"]
        body = {"role_id": role}
        if name != "no-secret":
            made = put(f"auth/approle/role/{name}/secret-id", {"metadata": json.dumps({"pipeline": name, "run": "7"})})
            secret[name] = {**made, "role_id": role}
            body["secret_id"] = made["secret_id"]
        login(f"approle {name}", "auth/approle/login", body, keep="approle billing" if name == "billing" else None)
    # A SecretID that was chosen by hand, one with a single use left, and one that is used up.
    for name, chosen, uses in [("chosen", "a secret id of our own", 0), ("last-use", None, 2), ("used-up", None, 1)]:
        path = "auth/approle/role/ci/" + ("custom-secret-id" if chosen else "secret-id")
        made = put(path, {"num_uses": uses, **({"secret_id": chosen} if chosen else {})})
        secret[name] = {**made, "role_id": secret["ci"]["role_id"]}
        if uses:
            put("auth/approle/login", {"role_id": secret["ci"]["role_id"], "secret_id": made["secret_id"]}, token="")
    for name in roles:
        later.append((f"approle: role {name}", "GET", f"auth/approle/role/{name}", None))
        later.append((f"approle: role id of {name}", "GET", f"auth/approle/role/{name}/role-id", None))
    for name in ["ci", "billing", "near", "local", "last-use"]:
        role = "ci" if name == "last-use" else name
        later.append(
            (
                f"approle: SecretID {name}",
                "POST",
                f"auth/approle/role/{role}/secret-id-accessor/lookup",
                {"secret_id_accessor": secret[name]["secret_id_accessor"]},
            )
        )
    later.append(("approle: list of SecretIDs", "LIST", "auth/approle/role/ci/secret-id", None))

    # JWTs are checked with a fixed key. One that is valid for 10 years lies in the facts.
    run("openssl", "genrsa", "-out", "jwt.key", "2048")
    public = run("openssl", "rsa", "-in", "jwt.key", "-pubout").decode()
    put(
        "auth/jwt/config",
        {"jwt_validation_pubkeys": [public], "bound_issuer": "https://ci.example.test", "default_role": "pipeline"},
    )
    put(
        "auth/jwt/role/pipeline",
        {
            "role_type": "jwt",
            "user_claim": "sub",
            "groups_claim": "groups",
            "bound_audiences": ["vault"],
            "bound_claims_type": "glob",
            "bound_claims": {"project": "team/*"},
            "claim_mappings": {"project": "project"},
            "token_policies": ["ci"],
            "token_ttl": LONG,
        },
    )
    now = int(time.time())
    head = (
        b64url(b'{"alg":"RS256","typ":"JWT"}')
        + "."
        + b64url(
            json.dumps(
                {
                    "iss": "https://ci.example.test",
                    "sub": "team/shop:main",
                    "aud": "vault",
                    "project": "team/shop",
                    "groups": ["on-call"],
                    "iat": now - 60,
                    "nbf": now - 60,
                    "exp": now + 315000000,
                }
            ).encode()
        )
    )
    ids["jwt"] = head + "." + b64url(run("openssl", "dgst", "-sha256", "-sign", "jwt.key", stdin=head.encode()))

    root = get("pki/cert/ca")["certificate"]
    put(
        "auth/kubernetes/config",
        {
            "kubernetes_host": f"https://{unused}",
            "kubernetes_ca_cert": root,
            "token_reviewer_jwt": ids["jwt"],
            "disable_local_ca_jwt": True,
        },
    )
    put(
        "auth/kubernetes/role/shop",
        {
            "bound_service_account_names": ["shop"],
            "bound_service_account_namespaces": ["shop", "shop-test"],
            "audience": "vault",
            "alias_name_source": "serviceaccount_name",
            "token_policies": ["ci"],
            "token_ttl": "1h",
        },
    )
    put(
        "auth/ldap/config",
        {
            "url": f"ldap://{unused}",
            "binddn": "cn=vault,dc=example,dc=test",
            "bindpass": "bind-password",
            "userdn": "ou=people,dc=example,dc=test",
            "userattr": "uid",
            "groupdn": "ou=groups,dc=example,dc=test",
            "token_policies": ["default"],
        },
    )
    put("auth/ldap/groups/on-call", {"policies": "ops"})
    put("auth/ldap/users/deploy", {"policies": "ci", "groups": "on-call"})
    put(
        "auth/cert/certs/web",
        {
            "certificate": root,
            "allowed_common_names": ["*.example.test"],
            "token_policies": ["ci"],
            "display_name": "web",
        },
    )
    for name, path in {
        "userpass: user deploy": "auth/userpass/users/deploy",
        "userpass: user narrow": "auth/userpass/users/narrow",
        "jwt: config": "auth/jwt/config",
        "jwt: role": "auth/jwt/role/pipeline",
        "kubernetes: config": "auth/kubernetes/config",
        "kubernetes: role": "auth/kubernetes/role/shop",
        "ldap: config": "auth/ldap/config",
        "ldap: group": "auth/ldap/groups/on-call",
        "ldap: user": "auth/ldap/users/deploy",
        "cert: certificate": "auth/cert/certs/web",
    }.items():
        later.append((name, "GET", path, None))
    later.append(("userpass: list of users", "LIST", "auth/userpass/users", None))
    later.append(("userpass: locked users", "GET", "sys/locked-users", None))


def other_systems():
    """Engines and logins for clouds and other systems, with the settings that Vault takes without calling them."""
    for kind in ["aws", "kubernetes", "ldap", "rabbitmq"]:
        put(f"sys/mounts/{kind}", {"type": kind, "config": {"max_lease_ttl": "175200h"}})
    for kind in ["aws", "azure", "gcp"]:
        put(f"sys/auth/{kind}", {"type": kind})
    aws = {
        "access_key": "AKIAROOT",
        "secret_key": "root-secret",
        "iam_endpoint": f"http://{unused}",
        "sts_endpoint": f"http://{unused}",
        "sts_region": "eu-west-1",
    }
    settings = {
        "aws/config/root": {**aws, "region": "eu-central-1"},
        "kubernetes/config": {
            "kubernetes_host": f"https://{unused}",
            "service_account_jwt": ids["jwt"],
            "disable_local_ca_jwt": True,
        },
        "ldap/config": {
            "url": f"ldap://{unused}",
            "binddn": "cn=vault,dc=example,dc=test",
            "bindpass": "bind-password",
            "userdn": "ou=services,dc=example,dc=test",
        },
        "auth/aws/config/client": {
            **aws,
            "endpoint": f"http://{unused}",
            "iam_server_id_header_value": "vault.example.test",
        },
        "auth/aws/role/web": {
            "auth_type": "iam",
            "bound_iam_principal_arn": ["arn:aws:iam::123456789012:role/web"],
            "resolve_aws_unique_ids": False,
            "token_policies": ["ci"],
            "token_ttl": "1h",
        },
        "auth/aws/role/machine": {
            "auth_type": "ec2",
            "bound_ami_id": ["ami-1"],
            "bound_vpc_id": ["vpc-1"],
            "token_policies": ["billing"],
        },
        "auth/gcp/role/account": {
            "type": "iam",
            "bound_service_accounts": ["web@shop.iam.gserviceaccount.com"],
            "max_jwt_exp": 600,
            "token_policies": ["ci"],
        },
        "auth/gcp/role/machine": {
            "type": "gce",
            "bound_projects": ["shop"],
            "bound_zones": ["europe-west3-a"],
            "token_policies": ["billing"],
        },
        **{
            path: body
            for path, body in SETTINGS.items()
            if not any(part in path for part in ["static-role", "library", "openldap", "aws-machine"])
        },
    }
    put(
        "rabbitmq/config/connection",
        {"connection_uri": f"http://{unused}", "username": "admin", "password": "admin-pw", "verify_connection": False},
    )
    for path, body in settings.items():
        put(path, body)
        # Vault cannot write the virtual hosts of a role to its audit log, so it refuses to show them.
        if "vhosts" in body:
            continue
        # The new server never calls Azure's API, so the settings for that are not converted.
        ask(
            f"other systems: {path}",
            "GET",
            path,
            drop=["max_retries", "max_retry_delay", "retry_delay", "root_password_ttl"]
            if path == "auth/azure/config"
            else [],
        )


def identity():
    accessors = facts["accessors"]
    role = ids["secret_ids"]["billing"]["role_id"]

    def alias_entity(token):
        return get("auth/token/lookup-self", token=tokens[token])["entity_id"]

    # The first login had made an entity with a name of Vault's choice. It gets a better one, and knows two ways to log in.
    billing = alias_entity("approle billing")
    put(
        f"identity/entity/id/{billing}",
        {"name": "billing-app", "metadata": {"team": "payments", "stage": "live"}, "policies": ["from-json"]},
    )
    other = put("identity/entity", {"name": "billing-by-hand", "metadata": {"team": "payments"}})["id"]
    put(
        "identity/entity-alias",
        {
            "name": "billing-laptop",
            "canonical_id": other,
            "mount_accessor": accessors["staff"],
            "custom_metadata": {"room": "4"},
        },
    )
    put("identity/entity/merge", {"from_entity_ids": [other], "to_entity_id": billing})
    ops = put("identity/entity", {"name": "ops", "metadata": {"team": "platform"}})["id"]
    put("identity/entity-alias", {"name": "ops", "canonical_id": ops, "mount_accessor": accessors["staff"]})
    put("identity/entity", {"name": "left-the-team", "disabled": True})
    # So many entities that buckets hold more than one.
    for n in range(150):
        put("identity/entity", {"name": f"service-{n:03}", "metadata": {"number": str(n)}})
    inner = put(
        "identity/group",
        {"name": "payments", "member_entity_ids": [billing], "policies": ["ops"], "metadata": {"floor": "2"}},
    )["id"]
    put("identity/group", {"name": "everybody", "member_group_ids": [inner], "policies": ["wrapped-only"]})
    outer = put("identity/group", {"name": "on-call", "type": "external", "policies": ["ops"]})["id"]
    put("identity/group-alias", {"name": "on-call", "mount_accessor": accessors["jwt"], "canonical_id": outer})
    login("jwt", "auth/jwt/login", {"jwt": ids["jwt"], "role": "pipeline"}, keep="jwt")
    login(
        "approle billing",
        "auth/approle/login",
        {"role_id": role, "secret_id": ids["secret_ids"]["billing"]["secret_id"]},
        keep="approle billing",
    )
    # Identity tokens and the provider.
    put("identity/oidc/config", {"issuer": address})
    put(
        "identity/oidc/key/team",
        {"algorithm": "ES256", "rotation_period": LONG, "verification_ttl": LONG, "allowed_client_ids": ["*"]},
    )
    put("identity/oidc/key/team/rotate")
    put(
        "identity/oidc/role/jobs",
        {"key": "team", "ttl": "87000h", "template": '{"team": {{identity.entity.metadata.team}}}'},
    )
    put("identity/oidc/assignment/payments", {"entity_ids": [billing], "group_ids": [inner]})
    put(
        "identity/oidc/scope/team",
        {"template": '{"team": {{identity.entity.metadata.team}}}', "description": "The team"},
    )
    put(
        "identity/oidc/client/wiki",
        {
            "key": "team",
            "redirect_uris": ["https://wiki.example.test/back"],
            "assignments": ["payments"],
            "id_token_ttl": "1h",
            "access_token_ttl": "2h",
        },
    )
    client = get("identity/oidc/client/wiki")
    ids["client_id"], ids["client_secret"] = client["client_id"], client["client_secret"]
    put(
        "identity/oidc/provider/team",
        {"issuer": address, "allowed_client_ids": [client["client_id"]], "scopes_supported": ["team"]},
    )
    ids["id_token"] = get("identity/oidc/token/jobs", token=tokens["approle billing"])["token"]
    # The second factor of the people on call.
    method = put(
        "identity/mfa/method/totp",
        {"issuer": "Team", "period": 30, "algorithm": "SHA1", "digits": 6, "method_name": "phone"},
    )["method_id"]
    made = put("identity/mfa/method/totp/admin-generate", {"method_id": method, "entity_id": ops})
    ids["mfa_method"], ids["mfa_secret"] = (
        method,
        urllib.parse.parse_qs(urllib.parse.urlparse(made["url"]).query)["secret"][0],
    )
    put(
        "identity/mfa/login-enforcement/staff",
        {"mfa_method_ids": [method], "auth_method_accessors": [accessors["staff"]]},
    )
    for name, path in {
        "entity billing-app": "entity/name/billing-app",
        "entity of staff": "entity/name/ops",
        "a disabled entity": "entity/name/left-the-team",
        "one of many entities": "entity/name/service-077",
        "group payments": "group/name/payments",
        "group everybody": "group/name/everybody",
        "external group": "group/name/on-call",
        "OIDC key": "oidc/key/team",
        "OIDC role": "oidc/role/jobs",
        "OIDC public keys": "oidc/.well-known/keys",
        "OIDC client": "oidc/client/wiki",
        "OIDC provider": "oidc/provider/team",
        "keys of the provider": "oidc/provider/team/.well-known/keys",
        "OIDC assignment": "oidc/assignment/payments",
        "OIDC scope": "oidc/scope/team",
        "MFA method": f"mfa/method/totp/{method}",
        "MFA enforcement": "mfa/login-enforcement/staff",
    }.items():
        later.append((f"identity: {name}", "GET", f"identity/{path}", None))
    later.append(
        ("identity: an old identity token is active", "POST", "identity/oidc/introspect", {"token": ids["id_token"]})
    )
    later.append(("identity: list of entities", "LIST", "identity/entity/name", None))
    later.append(("identity: list of groups", "LIST", "identity/group/name", None))
    later.append(
        (
            "identity: lookup by alias",
            "POST",
            "identity/lookup/entity",
            {"alias_name": "ops", "alias_mount_accessor": accessors["staff"]},
        )
    )


def live_tokens():
    put(
        "auth/token/roles/pipeline",
        {
            "allowed_policies": ["ci", "billing"],
            "disallowed_policies": ["ops"],
            "orphan": True,
            "token_period": LONG,
            "path_suffix": "pipeline-7",
            "renewable": True,
            "token_type": "service",
        },
    )
    put(
        "auth/token/roles/aliased",
        {"allowed_entity_aliases": ["robot-*"], "token_bound_cidrs": ["127.0.0.0/8"], "token_explicit_max_ttl": LONG},
    )

    def token(name, body, path="create", parent="root"):
        tokens[name] = put(f"auth/token/{path}", body, token=tokens[parent])["client_token"]

    token("app", {"policies": ["ci"], "ttl": LONG, "display_name": "app", "meta": {"purpose": "shop", "room": "3"}})
    token("orphan", {"policies": ["billing"], "ttl": LONG, "renewable": False}, "create-orphan")
    token("periodic", {"policies": ["ci"], "period": LONG})
    token("by role", {"policies": ["billing"]}, "create/pipeline")
    token("aliased", {"entity_alias": "robot-7", "policies": ["own-folder"], "ttl": LONG}, "create/aliased")
    token("few uses", {"policies": ["ci"], "num_uses": 4, "ttl": LONG})
    get("secret/data/app/config", token=tokens["few uses"])
    token("last use", {"policies": ["ci"], "num_uses": 1, "ttl": LONG})
    token("no default", {"policies": ["ci"], "no_default_policy": True, "ttl": LONG, "explicit_max_ttl": LONG})
    token("batch", {"type": "batch", "policies": ["ci"], "ttl": LONG})
    token("chosen", {"id": "a-token-of-our-own", "policies": ["ci"], "ttl": LONG})
    token("parent", {"policies": ["root"], "ttl": LONG})
    token("child", {"policies": ["ci"], "ttl": LONG}, parent="parent")
    token("grandchild", {"type": "batch", "policies": ["ci"], "ttl": LONG}, parent="parent")
    token("wrapped only", {"policies": ["wrapped-only"], "ttl": LONG})
    token("revoked", {"policies": ["ci"], "ttl": LONG})
    put("auth/token/revoke", {"token": tokens["revoked"]})
    token("endless", {"policies": ["root"]}, "create-orphan")
    put("cubbyhole/note", {"mine": "only"}, token=tokens["app"])
    put("cubbyhole/folder/note", {"n": 2}, token=tokens["app"])
    put("cubbyhole/note", {"mine": "too"}, token=tokens["chosen"])
    # Wrapped responses that nobody has opened yet.
    ids["wrapped_secret"] = get("secret/data/app/config", wrap=LONG)["wrap_info"]["token"]
    ids["wrapped_secret_id"] = put("auth/approle/role/ci/secret-id", wrap=LONG)["token"]
    ids["wrapped_text"] = put("sys/wrapping/wrap", {"any": "thing"}, wrap=LONG)["token"]
    for name in tokens:
        if name == "revoked":
            later.append((f"token: {name} is refused", "GET", "auth/token/lookup-self", None, name))
            continue
        body = {"token": tokens[name]}
        later.append((f"token: {name}", "POST", "auth/token/lookup", body))
        later.append(
            (
                f"token: rights of {name}",
                "POST",
                "sys/capabilities",
                {
                    **body,
                    "paths": [
                        "secret/data/app/config",
                        "secret/data/billing/database",
                        "secret/data/billing/forbidden",
                        "secret/data/entities/billing-app/own",
                        "kv/smtp",
                        "sys/mounts",
                        "pki-int/issue/web",
                        "auth/token/lookup-self",
                    ],
                },
            )
        )
    for name in ["wrapped_secret", "wrapped_secret_id", "wrapped_text"]:
        later.append((f"wrapping: {name} is unopened", "POST", "sys/wrapping/lookup", {"token": ids[name]}))
    later.append(("token: role pipeline", "GET", "auth/token/roles/pipeline", None))
    later.append(("token: role aliased", "GET", "auth/token/roles/aliased", None))
    later.append(("cubbyhole: a note", "GET", "cubbyhole/note", None, "app"))
    later.append(("cubbyhole: list", "LIST", "cubbyhole", None, "app"))
    later.append(("cubbyhole: a note of a token in the old form", "GET", "cubbyhole/note", None, "chosen"))
    later.append(("cubbyhole: gone for others", "GET", "cubbyhole/note", None, "orphan"))


def quotas():
    put("sys/quotas/config", {"enable_rate_limit_response_headers": True, "rate_limit_exempt_paths": ["sys/health"]})
    put("sys/quotas/rate-limit/all", {"rate": 100000})
    put(
        "sys/quotas/rate-limit/billing",
        {"path": "secret/data/billing/*", "rate": 50000, "interval": "1m", "block_interval": "5s"},
    )
    put("sys/quotas/rate-limit/ci", {"path": "auth/approle", "role": "ci", "rate": 40000})
    for name in ["all", "billing", "ci"]:
        later.append((f"quota: {name}", "GET", f"sys/quotas/rate-limit/{name}", None))
    later.append(("quota: config", "GET", "sys/quotas/config", None))


def early_tokens():
    """Written under the first key of the barrier, which also encrypts batch tokens."""
    tokens["older batch"] = put("auth/token/create", {"type": "batch", "policies": ["ci"], "ttl": LONG})["client_token"]
    tokens["older"] = put("auth/token/create", {"policies": ["ci"], "ttl": LONG})["client_token"]
    put("cubbyhole/note", {"written": "early"}, token=tokens["older"])
    later.append(("cubbyhole: an early note", "GET", "cubbyhole/note", None, "older"))


def ask_the_rest():
    for path in [
        "app/config",
        "app/config?version=3",
        "billing/database",
        "few",
        "types",
        "no-fields",
        "long",
        "undeleted",
        "team",
        "team/a",
        "team/a/b/c/d",
        "ümläut/日本",
        "with blank/and more",
        "a+b@c:d",
        "100%25",
        "UPPER",
        "upper",
        ".hidden",
        "~tilde",
        "x" * 100,
        "expiring",
        "many/39",
    ]:
        ask(f"kv 2: {path[:40]}", "GET", f"secret/data/{path}")
    for path in ["app/config?version=1", "app/config?version=2", "last-deleted", "few?version=1", "empty", "nowhere"]:
        ask(f"kv 2: {path} is gone", "GET", f"secret/data/{path}")
    for path in ["app/config", "billing/database", "few", "expiring", "empty", "last-deleted", "undeleted"]:
        ask(f"kv 2: metadata of {path}", "GET", f"secret/metadata/{path}")
    for path in ["", "team", "many", "with blank", "ümläut"]:
        ask(f"kv 2: list of {path or 'all'}", "LIST", f"secret/metadata/{path}")
    ask("kv 2: subkeys", "GET", "secret/subkeys/types")
    ask("kv 2: settings", "GET", "team/strict/config")
    ask("kv 2: an engine inside a folder", "GET", "team/strict/data/a")
    ask("kv 2: turned from version 1", "GET", "older/data/kept")
    ask("kv 2: turned from version 1, list", "LIST", "older/metadata/folder")
    ask("kv 2: an engine with a new name", "GET", "archive/2025/data/x")
    ask("kv 2: its old name is gone", "GET", "first-name/data/x")
    ask("kv 1: smtp", "GET", "kv/smtp")
    ask("kv 1: a name that is also a folder", "GET", "kv/folder")
    ask("kv 1: list", "LIST", "kv/")
    for note in later:
        ask(
            note[0],
            note[1],
            note[2],
            note[3],
            *note[4:],
            drop=["ttl", "last_renewal", "last_renewal_time", "modify_index"],
        )
    for name in ["ops", "own-folder", "from-json", "default"]:
        ask(f"policy: {name}", "GET", f"sys/policies/acl/{name}")
    ask("policy: list", "LIST", "sys/policies/acl")
    ask("policy: of passwords", "GET", "sys/policies/password/team")
    for name, path in {
        "engines": "sys/mounts",
        "ways to log in": "sys/auth",
        "audit devices": "sys/audit",
        "CORS": "sys/config/cors",
        "header of the web interface": "sys/config/ui/headers/X-Robots-Tag",
        "audited headers": "sys/config/auditing/request-headers",
        "keyring": "sys/key-status",
        "autopilot": "sys/storage/raft/autopilot/configuration",
        "rotation of the keyring": "sys/rotate/config",
        "tuned engine": "sys/mounts/team/strict/tune",
        "tuned login": "sys/auth/userpass/tune",
    }.items():
        ask(
            f"system: {name}",
            "GET",
            path,
            drop=[
                "encryptions",
                "running_plugin_version",
                "running_sha256",
                "plugin_version",
                "deprecation_status",
                "agent-registry/",
            ],
        )
    ask("audit: the same hash of a text", "POST", "sys/audit-hash/file", {"input": "a text"})
    facts["lives"] = {}
    for name, token in tokens.items():
        if name == "revoked":
            continue
        data = put("auth/token/lookup", {"token": token})
        facts["lives"][name] = data.get("expire_time")


later = []  # questions for the end, when nothing changes any more: name, method, path, body, and perhaps the token's name
cluster = Cluster()
try:
    with server:
        initialise()
        system()
        policies()
        key_value()
        transit()
        early_tokens()
        put("sys/rotate")  # what follows is written under a new key of the barrier
        certificates()
        ssh_and_totp()
        databases(cluster)
        logins()
        other_systems()
        put("sys/rotate")
        new_unseal_keys()
        identity()
        live_tokens()
        quotas()
        ask_the_rest()
        # This one lives when the snapshot is made, and has ended when this script ends.
        ids["ended_token"] = put("auth/token/create", {"policies": ["ci"], "ttl": "2s"})["client_token"]
        ended = time.time() + 2
        server.save_snapshot(folder / "vault.snap", facts["root"])
finally:
    cluster.remove()
(folder / "facts.json").write_text(json.dumps(facts, indent=1, ensure_ascii=False, sort_keys=True) + "\n")
time.sleep(max(0, ended - time.time()))
