{{- if include "coffer.canCheck" . }}
{{- $namespace := include "coffer.namespace" . }}
{{- $name := print (include "coffer.fullname" . | trunc 39 | trimSuffix "-") "-upgrade-check" }}
{{- $clusterScript := include "coffer.upgradeCheck.clusterScript" . }}
{{- $script := print (include "coffer.upgradeCheck.schemeScript" .) $clusterScript }}
{{- $settings := "" }}
{{- if include "coffer.checksSettings" . }}
{{- $settings = include "coffer.upgradeCheck.settings" . }}
{{- $script = print "coffer operator diagnose -chart-settings=/vault/check/settings.json" $script }}
{{- end }}
{{- $pullsPlugins := include "coffer.checksPlugins" . }}
{{- if $pullsPlugins }}
{{- $script = print (include "coffer.upgradeCheck.pluginScript" .) "\n" (trim $script) }}
{{- end }}
{{- if $script }}
{{- $hook := dict "helm.sh/hook" "pre-install,pre-upgrade,pre-rollback" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ $namespace }}
  labels:
    {{- include "coffer.labels" . | nindent 4 }}
  annotations:
    {{- toYaml $hook | nindent 4 }}
---
{{ include "coffer.role" (dict "root" . "name" $name "account" $name "namespace" $namespace "annotations" $hook
  "rules" (include "coffer.upgradeCheck.rules" .)) }}
{{- with $settings }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  namespace: {{ $namespace }}
  labels:
    {{- include "coffer.labels" $ | nindent 4 }}
  annotations:
    {{- toYaml $hook | nindent 4 }}
data:
  settings.json: {{ quote . }}
{{- end }}
---
{{ include "coffer.upgradeCheck.job" (dict "root" . "name" $name "events" "pre-install,pre-upgrade" "script" $script "settings" $settings "pullsPlugins" $pullsPlugins) }}
{{- with $clusterScript }}
---
# A rollback is a repair, so no check of settings stands in its way.
{{ include "coffer.upgradeCheck.job" (dict "root" $ "name" $name "events" "pre-rollback" "script" . "settings" "") }}
{{- end }}
{{- end }}
{{- end }}
