"""Records what a Vault makes with each kind of key: record.py ADDRESS TOKEN | gzip -9n > vault-keys.json.gz"""

import base64
import itertools
import json
import sys
import urllib.error
import urllib.request

SYMMETRIC = ["aes128-gcm96", "aes256-gcm96", "chacha20-poly1305"]
OTHERS = ["ecdsa-p256", "ecdsa-p384", "ecdsa-p521", "rsa-2048", "rsa-3072", "rsa-4096", "hmac"]
INPUT = {"plaintext": "czNjcmV0", "input": "czNjcmV0", "context": "dGVuYW50"}


def ask(path, body=None):
    """None for an error."""
    request = urllib.request.Request(
        f"{sys.argv[1]}/v1/{path}", body and json.dumps(body).encode(), {"X-Vault-Token": sys.argv[2]}
    )
    try:
        return json.loads(urllib.request.urlopen(request).read() or "{}").get("data")
    except urllib.error.HTTPError, ConnectionError:
        return None


def record(kind, kdf=None, convergent=0):
    """Only a backup makes a key with the derivation or the convergence of an older Vault."""
    name = f"{kind}-{kdf}-{convergent}"
    settings = {"type": kind, "derived": kdf is not None, "convergent_encryption": convergent > 0}
    settings |= {"exportable": True, "allow_plaintext_backup": True, "key_size": 32 * (kind == "hmac")}
    ask(f"transit/keys/{name}", settings)
    key = json.loads(base64.b64decode(ask(f"transit/backup/{name}")["backup"]))
    key["policy"]["kdf"] = kdf or 0
    if convergent in (1, 2):
        for part in (key["policy"], key["policy"]["keys"]["1"], key["archived_keys"]["keys"][1]):
            part["convergent_version"] = convergent
    backup = base64.b64encode(json.dumps(key).encode()).decode()
    ask(f"transit/restore/{name}", {"backup": backup, "force": True})
    fields = INPUT | ({"nonce": "MTIzNDU2Nzg5MDEy"} if convergent == 1 else {})
    made = {}
    for action, field in {"encrypt": "ciphertext", "sign": "signature", "hmac": "hmac"}.items():
        if answer := ask(f"transit/{action}/{name}", fields):
            made[field] = answer[field]
    return {"name": name, "backup": backup, "fields": fields, "made": made, "convergent": convergent > 0}


if __name__ == "__main__":
    ask("sys/mounts/transit", {"type": "transit"})
    kinds = [*zip([*SYMMETRIC, *OTHERS, "ed25519"]), ("ed25519", 0), ("ed25519", 1)]
    print(json.dumps([record(*kind) for kind in [*kinds, *itertools.product(SYMMETRIC, (0, 1), range(4))]]))
