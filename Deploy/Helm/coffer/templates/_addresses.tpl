{{/* How others reach the server. Lists are separated by commas. */}}

{{/* Where the operator and the agents reach the server. A standby redirects their event streams to the leader's IP
address, for which your own certificate is not valid. With one, the preset sends them to the leader. */}}
{{- define "coffer.url" -}}
{{- with .Values.global.externalVaultAddr | default .Values.injector.externalVaultAddr }}{{ . }}{{ else -}}
{{- $toLeader := and (include "coffer.hasPreset" .) (include "coffer.hasTLS" .) (not (include "coffer.hasOwnCA" .)) -}}
{{ include "coffer.scheme" . }}://{{ include (empty $toLeader | ternary "coffer.fullname" "coffer.leaderService") . }}.{{ include "coffer.namespace" . }}.svc:{{ .Values.server.service.port }}
{{- end }}
{{- end }}

{{- define "coffer.pods" -}}
{{- range until (include "coffer.replicas" . | int) }}{{ if . }},{{ end }}{{ include "coffer.fullname" $ }}-{{ . }}{{ end }}
{{- end }}

{{- define "coffer.podURLs" -}}
{{- range $index, $pod := include "coffer.pods" . | splitList "," }}
{{- if $index }},{{ end }}{{ include "coffer.scheme" $ }}://{{ $pod }}.{{ include "coffer.fullname" $ }}-internal:{{ $.Values.server.service.targetPort }}
{{- end }}
{{- end }}

{{/* The Service that reaches only the leader, if there is one. */}}
{{- define "coffer.leaderService" -}}
{{ include "coffer.fullname" . }}{{ if and (include "coffer.showsLeader" .) .Values.server.service.active.enabled }}-active{{ end }}
{{- end }}

{{/* All names of the server's Services. The first is that of "coffer.url". */}}
{{- define "coffer.urls" -}}
{{- $urls := list (include "coffer.url" .) }}
{{- if include "coffer.hasServer" . }}
{{- $service := .Values.server.service }}
{{- $ports := dict "-internal" $service.targetPort }}
{{- if $service.enabled }}
{{- $_ := set $ports "" $service.port }}
{{- range $kind := list "active" "standby" }}
{{- if and (include "coffer.showsLeader" $) (index $service $kind).enabled }}{{ $_ := set $ports (print "-" $kind) $service.port }}{{ end }}
{{- end }}
{{- end }}
{{- if include "coffer.isEnabled" (dict "root" . "value" .Values.ui.enabled) }}{{ $_ := set $ports "-ui" .Values.ui.externalPort }}{{ end }}
{{- $namespace := print "." (include "coffer.namespace" .) }}
{{- $domain := .Values.global.clusterDomain | default "cluster.local" }}
{{- range $suffix, $port := $ports }}
{{- range list "" $namespace (print $namespace ".svc") (print $namespace ".svc." $domain) }}
{{- $urls = append $urls (printf "%s://%s%s%s:%v" (include "coffer.scheme" $) (include "coffer.fullname" $) $suffix . $port) }}
{{- end }}
{{- end }}
{{- end }}
{{- $urls | uniq | join "," }}
{{- end }}
