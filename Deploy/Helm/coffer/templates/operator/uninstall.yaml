{{- if and (include "coffer.hasOperator" .) (ne (toString .Values.operator.uninstallHook) "false") }}
{{- $operator := .Values.operator }}
{{- $home := include "coffer.namespace" . }}
{{- $name := "coffer-remove-finalizers" }}
{{- $namespaces := empty $operator.namespaces | ternary list (append ($operator.namespaces | default list) $home | uniq) }}
{{- /* After the deletion, because an operator that still runs would add its finalizers again. */}}
{{- $hook := dict "helm.sh/hook" "post-delete" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- $role := dict "root" . "account" $name "annotations" $hook }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ $home }}
  labels:
    {{- include "coffer.labels" . | nindent 4 }}
  annotations:
    {{- toYaml $hook | nindent 4 }}
---
{{ include "coffer.role" (merge (dict "name" (print $name "-wait") "namespace" $home
  "rules" (include "coffer.uninstall.rulesForWaiting" .)) $role) }}
{{- range $namespaces | default (list "") }}
---
{{ include "coffer.role" (merge (dict "name" $name "namespace" . "rules" (include "coffer.uninstall.rules" $)) $role) }}
{{- end }}
---
# Without it, the operator's resources and their namespaces could not be deleted any more.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}
  namespace: {{ $home }}
  labels:
    {{- include "coffer.labels" . | nindent 4 }}
  annotations:
    {{- toYaml $hook | nindent 4 }}
    helm.sh/hook-weight: "1"
spec:
  activeDeadlineSeconds: 180
  template:
    spec:
      serviceAccountName: {{ $name }}
      restartPolicy: OnFailure
      {{- with include "coffer.scheduling" (dict "root" . "values" $operator) | trim }}
      {{- . | nindent 6 }}
      {{- end }}
      securityContext:
        {{- include "coffer.podSecurity" . | nindent 8 }}
      containers:
        - name: remove-finalizers
          image: {{ include "coffer.image" (dict "root" . "image" $operator.image) | quote }}
          imagePullPolicy: {{ .Values.server.image.pullPolicy }}
          args:
            - coffer
            - kubernetes
            - remove-finalizers
            - -operator-namespace={{ $home }}
            {{- range $namespaces }}
            - -namespace={{ . }}
            {{- end }}
            {{- range $operator.serve }}
            - -serve={{ . }}
            {{- end }}
          {{- with $operator.resources }}
          resources:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          securityContext:
            {{- include "coffer.containerSecurity" . | nindent 12 }}
{{- end }}

{{- define "coffer.uninstall.rulesForWaiting" -}}
# Waits until the operator has ended.
- apiGroups: [apps]
  resources: [deployments]
  resourceNames: [coffer-operator]
  verbs: [get]
- apiGroups: [""]
  resources: [pods]
  verbs: [list]
{{- end }}

{{- define "coffer.uninstall.rules" -}}
{{- if include "coffer.operator.serves" (dict "root" . "family" "vso") }}
- apiGroups: [secrets.hashicorp.com]
  resources: {{ include "coffer.operator.vaultResources" . }}
  verbs: [get, list, patch]
{{- end }}
{{- if include "coffer.operator.serves" (dict "root" . "family" "eso") }}
- apiGroups: [external-secrets.io]
  resources: [externalsecrets, pushsecrets, secretstores]
  verbs: [get, list, patch]
{{- if not .Values.operator.namespaces }}
- apiGroups: [external-secrets.io]
  resources: [clusterexternalsecrets, clustersecretstores]
  verbs: [get, list, patch]
- apiGroups: [""]
  resources: [namespaces]
  verbs: [get, list, patch]
{{- end }}
{{- end }}
{{- if not .Values.operator.namespaces }}
# Leaves the finalizers to the original operators if they run.
- apiGroups: [""]
  resources: [pods]
  verbs: [list]
{{- end }}
{{- end }}
