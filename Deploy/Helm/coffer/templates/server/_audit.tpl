{{/* The audit device of a server without the preset. */}}

{{/* An upgrade leaves the configuration of a release without the device as it is. Where there is no `lookup`, the server
decides, by only_new_servers. */}}
{{- define "coffer.hasAuditDevice" -}}
{{- $choice := toString .Values.server.auditDevice }}
{{- if eq $choice "true" }}true
{{- else if and (ne $choice "false") (not (include "coffer.isVaultsImage" .Values.server.image)) }}
{{- if not (hasKey .Values "installedFiles") }}
{{- $_ := set .Values "installedFiles" (lookup "v1" "ConfigMap" (include "coffer.namespace" .) (print (include "coffer.fullname" .) "-config")).data }}
{{- end }}
{{- if or (not .Values.installedFiles) (hasKey .Values.installedFiles "audit.hcl") }}true{{ end }}
{{- end }}
{{- end }}

{{/* Its file is not audit.log, which people name when they enable a device of their own. */}}
{{- define "coffer.auditDevice" -}}
{{- $storage := .Values.server.auditStorage }}
{{- $given := print (include "coffer.configuration" .) "\n" (include "coffer.extraConfiguration" .) | include "coffer.withoutComments" -}}
audit "file" "default" {
  {{- if ne (toString .Values.server.auditDevice) "true" }}
  only_new_servers = true
  {{- end }}
  options {
    file_path = "{{ $storage.enabled | ternary (print $storage.mountPath "/default.log") "stdout" }}"
  }
  {{- if and $storage.enabled (not (regexMatch `\baudit_files\b` $given)) }}
  audit_files {
    delete_after      = "2160h"
    max_space_percent = 50
  }
  {{- end }}
}
{{- end }}
