{{- if include "coffer.hasOperator" . }}
{{- $operator := .Values.operator }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: coffer-operator # the lease has this name, too, so a cluster has one operator
  namespace: {{ include "coffer.namespace" . }}
  labels:
    app.kubernetes.io/name: coffer-operator
    {{- include "coffer.labels" . | nindent 4 }}
spec:
  replicas: {{ $operator.replicas }}
  selector:
    matchLabels:
      app.kubernetes.io/name: coffer-operator
  template:
    metadata:
      labels:
        app.kubernetes.io/name: coffer-operator
        {{- with $operator.extraLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with $operator.annotations }}
      annotations:
        {{- include "coffer.yaml" (dict "root" $ "value" .) | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: coffer-operator
      {{- with include "coffer.scheduling" (dict "root" . "values" $operator) | trim }}
      {{- . | nindent 6 }}
      {{- end }}
      securityContext:
        {{- include "coffer.podSecurity" . | nindent 8 }}
      containers:
        - name: operator
          image: {{ include "coffer.image" (dict "root" . "image" $operator.image) | quote }}
          {{- if ne .Values.server.image.pullPolicy "IfNotPresent" }}
          imagePullPolicy: {{ .Values.server.image.pullPolicy }}
          {{- end }}
          args:
            - coffer
            - kubernetes
            - operator
            {{- range concat (include "coffer.urls" . | splitList ",") $operator.addresses | uniq }}
            - {{ printf "-address=%s" . | quote }}
            {{- end }}
            {{- with $operator.namespaces }}
            - {{ printf "-namespace=%s" (join "," .) | quote }}
            {{- end }}
            {{- with $operator.serve }}
            - {{ printf "-serve=%s" (join "," .) | quote }}
            {{- end }}
            {{- if include "coffer.looksAfterAgents" . }}
            - -injected-workloads
            {{- end }}
            {{- if include "coffer.replacesMissingAgents" . }}
            - -replace-missing-agents
            {{- end }}
            {{- if and (kindIs "slice" $operator.ownIdentityNamespaces) (not (has "*" $operator.ownIdentityNamespaces)) }}
            - {{ printf "-own-identity-namespaces=%s" (join "," $operator.ownIdentityNamespaces) | quote }}
            {{- end }}
            {{- with $operator.allowInLogins }}
            - {{ printf "-allow-in-logins=%s" (join "," .) | quote }}
            {{- end }}
            {{- if $operator.strictLogins }}
            - -strict-logins
            {{- end }}
            {{- with $operator.authMounts }}
            - {{ printf "-auth-mounts=%s" (join "," .) | quote }}
            {{- end }}
            - {{ printf "-default-address=%s" (include "coffer.url" .) | quote }}
            {{- with include "coffer.tlsSecret" . }}
            - -default-ca-secret={{ . }}
            {{- end }}
          ports:
            - name: metrics
              containerPort: 8080
          # The first start creates the definitions, which takes minutes with a slow API server.
          startupProbe:
            httpGet: {port: metrics, path: /healthz}
            periodSeconds: 2
            failureThreshold: 300
          readinessProbe:
            httpGet: {port: metrics, path: /readyz}
          livenessProbe:
            httpGet: {port: metrics, path: /healthz}
          {{- with $operator.resources }}
          resources:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          securityContext:
            {{- include "coffer.containerSecurity" . | nindent 12 }}
{{- end }}
