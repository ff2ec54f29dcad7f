# A StatefulSet of two slow pods that are ready only while their login to the database works. It borrows the node's psql.
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultConnection
metadata: {name: coffer}
spec: {address: "ADDRESS"}
---
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultAuth
metadata: {name: reporting}
spec: {vaultConnectionRef: coffer, method: appRole, mount: approle, appRole: {roleId: reporting, secretRef: approle}}
---
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultDynamicSecret
metadata:
  name: login
  annotations: {coffer.dev/rollout-restart: "true"}
spec:
  mount: postgres
  path: CREDENTIALS
  vaultAuthRef: reporting
  destination: {name: login, create: true}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: reporting}
spec:
  serviceName: reporting
  replicas: 2
  selector: {matchLabels: {app: reporting}}
  template:
    metadata: {labels: {app: reporting}}
    spec:
      hostNetwork: true
      terminationGracePeriodSeconds: 1
      containers:
        - name: reporting
          image: localhost/pause:1
          readinessProbe:
            exec: {command: [PROGRAMS/psql, -h, 127.0.0.1, -p, "PORT", -d, postgres, -c, select 1]}
            initialDelaySeconds: 8
            periodSeconds: 1
            failureThreshold: 1
            timeoutSeconds: 5
          env:
            - {name: PGUSER, valueFrom: {secretKeyRef: {name: login, key: username}}}
            - {name: PGPASSWORD, valueFrom: {secretKeyRef: {name: login, key: password}}}
          volumeMounts:
            - {name: programs, mountPath: /usr, readOnly: true}
            - {name: programs, mountPath: /lib, subPath: lib, readOnly: true}
            - {name: programs, mountPath: /lib64, subPath: LOADER, readOnly: true}
      volumes:
        - {name: programs, hostPath: {path: /usr}}
