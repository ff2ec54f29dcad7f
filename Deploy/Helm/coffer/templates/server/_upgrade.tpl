{{/* What the hook in upgrade-check.yaml checks. The rules are in the program, so they are the same with all tools. */}}

{{- define "coffer.podChecksum" }}{{ include "coffer.server.pod" . | sha256sum | trunc 16 }}{{ end }}

{{/* The hook runs the server's image, and HashiCorp's has none of its commands. */}}
{{- define "coffer.canCheck" -}}
{{- if and (include "coffer.hasServer" .) (not .Values.server.dev.enabled) (not (include "coffer.isVaultsImage" .Values.server.image)) }}true{{ end }}
{{- end }}

{{- define "coffer.checksSettings" -}}
{{- if ne (toString .Values.server.upgradeCheck.settings) "false" }}true{{ end }}
{{- end }}

{{- define "coffer.checksPlugins" -}}
{{- if and .Values.server.plugins (ne (toString .Values.server.upgradeCheck.plugins) "false") }}true{{ end }}
{{- end }}

{{/* The shell's commands that report what the init containers could not copy. */}}
{{- define "coffer.upgradeCheck.pluginScript" -}}
{{- $file := print (include "coffer.plugins.folder" .) "/" (include "coffer.plugins.errorFile" .) -}}
if [ -s {{ $file }} ]; then cat {{ $file }} && exit 1; fi
{{- end }}

{{/* The shell's commands for the majority and for drills. Empty if there is nothing to check. */}}
{{- define "coffer.upgradeCheck.clusterScript" -}}
{{- $namespace := include "coffer.namespace" . }}
{{- $server := include "coffer.fullname" . }}
{{- if include "coffer.isDrill" . }}
coffer kubernetes check-upgrade -namespace={{ $namespace }} -drill -without-majority {{ $server }}
{{- end }}
{{- if not .Values.server.upgradeWithoutMajority }}
coffer kubernetes check-upgrade -namespace={{ $namespace }} -nodes={{ include "coffer.replicas" . }} -checksum={{ include "coffer.podChecksum" . }} {{ $server }}
{{- end }}
{{- end }}

{{/* The shell's commands that keep a server from changing its scheme unasked, where `lookup` could not. An image that
cannot check this must not let it pass, so with one, every server that is not a drill stops the upgrade. */}}
{{- define "coffer.upgradeCheck.schemeScript" -}}
{{- if not (or (include "coffer.chosenScheme" .) (include "coffer.installedScheme" .) (include "coffer.isDrill" .)) }}
{{- $check := printf "coffer kubernetes check-upgrade -namespace=%s -without-majority" (include "coffer.namespace" .) }}
case $(coffer kubernetes check-upgrade -help 2>&1) in
  *-scheme*) {{ $check }} -scheme={{ include "coffer.scheme" . }} {{ include "coffer.fullname" . }} > /dev/null ;;
  *) {{ $check }} -drill {{ include "coffer.fullname" . }} > /dev/null 2>&1 || {
    echo "This image cannot tell whether the server uses TLS. Set global.tlsDisable to true if it does not, or else to false."
    exit 2
  } ;;
esac
{{- end }}
{{- end }}

{{/* The input of `coffer operator diagnose -chart-settings`, as JSON. Each text has the name of its value, and the same
lines, so that an error can name both. */}}
{{- define "coffer.upgradeCheck.settings" -}}
{{- $server := .Values.server }}
{{- $container := (include "coffer.server.pod" . | fromYaml).spec.containers | first }}
{{- $main := "server.standalone.config" }}
{{- if include "coffer.isCluster" . }}{{ $main = empty $server.ha.raft.config | ternary "server.ha.config" "server.ha.raft.config" }}{{ end }}
{{- $files := list (dict "value" $main "text" (include "coffer.configuration" .)) }}
{{- $files = append $files (dict "value" "server.extraConfig" "text" (include "coffer.extraConfiguration" .)) }}
{{- $generated := include "coffer.configurationFiles" . | fromYaml }}
{{- range $file, $value := dict "audit.hcl" "server.auditDevice" "certificate.hcl" "server.tls" "metrics.hcl" "server.metrics" "notifications.hcl" "notifications" "plugins.hcl" "server.plugins" "preset.hcl" "preset" }}
{{- with get $generated $file }}{{ $files = append $files (dict "value" $value "text" .) }}{{ end }}
{{- end }}
{{- if include "coffer.hasPreset" . }}
{{- $files = append $files (dict "value" "preset.snapshots" "text" (include "coffer.preset.recovery" .)) }}
{{- end }}

{{- /* Flags, volumes and OpenBao's variables can add settings. */}}
{{- $hasAll := not (regexMatch `(^| )--?(config|dev)` $server.extraArgs) }}
{{- range $container.volumeMounts }}
{{- if and (regexMatch `^/(vault|openbao)/config` .mountPath) (or (ne .name "config") (ne .mountPath "/vault/config")) }}{{ $hasAll = false }}{{ end }}
{{- end }}
{{- range $container.env }}{{ if regexMatch `^BAO_|^VAULT_(LOCAL_CONFIG|\w+_INTERFACE)$` .name }}{{ $hasAll = false }}{{ end }}{{ end }}

{{- $origins := dict "VAULT_API_ADDR" "server.ha.apiAddr" "VAULT_CLUSTER_ADDR" "server.ha.clusterAddr" "VAULT_LOG_LEVEL" "server.logLevel" "VAULT_LOG_FORMAT" "server.logFormat" }}
{{- range $name, $_ := $server.extraEnvironmentVars }}{{ $_ := set $origins $name "server.extraEnvironmentVars" }}{{ end }}
{{- $settings := dict "serverFiles" $files "hasAllServerFiles" $hasAll "env" $container.env "origins" $origins "podName" (print (include "coffer.fullname" .) "-0") }}

{{- if include "coffer.hasFiles" . }}
{{- $declared := list }}
{{- range $name, $text := include "coffer.configuration.files" . | fromYaml }}
{{- $declared = append $declared (dict "value" $name "text" $text) }}
{{- end }}
{{- $_ := set $settings "declaredFiles" $declared }}
{{- $variables := dict }}
{{- range $name, $value := .Values.configuration.variables }}{{ $_ := set $variables $name (toString $value) }}{{ end }}
{{- if not (or (contains "-var" (toJson .Values.configuration.extraArgs)) (contains "$(" (toJson $variables))) }}
{{- $_ := set $settings "variables" $variables }}
{{- end }}
{{- end }}
{{- toJson $settings }}
{{- end }}

{{/* A Job of the hook: {root, name, events, script, settings, pullsPlugins}. If it fails, its log says what to do. */}}
{{- define "coffer.upgradeCheck.job" -}}
{{- $root := .root }}
{{- $server := $root.Values.server }}
{{- $image := include "coffer.image" (dict "root" $root "image" dict) }}
{{- $deadline := ($server.upgradeCheck).deadlineSeconds | default 120 }}
{{- /* The server's affinity to other pods could keep the Job from every machine. */}}
{{- $scheduling := pick $server "tolerations" "nodeSelector" }}
{{- with $server.affinity }}
{{- with (include "coffer.yaml" (dict "root" $root "value" .) | fromYaml).nodeAffinity }}
{{- $_ := set $scheduling "affinity" (dict "nodeAffinity" .) }}
{{- end }}
{{- end }}
{{- $scheduling = include "coffer.scheduling" (dict "root" $root "values" $scheduling) | trim }}
{{- /* A ResourceQuota can require each of these. */}}
{{- $resources := dict "requests" (dict "cpu" "10m" "memory" "64Mi") "limits" (dict "cpu" "500m" "memory" "256Mi") }}
{{- $plugins := "" }}
{{- if .pullsPlugins }}
{{- $plugins = include "coffer.plugins.initContainers" (dict "root" $root "resources" $resources "keepsErrors" true) }}
{{- end -}}
apiVersion: batch/v1
kind: Job
metadata:
  # A Job cannot change, and `kubectl apply` takes it for an ordinary object.
  name: {{ .name }}-{{ print .events .script .settings $image $server.image.pullPolicy $deadline $scheduling $plugins | sha256sum | trunc 6 }}
  namespace: {{ include "coffer.namespace" $root }}
  labels:
    app.kubernetes.io/component: upgrade-check
    {{- include "coffer.labels" $root | nindent 4 }}
  annotations:
    helm.sh/hook: {{ .events }}
    helm.sh/hook-weight: "1"
    # A Job that succeeds can have warnings, so it stays for a day, too.
    helm.sh/hook-delete-policy: before-hook-creation
    helm.sh/hook-output-log-policy: hook-failed,hook-succeeded
spec:
  activeDeadlineSeconds: {{ $deadline }}
  backoffLimit: 0
  ttlSecondsAfterFinished: 86400
  template:
    metadata:
      labels:
        app.kubernetes.io/name: {{ .name }}
        # The sidecar of a service mesh would keep the Job from ending.
        sidecar.istio.io/inject: "false"
      annotations:
        linkerd.io/inject: disabled
    spec:
      serviceAccountName: {{ .name }}
      restartPolicy: Never
      {{- with $scheduling }}
      {{- . | nindent 6 }}
      {{- end }}
      securityContext:
        {{- include "coffer.podSecurity" $root | nindent 8 }}
      {{- with $plugins }}
      initContainers:
        {{- . | nindent 8 }}
      {{- end }}
      containers:
        - name: check
          image: {{ quote $image }}
          imagePullPolicy: {{ $server.image.pullPolicy }}
          command:
            - sh
            - -ec
            - |
              {{- .script | trim | nindent 14 }}
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            {{- toYaml $resources | nindent 12 }}
          securityContext:
            {{- include "coffer.containerSecurity" $root | nindent 12 }}
      {{- if or .settings $plugins }}
          volumeMounts:
            {{- if .settings }}
            - {name: settings, mountPath: /vault/check}
            {{- end }}
            {{- if $plugins }}
            {{- include "coffer.plugins.mount" $root | nindent 12 }}
            {{- end }}
      volumes:
        {{- if .settings }}
        - name: settings
          configMap: {name: {{ .name }}}
        {{- end }}
        {{- if $plugins }}
        {{- include "coffer.plugins.volumes" $root | nindent 8 }}
        {{- end }}
      {{- end }}
{{- end }}

{{- define "coffer.upgradeCheck.rules" -}}
- apiGroups: [apps]
  resources: [statefulsets]
  resourceNames: [{{ include "coffer.fullname" . }}]
  verbs: [get]
- apiGroups: [""]
  resources: [pods]
  verbs: [get]
{{- end }}
