{{/* The preset: a server that initializes itself. */}}

{{- define "coffer.hasPreset" }}{{ if .Values.preset.enabled }}true{{ end }}{{ end }}

{{/* The pods create these two. A template would replace them whenever a tool renders the chart again. */}}
{{- define "coffer.preset.keySecret" }}{{ include "coffer.fullname" . }}-seal-key{{ end }}
{{- define "coffer.preset.permission" }}{{ include "coffer.fullname" . }}-initialized{{ end }}

{{/* Whether the seal is a key in a Secret, because the values have no other one. */}}
{{- define "coffer.preset.hasKey" }}{{ if and (include "coffer.hasPreset" .) (not (include "coffer.hasOwnSeal" .)) }}true{{ end }}{{ end }}

{{/* Two releases must not share a folder: a restore could not choose between their snapshots. */}}
{{- define "coffer.preset.snapshotFolder" -}}
{{ .Values.preset.snapshots.folder | default (printf "%s/%s" (include "coffer.namespace" .) (include "coffer.fullname" .)) }}
{{- end }}

{{/* The namespace and the audience of administrators. The operator and the injector refuse all names with this prefix. */}}
{{- define "coffer.login" -}}
{{- $namespace := include "coffer.namespace" . }}
{{- $name := printf "coffer-login-%s-%s" $namespace (include "coffer.fullname" .) }}
{{- /* With a dash in the namespace, another pair of names could give the same text. */}}
{{- if or (gt (len $name) 63) (contains "-" $namespace) -}}
{{ $name | trunc 54 | trimSuffix "-" }}-{{ printf "%s/%s" $namespace (include "coffer.fullname" .) | sha256sum | trunc 8 }}
{{- else }}{{ $name }}{{ end }}
{{- end }}

{{- define "coffer.preset.check" -}}
{{- if or .Values.server.dev.enabled (not (include "coffer.hasServer" .)) }}
{{- fail "preset.enabled needs a server with volumes: turn server.dev and global.externalVaultAddr off" }}
{{- end }}
{{- if not .Values.server.authDelegator.enabled }}
{{- fail "preset.enabled needs server.authDelegator.enabled: administrators log in with a ServiceAccount" }}
{{- end }}
{{- if and .Values.preset.tls (or .Values.server.tls.secretName .Values.server.standalone.config .Values.server.ha.config .Values.server.ha.raft.config) }}
{{- fail "preset.tls provides the certificate and the listener: remove server.tls.secretName and your own configuration" }}
{{- end }}
{{- $installed := lookup "v1" "ConfigMap" (include "coffer.namespace" .) (print (include "coffer.fullname" .) "-config") }}
{{- if and $installed (not (hasKey $installed.data "preset.hcl")) (include "coffer.preset.hasKey" .) }}
{{- fail "preset.enabled is for new installations: its seal could not open the data of this one" }}
{{- end }}
{{- end }}

{{/* The preset's part of the server's configuration. */}}
{{- define "coffer.preset.stanzas" -}}
{{- $preset := .Values.preset }}
{{- $storage := .Values.server.auditStorage }}
{{- $hasKey := include "coffer.preset.hasKey" . }}
{{- if $hasKey }}
seal "static" {
  current_key_id = "1"
  current_key    = "kubernetes://{{ include "coffer.preset.keySecret" . }}/key"
}
{{- end }}

initialize {
  node   = "{{ include "coffer.fullname" . }}-0"
  folder = "/vault/initialize"
  {{- with include "coffer.podURLs" . | splitList "," | rest }}
  peers  = {{ toJson . }}
  {{- end }}
  {{- if $hasKey }}
  generate_seal_key = true
  {{- end }}
  {{- with $preset.recoveryKeys.pgpKeys }}
  recovery_pgp_keys = [{{ range $index, $_ := . }}{{ if $index }}, {{ end }}"/vault/initialize/recovery-{{ $index }}.asc"{{ end }}]
  {{- with $preset.recoveryKeys.threshold }}
  recovery_threshold = {{ . }}
  {{- end }}
  {{- end }}
  permission "kubernetes" { config_map = "{{ include "coffer.preset.permission" . }}" }
}
{{- if include "coffer.hasOwnCA" . }}

{{ include "coffer.managedCertificate" . }}
{{- end }}
{{- if ne (toString .Values.server.auditDevice) "false" }}

audit "file" "preset" {
  options {
    file_path = "{{ $storage.enabled | ternary (print $storage.mountPath "/audit.log") "stdout" }}"
  }
}
{{- end }}
{{- if $storage.enabled }}
audit_files { {{- with $preset.auditRetention }} delete_after = {{ quote . }} {{ end -}} }
{{- end }}

pki_auto_tidy = true
{{- end }}

{{/* It restarts no pod: only an empty server needs it, and reads it again while it waits. */}}
{{- define "coffer.preset.recovery" -}}
{{- $snapshots := .Values.preset.snapshots -}}
disaster_recovery {
  record_namespace = {{ include "coffer.login" . | quote }}
  volume_claims    = "data-{{ include "coffer.fullname" . }}-"
  begin_anew       = {{ .Values.preset.beginAnew | default "" | quote }}
  {{- with (.Values.server.restore).confirm }}
  confirm_restore  = {{ quote . }}
  {{- end }}
  {{- if $snapshots.bucket }}
  snapshots        = {{ printf "s3://%s/%s/" $snapshots.bucket (include "coffer.preset.snapshotFolder" .) | quote }}
  s3_region        = {{ quote $snapshots.region }}
  s3_endpoint      = {{ quote $snapshots.endpoint }}
  s3_secret        = {{ quote $snapshots.secretName }}
  {{- end }}
}
{{- end }}

{{/* {name: text} of these files of the folder `preset`: {root, names}. One of configuration.files with the same name wins. */}}
{{- define "coffer.preset.files" -}}
{{- $own := .root.Values.configuration.files }}
{{- range .names }}
{{- $key := printf "preset-%s.hcl" . }}
{{ $key }}: {{ hasKey $own $key | ternary (get $own $key) (tpl ($.root.Files.Get (printf "preset/%s.hcl" .)) $.root) | toYaml }}
{{- end }}
{{- end }}
