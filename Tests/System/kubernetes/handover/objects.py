"""Objects in an API server, without kubectl, which needs a tenth of a second of processor time for each call."""

import base64
import http.client
import json
import ssl
import threading
import time
import urllib.parse

from harness.waiting import HANG_LIMIT

VSO = "secrets.hashicorp.com/v1beta1"
ESO, OLD_ESO, PUSH = (f"external-secrets.io/{version}" for version in ("v1", "v1beta1", "v1alpha1"))
GENERATORS = "generators.external-secrets.io/v1alpha1"
LEASES = "coordination.k8s.io/v1"
DEFINITIONS = ("apiextensions.k8s.io/v1", "CustomResourceDefinition")


def manifest(version, kind, name, namespace="shop", metadata=None, **fields):
    scope = {} if kind.startswith(("Cluster", "Custom", "Namespace")) else {"namespace": namespace}
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name, **scope, **(metadata or {})}, **fields}


def deployment(name, namespace, labels, replicas=0, metadata=None, **container):
    pod = {"metadata": {"labels": labels}, "spec": {"containers": [{"name": "main", "image": "none", **container}]}}
    spec = {"replicas": replicas, "selector": {"matchLabels": labels}, "template": pod}
    return manifest("apps/v1", "Deployment", name, namespace, {"labels": labels, **(metadata or {})}, spec=spec)


def title(item):
    """As the plan of a handover writes it."""
    return f"{item['kind']} {item['metadata'].get('namespace', '')}/{item['metadata']['name']}"


def data_of(secret):
    return {key: base64.b64decode(text) for key, text in (secret.get("data") or {}).items()}


def condition(item, name="Ready"):
    # The conditions of a new CRD are null.
    return next((each for each in item.get("status", {}).get("conditions") or [] if each["type"] == name), {})


def is_established(definition):
    return condition(definition, "Established").get("status") == "True"


def timestamp(seconds=None):
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(seconds))


def _collection(version, kind, namespace):
    scope = f"/namespaces/{namespace}" if namespace else ""
    return f"/{'apis' if '/' in version else 'api'}/{version}{scope}/{kind.lower()}s"


def _path(item):
    metadata = item["metadata"]
    return f"{_collection(item['apiVersion'], item['kind'], metadata.get('namespace'))}/{metadata['name']}"


class Objects:
    """An administrator's client. `manager` is the name under which the API server notes a write."""

    def __init__(self, api_server):
        self.port = urllib.parse.urlsplit(api_server.url).port
        self.context = ssl.create_default_context(cafile=api_server.path("ca.crt"))
        self.of_thread = threading.local()

    def request(self, method, path, body=None, tolerate=(), content="application/json", accept="*/*"):
        """None for a status in `tolerate`."""
        # The API server closes connections that have been idle for a minute and a half.
        if time.monotonic() > getattr(self.of_thread, "fresh_until", 0):
            self.of_thread.connection = http.client.HTTPSConnection(
                "127.0.0.1", self.port, context=self.context, timeout=HANG_LIMIT
            )
        self.of_thread.fresh_until = time.monotonic() + 30
        headers = {"Authorization": "Bearer admin-token", "Content-Type": content, "Accept": accept}
        self.of_thread.connection.request(method, path, None if body is None else json.dumps(body), headers)
        response = self.of_thread.connection.getresponse()
        text = response.read()
        if response.status in tolerate:
            return None
        assert response.status < 300, f"{method} {path}: {response.status} {text[:600]}"
        return json.loads(text)

    def create(self, item, manager="kubectl-create", tolerate=()):
        path = _path(item).rpartition("/")[0]
        return self.request("POST", f"{path}?fieldManager={manager}&fieldValidation=Strict", item, tolerate)

    def apply(self, item, manager):
        """On the server's side, and without force, as Helm 4 does."""
        path = f"{_path(item)}?fieldManager={manager}"
        return self.request("PATCH", path, item, content="application/apply-patch+yaml")

    def get(self, item):
        return self.request("GET", _path(item), tolerate=(404,))

    def list(self, version, kind, namespace=None, only_metadata=False):
        accept = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1" if only_metadata else "*/*"
        items = self.request("GET", _collection(version, kind, namespace), accept=accept)["items"]
        return [{**item, "apiVersion": version, "kind": kind} for item in items]

    def serves(self, version, kind):
        return self.request("GET", _collection(version, kind, None), tolerate=(404,)) is not None

    def patch(self, item, manager="kubectl-patch", tolerate=(), **fields):
        path = f"{_path(item)}{'/status' if 'status' in fields else ''}?fieldManager={manager}"
        return self.request("PATCH", path, fields, tolerate, "application/merge-patch+json")

    def delete(self, item):
        self.request("DELETE", f"{_path(item)}?gracePeriodSeconds=0", tolerate=(404,))

    def remove(self, item):
        """Deletes it without waiting for an operator."""
        self.delete(item)
        self.patch(item, tolerate=(404,), metadata={"finalizers": None})

    def create_namespace(self, name, **labels):
        """With the ServiceAccount that a controller would add."""
        self.create(manifest("v1", "Namespace", name, metadata={"labels": labels}), tolerate=(409,))
        self.create(manifest("v1", "ServiceAccount", "default", name), tolerate=(409,))

    def finalize_namespace(self, item):
        """Does the last step of the controller that empties a deleted namespace."""
        self.request("PUT", f"{_path(item)}/finalize", {**self.get(item), "spec": {"finalizers": []}})
