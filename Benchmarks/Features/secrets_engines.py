"""The rows of the secrets engines."""

from collections.abc import Callable
from functools import partial
from typing import Any

import libraries
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec, ed25519
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat
from samples import encoded, fields, names, prose
from work import Request, Row, Site, get, keys, post


def kv(site: Site, data: dict[str, str], versions: int = 1) -> str:
    """A mount with the secret `app`."""
    mount = site.mount("kv-v2")
    site.post(f"{mount}/config", max_versions=max(versions, 10))
    site.fill(versions, lambda _: post(f"{mount}/data/app", data=data))
    return mount


def tree(site: Site, count: int, per_folder: int = 10) -> str:
    mount = site.mount("kv-v2")
    site.fill(count, lambda n: post(f"{mount}/data/{n // per_folder}/{n}", data=fields(3)))
    return mount


def stored(site: Site, path: str, data: dict[str, str]) -> str:
    site.post(path, **data)
    return path


def patch(site: Site, count: int) -> Request:
    path = f"{kv(site, fields(count))}/data/app"
    return Request("PATCH", path, {"data": fields(1)}, {"Content-Type": "application/merge-patch+json"})


def removal(site: Site, versions: int) -> Callable[[], Request]:
    return lambda: Request("DELETE", f"{kv(site, fields(3), versions)}/metadata/app")


KV: list[Row] = [
    Row("read", 20, "fields", lambda s, n: get(f"{kv(s, fields(n))}/data/app")),
    Row("write", 20, "fields", lambda s, n: post(f"{kv(s, {})}/data/app", data=fields(n))),
    Row("patch", 20, "fields", patch),
    Row("read text", 30, "kB", lambda s, n: get(f"{kv(s, {'file': prose(n)})}/data/app")),
    Row("write text", 30, "kB", lambda s, n: post(f"{kv(s, {})}/data/app", data={"file": prose(n)})),
    Row("subkeys", 20, "fields", lambda s, n: get(f"{kv(s, fields(n))}/subkeys/app")),
    Row("metadata", 10, "versions", lambda s, n: get(f"{kv(s, fields(3), n)}/metadata/app")),
    Row("list", 100, "secrets", lambda s, n: keys(f"{tree(s, n, n)}/metadata/0")),
    Row("delete with all versions", 5, "versions", removal),
    Row("read, version 1", 20, "fields", lambda s, n: get(stored(s, f"{s.mount('kv')}/app", fields(n)))),
    Row("write, version 1", 20, "fields", lambda s, n: post(f"{s.mount('kv')}/app", **fields(n))),
    Row("read a cubbyhole", 20, "fields", lambda s, n: get(stored(s, "cubbyhole/app", fields(n)))),
    Row("write a cubbyhole", 20, "fields", lambda s, n: post("cubbyhole/app", **fields(n))),
]


def transit(site: Site, action: str, kind: str = "aes256-gcm96", versions: int = 1, **body: Any) -> Request:
    mount = site.mount("transit")
    site.post(f"{mount}/keys/app", type=kind)
    site.fill(versions - 1, lambda _: post(f"{mount}/keys/app/rotate"))
    return Request("GET" if action == "keys" else "POST", f"{mount}/{action}/app", body or None)


def decryption(site: Site, action: str, **body: Any) -> Request:
    request = transit(site, "encrypt", **body)
    data = site.send(request)["data"]
    if "batch_results" in data:
        data = {"batch_input": [{"ciphertext": item["ciphertext"]} for item in data["batch_results"]]}
    data.pop("key_version", None)
    return post(request.path.replace("encrypt", action), **data)


def verification(site: Site, kind: str, length: int) -> Request:
    request = transit(site, "sign", kind, input=encoded(length))
    signature = site.send(request)["data"]["signature"]
    return post(request.path.replace("sign", "verify"), signature=signature, **request.body)


def batch(count: int) -> list[dict[str, str]]:
    return [{"plaintext": encoded(48)}] * count


TRANSIT: list[Row] = [
    Row("encrypt", 100, "bytes", lambda s, n: transit(s, "encrypt", plaintext=encoded(n))),
    Row("encrypt a file", 70, "kB", lambda s, n: transit(s, "encrypt", plaintext=encoded(n * 1000))),
    Row("decrypt a file", 70, "kB", lambda s, n: decryption(s, "decrypt", plaintext=encoded(n * 1000))),
    Row("encrypt a batch", 50, "items", lambda s, n: transit(s, "encrypt", batch_input=batch(n))),
    Row("decrypt a batch", 50, "items", lambda s, n: decryption(s, "decrypt", batch_input=batch(n))),
    Row("rewrap a batch", 50, "items", lambda s, n: decryption(s, "rewrap", batch_input=batch(n))),
    Row("HMAC", 1, "kB", lambda s, n: transit(s, "hmac", input=encoded(n * 1000))),
    Row("data key", 2, "versions", lambda s, n: transit(s, "datakey/plaintext", versions=n, bits=256)),
    Row("read a key", 10, "versions", lambda s, n: transit(s, "keys", "ecdsa-p256", n)),
    *(
        row
        for kind in ("ed25519", "ecdsa-p256", "ecdsa-p384")
        for row in (
            Row(f"sign, {kind}", 100, "bytes", partial(lambda k, s, n: transit(s, "sign", k, input=encoded(n)), kind)),
            Row(f"verify, {kind}", 100, "bytes", partial(lambda k, s, n: verification(s, k, n), kind)),
        )
    ),
    Row("verify, rsa-2048", 100, "bytes", lambda s, n: verification(s, "rsa-2048", n)),
    Row(
        "sign, rsa-4096",
        100,
        "bytes",
        lambda s, n: transit(s, "sign", "rsa-4096", input=encoded(n)),
        library=lambda: libraries.rsa_signature(4096),
    ),
]


def authority(site: Site, certificates: int = 0, key_type: str = "ec") -> str:
    mount = site.mount("pki")
    site.post(f"{mount}/root/generate/internal", common_name="Example", key_type="ec", ttl="80000h")
    site.post(f"{mount}/roles/app", allowed_domains="example.com", allow_subdomains=True, key_type=key_type, ttl="72h")
    site.fill(certificates, lambda _: issue(mount))
    return mount


def issue(mount: str, count: int = 1) -> Request:
    return post(f"{mount}/issue/app", common_name="a.example.com", alt_names=",".join(names(count, "{}.example.com")))


def signing(site: Site, count: int) -> Request:
    hosts = x509.SubjectAlternativeName([x509.DNSName(name) for name in names(count, "{}.example.com")])
    builder = x509.CertificateSigningRequestBuilder(x509.Name.from_rfc4514_string("CN=a.example.com"))
    request = builder.add_extension(hosts, False).sign(ec.generate_private_key(ec.SECP256R1()), hashes.SHA256())
    return post(f"{authority(site)}/sign/app", csr=request.public_bytes(Encoding.PEM).decode())


def with_revoked(site: Site, count: int) -> str:
    mount = authority(site)
    serials = [site.send(issue(mount))["data"]["serial_number"] for _ in range(count)]
    site.post(f"{mount}/config/crl", auto_rebuild=True)
    site.fill(count, lambda n: post(f"{mount}/revoke", serial_number=serials[n]))
    site.post(f"{mount}/config/crl", auto_rebuild=False)
    site.send(get(f"{mount}/crl/rotate"))
    return mount


def revocation(site: Site, count: int) -> Callable[[], Request]:
    mount = with_revoked(site, count)
    return lambda: post(f"{mount}/revoke", serial_number=site.send(issue(mount))["data"]["serial_number"])


def certificate(site: Site, count: int) -> Request:
    mount = authority(site)
    return get(f"{mount}/cert/{site.send(issue(mount, count))['data']['serial_number']}")


def pki_role(site: Site, count: int) -> Request:
    return post(f"{authority(site)}/roles/app", allowed_domains=names(count, "{}.example.com"))


PKI: list[Row] = [
    Row("issue, P-256", 3, "names", lambda s, n: issue(authority(s), n)),
    Row(
        "issue, RSA 2048",
        3,
        "names",
        lambda s, n: issue(authority(s, 0, "rsa"), n),
        library=lambda: libraries.rsa_key(2048),
    ),
    Row("sign a request", 3, "names", signing),
    Row("read a certificate", 3, "names", certificate),
    Row("list certificates", 120, "certificates", lambda s, n: keys(f"{authority(s, n)}/certs")),
    Row("revoke", 30, "revoked", revocation),
    Row("read the CRL", 30, "revoked", lambda s, n: get(f"{with_revoked(s, n)}/crl/pem")),
    Row("build the CRL", 30, "revoked", lambda s, n: get(f"{with_revoked(s, n)}/crl/rotate")),
    Row("write a role", 3, "domains", pki_role),
]


def ssh_signing(site: Site, count: int) -> Request:
    mount = site.mount("ssh")
    site.post(f"{mount}/config/ca", generate_signing_key=True, key_type="ssh-ed25519")
    site.post(f"{mount}/roles/app", key_type="ca", allow_user_certificates=True, allowed_users=",".join(names(count)))
    key = ed25519.Ed25519PrivateKey.generate().public_key().public_bytes(Encoding.OpenSSH, PublicFormat.OpenSSH)
    return post(f"{mount}/sign/app", public_key=key.decode(), valid_principals=",".join(names(count)), ttl="1h")


def totp(site: Site, count: int) -> str:
    mount = site.mount("totp")
    site.fill(count, lambda n: post(f"{mount}/keys/{n}", key="JBSWY3DPEHPK3PXP" * 2))
    return mount


def totp_key(site: Site, letters: int) -> Callable[[], Request]:
    mount = site.mount("totp")
    return lambda: post(f"{mount}/keys/{site.name()}", generate=True, issuer="Example", account_name="a" * letters)


OTHERS: list[Row] = [
    Row("sign an SSH key", 2, "principals", ssh_signing),
    Row("TOTP code", 5, "keys", lambda s, n: get(f"{totp(s, n)}/code/0")),
    Row("new TOTP key with its picture", 10, "letters", totp_key),
]


def credentials(site: Site, count: int) -> Request:
    """The site's system is a `harness.engines.Engine`."""
    engine, mount = site.system, site.name()
    for path, body in engine.settings.items():
        site.post(path.replace(engine.name, mount, 1), **body)
    request = Request(engine.method, f"{mount}/creds/app")
    for _ in range(count):
        site.send(request)
    return request


CREDENTIALS: list[Row] = [Row("new credentials", 3, "leases", credentials)]
