{{/* The template of the server's pods. */}}
{{- define "coffer.server.pod" }}
{{- $server := .Values.server }}
{{- $name := include "coffer.fullname" . }}
{{- $scheme := include "coffer.scheme" . }}
{{- $tlsSecret := include "coffer.tlsSecret" . }}
{{- $isDevelopment := $server.dev.enabled }}
{{- $restore := $server.restore }}
{{- $bucket := $restore.s3 }}
{{- $source := $restore.url }}
{{- if and (or $source $restore.drill) (include "coffer.hasPreset" .) .Values.preset.snapshots.bucket }}
{{- $defaults := pick .Values.preset.snapshots "region" "endpoint" "secretName" }}
{{- /* A drill gets only what a restore would get: the saved Secret. */}}
{{- if and $restore.drill $defaults.secretName (include "coffer.preset.hasKey" .) }}
{{- $_ := set $defaults "secretName" (include "coffer.preset.keySecret" .) }}
{{- end }}
{{- $bucket = merge (dict) $bucket $defaults }}
{{- $source = $source | default (printf "s3://%s/%s/" .Values.preset.snapshots.bucket (include "coffer.preset.snapshotFolder" .)) }}
{{- end }}
{{- if and $restore.drill (not $source) }}{{ fail "server.restore.drill needs server.restore.url or preset.snapshots.bucket" }}{{ end }}
{{- if and $restore.at (not $source) }}{{ fail "server.restore.at needs server.restore.url" }}{{ end }}
{{- if and $source $isDevelopment }}{{ fail "server.restore needs a server with volumes: turn server.dev off" }}{{ end }}
metadata:
  labels:
    {{- include "coffer.selector" . | nindent 4 }}
    {{- with $server.extraLabels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- if or $server.annotations $server.plugins (include "coffer.restartsOnChange" .) }}
  annotations:
    {{- if and $server.plugins (not (contains "kubectl.kubernetes.io/default-container" (toJson $server.annotations))) }}
    kubectl.kubernetes.io/default-container: {{ include "coffer.name" . }}
    {{- end }}
    {{- if and (include "coffer.restartsOnChange" .) (not $isDevelopment) }}
    checksum/config: {{ include "coffer.configurationFiles" . | sha256sum }}
    {{- end }}
    {{- with $server.annotations }}
    {{- include "coffer.yaml" (dict "root" $ "value" .) | nindent 4 }}
    {{- end }}
  {{- end }}
spec:
  serviceAccountName: {{ include "coffer.serviceAccount" . }}
  terminationGracePeriodSeconds: {{ $server.terminationGracePeriodSeconds }}
  {{- if $server.shareProcessNamespace }}
  shareProcessNamespace: true
  {{- end }}
  {{- if $server.hostNetwork }}
  hostNetwork: true
  dnsPolicy: ClusterFirstWithHostNet
  {{- end }}
  {{- with $server.hostAliases }}
  hostAliases:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with include "coffer.scheduling" (dict "root" . "values" $server) | trim }}
  {{- . | nindent 2 }}
  {{- end }}
  securityContext:
    {{- with $server.statefulSet.securityContext.pod }}
    {{- include "coffer.yaml" (dict "root" $ "value" .) | nindent 4 }}
    {{- else }}
    {{- include "coffer.podSecurity" . | nindent 4 }}
    {{- if not .Values.global.openshift }}
    fsGroup: 1000
    {{- end }}
    {{- end }}
  {{- if or $server.plugins $server.extraInitContainers }}
  initContainers:
    {{- if $server.plugins }}
    {{- /* They end before the server starts, so its resources cost nothing, and keep the pod's quality of service. */}}
    {{- include "coffer.plugins.initContainers" (dict "root" . "resources" $server.resources "securityContext" $server.statefulSet.securityContext.container) | nindent 4 }}
    {{- end }}
    {{- with $server.extraInitContainers }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- end }}
  containers:
    - name: {{ include "coffer.name" . }}
      image: {{ include "coffer.image" (dict "root" . "image" dict "mayBeVault" true) | quote }}
      imagePullPolicy: {{ $server.image.pullPolicy }}
      args:
        - server
        {{- if $isDevelopment }}
        - -dev
        {{- if $server.plugins }}
        - -dev-plugin-dir={{ include "coffer.plugins.folder" . }}
        {{- end }}
        {{- end }}
        {{- with $source }}
        - {{ print "-restore=" . | quote }}
        {{- with $restore.at }}
        - {{ print "-restore-at=" . | quote }}
        {{- end }}
        {{- if $restore.drill }}
        - -drill
        {{- else if $restore.confirm }}
        - {{ print "-restore-confirm=" $restore.confirm | quote }}
        {{- end }}
        {{- end }}
        {{- range splitList " " $server.extraArgs | compact }}
        - {{ quote . }}
        {{- end }}
      env:
        - name: HOSTNAME
          valueFrom: {fieldRef: {fieldPath: metadata.name}}
        - name: POD_IP
          valueFrom: {fieldRef: {fieldPath: status.podIP}}
        - name: HOST_IP
          valueFrom: {fieldRef: {fieldPath: status.hostIP}}
        - name: VAULT_K8S_POD_NAME
          value: $(HOSTNAME)
        - name: VAULT_K8S_NAMESPACE
          value: {{ include "coffer.namespace" . }}
        - name: VAULT_API_ADDR
          value: {{ $server.ha.apiAddr | default (printf "%s://$(POD_IP):8200" $scheme) | quote }}
        # The pods find each other by this name.
        - name: VAULT_CLUSTER_ADDR
          value: {{ $server.ha.clusterAddr | default (printf "https://$(HOSTNAME).%s-internal:8201" $name) | quote }}
        {{- if $server.ha.raft.setNodeId }}
        - name: VAULT_RAFT_NODE_ID
          value: $(HOSTNAME)
        {{- end }}
        {{- if not (hasKey $server.extraEnvironmentVars "COFFER_SHUTDOWN_TIMEOUT") }}
        # One second remains to close the storage before Kubernetes kills the server.
        - name: COFFER_SHUTDOWN_TIMEOUT
          value: {{ sub $server.terminationGracePeriodSeconds (add1 $server.preStopSleepSeconds) | min 30 | max 0 }}s
        {{- end }}
        {{- if or $restore.url (contains "-restore" $server.extraArgs) }}
        # The first one restores after all others have said that they are empty.
        - name: COFFER_RESTORE_PODS
          value: {{ include "coffer.podURLs" . | quote }}
        {{- end }}
        {{- with $bucket.region }}
        - name: COFFER_RESTORE_S3_REGION
          value: {{ quote . }}
        {{- end }}
        {{- with $bucket.endpoint }}
        - name: COFFER_RESTORE_S3_ENDPOINT
          value: {{ quote . }}
        {{- end }}
        {{- with $secret := $bucket.secretName }}
        {{- range list "ACCESS_KEY_ID" "SECRET_ACCESS_KEY" }}
        - name: COFFER_RESTORE_S3_{{ . }}
          valueFrom: {secretKeyRef: {name: {{ quote $secret }}, key: AWS_{{ . }}}}
        {{- end }}
        {{- end }}
        {{- with $secret := (.Values.notifications).secretName }}
        # A restore must not wait for this Secret. The server reports it as a problem if both are missing.
        {{- range $variable, $key := dict "COFFER_NOTIFICATION_URL" "url" "COFFER_HEARTBEAT_URL" "heartbeatUrl" }}
        - name: {{ $variable }}
          valueFrom: {secretKeyRef: {name: {{ quote $secret }}, key: {{ $key }}, optional: true}}
        {{- end }}
        {{- end }}
        {{- $storages := include "coffer.storages" . | fromYamlArray }}
        {{- if and $storages (include "coffer.labelsItself" .) }}
        # The server protects them from pruning.
        - name: COFFER_VOLUME_CLAIMS
          value: {{ join "-$(HOSTNAME)," $storages }}-$(HOSTNAME)
        {{- end }}
        # For commands in the pod.
        - name: VAULT_ADDR
          value: {{ $scheme }}://127.0.0.1:{{ $server.service.targetPort }}
        {{- if and $tlsSecret (not (hasKey $server.extraEnvironmentVars "VAULT_CACERT")) }}
        - name: VAULT_CACERT
          value: /vault/tls/ca.crt
        {{- end }}
        {{- if $isDevelopment }}
        - name: VAULT_DEV_ROOT_TOKEN_ID
          value: {{ quote $server.dev.devRootToken }}
        {{- end }}
        {{- with $server.logLevel }}
        - name: VAULT_LOG_LEVEL
          value: {{ quote . }}
        {{- end }}
        {{- with $server.logFormat }}
        - name: VAULT_LOG_FORMAT
          value: {{ quote . }}
        {{- end }}
        {{- range $key, $value := $server.extraEnvironmentVars }}
        - name: {{ $key }}
          value: {{ tpl (toString $value) $ | quote }}
        {{- end }}
        {{- range $server.extraSecretEnvironmentVars }}
        - name: {{ .envName }}
          valueFrom: {secretKeyRef: {name: {{ .secretName }}, key: {{ .secretKey }}}}
        {{- end }}
      ports:
        - name: {{ $scheme }}
          containerPort: {{ $server.service.targetPort }}
        - name: https-internal
          containerPort: 8201
        {{- if include "coffer.hasMetrics" . }}
        - name: metrics
          containerPort: {{ $server.metrics.port }}
        {{- end }}
        {{- with $server.extraPorts }}
        {{- include "coffer.yaml" (dict "root" $ "value" .) | nindent 8 }}
        {{- end }}
      {{- range $kind := list "readiness" "liveness" "startup" }}
      {{- $probe := index $server (print $kind "Probe") }}
      {{- if $probe.enabled }}
      {{ $kind }}Probe:
        {{- with $probe.execCommand }}
        exec:
          command: {{ toJson . }}
        {{- else }}
        httpGet:
          scheme: {{ upper $scheme }}
          port: {{ $probe.port | default $server.livenessProbe.port }}
          path: {{ $probe.path | default $server.livenessProbe.path | quote }}
        {{- end }}
        {{- range $key := list "initialDelaySeconds" "periodSeconds" "timeoutSeconds" "successThreshold" "failureThreshold" }}
        {{- with index $probe $key }}
        {{ $key }}: {{ . }}
        {{- end }}
        {{- end }}
      {{- end }}
      {{- end }}
      {{- if or $server.postStart $server.preStop $server.preStopSleepSeconds }}
      lifecycle:
        {{- with $server.postStart }}
        postStart:
          exec:
            command: {{ toJson . }}
        {{- end }}
        {{- with $server.preStop | default (empty $server.preStopSleepSeconds | ternary list (list "sleep" (toString $server.preStopSleepSeconds))) }}
        preStop:
          exec:
            command: {{ toJson . }}
        {{- end }}
      {{- end }}
      {{- with $server.resources }}
      resources:
        {{- include "coffer.yaml" (dict "root" $ "value" .) | nindent 8 }}
      {{- end }}
      securityContext:
        {{- with $server.statefulSet.securityContext.container }}
        {{- include "coffer.yaml" (dict "root" $ "value" .) | nindent 8 }}
        {{- else }}
        {{- include "coffer.containerSecurity" . | nindent 8 }}
        {{- end }}
      volumeMounts:
        - name: home
          mountPath: /home/vault
        - name: temporary
          mountPath: /tmp
        {{- range include "coffer.storages" . | fromYamlArray }}
        - name: {{ . }}
          mountPath: {{ (index $server (print . "Storage")).mountPath }}
        {{- end }}
        {{- if not $isDevelopment }}
        - name: config
          mountPath: /vault/config
        {{- end }}
        {{- if include "coffer.hasPreset" . }}
        - name: initialize
          mountPath: /vault/initialize
        {{- end }}
        {{- if $tlsSecret }}
        - name: tls
          mountPath: /vault/tls
        {{- end }}
        {{- if $server.plugins }}
        {{- include "coffer.plugins.mount" . | nindent 8 }}
        {{- end }}
        {{- range $server.extraVolumes }}
        - name: userconfig-{{ .name }}
          mountPath: {{ .path | default "/vault/userconfig" }}/{{ .name }}
          readOnly: true
        {{- end }}
        {{- with $server.volumeMounts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    {{- with $server.extraContainers }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  volumes:
    - name: home
      emptyDir: {medium: Memory}
    - name: temporary
      emptyDir: {}
    {{- if not $isDevelopment }}
    - name: config
      {{- if include "coffer.hasPreset" . }}
      projected:
        sources:
          - configMap: {name: {{ include "coffer.configurationName" . }}}
          - configMap: {name: {{ $name }}-recovery}
      {{- else }}
      configMap:
        name: {{ include "coffer.configurationName" . }}
      {{- end }}
    {{- end }}
    {{- if include "coffer.hasPreset" . }}
    - name: initialize
      configMap:
        name: {{ $name }}-initialize
    {{- end }}
    {{- if include "coffer.hasOwnCA" . }}
    - name: tls
      emptyDir: {medium: Memory}
    {{- else if $tlsSecret }}
    - name: tls
      secret:
        secretName: {{ $tlsSecret }}
        defaultMode: 0440
    {{- end }}
    {{- if $server.plugins }}
    {{- include "coffer.plugins.volumes" . | nindent 4 }}
    {{- end }}
    {{- range $server.extraVolumes }}
    - name: userconfig-{{ .name }}
      {{ .type }}:
        {{ eq .type "configMap" | ternary "name" "secretName" }}: {{ .name }}
        # The server refuses keys that others may read.
        defaultMode: {{ .defaultMode | default 0440 }}
    {{- end }}
    {{- with $server.volumes }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
