{{- if include "coffer.hasOperator" . }}
{{- $home := include "coffer.namespace" . }}
{{- $name := "coffer-operator" }}
{{- $inNamespaces := include "coffer.operator.rulesInNamespaces" . }}
{{- if and .Values.operator.namespaces (not .Values.operator.serve) }}
{{- fail "operator.namespaces needs operator.serve: without rights in the cluster, the operator cannot see which others run" }}
{{- end }}
{{- if and (eq (toString .Values.operator.replaceMissingAgents) "true") (not (include "coffer.looksAfterAgents" .)) }}
{{- fail "operator.replaceMissingAgents needs operator.injectedWorkloads" }}
{{- end }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ $home }}
  labels:
    {{- include "coffer.labels" . | nindent 4 }}
---
# For stores that name no ServiceAccount. It has no rights.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}-stores
  namespace: {{ $home }}
  labels:
    {{- include "coffer.labels" . | nindent 4 }}
---
{{ include "coffer.role" (dict "root" . "name" (print $name "-leader") "account" $name "namespace" $home
  "rules" (include "coffer.operator.rulesForLeader" .)) }}
---
{{ include "coffer.role" (dict "root" . "name" (print $name "-definitions") "account" $name "namespace" ""
  "rules" (include "coffer.operator.rulesForDefinitions" .)) }}
{{- if .Values.operator.namespaces }}
{{- range append .Values.operator.namespaces $home | uniq }}
---
{{ include "coffer.role" (dict "root" $ "name" $name "account" $name "namespace" . "rules" $inNamespaces) }}
{{- end }}
{{- else }}
---
{{ include "coffer.role" (dict "root" . "name" $name "account" $name "namespace" ""
  "rules" (print $inNamespaces "\n" (include "coffer.operator.rulesInCluster" . | trim))) }}
{{- end }}
---
# Lets the operator renew its lease while the API server is busy.
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
metadata:
  name: {{ $name }}-leader
  labels:
    {{- include "coffer.labels" . | nindent 4 }}
spec:
  matchingPrecedence: 150
  priorityLevelConfiguration:
    name: leader-election
  distinguisherMethod:
    type: ByUser
  rules:
    - subjects:
        - kind: ServiceAccount
          serviceAccount:
            name: {{ $name }}
            namespace: {{ $home }}
      resourceRules:
        - apiGroups: [coordination.k8s.io]
          resources: [leases]
          verbs: [get, create, update]
          namespaces: [{{ $home }}]
{{- end }}
