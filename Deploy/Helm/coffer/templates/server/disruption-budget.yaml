{{- if include "coffer.hasDisruptionBudget" . }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "coffer.metadata" (dict "root" . "suffix" "") | nindent 2 }}
spec:
  maxUnavailable: {{ .Values.server.ha.disruptionBudget.maxUnavailable | default 1 }}
  selector:
    matchLabels:
      {{- include "coffer.selector" . | nindent 6 }}
{{- end }}
