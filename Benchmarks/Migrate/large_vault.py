"""Adds many entries to the data of the stored Vault of the tests. Its own records are the patterns for them."""

import hashlib
import hmac
import json
import uuid

from data.migrate.vault_formats import message

END = "2046-01-01T00:00:00Z"
TIME = message({1: 1798035845})


def sha256(text):
    return hashlib.sha256(text.encode()).hexdigest()


def encoded(record):
    return json.dumps(record, separators=(",", ":")).encode()


class LargeVault:
    """Each kind is a function of a number. It returns the paths of one object's entries, each with a function that makes
    the value. So all paths can be sorted without the values in memory."""

    # The share of all entries, and the line of the report that counts the objects.
    KINDS = {
        "secret": (0.4, "secrets"),
        "token": (0.3, "tokens"),
        "lease": (0.1, "leases of secrets"),
        "secret_id": (0.1, "SecretIDs"),
        "certificate": (0.1, "certificates"),
    }

    def __init__(self, barrier):
        self.barrier = barrier
        mounts = barrier.mounts()
        self.kv = "logical/{uuid}/{backend_aware_uuid}/".format(**mounts["secret/"])
        self.approle = f"auth/{mounts['auth/approle/']['uuid']}/"
        self.certificates = f"logical/{mounts['pki-int/']['uuid']}/certs/"
        self.kv_salt, self.token_salt = barrier.value(self.kv + "salt").decode(), barrier.value("sys/token/salt")
        self.login = json.loads(barrier.value(self.first("sys/expire/id/auth/approle/login/")))
        self.token_record = json.loads(barrier.value("sys/token/id/" + self.token_hash(self.login["client_token"])))
        self.lease_record = json.loads(barrier.value(self.first("sys/expire/id/database/")))
        self.owner = self.token_hash(self.lease_record["client_token"])
        secret_id = self.first(self.approle + "secret_id/")
        self.secret_ids, self.secret_id_record = secret_id.rsplit("/", 1)[0] + "/", json.loads(barrier.value(secret_id))
        self.der = barrier.value(self.first(self.certificates))

    def first(self, prefix):
        return min(path for path in self.barrier.entries if path.startswith(prefix))

    def token_hash(self, token):
        return "h" + hmac.digest(self.token_salt, token.encode(), "sha256").hex()

    def secret(self, n):
        path = f"teams/{n % 500}/application-{n}"
        digest = sha256(f"{self.kv_salt}{path}|1")
        # Vault encrypts the names in the path of the metadata.
        return [
            (
                f"{self.kv}metadata/{sha256(str(n % 500))}/{sha256(path)}",
                lambda: message({1: path, 2: message({1: 1, 2: message({1: TIME})}), 3: 1, 5: TIME, 6: TIME}),
            ),
            (
                f"{self.kv}versions/{digest[:3]}/{digest[3:]}",
                lambda: message({1: encoded({"user": path, "password": digest * 2}), 2: TIME}),
            ),
        ]

    def token(self, n):
        token, accessor = "hvs." + sha256(f"token {n}")[:24], sha256(f"accessor {n}")[:24]
        digest = self.token_hash(token)
        lease = "auth/approle/login/" + digest
        return [
            (
                "sys/token/id/" + digest,
                lambda: encoded({**self.token_record, "id": token, "accessor": accessor, "cubbyhole_id": digest[:24]}),
            ),
            (
                "sys/token/accessor/" + sha256(accessor)[:40],
                lambda: encoded({"token_id": token, "accessor_id": accessor, "namespace_id": "root"}),
            ),
            (
                "sys/expire/id/" + lease,
                lambda: encoded({**self.login, "lease_id": lease, "client_token": token, "expire_time": END}),
            ),
        ]

    def lease(self, n):
        lease = "database/creds/readonly/" + sha256(f"lease {n}")[:24]
        return [
            ("sys/expire/id/" + lease, lambda: encoded({**self.lease_record, "lease_id": lease, "expire_time": END})),
            (f"sys/expire/token/{self.owner}/{sha256(lease)[:40]}", lease.encode),
        ]

    def secret_id(self, n):
        digest = sha256(f"secret id {n}")
        return [
            (
                self.secret_ids + digest,
                lambda: encoded({**self.secret_id_record, "secret_id_accessor": str(uuid.UUID(digest[:32]))}),
            ),
            (f"{self.approle}accessor/{sha256(digest)}", lambda: encoded({"secret_id_hmac": digest})),
        ]

    def certificate(self, n):
        return [(self.certificates + bytes.fromhex("1" + sha256(f"serial {n}")[:39]).hex("-"), lambda: self.der)]

    def counts(self, entries, only=None):
        """The number of objects of each kind, for so many entries."""
        shares = {only: 1} if only else {kind: share for kind, (share, _) in self.KINDS.items()}
        return {kind: int(entries * share) // len(getattr(self, kind)(0)) for kind, share in shares.items()}

    def entries(self, counts):
        """The old and the new entries, sorted by path as in a snapshot."""
        paths = [(path, None, 0, 0) for path in self.barrier.entries]
        for kind, count in counts.items():
            paths += [
                (path, kind, n, place) for n in range(count) for place, (path, _) in enumerate(getattr(self, kind)(n))
            ]
        for path, kind, n, place in sorted(paths):
            yield (
                path,
                self.barrier.encrypt(path, getattr(self, kind)(n)[place][1]()) if kind else self.barrier.entries[path],
            )
