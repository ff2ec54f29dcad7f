{{/* What the operator serves. Its rules are in _rules.tpl. */}}

{{- define "coffer.operator.serves" }}{{ if or (not .root.Values.operator.serve) (has .family .root.Values.operator.serve) }}true{{ end }}{{ end }}

{{- define "coffer.operator.vaultResources" -}}
[secrettransformations, vaultauthglobals, vaultauths, vaultconnections, vaultdynamicsecrets, vaultpkisecrets, vaultstaticsecrets]
{{- end }}
