"""Applications that log in with ServiceAccounts. The server checks their tokens with a key, so no cluster is needed."""

import tempfile
import uuid

from harness.client import Client
from harness.issuer import Issuer


class Workloads:
    """Each application has a role, a policy for its folder, and a ServiceAccount in a namespace of its name."""

    def __init__(self, root, names):
        self.root, self.uids = root, {}
        self.issuer = Issuer(tempfile.mkdtemp(dir=root.server.folder))
        self.issuer.close()
        if "kubernetes/" not in root.read("sys/auth"):
            root.write("sys/auth/kubernetes", type="kubernetes")
        local = {"local_validation": True, "disable_local_ca_jwt": True, "pem_keys": [self.issuer.public_key()]}
        root.write("auth/kubernetes/config", kubernetes_host=self.issuer.url, issuer=self.issuer.url, **local)
        for name in names:
            self.add(name)
        self.pods = {name: self.log_in(name) for name in names}

    def add(self, name, **fields):
        policy = f'path "secret/data/{name}/*" {{ capabilities = ["read"] }}'
        self.root.write(f"sys/policies/acl/app-{name}", policy=policy)
        bounds = {"bound_service_account_names": name, "bound_service_account_namespaces": name, "audience": "coffer"}
        self.root.write(f"auth/kubernetes/role/{name}", **bounds | {"token_policies": f"app-{name}"} | fields)

    def token(self, namespace, account):
        uid = self.uids.setdefault((namespace, account), str(uuid.uuid4()))
        claims = {"kubernetes.io": {"namespace": namespace, "serviceaccount": {"name": account, "uid": uid}}}
        return self.issuer.token(sub=f"system:serviceaccount:{namespace}:{account}", aud="coffer", **claims)

    def log_in(self, name):
        return Client(self.root.server).login("auth/kubernetes/login", role=name, jwt=self.token(name, name))

    def reinstall(self, name):
        """The ServiceAccount is created again, and so gets another UID."""
        del self.uids[name, name]
        return self.log_in(name)

    def fail_login(self, name, account):
        fields = {"role": name, "jwt": self.token(name, account)}
        assert Client(self.root.server).answer("POST", "auth/kubernetes/login", fields).status == 403
