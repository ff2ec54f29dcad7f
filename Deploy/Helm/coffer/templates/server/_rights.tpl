{{- define "coffer.server.rulesForCertificate" -}}
# Creates the certificate authority. RBAC cannot limit creating to some names.
- apiGroups: [""]
  resources: [secrets]
  verbs: [create]
- apiGroups: [""]
  resources: [secrets]
  resourceNames: [{{ include "coffer.tlsSecret" . }}, {{ include "coffer.tlsSecret" . }}-key]
  verbs: [get]
{{- end }}

{{/* What `sys/kubernetes/status` reads. Secrets and ConfigMaps are not among it. */}}
{{- define "coffer.server.rulesForStatus" -}}
# Finds the workloads that get secrets, and the causes of failures.
- apiGroups: [""]
  resources: [events, pods]
  verbs: [list]
- apiGroups: [apps]
  resources: [daemonsets, deployments, statefulsets]
  verbs: [list]
- apiGroups: [batch]
  resources: [cronjobs, jobs]
  verbs: [list]
# Reads the paths and the state of the operator's resources.
- apiGroups: [secrets.hashicorp.com]
  resources: {{ include "coffer.operator.vaultResources" . }}
  verbs: [list]
- apiGroups: [external-secrets.io]
  resources: [clusterexternalsecrets, clusterpushsecrets, clustersecretstores, externalsecrets, pushsecrets, secretstores]
  verbs: [get, list]
- apiGroups: [generators.external-secrets.io]
  resources: [clustergenerators, vaultdynamicsecrets]
  verbs: [get]
# Notices an operator that no longer runs.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [coffer-operator]
  verbs: [get]
{{- end }}
