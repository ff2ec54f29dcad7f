"""Sets up tenants, and waits for their deletion."""

from harness.client import Client
from harness.waiting import eventually

RAW = "raw_storage_endpoint = true\n"
EVERYTHING = 'path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }'


def operator(server):
    return Client(server, server.root)


def create(root, name):
    """A namespace with the secret `kv/x`. Returns its ID."""
    identifier = root.write(f"sys/namespaces/{name}")["id"]
    root.write(f"{name}/sys/mounts/kv", type="kv")
    root.write(f"{name}/kv/x", owner=name)
    return identifier


def holder(root, prefix, rules=EVERYTHING, name="held"):
    """Somebody with a token of the namespace whose path is `prefix`."""
    root.write(f"{prefix}sys/policies/acl/{name}", policy=rules)
    return root.login(f"{prefix}auth/token/create", policies=[name])


def await_deletion(root, name):
    eventually(lambda: root.answer("GET", f"sys/namespaces/{name}").status == 404, f"{name} is deleted")


def stored_keys(root, folder=""):
    answer = root.answer("LIST", "sys/raw/" + folder)
    assert answer.status in (200, 404) or folder == "core/seal/", answer
    keys = set()
    for name in answer.json["data"]["keys"] if answer.status == 200 else []:
        keys |= stored_keys(root, folder + name) if name.endswith("/") else {folder + name}
    return keys
