{{/* What the injector may do: exactly what `coffer kubernetes manifests -injector` prints. Tests/System/kubernetes/helm compares them. */}}

{{- define "coffer.injector.rulesInCluster" -}}
# Tells the API server which authority signed the webhook's certificate.
- apiGroups: [admissionregistration.k8s.io]
  resources: [mutatingwebhookconfigurations]
  resourceNames: [coffer-injector]
  verbs: [get, patch]
# The versions of the nodes decide whether pods can have native sidecars.
- apiGroups: [""]
  resources: [nodes]
  verbs: [list]
{{- end }}

{{- define "coffer.injector.rulesInNamespace" -}}
# Shares the webhook's certificate between the replicas.
- apiGroups: [""]
  resources: [secrets]
  resourceNames: [coffer-injector-certificates]
  verbs: [get, update]
# Decides which replica renews the certificate.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [coffer-injector]
  verbs: [get, update]
# Creates that Secret. RBAC cannot limit this to some names.
- apiGroups: [""]
  resources: [secrets]
  verbs: [create]
# Creates that lease.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [create]
{{- end }}
