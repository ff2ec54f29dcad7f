{{- if include "coffer.hasInjector" . }}
{{- $home := include "coffer.namespace" . }}
{{- /* Vault's chart has older names for four of these. */}}
{{- $older := pick .Values.injector "failurePolicy" "namespaceSelector" "objectSelector" }}
{{- $webhook := merge (deepCopy .Values.injector.webhook) $older (dict "annotations" .Values.injector.webhookAnnotations) }}
{{- /* Before 1.30, the API server asks the webhook about all pods, which must not wait for it. */}}
{{- $hasConditions := semverCompare ">=1.30.0-0" .Capabilities.KubeVersion.Version }}
{{- $everywhereElse := dict "matchExpressions" (list (dict
  "key" "kubernetes.io/metadata.name" "operator" "NotIn" "values" (list "kube-system" $home))) }}
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: coffer-injector
  labels:
    {{- include "coffer.labels" . | nindent 4 }}
  {{- with $webhook.annotations }}
  annotations:
    {{- include "coffer.yaml" (dict "root" $ "value" .) | nindent 4 }}
  {{- end }}
webhooks:
  - name: vault.hashicorp.com
    clientConfig:
      service: {name: coffer-injector, namespace: {{ $home }}, path: /mutate}
    rules:
      - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods], scope: Namespaced}
    failurePolicy: {{ $webhook.failurePolicy | default ($hasConditions | ternary "Fail" "Ignore") }}
    timeoutSeconds: {{ $webhook.timeoutSeconds }}
    sideEffects: None
    admissionReviewVersions: [v1]
    namespaceSelector:
      {{- include "coffer.yaml" (dict "root" . "value" ($webhook.namespaceSelector | default $everywhereElse)) | nindent 6 }}
    {{- with $webhook.objectSelector }}
    objectSelector:
      {{- include "coffer.yaml" (dict "root" $ "value" .) | nindent 6 }}
    {{- end }}
    {{- if $hasConditions }}
    matchConditions:
      - name: asks-for-an-agent
        expression: "['vault.hashicorp.com/agent-inject', 'openbao.org/agent-inject'].exists(k, k in object.metadata.?annotations.orValue({}))"
    {{- end }}
  # Only warns about mistakes.
  - name: workloads.vault.hashicorp.com
    clientConfig:
      service: {name: coffer-injector, namespace: {{ $home }}, path: /workloads}
    rules:
      - apiGroups: [apps]
        apiVersions: [v1]
        operations: [CREATE, UPDATE]
        resources: [deployments, statefulsets, daemonsets]
      - {apiGroups: [batch], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [jobs, cronjobs]}
    failurePolicy: Ignore
    timeoutSeconds: 2
    sideEffects: None
    admissionReviewVersions: [v1]
    namespaceSelector:
      {{- include "coffer.yaml" (dict "root" . "value" ($webhook.namespaceSelector | default $everywhereElse)) | nindent 6 }}
    {{- if $hasConditions }}
    matchConditions:
      - name: asks-for-an-agent
        expression: "[object.?metadata, object.spec.?template.metadata, object.spec.?jobTemplate.spec.template.metadata].exists(m, ['vault.hashicorp.com/agent-inject', 'openbao.org/agent-inject'].exists(k, k in m.?annotations.orValue({})))"
    {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: coffer-injector
  namespace: {{ $home }}
  labels:
    {{- include "coffer.labels" . | nindent 4 }}
spec:
  selector:
    app.kubernetes.io/name: coffer-injector
  ports:
    - name: https
      port: 443
      targetPort: https
{{- end }}
