# A pod with a credential that the operator gets from the plugin's mount.
apiVersion: v1
kind: ServiceAccount
metadata: {name: shop}
---
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultAuth
metadata: {name: shop}
spec:
  method: kubernetes
  mount: kubernetes
  kubernetes: {role: shop, serviceAccount: shop}
---
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultDynamicSecret
metadata: {name: login}
spec:
  mount: puppet
  path: credentials/shop
  vaultAuthRef: shop
  revoke: true
  destination: {name: login, create: true}
---
apiVersion: v1
kind: Pod
metadata: {name: shop}
spec:
  securityContext: {runAsNonRoot: true, runAsUser: 1234, seccompProfile: {type: RuntimeDefault}}
  terminationGracePeriodSeconds: 1
  containers:
    - name: shop
      image: localhost/pause:1
      imagePullPolicy: Never
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      volumeMounts: [{name: login, mountPath: /login}]
  volumes: [{name: login, secret: {secretName: login}}]
