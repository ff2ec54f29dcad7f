{{- if and (include "coffer.hasServer" .) .Values.server.ingress.enabled }}
{{- $ingress := .Values.server.ingress }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  {{- include "coffer.metadata" (dict "root" . "suffix" "") | nindent 2 }}
    {{- with $ingress.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- $annotations := "" }}
  {{- with $ingress.annotations }}{{ $annotations = include "coffer.yaml" (dict "root" $ "value" .) }}{{ end }}
  {{- /* ingress-nginx does not go by the name of the Service's port. */}}
  {{- $protocol := "nginx.ingress.kubernetes.io/backend-protocol" }}
  {{- if and (include "coffer.hasOwnCA" .) (not (contains $protocol $annotations)) }}
  {{- $annotations = set ($annotations | fromYaml) $protocol "HTTPS" | toYaml }}
  {{- end }}
  {{- with $annotations }}
  annotations:
    {{- . | nindent 4 }}
  {{- end }}
spec:
  {{- with $ingress.ingressClassName }}
  ingressClassName: {{ . }}
  {{- end }}
  {{- with $ingress.tls }}
  tls:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  rules:
    {{- range $ingress.hosts }}
    - host: {{ quote .host }}
      http:
        paths:
          {{- with $ingress.extraPaths }}
          {{- toYaml . | nindent 10 }}
          {{- end }}
          {{- range .paths | default (list "/") }}
          - path: {{ . }}
            pathType: {{ $ingress.pathType }}
            backend:
              service:
                name: {{ include ($ingress.activeService | ternary "coffer.leaderService" "coffer.fullname") $ }}
                port:
                  number: {{ $.Values.server.service.port }}
          {{- end }}
    {{- end }}
{{- end }}
