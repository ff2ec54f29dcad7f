"""What the page "Coffer on k3s" needs: a cluster with the image, PostgreSQL, an OpenID provider and MinIO."""

import os
from pathlib import Path

from harness.cluster import running_cluster
from harness.issuer import Issuer
from harness.minio import running_minio
from harness.paths import ROOT
from harness.postgresql import Cluster

from .settings import Setting


class K3s(Setting):
    def prepare(self):
        self.cluster = self.enter_context(running_cluster())
        super().prepare()
        self.cluster.use_disposable_volumes()
        node = self.cluster.node
        image = self.cluster.load_image(self.binary)
        os.symlink(ROOT, self.path("home/coffer"))
        database = Cluster()
        self.callback(database.remove)
        database.admit_pods(node)
        provider = Issuer(self.folder, node)
        self.callback(provider.close)
        self.replaced = [
            ("busybox:1.37", image),
            ("postgres.example.com:5432", f"{node}:{database.port}"),
            ("postgres.example.com", node),
            ("https://sso.example.com", provider.url),
            ("https://minio.example.com", self.enter_context(running_minio(node, Path(self.folder)))),
        ]
        for name in ("KUBECONFIG", "KUBECACHEDIR"):
            self.environment[name] = self.cluster.environment[name]
        self.environment |= {
            "PATH": f"{self.programs}:{database.bin}:{self.cluster.environment['PATH']}",
            "PGPORT": str(database.port),
            "PGUSER": "root",
            "PGPASSWORD": "rootpw",
            "PGDATABASE": "postgres",
        }
        self.values = ["values.yaml"]

    def write(self, block):
        """Helm merges the files of values, as the reader does."""
        if block.startswith("# Add to values.yaml\n"):
            self.values.append(f"values-{len(self.values)}.yaml")
            block = f"# {self.values[-1]}\n{block}"
        super().write(block)

    def command(self, command):
        command = super().command(command).replace("-f values.yaml", "-f " + ",".join(self.values))
        return command.replace("shop values.yaml", "shop " + " ".join(self.values))

    def log(self):
        return self.cluster.describe("coffer")
