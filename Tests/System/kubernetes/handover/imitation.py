"""A stand-in for the program of an original, beside its recorded objects."""

import base64
import os
import time

from .kubelet import VSO_LEASE
from .objects import ESO, VSO, timestamp
from .recording import change_token

MANAGERS = {"vso": "vault-secrets-operator", "eso": "external-secrets"}
STORES = ("SecretStore", "ClusterSecretStore")


def ready(reason, message, name="Ready"):
    return {"type": name, "status": "True", "reason": reason, "message": message, "lastTransitionTime": timestamp()}


class Imitation:
    """For `Kubelet`. It holds VSO's Lease, and writes the status that a start writes. It syncs nothing.

    As ESO, it writes nothing while a store is Coffer's.
    """

    def __init__(self, objects, original):
        self.objects, self.family, self.manager = objects, original.family, MANAGERS[original.family]
        self.hash_name = original.hash_name
        self.holder, self.renewed = None, 0
        # A test can make the next start useless, or let something happen at the next stop.
        self.is_working, self.at_stop = True, lambda: None

    def start(self, pod):
        self.holder, self.renewed = f"{pod['metadata']['name']}_0", 0
        if self.family == "vso":
            self.objects.create({**VSO_LEASE, "spec": {}}, self.manager, tolerate=(409,))
            self.tick()
        for item, status in self.statuses() if self.is_working else ():
            self.objects.patch(item, self.manager, status=status)

    def statuses(self):
        def existing(version, *kinds):
            served = [kind for kind in kinds if self.objects.serves(version, kind)]
            return [item for kind in served for item in self.objects.list(version, kind)]

        if self.family == "vso":
            for item in existing(VSO, "VaultStaticSecret", "VaultDynamicSecret", "VaultPKISecret"):
                conditions = [ready("Synced", "Secret synced", "SecretSynced"), ready("Ready", f"{item['kind']}Ready")]
                mac = base64.b64encode(os.urandom(32)).decode()
                yield (
                    item,
                    {"conditions": conditions, "lastGeneration": item["metadata"]["generation"], "secretMAC": mac},
                )
            return
        stores = existing(ESO, *STORES)
        if any(item["spec"].get("controller") for item in stores):
            return
        for item in stores:
            yield item, {"conditions": [ready("Valid", "store validated")]}
        for item in existing(ESO, "ExternalSecret"):
            if not item.get("status", {}).get("syncedResourceVersion"):
                yield item, {"syncedResourceVersion": change_token(item, self.hash_name), "refreshTime": timestamp()}

    def tick(self):
        if self.family == "vso" and time.monotonic() > self.renewed + 2:
            self.renewed = time.monotonic()
            renewal = {"renewTime": timestamp().replace("Z", ".000000Z"), "leaseDurationSeconds": 15}
            self.objects.patch(VSO_LEASE, self.manager, spec={"holderIdentity": self.holder, **renewal})

    def stop(self):
        """The real VSO leaves its Lease to expire, which would make each test wait."""
        self.at_stop()
        if self.family == "vso":
            self.objects.delete(VSO_LEASE)
