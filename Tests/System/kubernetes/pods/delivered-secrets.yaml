# A service that mounts Secrets which the operator delivers. ADDRESS is the server's.
apiVersion: v1
kind: ServiceAccount
metadata: {name: orders}
---
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultConnection
metadata: {name: coffer}
spec: {address: "ADDRESS"}
---
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultAuth
metadata: {name: orders}
spec:
  vaultConnectionRef: coffer
  method: kubernetes
  mount: kubernetes
  kubernetes: {role: orders, serviceAccount: orders}
---
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultStaticSecret
metadata: {name: static}
spec:
  type: kv-v2
  mount: kv
  path: orders/config
  refreshAfter: 30s
  vaultAuthRef: orders
  destination: {name: static, create: true}
  rolloutRestartTargets: [{kind: Deployment, name: orders}]
---
apiVersion: external-secrets.io/v1beta1
kind: SecretStore
metadata: {name: coffer}
spec:
  provider:
    vault:
      server: ADDRESS
      path: kv/data
      auth: {kubernetes: {mountPath: kubernetes, role: orders, serviceAccountRef: {name: orders}}}
---
apiVersion: external-secrets.io/v1beta1
kind: ExternalSecret
metadata: {name: external}
spec:
  refreshInterval: 30s
  secretStoreRef: {name: coffer}
  target: {name: external}
  data: [{secretKey: level, remoteRef: {key: orders/config, property: level}}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: orders}
spec:
  selector: {matchLabels: {app: orders}}
  template:
    metadata: {labels: {app: orders}}
    spec:
      securityContext: {runAsNonRoot: true, runAsUser: 1234, seccompProfile: {type: RuntimeDefault}}
      terminationGracePeriodSeconds: 1
      containers:
        - name: orders
          image: localhost/pause:1
          imagePullPolicy: Never
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: static, mountPath: /config/static}
            - {name: external, mountPath: /config/external}
      volumes:
        - {name: static, secret: {secretName: static}}
        - {name: external, secret: {secretName: external}}
