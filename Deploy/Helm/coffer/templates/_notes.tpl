{{/* The paragraphs of NOTES.txt. */}}

{{- define "coffer.notes.restore" }}

If all volumes are empty, {{ include "coffer.fullname" . }}-0 starts from the snapshot. Do not initialize it. Its log shows the result:

    kubectl -n {{ include "coffer.namespace" . }} logs {{ include "coffer.fullname" . }}-0
{{- if not (hasSuffix "/" .Values.server.restore.url) }}

Afterwards, remove server.restore.url from your values.
{{- else if .Values.server.restore.at }}

Afterwards, remove server.restore.at from your values.
{{- end }}
{{- end }}

{{- define "coffer.notes.byHand" }}
{{- $exec := printf "kubectl -n %s exec -it %s-0 --" (include "coffer.namespace" .) (include "coffer.fullname" .) }}
{{- if (.Values.server.restore).url }}
{{- include "coffer.notes.restore" . }}
{{- else if .Release.IsInstall }}

Next, initialize the server, and give each key share to another person:

    {{ $exec }} coffer operator init
{{- end }}
{{- if not (include "coffer.hasOwnSeal" .) }}

Unseal each pod after each start:

    {{ $exec }} coffer operator unseal
{{- end }}
{{- if .Release.IsInstall }}

For a command line, open a shell in a pod, and run "coffer login" there:

    {{ $exec }} sh
{{- end }}
{{- end }}

{{- define "coffer.notes.certificate" }}

Clients that this chart does not set up need the certificate of its CA:

    kubectl -n {{ include "coffer.namespace" . }} get secret {{ include "coffer.tlsSecret" . }} -o jsonpath='{.data.ca\.crt}' | base64 -d > ca.crt
{{- if and (eq (toString (.Values.server.httproute).enabled) "true") (not (include "coffer.hasBackendPolicies" .)) }}

WARNING: The Gateway must connect with TLS, and the cluster has no BackendTLSPolicy in gateway.networking.k8s.io/v1.
Set that up as your Gateway's manual says.
{{- end }}
{{- end }}

{{- define "coffer.notes.preset" }}
{{- $namespace := include "coffer.namespace" . }}
{{- $snapshots := .Values.preset.snapshots }}
{{- if (.Values.server.restore).url }}
{{- include "coffer.notes.restore" . }}
{{- end }}
{{- if include "coffer.preset.hasKey" . }}
{{- $secret := include "coffer.preset.keySecret" . }}

The key of the seal is in the Secret {{ $secret }}. Whoever reads this Secret and a volume or a snapshot reads all
your secrets. Without the key, nobody can. When the pods are ready, save it OUTSIDE of the cluster, apart from the snapshots:

    (umask 077; kubectl -n {{ $namespace }} get secret {{ $secret }} -o jsonpath='{.data.key}' | base64 -d > {{ $secret }})
{{- end }}
{{- if $snapshots.bucket }}

Snapshots go to s3://{{ $snapshots.bucket }}/{{ include "coffer.preset.snapshotFolder" . }}/. After a loss, the same values restore the newest by themselves,
with the seal and the keys of the bucket.
{{- else }}

There are no backups yet. Set preset.snapshots.bucket.
{{- end }}

Next, log in as an administrator. There is no root token.

    coffer kubernetes login -release={{ $namespace }}/{{ .Release.Name }}
{{- if and .Release.IsInstall (not .Values.preset.recoveryKeys.pgpKeys) (not (.Values.server.restore).url) }}

Then create recovery keys, which let you in if logins from Kubernetes fail. A restored server has them already.

    coffer operator recovery-keys create
{{- end }}
{{- end }}

{{/* Helm renders the notes before it changes anything, so `lookup` finds the former configuration. */}}
{{- define "coffer.notes.restart" }}
{{- $namespace := include "coffer.namespace" . }}
{{- $name := include "coffer.fullname" . }}
{{- if .Release.IsUpgrade }}
{{- $former := (lookup "v1" "ConfigMap" $namespace (print $name "-config")).data }}
{{- if eq (include "coffer.updateStrategy" .) "OnDelete" }}

A restart is due: the pods still run as before. Delete one after the other{{ if include "coffer.isCluster" . }}, the leader last{{ end }}. Wait each
time until the new one is unsealed and ready:

    kubectl -n {{ $namespace }} get pods -L vault-active
    kubectl -n {{ $namespace }} delete pod {{ $name }}-0
{{- else if and (not (include "coffer.restartsOnChange" .)) (ne (toJson $former) (print (include "coffer.configurationFiles" .) "\n" | fromYaml | toJson)) }}

A restart is due: the configuration has changed, and the pods only read it when they start.

    kubectl -n {{ $namespace }} rollout restart statefulset/{{ $name }}

With server.includeConfigAnnotation=true, they restart by themselves.
{{- end }}
{{- end }}
{{- end }}

{{- define "coffer.notes.plugins" }}
{{- with .Values.server.plugins }}
{{- $names := list }}
{{- range . }}{{ $names = concat $names (keys .files) }}{{ end }}

New pods have these programs in {{ include "coffer.plugins.folder" $ }}: {{ sortAlpha $names | join ", " }}.
When all pods have a program, register it with the checksum of its publisher (docs/operate/plugins.md):

    coffer plugin register -command=FILE -sha256=SHA256 -version=VERSION TYPE NAME
{{- end }}
{{- end }}

{{- define "coffer.notes.files" }}
{{- if (.Values.configuration).files }}
{{- $namespace := include "coffer.namespace" . }}
{{- $name := include "coffer.configuration.name" . }}

This shows whether the files of your values were applied, or why not:

    kubectl -n {{ $namespace }} events --for configmap/{{ $name }}
{{- if not (include "coffer.hasPreset" .) }}

They need this role. Its policy must allow their changes, and deleting what you remove from them:

    coffer config apply -watch -owner={{ $name }} -output-policy FOLDER | coffer policy write POLICY -
    coffer write auth/kubernetes/role/coffer-configuration token_policies=POLICY \
      bound_service_account_names={{ $name }} bound_service_account_namespaces={{ $namespace }} \
      audience={{ include "coffer.configuration.audience" . }}
{{- end }}
{{- end }}
{{- end }}

{{- define "coffer.notes.sharedParts" }}
{{- $url := include "coffer.url" . }}
{{- if and .Values.global.enabled (eq (toString .Values.injector.enabled) "-") }}
{{- with include "coffer.otherOwner" (dict "root" . "name" "coffer-injector") }}

A cluster has one injector, and the release {{ . }} has installed it. Pods use this server if they have the annotation
vault.hashicorp.com/service: {{ $url }}
{{- end }}
{{- end }}
{{- if and (include "coffer.hasPreset" .) (eq (toString .Values.operator.enabled) "-") }}
{{- with include "coffer.otherOwner" (dict "root" . "name" "coffer-operator-definitions") }}

A cluster has one operator, and the release {{ . }} has installed it. Add {{ $url }} to its
operator.addresses. Resources use this server if their VaultConnection or SecretStore has that address.
{{- end }}
{{- end }}
{{- end }}
