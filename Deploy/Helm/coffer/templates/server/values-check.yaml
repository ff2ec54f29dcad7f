{{- /* Helm renders this file first, because of its path. Other templates fail on such values with obscure errors. */}}
{{- include "coffer.checkOpenBaoValues" . }}
{{- include "coffer.checkIneffectiveValues" . }}
{{- if include "coffer.hasServer" . }}{{ include "coffer.checkStoragePath" . }}{{ include "coffer.checkTLS" . }}{{ end }}
{{- if and (include "coffer.hasServer" .) .Values.server.plugins }}{{ include "coffer.plugins.check" . }}{{ end }}
