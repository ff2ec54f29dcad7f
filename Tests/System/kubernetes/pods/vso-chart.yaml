# The operator as the chart of the Vault Secrets Operator starts it: with that operator's label, and without rights for
# pods.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: vso-chart}
rules:
  - {apiGroups: [secrets.hashicorp.com], resources: ["*"], verbs: [get, list, watch, patch]}
  - {apiGroups: [""], resources: [secrets, serviceaccounts, events], verbs: [get, list, watch, create, patch]}
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, create, update]}
  - {apiGroups: [apiextensions.k8s.io], resources: [customresourcedefinitions], verbs: [get, create, update]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: vso-chart}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: vso-chart}
subjects: [{kind: ServiceAccount, name: default, namespace: vso-chart}]
---
apiVersion: v1
kind: Pod
metadata: {name: manager, labels: {app.kubernetes.io/name: vault-secrets-operator}}
spec:
  restartPolicy: Never
  securityContext: {runAsNonRoot: true, runAsUser: 100}
  initContainers:
    - name: upgrade
      image: registry.example.com/coffer:0.1.0
      command: [/scripts/upgrade-crds]
  containers:
    - name: manager
      image: registry.example.com/coffer:0.1.0
      command: [/vault-secrets-operator]
      args: ["--health-probe-bind-address=:8081", "--metrics-bind-address=127.0.0.1:8080", --leader-elect]
      readinessProbe: {httpGet: {path: /readyz, port: 8081}, periodSeconds: 1}
