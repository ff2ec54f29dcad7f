{{/* The volumes that keep their contents. */}}

{{- define "coffer.storages" -}}
{{- if not .Values.server.dev.enabled }}
{{- range $name := list "data" "audit" }}
{{- if (index $.Values.server (print $name "Storage")).enabled }}
- {{ $name }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/* No labels of the chart: a StatefulSet cannot change its claims. */}}
{{- define "coffer.claims" -}}
{{- range include "coffer.storages" . | fromYamlArray }}
{{- $storage := index $.Values.server (print . "Storage") }}
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata:
    name: {{ . }}
    {{- with $storage.labels }}
    labels:
      {{- toYaml . | nindent 6 }}
    {{- end }}
    {{- with $storage.annotations }}
    annotations:
      {{- include "coffer.yaml" (dict "root" $ "value" .) | nindent 6 }}
    {{- end }}
  spec:
    accessModes: [{{ $storage.accessMode }}]
    {{- with $storage.storageClass }}
    storageClassName: {{ . }}
    {{- end }}
    resources:
      requests:
        storage: {{ $storage.size }}
{{- end }}
{{- end }}

{{/* Stops an upgrade that Kubernetes would refuse, and says what to do. */}}
{{- define "coffer.checkUnchangeable" -}}
{{- $name := include "coffer.fullname" . }}
{{- $namespace := include "coffer.namespace" . }}
{{- with lookup "apps/v1" "StatefulSet" $namespace $name }}
{{- $changes := list }}
{{- if ne .spec.serviceName (print $name "-internal") }}{{ $changes = append $changes "serviceName" }}{{ end }}
{{- if ne .spec.podManagementPolicy "Parallel" }}{{ $changes = append $changes "podManagementPolicy" }}{{ end }}
{{- if ne (toJson .spec.selector.matchLabels) (include "coffer.selector" $ | fromYaml | toJson) }}{{ $changes = append $changes "selector" }}{{ end }}
{{- $found := dict }}
{{- range .spec.volumeClaimTemplates }}
{{- $_ := set $found .metadata.name (list .spec.accessModes .spec.storageClassName .spec.resources.requests.storage) }}
{{- end }}
{{- $wanted := dict }}
{{- range include "coffer.claims" $ | fromYamlArray }}
{{- $_ := set $wanted .metadata.name (list .spec.accessModes .spec.storageClassName .spec.resources.requests.storage) }}
{{- end }}
{{- if ne (toJson $found) (toJson $wanted) }}{{ $changes = append $changes "volumes (dataStorage, auditStorage)" }}{{ end }}
{{- if $changes }}
{{- fail (printf "\n\nA StatefulSet cannot change its %s. Keep the former values, or replace the StatefulSet. Its pods and volumes stay:\n\n    kubectl -n %s delete statefulset %s --cascade=orphan\n\nThen repeat this command, and restart one pod after the other, the leader last. Existing volumes keep their size: change it in their PersistentVolumeClaims.\n" (join ", " $changes) $namespace $name) }}
{{- end }}
{{- end }}
{{- end }}

{{/* The folder of the server's data. Empty if the values do not show it. */}}
{{- define "coffer.storagePath" -}}
{{- $server := .Values.server }}
{{- $text := print (include "coffer.configuration" .) "\n" (include "coffer.extraConfiguration" .) | include "coffer.withoutComments" }}
{{- $pattern := `(?is)\b(?:storage|backend)["\s:=\[{]+(raft|file)"?[\s:=\[]*\{(?:.*?\bpath"?\s*[:=]\s*"([^"]*)")?` }}
{{- with regexFind $pattern $text }}
{{- $path := regexReplaceAll $pattern . "${2}" }}
{{- if eq (regexReplaceAll $pattern . "${1}" | lower) "raft" }}
{{- $path = get $server.extraEnvironmentVars "VAULT_RAFT_PATH" | default $path | toString }}
{{- range $server.extraSecretEnvironmentVars }}{{ if eq .envName "VAULT_RAFT_PATH" }}{{ $path = "" }}{{ end }}{{ end }}
{{- end }}
{{- if and $path (not (contains "$(" $path)) }}{{ clean (print "/" $path) }}{{ end }}
{{- end }}
{{- end }}

{{/* Stops a server that could not write its data, or would lose it with its pod. */}}
{{- define "coffer.checkStoragePath" -}}
{{- $server := .Values.server }}
{{- $path := "" }}
{{- if not $server.dev.enabled }}{{ $path = include "coffer.storagePath" . }}{{ end }}
{{- $mounts := list }}
{{- range include "coffer.storages" . | fromYamlArray }}{{ $mounts = append $mounts (index $server (print . "Storage")).mountPath }}{{ end }}
{{- range $server.volumeMounts }}{{ if not .readOnly }}{{ $mounts = append $mounts .mountPath }}{{ end }}{{ end }}
{{- $isOnVolume := false }}
{{- range $mounts }}{{ if hasPrefix (print (clean (print "/" .)) "/") (print $path "/") }}{{ $isOnVolume = true }}{{ end }}{{ end }}
{{- if and $path (not $isOnVolume) }}
{{- $advice := hasPrefix "/openbao/" $path | ternary (print (include "coffer.adviceForOpenBao" .) "\n") "" }}
{{- fail (printf "\n\nThe storage path %s is on no volume. Enable server.dataStorage with this mountPath, or mount a volume there with server.volumeMounts.\n%s" $path $advice) }}
{{- end }}
{{- end }}
