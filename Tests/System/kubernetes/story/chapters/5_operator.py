"""The operator brings the secrets of billing to its namespace."""

import os

from story import until

SECRETS = """
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultStaticSecret
metadata: {name: config}
spec:
  type: kv-v2
  mount: kvv2
  path: billing/config
  refreshAfter: 30s
  vaultAuthRef: billing
  destination: {name: config, create: true}
---
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultDynamicSecret
metadata: {name: database}
spec: {mount: postgres, path: creds/billing, vaultAuthRef: billing, destination: {name: database, create: true}}
---
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultStaticSecret
metadata: {name: foreign}
spec: {type: kv-v2, mount: kvv2, path: shop/config, vaultAuthRef: billing, destination: {name: foreign, create: true}}
"""
# There is no image with psql, so the Job borrows the node's. PostgreSQL listens only on the node itself.
REPORT = """
apiVersion: batch/v1
kind: Job
metadata: {name: report}
spec:
  template:
    spec:
      serviceAccountName: billing
      restartPolicy: Never
      hostNetwork: true
      containers:
        - name: report
          image: localhost/pause:1
          command: [PROGRAMS/psql, -XAt, -h, 127.0.0.1, -p, "PORT", -d, postgres]
          args: [-c, "select current_user, count(*) from billing_orders"]
          env:
            - {name: PGUSER, valueFrom: {secretKeyRef: {name: database, key: username}}}
            - {name: PGPASSWORD, valueFrom: {secretKeyRef: {name: database, key: password}}}
          volumeMounts:
            - {name: programs, mountPath: /usr, readOnly: true}
            - {name: programs, mountPath: /lib, subPath: lib, readOnly: true}
            - {name: programs, mountPath: /lib64, subPath: LOADER, readOnly: true}
      volumes:
        - {name: programs, hostPath: {path: /usr}}
"""


def tell(story, team):
    pods, administrator = team.pods, team.administrator

    with story.step("the administrator starts the operator"):
        operator = team.start_operator()
    with story.step("the team of billing declares its login, and which secrets it needs"):
        operator.declare("billing", SECRETS)
    with story.step("its configuration and a login for its database arrive as Secrets"):
        until(lambda: operator.secret("config").get("key") == "billing-key", "the configuration arrives")
        until(lambda: operator.secret("database"), "the login arrives")
        username = operator.secret("database")["username"]
    with story.step("a Job reads the orders with that login"):
        loader = "lib64" if os.path.isdir("/usr/lib64") else "lib"
        job = REPORT.replace("PROGRAMS", team.postgresql.bin).replace("PORT", str(team.postgresql.port))
        pods.kubectl("apply -n billing -f -", input=job.replace("LOADER", loader))
        output = pods.output("billing", "report")
        assert output == f"{username}|0", output
    with story.step("a change arrives within a second"):
        administrator.write("kvv2/data/billing/config", data={"key": "second-key"})
        until(lambda: operator.secret("config")["key"] == "second-key", "the change arrives", seconds=5)
        administrator.write("kvv2/data/billing/config", data={"key": "billing-key"})
    with story.step("the configuration of shop does not arrive, and the resource says why"):
        assert operator.secret("foreign") == {}
        conditions = pods.kubectl("get vaultstaticsecret foreign -n billing -o jsonpath={.status.conditions}")
        assert "permission denied" in conditions, conditions
    with story.step("without the resource, the login for the database ends"):
        pods.kubectl("delete vaultdynamicsecrets.secrets.hashicorp.com database -n billing")
        assert not team.postgresql.query(f"select 1 from pg_roles where rolname = '{username}'")
