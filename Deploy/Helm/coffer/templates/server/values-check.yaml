{{- /* Helm renders this file first, because of its path. Other templates fail on such values with obscure errors. */}}
{{- include "coffer.checkOpenBaoValues" . }}
{{- if include "coffer.hasServer" . }}{{ include "coffer.checkStoragePath" . }}{{ end }}
{{- if and (include "coffer.hasServer" .) .Values.server.plugins }}{{ include "coffer.plugins.check" . }}{{ end }}
