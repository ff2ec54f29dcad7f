{{- if include "coffer.hasFiles" . }}
{{- $settings := .Values.configuration }}
{{- $name := include "coffer.configuration.name" . }}
{{- $namespace := include "coffer.namespace" . }}
{{- $files := include "coffer.configuration.files" . }}
{{- $tlsSecret := include "coffer.tlsSecret" . }}
# Whoever can change this ConfigMap is an administrator of Coffer.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  namespace: {{ $namespace }}
  labels:
    {{- include "coffer.labels" . | nindent 4 }}
data:
  {{- $files | nindent 2 }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ $namespace }}
  labels:
    {{- include "coffer.labels" . | nindent 4 }}
---
{{ include "coffer.role" (dict "root" . "name" $name "account" $name "namespace" $namespace
  "rules" (include "coffer.configuration.rules" .)) }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  namespace: {{ $namespace }}
  labels:
    {{- include "coffer.labels" . | nindent 4 }}
spec:
  replicas: 1
  # Two pods could undo each other's changes.
  strategy:
    type: Recreate
  selector:
    matchLabels:
      {{- include "coffer.configuration.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "coffer.configuration.selector" . | nindent 8 }}
      annotations:
        # A new pod is ready when it has applied the files, so `helm upgrade --wait` tells whether they work.
        checksum/files: {{ sha256sum $files }}
    spec:
      serviceAccountName: {{ $name }}
      {{- with include "coffer.scheduling" (dict "root" . "values" $settings) | trim }}
      {{- . | nindent 6 }}
      {{- end }}
      securityContext:
        {{- include "coffer.podSecurity" . | nindent 8 }}
      containers:
        - name: apply
          image: {{ include "coffer.image" (dict "root" . "image" dict) | quote }}
          imagePullPolicy: {{ .Values.server.image.pullPolicy }}
          args:
            - coffer
            - config
            - apply
            - -watch
            - -configmap={{ $name }}
            - -role=coffer-configuration
            - -token-file=/vault/login/token
            - -metrics-address=:8080
            {{- range $key, $value := $settings.variables }}
            - {{ printf "-var=%s=%s" $key $value | quote }}
            {{- end }}
            {{- if $settings.prune }}
            - -prune
            {{- end }}
            {{- range $settings.extraArgs }}
            - {{ quote . }}
            {{- end }}
          # For commands in the pod, such as `coffer app manifests`.
          workingDir: /vault/configuration
          env:
            - name: VAULT_ADDR
              value: {{ include "coffer.url" . | quote }}
            {{- if $tlsSecret }}
            - name: VAULT_CACERT
              value: /vault/tls/ca.crt
            {{- end }}
            {{- $snapshots := .Values.preset.snapshots }}
            {{- if and (include "coffer.hasPreset" .) $snapshots.bucket $snapshots.secretName }}
            {{- range list "ACCESS_KEY_ID" "SECRET_ACCESS_KEY" }}
            - name: SNAPSHOTS_{{ . }}
              valueFrom: {secretKeyRef: {name: {{ quote $snapshots.secretName }}, key: AWS_{{ . }}}}
            {{- end }}
            {{- end }}
          {{- with $settings.secretNames }}
          envFrom:
            {{- range . }}
            # Only a new object needs its secrets, so a restored server does without them.
            - secretRef: {name: {{ quote . }}, optional: true}
            {{- end }}
          {{- end }}
          ports:
            - name: metrics
              containerPort: 8080
          readinessProbe:
            httpGet: {port: metrics, path: /readyz}
            periodSeconds: 2
          livenessProbe:
            httpGet: {port: metrics, path: /healthz}
          {{- with $settings.resources }}
          resources:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          securityContext:
            {{- include "coffer.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - {name: files, mountPath: /vault/configuration}
            - {name: login, mountPath: /vault/login}
            {{- if $tlsSecret }}
            - {name: authority, mountPath: /vault/tls}
            {{- end }}
      volumes:
        - name: files
          configMap: {name: {{ $name }}}
        - name: login
          projected:
            sources:
              - serviceAccountToken:
                  path: token
                  audience: {{ include "coffer.configuration.audience" . }}
                  expirationSeconds: 600
        {{- with $tlsSecret }}
        - name: authority
          secret:
            secretName: {{ . }}
            items: [{key: ca.crt, path: ca.crt}]
        {{- end }}
{{- end }}
