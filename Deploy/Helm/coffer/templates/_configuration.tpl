{{/* The server's configuration: that of the values, or this one. */}}

{{- define "coffer.defaultConfiguration" -}}
disable_mlock = true # pods may not lock memory, and nodes have no swap as a rule

storage "raft" {
  path = "{{ .Values.server.dataStorage.mountPath }}"
}

listener "tcp" {
  address         = "[::]:{{ .Values.server.service.targetPort }}"
  cluster_address = "[::]:8201"
{{- if not (include "coffer.hasTLS" .) }}
  tls_disable     = true
{{- else }}
  tls_cert_file   = "/vault/tls/tls.crt"
  tls_key_file    = "/vault/tls/tls.key"
{{- end }}
}
{{- if include "coffer.labelsItself" . }}

service_registration "kubernetes" {}
{{- end }}
{{ end }}

{{/* The configuration of the values, before it is rendered as a template. */}}
{{- define "coffer.ownConfiguration" -}}
{{- $server := .Values.server }}
{{- $given := $server.standalone.config }}
{{- if include "coffer.isCluster" . }}{{ $given = $server.ha.raft.config | default $server.ha.config }}{{ end }}
{{- toJson (dict "given" $given) }}
{{- end }}

{{- define "coffer.hasOwnConfiguration" }}{{ if (include "coffer.ownConfiguration" . | fromJson).given }}true{{ end }}{{ end }}

{{- define "coffer.configuration" -}}
{{- if and (include "coffer.isCluster" .) (not .Values.server.ha.raft.enabled) }}
{{- fail "server.ha needs server.ha.raft.enabled=true: Coffer has no other storage for several nodes" }}
{{- end }}
{{- $given := (include "coffer.ownConfiguration" . | fromJson).given }}
{{- if not $given }}
{{- include "coffer.defaultConfiguration" . }}
{{- else if kindIs "string" $given }}
{{- include "coffer.render" (dict "root" . "text" $given) }}
{{- else }}
{{- toPrettyJson $given }}
{{- end }}
{{- end }}

{{- define "coffer.extraConfiguration" }}{{ include "coffer.render" (dict "root" . "text" .Values.server.extraConfig) }}{{ end }}

{{/* A template of the values: {root, text}. Those for Vault's chart read global.tlsDisable, which can be unset here. */}}
{{- define "coffer.render" -}}
{{- $global := set (omit .root.Values.global "tlsDisable") "tlsDisable" (empty (include "coffer.hasTLS" .root)) }}
{{- tpl .text (set (omit .root "Values") "Values" (set (omit .root.Values "global") "global" $global)) }}
{{- end }}

{{/* A text of HCL. Its strings stay, which can contain the marks of comments. */}}
{{- define "coffer.withoutComments" -}}
{{ regexReplaceAll `("(?:[^"\\\n]|\\.)*")|#[^\n]*|//[^\n]*|(?s:/\*.*?\*/)` . "${1}" }}
{{- end }}

{{/* Whether the values have a seal. */}}
{{- define "coffer.hasOwnSeal" -}}
{{- $given := print (include "coffer.configuration" .) "\n" (include "coffer.extraConfiguration" .) }}
{{- if regexMatch `(?m)^\s*seal\s+["\w]|"seal"\s*:` $given | or (hasKey .Values.server.extraEnvironmentVars "VAULT_SEAL_TYPE") }}true{{ end }}
{{- end }}

{{/* The ConfigMap that the pods read. Where they restart by themselves, each revision has its own: a wrong setting must
not reach a pod of the former one. */}}
{{- define "coffer.configurationName" -}}
{{ include "coffer.fullname" . }}-config{{ if include "coffer.restartsOnChange" . }}-{{ include "coffer.configurationFiles" . | sha256sum | trunc 8 }}{{ end }}
{{- end }}

{{/* The files of the ConfigMap. */}}
{{- define "coffer.configurationFiles" -}}
{{- $text := include "coffer.configuration" . }}
{{- $extra := include "coffer.extraConfiguration" . }}
{{- range $word := list "HOST_IP" "POD_IP" "HOSTNAME" "API_ADDR" "TRANSIT_ADDR" "RAFT_ADDR" }}
{{- if regexMatch (printf "(?m)^[^#\n]*\\b%s\\b" $word) (print $text "\n" $extra) }}
{{- fail (printf "this chart does not replace the word %s in the server's configuration. Remove api_addr and cluster_addr, which it sets, and write other addresses out" $word) }}
{{- end }}
{{- end }}
coffer.{{ hasPrefix "{" (trim $text) | ternary "json" "hcl" }}: |
  {{- $text | trim | nindent 2 }}
{{- with $extra }}
extra.{{ hasPrefix "{" (trim .) | ternary "json" "hcl" }}: |
  {{- . | trim | nindent 2 }}
{{- end }}
{{- if include "coffer.hasPreset" . }}
preset.hcl: |
  {{- include "coffer.preset.stanzas" . | trim | nindent 2 }}
{{- else }}
{{- if include "coffer.hasOwnCA" . }}
certificate.hcl: |
  {{- include "coffer.managedCertificate" . | nindent 2 }}
{{- end }}
{{- if include "coffer.hasAuditDevice" . }}
audit.hcl: |
  {{- include "coffer.auditDevice" . | nindent 2 }}
{{- end }}
{{- end }}
{{- if .Values.server.plugins }}
plugins.hcl: |
  plugin_directory = "{{ include "coffer.plugins.folder" . }}"
{{- end }}
{{- with .Values.notifications }}
{{- if or .url .heartbeatUrl .secretName }}
notifications.hcl: |
  notifications {
    url           = {{ .url | default "" | quote }}
    heartbeat_url = {{ .heartbeatUrl | default "" | quote }}
    format        = {{ .format | default "" | quote }}
  }
{{- end }}
{{- end }}
{{- if include "coffer.hasMetrics" . }}
{{- /* The server reads this file after coffer.hcl, so the first listener stays that of the clients. */}}
metrics.hcl: |
  listener "tcp" {
    address     = "[::]:{{ .Values.server.metrics.port }}"
    tls_disable = true
    telemetry { metrics_only = true }
  }
{{- end }}
{{- end }}
