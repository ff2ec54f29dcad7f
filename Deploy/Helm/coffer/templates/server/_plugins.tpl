{{/* server.plugins. Their images may have no shell, and older clusters have no image volumes. So one init container
hands out the static BusyBox of Coffer's image, and one for each image copies the programs with it. BusyBox has a volume
of its own: in plugin_directory, it could be registered as a plugin. */}}

{{- define "coffer.plugins.folder" }}/vault/plugins{{ end }}

{{/* Where the hook's init containers leave their errors. No program's name begins with a dot. */}}
{{- define "coffer.plugins.errorFile" }}.errors{{ end }}

{{- define "coffer.plugins.check" -}}
{{- $server := .Values.server }}
{{- $folder := include "coffer.plugins.folder" . }}
{{- if include "coffer.isVaultsImage" $server.image }}
{{- fail "server.plugins needs Coffer's image in server.image, which has the program that copies them" }}
{{- end }}
{{- $given := print (include "coffer.configuration" .) "\n" (tpl $server.extraConfig .) }}
{{- if and (not $server.dev.enabled) (regexMatch `\bplugin_directory"?\s*[:=]` (include "coffer.withoutComments" $given)) }}
{{- fail (printf "server.plugins sets plugin_directory to %s: remove that setting from your configuration, or remove server.plugins" $folder) }}
{{- end }}
{{- range $server.volumeMounts }}
{{- if hasPrefix (print $folder "/") (print (clean (print "/" .mountPath)) "/") }}
{{- fail (printf "server.volumeMounts has %s, but %s is the folder of server.plugins" .mountPath $folder) }}
{{- end }}
{{- end }}
{{- $owners := dict }}
{{- range $index, $plugin := $server.plugins }}
{{- $value := printf "server.plugins[%d]" $index }}
{{- if not (regexMatch `^[^\s@]+(:\w[\w.-]*|@sha256:[0-9a-f]{64})$` .image) }}
{{- fail (printf "%s.image is %q, but must end with a tag or a digest: all pods need the same programs" $value .image) }}
{{- end }}
{{- range $name, $path := .files }}
{{- if not (regexMatch `^\w[\w.+-]{0,254}$` $name) }}
{{- fail (printf "%s.files: %q is not a valid file name. Write NAME: PATH, with letters, digits and _.+- in the name" $value $name) }}
{{- end }}
{{- /* Kubernetes replaces $(NAME) and $$ in a command. */}}
{{- if not (regexMatch `^/[^$\n]*[^$\n/]$` $path) }}
{{- fail (printf "%s.files: %s is %q, but must be the absolute path of a file in the image, without $" $value $name $path) }}
{{- end }}
{{- with get $owners $name }}
{{- fail (printf "%s and %s both have a file named %s: give each version a name of its own" . $value $name) }}
{{- end }}
{{- $_ := set $owners $name $value }}
{{- end }}
{{- end }}
{{- end }}

{{/* {root, resources, securityContext, keepsErrors}. With `keepsErrors`, a missing file does not fail the container:
Helm prints no logs of init containers, so the hook's main container has to report it. */}}
{{- define "coffer.plugins.initContainers" -}}
{{- $server := .root.Values.server -}}
- name: plugin-copier
  image: {{ include "coffer.image" (dict "root" .root "image" dict) | quote }}
  imagePullPolicy: {{ $server.image.pullPolicy }}
  command: [/usr/bin/busybox, install, -m, "0555", /usr/bin/busybox, /.coffer/copier/busybox]
  {{- include "coffer.plugins.containerSettings" . | nindent 2 }}
  volumeMounts:
    - {name: plugin-copier, mountPath: /.coffer/copier}
{{- range $index, $plugin := $server.plugins }}
- name: plugin-{{ $index }}
  image: {{ quote .image }}
  imagePullPolicy: {{ .pullPolicy | default "IfNotPresent" }}
  command:
    - /.coffer/copier/busybox
    - sh
    - -c
    - |
      image=$1 && shift
      status=0
      while [ $# != 0 ]; do
        if [ ! -f "$2" ] || [ ! -r "$2" ]; then
          echo "server.plugins[{{ $index }}]: the image $image has no file $2 that the server's user can read" >&2
          status=1
        else
          /.coffer/copier/busybox install -m 0555 "$2" "/.coffer/plugins/$1" || status=1
        fi
        shift 2
      {{- if $.keepsErrors }}
      done 2>> /.coffer/plugins/{{ include "coffer.plugins.errorFile" . }}
      {{- else }}
      done
      exit $status
      {{- end }}
    - sh
    - {{ quote .image }}
    {{- range $name, $path := .files }}
    - {{ quote $name }}
    - {{ quote $path }}
    {{- end }}
  {{- include "coffer.plugins.containerSettings" $ | nindent 2 }}
  volumeMounts:
    - {name: plugin-copier, mountPath: /.coffer/copier, readOnly: true}
    - {name: plugin-programs, mountPath: /.coffer/plugins}
    # Kubernetes mounts the pod's token, which can read the seal key, only where this path is free.
    - {name: plugin-copier, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true}
{{- end }}
{{- end }}

{{- define "coffer.plugins.containerSettings" -}}
terminationMessagePolicy: FallbackToLogsOnError
{{- with .resources }}
resources:
  {{- include "coffer.yaml" (dict "root" $.root "value" .) | nindent 2 }}
{{- end }}
securityContext:
  {{- include "coffer.yaml" (dict "root" .root "value" (.securityContext | default (include "coffer.containerSecurity" .root))) | nindent 2 }}
{{- end }}

{{- define "coffer.plugins.volumes" -}}
- name: plugin-copier
  emptyDir: {}
- name: plugin-programs
  emptyDir: {}
{{- end }}

{{- define "coffer.plugins.mount" -}}
- name: plugin-programs
  mountPath: {{ include "coffer.plugins.folder" . }}
  readOnly: true
{{- end }}
