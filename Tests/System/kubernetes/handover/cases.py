"""What the cases of both originals share. A case is a resource, and a Secret and a workload with the same name.

The first word of the name says what the Secret holds:

| kv | values of the KV engine |
| role | the password of a static role |
| login | a database login, which has a lease |
| cert, leasedcert | a certificate without and with a lease |
| generated | a password or ID that cannot be read again |
| random | the result of a template with a random function |
| inexact | a number that ESO rounds or spells in another way than Coffer |
| foreign | values of another provider, which Coffer never serves |
"""

import dataclasses
from collections.abc import Callable

from .objects import deployment

LEASED = ("login", "leasedcert")
HELM = {
    "labels": {
        "app.kubernetes.io/managed-by": "Helm",
        "app.kubernetes.io/version": "1.2.3",
        "app.kubernetes.io/instance": "shop",
        "helm.sh/chart": "shop-1.2.3",
    },
    "annotations": {"meta.helm.sh/release-name": "shop", "meta.helm.sh/release-namespace": "shop"},
}
KUBECTL = {
    "labels": {"team": "shop"},
    "annotations": {"kubectl.kubernetes.io/last-applied-configuration": '{"spec":{}}\n', "note": "a b"},
}


def nature(name):
    """Of `name` or `namespace/name`."""
    return name.rpartition("/")[2].partition("-")[0]


def workload(name):
    return deployment(name, "shop", {"app": name})


@dataclasses.dataclass(frozen=True)
class Original:
    """One release of another operator, and its cases."""

    name: str
    family: str
    deployment: dict
    # For the address of the server, the objects that a user creates.
    manifests: Callable[[str], list]
    # Pairs of version and kind: the resources that deliver something, and those that they refer to.
    delivering: tuple
    supporting: tuple
    min_secrets: int
    hash_name: str = ""
