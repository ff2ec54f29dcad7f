"""A mock of an API server with resources of the operator. `kubernetes/helm` has the test with a real one."""

import json
from pathlib import Path

from harness.client import Client
from harness.http_mock import MockHandler, MockServer


def static_secret(name, is_ready, cause="", **spec):
    return {
        "metadata": {"name": name, "namespace": "shop"},
        "spec": {"type": "kv-v2", "mount": "secret", "path": f"shop/{name}", "destination": {"name": name}} | spec,
        "status": {"conditions": [{"type": "Ready", "status": str(is_ready), "message": cause}]},
    }


POD = {"spec": {"containers": [{"envFrom": [{"secretRef": {"name": "database"}}]}]}}
OBJECTS = {
    "deployments": [{"metadata": {"name": "web", "namespace": "shop"}, "spec": {"template": POD}}],
    "vaultstaticsecrets": [
        static_secret("database", True),
        static_secret("mail", False, "there is no such secret: correct the path, or write the secret"),
    ],
}


def named(name, spec, **metadata):
    return {"metadata": {"name": name, "namespace": "shop", "uid": name} | metadata, "spec": spec}


def with_roles(role):
    """A VaultAuth, a store with its ExternalSecret, and a pod with an agent, which all log in with the role."""
    store = {"server": "http://coffer", "path": "secret", "auth": {"kubernetes": {"role": role}}}
    data = [{"secretKey": "key", "remoteRef": {"key": "api"}}]
    agent = {"vault.hashicorp.com/agent-inject": "true", "vault.hashicorp.com/role": role}
    return {
        "vaultauths": named(
            f"{role}-auth", {"method": "kubernetes", "mount": "kubernetes", "kubernetes": {"role": role}}
        ),
        "secretstores": named(f"{role}-store", {"provider": {"vault": store}}),
        "externalsecrets": named(f"{role}-api", {"secretStoreRef": {"name": f"{role}-store"}, "data": data}),
        "pods": named(f"{role}-worker", {"containers": [{"name": "main"}]}, annotations=agent),
    }


# Those of the roles `shop` and `blog`, and one whose VaultAuth is missing.
OF_APPLICATIONS = {plural: [one, with_roles("blog")[plural]] for plural, one in with_roles("shop").items()} | {
    "deployments": OBJECTS["deployments"],
    "vaultstaticsecrets": [
        static_secret("database", True, vaultAuthRef="shop-auth"),
        static_secret("mail", False, "there is no such secret", vaultAuthRef="shop-auth"),
        static_secret("blog-feed", True, vaultAuthRef="blog-auth"),
        static_secret("old", True, vaultAuthRef="gone"),
    ],
}


class Lists(MockHandler):
    def do_GET(self):
        *_, folder, last = self.path.partition("?")[0].split("/")
        if folder in self.server.objects:
            found = [one for one in self.server.objects[folder] if one["metadata"]["name"] == last]
            return self.reply(200, json.dumps(found[0])) if found else self.reply(404, "{}")
        self.reply(403 if last == "cronjobs" else 200, json.dumps({"items": self.server.objects.get(last, [])}))


def visit_application(site, person):
    visit(site, person, "/ui/access/applications/kubernetes/shop", OF_APPLICATIONS)


def prepare(servers, objects):
    """A server that reads a cluster with these objects, and is not started yet."""
    api = servers.enter_context(MockServer(Lists, objects=objects))
    server = servers.prepare(dev=True)
    settings = {
        "current-context": "mock",
        "contexts": [{"name": "mock", "context": {"cluster": "mock", "user": "mock"}}],
        "clusters": [{"name": "mock", "cluster": {"server": f"http://127.0.0.1:{api.server_port}"}}],
        "users": [{"name": "mock", "user": {}}],
    }
    kubeconfig = Path(server.folder, "kubeconfig")
    kubeconfig.write_text(json.dumps(settings))
    server.environment["COFFER_STATUS_KUBECONFIG"] = str(kubeconfig)
    return server


def visit(site, person, to="/ui/inventory/kubernetes", objects=OBJECTS):
    """Logs in to another server, which reads this cluster."""
    server = prepare(site.servers, objects)
    server.start()
    person.address = site.address_of(server)
    root = Client(server, server.root)
    root.write("secret/data/shop/database", data={"password": "pa55"})
    root.write("sys/auth/kubernetes", type="kubernetes")
    root.write("auth/kubernetes/role/shop", bound_service_account_names="web", bound_service_account_namespaces="shop")
    person.log_in(to=to)
