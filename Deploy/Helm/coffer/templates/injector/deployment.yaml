{{- if include "coffer.hasInjector" . }}
{{- $injector := .Values.injector }}
{{- $home := include "coffer.namespace" . }}
{{- $defaults := $injector.agentDefaults }}
{{- if and (gt (int $injector.replicas) 1) (include "coffer.hasDisruptionBudget" .) }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: coffer-injector
  namespace: {{ $home }}
  labels:
    {{- include "coffer.labels" . | nindent 4 }}
spec:
  minAvailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: coffer-injector
---
{{- end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: coffer-injector
  namespace: {{ $home }}
  labels:
    app.kubernetes.io/name: coffer-injector
    {{- include "coffer.labels" . | nindent 4 }}
spec:
  replicas: {{ $injector.replicas }}
  selector:
    matchLabels:
      app.kubernetes.io/name: coffer-injector
  template:
    metadata:
      labels:
        app.kubernetes.io/name: coffer-injector
        {{- with $injector.extraLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with $injector.annotations }}
      annotations:
        {{- include "coffer.yaml" (dict "root" $ "value" .) | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: coffer-injector
      {{- if $injector.hostNetwork }}
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      {{- end }}
      securityContext:
        {{- include "coffer.injector.security" (dict "root" . "defaults" "coffer.podSecurity" "given" ($injector.securityContext).pod) | nindent 8 }}
      {{- with include "coffer.scheduling" (dict "root" . "values" $injector) | trim }}
      {{- . | nindent 6 }}
      {{- end }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: coffer-injector
      containers:
        - name: injector
          image: {{ include "coffer.image" (dict "root" . "image" $injector.image) | quote }}
          {{- if ne .Values.server.image.pullPolicy "IfNotPresent" }}
          imagePullPolicy: {{ .Values.server.image.pullPolicy }}
          {{- end }}
          args:
            - coffer
            - kubernetes
            - injector
            - -listen=:{{ $injector.port }}
            - -tls-auto=coffer-injector
            - -tls-auto-hosts=coffer-injector.{{ $home }}.svc
            - {{ printf "-vault-address=%s" (include "coffer.url" .) | quote }}
            - {{ printf "-vault-image=%s" (include "coffer.image" (dict "root" . "image" $injector.agentImage "mayBeVault" true)) | quote }}
            - -native-sidecar
            - -cpu-request={{ $defaults.cpuRequest }}
            - -memory-request={{ $defaults.memRequest }}
            - -telemetry-path=/metrics
            {{- range $flag, $value := dict "cpu-limit" $defaults.cpuLimit "memory-limit" $defaults.memLimit
              "ephemeral-storage-request" $defaults.ephemeralRequest "ephemeral-storage-limit" $defaults.ephemeralLimit }}
            {{- with $value }}
            - -{{ $flag }}={{ . }}
            {{- end }}
            {{- end }}
            {{- if ne $defaults.template "map" }}
            - -default-template={{ $defaults.template }}
            {{- end }}
            {{- if ne $injector.authPath "auth/kubernetes" }}
            - -vault-auth-path={{ $injector.authPath }}
            {{- end }}
            {{- if ne $injector.logLevel "info" }}
            - -log-level={{ $injector.logLevel }}
            {{- end }}
            {{- if ne $injector.logFormat "standard" }}
            - -log-format={{ $injector.logFormat }}
            {{- end }}
            {{- if $injector.revokeOnShutdown }}
            - -revoke-on-shutdown
            {{- end }}
          {{- $tlsSecret := include "coffer.tlsSecret" . }}
          {{- if or $tlsSecret $injector.extraEnvironmentVars }}
          env:
            {{- with $tlsSecret }}
            # Agents trust this authority of the server. Without it, they trust those of their image.
            - name: AGENT_INJECT_VAULT_CACERT_BYTES
              valueFrom:
                secretKeyRef: {name: {{ . }}, key: ca.crt, optional: {{ empty (include "coffer.hasOwnCA" $) }}}
            {{- end }}
            {{- range $key, $value := $injector.extraEnvironmentVars }}
            - name: {{ $key }}
              value: {{ quote $value }}
            {{- end }}
          {{- end }}
          ports:
            - name: https
              containerPort: {{ $injector.port }}
          readinessProbe:
            httpGet: {scheme: HTTPS, port: https, path: /health/ready}
            periodSeconds: 5
          livenessProbe:
            httpGet: {scheme: HTTPS, port: https, path: /health/live}
          {{- with $injector.resources }}
          resources:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          securityContext:
            {{- include "coffer.injector.security" (dict "root" . "defaults" "coffer.containerSecurity" "given" ($injector.securityContext).container) | nindent 12 }}
{{- end }}

{{/* The fields of the template `defaults`, and over them those of the value `given`. */}}
{{- define "coffer.injector.security" -}}
{{- $context := include .defaults .root | fromYaml }}
{{- with .given }}
{{- $given := include "coffer.yaml" (dict "root" $.root "value" .) | fromYaml }}
{{- range $key, $value := $given }}{{ $_ := set $context $key $value }}{{ end }}
{{- end }}
{{- toYaml $context }}
{{- end }}
