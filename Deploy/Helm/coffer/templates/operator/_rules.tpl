{{/* `make reference` writes this file from OperatorRights.swift. Do not edit it. */}}

{{- define "coffer.operator.rulesInNamespaces" }}
# Reads, writes and deletes every Secret here. That is the operator's purpose. RBAC cannot limit it to the
# Secrets that the operator made.
- apiGroups: [""]
  resources: ["secrets"]
  verbs: ["get", "list", "watch", "create", "update", "delete"]
# Requests tokens of every ServiceAccount here, to log in to Vault as the applications. Whoever controls the
# operator can act as each of them, in Kubernetes, too.
- apiGroups: [""]
  resources: ["serviceaccounts/token"]
  verbs: ["create"]
# Logs in again when a ServiceAccount changed.
- apiGroups: [""]
  resources: ["serviceaccounts"]
  verbs: ["get", "list", "watch"]
# Reports what happened.
- apiGroups: [""]
  resources: ["events"]
  verbs: ["create", "patch"]
# Restarts workloads after a change (rolloutRestartTargets). The right covers every change to them.
- apiGroups: ["apps"]
  resources: ["daemonsets", "deployments", "statefulsets"]
  verbs: ["get", "patch"]
# The same for Argo Rollouts.
- apiGroups: ["argoproj.io"]
  resources: ["rollouts"]
  verbs: ["get", "patch"]
# Finds the pods that have an old value, or lack their agent.
- apiGroups: [""]
  resources: ["pods"]
  verbs: ["list"]
# Evicts an unready pod of a StatefulSet that has a dead credential, and pods without their agent.
- apiGroups: [""]
  resources: ["pods/eviction"]
  verbs: ["create"]
{{- if include "coffer.operator.serves" (dict "root" . "family" "vso") }}
# Serves these resources.
- apiGroups: ["secrets.hashicorp.com"]
  resources:
    - "secrettransformations"
    - "vaultauthglobals"
    - "vaultauths"
    - "vaultconnections"
    - "vaultdynamicsecrets"
    - "vaultpkisecrets"
    - "vaultstaticsecrets"
  verbs: ["get", "list", "watch", "update", "patch"]
# Writes their status.
- apiGroups: ["secrets.hashicorp.com"]
  resources:
    - "secrettransformations/status"
    - "vaultauthglobals/status"
    - "vaultauths/status"
    - "vaultconnections/status"
    - "vaultdynamicsecrets/status"
    - "vaultpkisecrets/status"
    - "vaultstaticsecrets/status"
  verbs: ["get", "update", "patch"]
# OpenShift requires this for the owner of a Secret.
- apiGroups: ["secrets.hashicorp.com"]
  resources:
    - "secrettransformations/finalizers"
    - "vaultauthglobals/finalizers"
    - "vaultauths/finalizers"
    - "vaultconnections/finalizers"
    - "vaultdynamicsecrets/finalizers"
    - "vaultpkisecrets/finalizers"
    - "vaultstaticsecrets/finalizers"
  verbs: ["update"]
{{- end }}
{{- if include "coffer.looksAfterAgents" . }}
# Restarts workloads whose agents got a changed secret. The right covers every change to them.
- apiGroups: ["apps"]
  resources: ["daemonsets", "deployments", "statefulsets"]
  verbs: ["get", "list", "watch", "patch"]
# Checks the logins of agents.
- apiGroups: ["batch"]
  resources: ["jobs"]
  verbs: ["get", "list", "watch"]
{{- end }}
{{- if include "coffer.replacesMissingAgents" . }}
# Tries in a dry run whether a new pod would get an agent. RBAC cannot limit this right to dry runs.
- apiGroups: [""]
  resources: ["pods"]
  verbs: ["create"]
{{- end }}
{{- if include "coffer.operator.serves" (dict "root" . "family" "eso") }}
# Reads templates and certificates of authorities.
- apiGroups: [""]
  resources: ["configmaps"]
  verbs: ["get"]
# Serves these resources.
- apiGroups: ["external-secrets.io"]
  resources: ["externalsecrets", "pushsecrets", "secretstores"]
  verbs: ["get", "list", "watch", "update", "patch"]
# Writes their status.
- apiGroups: ["external-secrets.io"]
  resources: ["externalsecrets/status", "pushsecrets/status", "secretstores/status"]
  verbs: ["get", "update", "patch"]
# OpenShift requires this for the owner of a Secret.
- apiGroups: ["external-secrets.io"]
  resources: ["externalsecrets/finalizers", "pushsecrets/finalizers", "secretstores/finalizers"]
  verbs: ["update"]
# Reads the generators of ExternalSecrets.
- apiGroups: ["generators.external-secrets.io"]
  resources: ["passwords", "uuids", "vaultdynamicsecrets"]
  verbs: ["get", "list", "watch"]
{{- end }}
{{- end }}

{{- define "coffer.operator.rulesInCluster" }}
{{- if include "coffer.operator.serves" (dict "root" . "family" "eso") }}
# Serves these resources.
- apiGroups: ["external-secrets.io"]
  resources: ["clusterexternalsecrets", "clusterpushsecrets", "clustersecretstores"]
  verbs: ["get", "list", "watch", "update", "patch"]
# Writes their status.
- apiGroups: ["external-secrets.io"]
  resources: ["clusterexternalsecrets/status", "clusterpushsecrets/status", "clustersecretstores/status"]
  verbs: ["get", "update", "patch"]
# OpenShift requires this for the owner of a Secret.
- apiGroups: ["external-secrets.io"]
  resources:
    - "clusterexternalsecrets/finalizers"
    - "clusterpushsecrets/finalizers"
    - "clustersecretstores/finalizers"
  verbs: ["update"]
# Makes these for ClusterExternalSecrets and ClusterPushSecrets.
- apiGroups: ["external-secrets.io"]
  resources: ["externalsecrets", "pushsecrets"]
  verbs: ["create", "delete"]
# Reads the generators for all namespaces.
- apiGroups: ["generators.external-secrets.io"]
  resources: ["clustergenerators"]
  verbs: ["get"]
# Finds the namespaces that a selector means.
- apiGroups: [""]
  resources: ["namespaces"]
  verbs: ["get", "list", "watch"]
# Removes the finalizers that the External Secrets Operator has left on namespaces. The right covers every
# change to them.
- apiGroups: [""]
  resources: ["namespaces"]
  verbs: ["patch"]
{{- end }}
# Notices when the original operators stop and start.
- apiGroups: [""]
  resources: ["pods"]
  verbs: ["list", "watch"]
# The same by their leases.
- apiGroups: ["coordination.k8s.io"]
  resources: ["leases"]
  resourceNames: ["b0d477c0.hashicorp.com", "external-secrets-controller"]
  verbs: ["list", "watch"]
{{- end }}

{{- define "coffer.operator.rulesForLeader" }}
# Decides which replica works.
- apiGroups: ["coordination.k8s.io"]
  resources: ["leases"]
  verbs: ["get", "create", "update"]
{{- end }}

{{- define "coffer.operator.rulesForDefinitions" }}
# Creates the definitions of the resources that it serves. RBAC cannot limit this to some names.
- apiGroups: ["apiextensions.k8s.io"]
  resources: ["customresourcedefinitions"]
  verbs: ["create"]
# Upgrades the definitions that it has created.
- apiGroups: ["apiextensions.k8s.io"]
  resources: ["customresourcedefinitions"]
  resourceNames:
{{- if include "coffer.operator.serves" (dict "root" . "family" "vso") }}
    - "vaultconnections.secrets.hashicorp.com"
    - "vaultauths.secrets.hashicorp.com"
    - "vaultauthglobals.secrets.hashicorp.com"
    - "vaultstaticsecrets.secrets.hashicorp.com"
    - "vaultdynamicsecrets.secrets.hashicorp.com"
    - "vaultpkisecrets.secrets.hashicorp.com"
    - "secrettransformations.secrets.hashicorp.com"
    - "csisecrets.secrets.hashicorp.com"
    - "hcpauths.secrets.hashicorp.com"
    - "hcpvaultsecretsapps.secrets.hashicorp.com"
{{- end }}
{{- if include "coffer.operator.serves" (dict "root" . "family" "eso") }}
    - "secretstores.external-secrets.io"
    - "clustersecretstores.external-secrets.io"
    - "externalsecrets.external-secrets.io"
    - "clusterexternalsecrets.external-secrets.io"
    - "pushsecrets.external-secrets.io"
    - "clusterpushsecrets.external-secrets.io"
    - "vaultdynamicsecrets.generators.external-secrets.io"
    - "acraccesstokens.generators.external-secrets.io"
    - "cloudsmithaccesstokens.generators.external-secrets.io"
    - "ecrauthorizationtokens.generators.external-secrets.io"
    - "fakes.generators.external-secrets.io"
    - "gcraccesstokens.generators.external-secrets.io"
    - "githubaccesstokens.generators.external-secrets.io"
    - "grafanas.generators.external-secrets.io"
    - "mfas.generators.external-secrets.io"
    - "passwords.generators.external-secrets.io"
    - "quayaccesstokens.generators.external-secrets.io"
    - "sshkeys.generators.external-secrets.io"
    - "stssessiontokens.generators.external-secrets.io"
    - "uuids.generators.external-secrets.io"
    - "webhooks.generators.external-secrets.io"
    - "clustergenerators.generators.external-secrets.io"
    - "generatorstates.generators.external-secrets.io"
{{- end }}
  verbs: ["get", "update"]
{{- end }}
