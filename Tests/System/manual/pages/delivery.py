"""The settings of the pages on applications and their workloads."""

import json
import re
import shutil

from harness.issuer import Issuer
from harness.programs import find
from harness.waiting import eventually

from .settings import PAGES, Database, Development, Kubernetes, SignedTokens


class Shapes(Kubernetes):
    """The operator, the first resources of the guides for both families, and the roles with which they log in."""

    DEFINITIONS = {
        "externalsecrets.external-secrets.io",
        "secretstores.external-secrets.io",
        "vaultstaticsecrets.secrets.hashicorp.com",
    }

    def prepare(self):
        super().prepare()
        # As the chart sets them.
        addresses = [f"-{flag}={self.environment['VAULT_ADDR']}" for flag in ("address", "default-address")]
        self.allow_token_reviews()
        self.watch("operator.log")
        with open(self.path("operator.log"), "w") as log:
            self.start(
                ["coffer", "kubernetes", "operator", "-install-crds", *addresses],
                cwd=self.home,
                stdout=log,
                stderr=log,
                env={**self.environment, "OPERATOR_NAMESPACE": "coffer"},
            )

        # The operator creates them one after the other, and `kubectl wait` fails for one that has no status yet.
        def are_established():
            definitions = json.loads(self.cluster.kubectl("get", "crd", "-o", "json"))["items"]
            established = {
                one["metadata"]["name"]
                for one in definitions
                for condition in one["status"].get("conditions") or []
                if (condition["type"], condition["status"]) == ("Established", "True")
            }
            return len(established) == len(definitions) and established >= self.DEFINITIONS

        eventually(are_established, lambda: f"the operator creates its resource definitions: {self.log()}", every=0.5)

        self.replaced.append(("https://coffer.example.com:8200", self.environment["VAULT_ADDR"]))
        self.put("home/shop.hcl", 'path "secret/data/shop/*" { capabilities = ["read"] }')
        self.run("policy", "write", "shop", "shop.hcl")
        self.run("auth", "enable", "kubernetes")
        self.run("write", "auth/kubernetes/config", f"kubernetes_host={self.cluster.url}")
        self.cluster.kubectl("create", "serviceaccount", "shop", "-n", "shop")
        for name in ("shop", "billing"):
            self.run(
                "write",
                f"auth/kubernetes/role/{name}",
                f"bound_service_account_names={name}",
                "bound_service_account_namespaces=shop",
                "audience=vault",
                "token_policies=shop",
            )
        for page in ("kubernetes-operator", "external-secrets"):
            login = re.search(r"^```yaml\n(apiVersion: .*?)^---$", PAGES[page].read_text(), re.S | re.M)[1]
            self.cluster.kubectl("apply", "-f", "-", input=self.placed(login))

    def log(self):
        with open(self.path("operator.log")) as file:
            return super().log() + "\nend of the operator's log:\n" + "".join(file.readlines()[-5:])


class Recipes(Kubernetes):
    """A cluster, and three forges with the tokens of their jobs."""

    def prepare(self):
        super().prepare()
        self.issuer = Issuer(self.folder)
        self.callback(self.issuer.close)
        github = {"repository": "acme/billing", "ref": "refs/heads/main", "ref_protected": "true"}
        gitlab = {"project_path": "acme/billing", "ref": "main", "ref_type": "branch", "ref_protected": "true"}
        for url, path, variable, claims in (
            ("https://token.actions.githubusercontent.com", "/github", "JWT", github),
            ("https://gitlab.example.com", "/gitlab", "GITLAB_JWT", gitlab),
            ("https://git.example.com/api/actions", "", "FORGE_JWT", github),
        ):
            self.replaced.append((url, self.issuer.url + path))
            self.environment[variable] = self.issuer.token(
                iss=self.issuer.url + path, aud="https://vault.example.com", **claims
            )
        self.allow_token_reviews()

    @staticmethod
    def require_everything():
        find("cosign")

    def command(self, command):
        return None if command.startswith("cosign ") and not shutil.which("cosign") else super().command(command)


class DeclaredApplication(Database):
    """A PostgreSQL cluster, and a forge with the token of a job."""

    def prepare(self):
        super().prepare()
        self.issuer = Issuer(self.folder)
        self.callback(self.issuer.close)
        self.replaced = [*self.replaced, ("https://git.example.com", self.issuer.url)]
        self.environment["TOKEN"] = self.issuer.token(
            aud="https://vault.example.com", repository="acme/billing", ref="refs/heads/main", ref_protected="true"
        )


class Applications(DeclaredApplication):
    previous_pages = ["configuration-as-code"]


SETTINGS = {
    "agent": Development,
    "applications": Applications,
    "configuration-as-code": DeclaredApplication,
    "diagnose-delivery": SignedTokens,
    "kubernetes-operator": Shapes,
    "recipes": Recipes,
    "subjects/kubernetes-operator": Kubernetes,
}
