# A program that holds one connection, and queries five times a second. It writes its errors to a folder of the node.
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultDynamicSecret
metadata: {name: ledger}
spec:
  mount: postgres
  path: creds/billing
  vaultAuthRef: billing
  revoke: true
  destination: {name: ledger, create: true}
  rolloutRestartTargets: [{kind: Deployment, name: ledger}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: ledger}
spec:
  selector: {matchLabels: {app: ledger}}
  template:
    metadata: {labels: {app: ledger}}
    spec:
      hostNetwork: true
      # It ignores SIGTERM, and so goes on with its queries for this time.
      terminationGracePeriodSeconds: 3
      containers:
        - name: ledger
          image: localhost/pause:1
          command: [/bin/busybox, sh, -c]
          args:
            - >-
              printf '%s\n' 'select count(*) from billing_orders \watch 0.2' |
              PROGRAMS/psql -XAt -h 127.0.0.1 -p PORT -d postgres >> /output/$PGUSER 2>> /output/errors
          env:
            - {name: PGUSER, valueFrom: {secretKeyRef: {name: ledger, key: username}}}
            - {name: PGPASSWORD, valueFrom: {secretKeyRef: {name: ledger, key: password}}}
          volumeMounts:
            - {name: programs, mountPath: /usr, readOnly: true}
            - {name: programs, mountPath: /lib, subPath: lib, readOnly: true}
            - {name: programs, mountPath: /lib64, subPath: LOADER, readOnly: true}
            - {name: output, mountPath: /output}
      volumes:
        - {name: programs, hostPath: {path: /usr}}
        - {name: output, hostPath: {path: OUTPUT}}
