# What cannot change in a StatefulSet, as Vault's chart sets it.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: vault}
spec:
  serviceName: vault-internal
  podManagementPolicy: Parallel
  replicas: 3
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: {app.kubernetes.io/name: vault, app.kubernetes.io/instance: vault, component: server}
  template:
    metadata:
      labels: {app.kubernetes.io/name: vault, app.kubernetes.io/instance: vault, component: server}
    spec:
      securityContext: {runAsNonRoot: true, runAsUser: 100, runAsGroup: 1000, fsGroup: 1000, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: vault
          image: hashicorp/vault:2.0.4
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Gi}}}
