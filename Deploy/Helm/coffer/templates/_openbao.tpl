{{/* Values of OpenBao's chart. The schema admits them only so that the refusal can name the way that works. */}}

{{- define "coffer.keysOfOpenBao" -}}
- extraObjects
- global.externalBaoAddr
- injector.agentImage.registry
- injector.externalBaoAddr
- injector.image.registry
- injector.webhook.matchConditions
- operator.image.registry
- server.gateway
- server.image.registry
- server.service.active.extraLabels
- server.service.extraLabels
- server.service.extraPorts
- server.service.headless
- server.service.standby.extraLabels
- snapshotAgent.enabled
- ui.activeOpenbaoPodOnly
- ui.extraLabels
{{- end }}

{{- define "coffer.adviceForOpenBao" -}}
To replace OpenBao, keep its chart and your values, and set server.image to Coffer's image. The page "Move from OpenBao" (docs/start/move-from-vault.md#move-from-openbao) has the steps.
{{- end }}

{{- define "coffer.checkOpenBaoValues" -}}
{{- $found := include "coffer.keysWithValue" (dict "root" . "keys" "coffer.keysOfOpenBao") | fromJsonArray }}
{{- range $key, $image := dict "server.image" .Values.server.image "injector.agentImage" .Values.injector.agentImage }}
{{- if regexMatch "(^|/)openbao/openbao[a-z-]*$" (($image).repository | default "") }}{{ $found = append $found (print $key ".repository") }}{{ end }}
{{- end }}
{{- with $found }}
{{- fail (printf "\n\nThese values are for OpenBao's chart: %s.\n%s\n" (sortAlpha . | join ", ") (include "coffer.adviceForOpenBao" $)) }}
{{- end }}
{{- end }}
