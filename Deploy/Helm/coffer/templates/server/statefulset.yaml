{{- if include "coffer.hasServer" . }}
{{- include "coffer.checkUnchangeable" . }}
{{- $server := .Values.server }}
{{- $name := include "coffer.fullname" . }}
{{- $pod := include "coffer.server.pod" . | trim }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "coffer.metadata" (dict "root" . "suffix" "") | nindent 2 }}
  annotations:
    coffer.dev/pods: {{ include "coffer.podChecksum" . | quote }}
    {{- with $server.statefulSet.annotations }}
    {{- include "coffer.yaml" (dict "root" $ "value" .) | nindent 4 }}
    {{- end }}
spec:
  serviceName: {{ $name }}-internal
  # All at once: with a new cluster, the first pod only becomes ready after people initialize it.
  podManagementPolicy: Parallel
  replicas: {{ include "coffer.replicas" . }}
  # Without `rollingUpdate`, a deleted pod comes back with its former revision, unless it is the next in the rollout.
  updateStrategy:
    type: {{ include "coffer.updateStrategy" . }}
  {{- with $server.persistentVolumeClaimRetentionPolicy }}
  persistentVolumeClaimRetentionPolicy:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "coffer.selector" . | nindent 6 }}
  template:
    {{- $pod | nindent 4 }}
  {{- with include "coffer.claims" . | trim }}
  volumeClaimTemplates:
    {{- . | nindent 4 }}
  {{- end }}
{{- end }}
