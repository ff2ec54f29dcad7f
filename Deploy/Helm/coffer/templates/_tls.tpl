{{/* Whether the server uses TLS, and with whose certificate. */}}

{{/* "http" or "https" if the values choose. An upgrade with --reuse-values has both values, from the earlier chart. */}}
{{- define "coffer.chosenScheme" -}}
{{- $disable := toString .Values.global.tlsDisable }}
{{- $preset := "" }}
{{- if include "coffer.hasPreset" . }}{{ $preset = toString .Values.preset.tls }}{{ end }}
{{- if eq $preset "true" }}https
{{- else if and (eq $preset "false") (not (include "coffer.bringsCertificate" .)) }}http
{{- else if eq $disable "false" }}https
{{- else if or (eq $disable "true") (eq $preset "false") }}http
{{- else if or .Values.server.dev.enabled (not (include "coffer.hasServer" .)) }}http
{{- end }}
{{- end }}

{{/* For a new installation whose values do not choose. These values for Vault's chart work only without TLS. */}}
{{- define "coffer.defaultScheme" -}}
{{- $server := .Values.server }}
{{- $lacksCertificate := and (include "coffer.isVaultsImage" $server.image) (not $server.tls.secretName) }}
{{- if or (include "coffer.hasOwnConfiguration" .) $lacksCertificate (hasPrefix "http://" ($server.ha.apiAddr | default "")) }}http{{ else }}https{{ end }}
{{- end }}

{{/* The spec of the installed server's pods, as JSON. They can run without their StatefulSet, while that is replaced. */}}
{{- define "coffer.installedPod" -}}
{{- $namespace := include "coffer.namespace" . }}
{{- $name := include "coffer.fullname" . }}
{{- $spec := (((lookup "apps/v1" "StatefulSet" $namespace $name).spec).template).spec }}
{{- toJson (or $spec (lookup "v1" "Pod" $namespace (print $name "-0")).spec dict) }}
{{- end }}

{{/* Whether a release without TLS has left its data and its configurations. k3s reinstalls a release whose upgrade has
failed, while its agents go on running. */}}
{{- define "coffer.hasLeftPlainServer" -}}
{{- $namespace := include "coffer.namespace" . }}
{{- $name := include "coffer.fullname" . }}
{{- if lookup "v1" "PersistentVolumeClaim" $namespace (printf "data-%s-0" $name) }}
{{- $arePlain := list }}
{{- range (lookup "v1" "ConfigMap" $namespace "").items }}
{{- if regexMatch (printf "^%s-config-[0-9a-f]{8}$" $name) .metadata.name }}
{{- $arePlain = append $arePlain (regexMatch `tls_disable += true` (get (.data | default dict) "coffer.hcl")) }}
{{- end }}
{{- end }}
{{- if and $arePlain (not (has false $arePlain)) }}true{{ end }}
{{- end }}
{{- end }}

{{/* Empty for a new installation, and without `lookup`. The charts of Coffer and Vault name the first port after the
scheme. Most templates need it, so the first call keeps the result among the values. */}}
{{- define "coffer.installedScheme" -}}
{{- if not (hasKey .Values "installedScheme") }}
{{- $scheme := "" }}
{{- with (include "coffer.installedPod" . | fromJson).containers }}
{{- $port := (first .).ports | default (list dict) | first }}
{{- $scheme = eq (toString $port.name) "https" | ternary "https" "http" }}
{{- else }}
{{- if include "coffer.hasLeftPlainServer" . }}{{ $scheme = "http" }}{{ end }}
{{- end }}
{{- $_ := set .Values "installedScheme" $scheme }}
{{- end }}
{{- .Values.installedScheme }}
{{- end }}

{{- define "coffer.scheme" -}}
{{ or (include "coffer.chosenScheme" .) (include "coffer.installedScheme" .) (include "coffer.defaultScheme" .) }}
{{- end }}

{{- define "coffer.hasTLS" }}{{ if eq (include "coffer.scheme" .) "https" }}true{{ end }}{{ end }}

{{- define "coffer.bringsCertificate" }}{{ if or .Values.server.tls.secretName (include "coffer.hasOwnConfiguration" .) }}true{{ end }}{{ end }}

{{/* Whether the pods issue their own certificates. */}}
{{- define "coffer.hasOwnCA" -}}
{{- if and (include "coffer.hasServer" .) (not .Values.server.dev.enabled) (not (include "coffer.bringsCertificate" .)) }}{{ include "coffer.hasTLS" . }}{{ end }}
{{- end }}

{{/* The Secret with `ca.crt` for clients. Unless the pods issue their certificates, it has the server's, too. */}}
{{- define "coffer.tlsSecret" -}}
{{- if include "coffer.hasOwnCA" . }}{{ include "coffer.fullname" . }}-ca
{{- else if include "coffer.hasTLS" . }}{{ .Values.server.tls.secretName }}{{ end }}
{{- end }}

{{- define "coffer.managedCertificate" -}}
{{- $hosts := list }}
{{- range $service := list "" "-active" "-standby" "-internal" "-ui" }}
{{- $host := printf "%s%s.%s.svc" (include "coffer.fullname" $) $service (include "coffer.namespace" $) }}
{{- $hosts = concat $hosts (list (splitList "." $host | first) (trimSuffix ".svc" $host) $host (print $host "." ($.Values.global.clusterDomain | default "cluster.local"))) }}
{{- end }}
{{- $hosts = append $hosts (printf "*.%s-internal" (include "coffer.fullname" .)) -}}
managed_certificate {
  folder           = "/vault/tls"
  authority_secret = "{{ include "coffer.tlsSecret" . }}"
  names            = {{ concat $hosts (.Values.server.tls.extraNames | default list) | toJson }}
}
{{- end }}

{{- define "coffer.checkTLS" -}}
{{- if and (include "coffer.hasOwnCA" .) (include "coffer.isVaultsImage" .Values.server.image) }}
{{- fail "HashiCorp's image cannot issue its certificate: set server.tls.secretName, or name Coffer's image in server.image" }}
{{- end }}
{{- if and (include "coffer.hasOwnConfiguration" .) (not (include "coffer.chosenScheme" .)) (not .Values.server.tls.secretName) }}
{{- range (include "coffer.installedPod" . | fromJson).volumes }}
{{- if and (eq .name "tls") (hasKey . "emptyDir") }}
{{- fail "a configuration of your own replaces the listener with the chart's certificate. Set global.tlsDisable to what yours does, or put your settings into server.extraConfig" }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
