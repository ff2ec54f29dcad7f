{{- if and (include "coffer.hasServer" .) (eq (toString (.Values.server.httproute).enabled) "true") }}
{{- $route := .Values.server.httproute }}
{{- $service := include ($route.activeService | ternary "coffer.leaderService" "coffer.fullname") . }}
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  {{- include "coffer.metadata" (dict "root" . "suffix" "") | nindent 2 }}
    {{- with $route.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with $route.annotations }}
  annotations:
    {{- include "coffer.yaml" (dict "root" $ "value" .) | nindent 4 }}
  {{- end }}
spec:
  parentRefs:
    {{- range $route.parentRefs | default nil | required "server.httproute needs parentRefs, the Gateways that serve it" }}
    - {{ merge (deepCopy .) (dict "group" "gateway.networking.k8s.io" "kind" "Gateway") | toJson }}
    {{- end }}
  {{- with $route.hostnames }}
  hostnames: {{ toJson . }}
  {{- end }}
  rules:
    # With the defaults of the API, or Argo CD would see a difference.
    - matches:
        - path: {type: PathPrefix, value: /}
      backendRefs:
        - group: ""
          kind: Service
          name: {{ $service }}
          port: {{ .Values.server.service.port }}
          weight: 1
{{- if and (include "coffer.hasOwnCA" .) (include "coffer.hasBackendPolicies" .) }}
---
# Without it, the Gateway would send plain HTTP.
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata:
  {{- include "coffer.metadata" (dict "root" . "suffix" "-ca") | nindent 2 }}
spec:
  targetRefs:
    - {group: "", kind: Service, name: {{ $service }}}
  validation:
    hostname: {{ include "coffer.fullname" . }}.{{ include "coffer.namespace" . }}.svc
    caCertificateRefs:
      - {group: "", kind: Secret, name: {{ include "coffer.tlsSecret" . }}}
{{- end }}
{{- end }}

{{- define "coffer.hasBackendPolicies" }}{{ if .Capabilities.APIVersions.Has "gateway.networking.k8s.io/v1/BackendTLSPolicy" }}true{{ end }}{{ end }}
