# Values that teams have for Vault's chart.
global:
  enabled: true
  tlsDisable: false
injector:
  enabled: true
  replicas: 2
  authPath: auth/cluster
  agentDefaults: {cpuLimit: 500m, memLimit: 128Mi, template: json}
  webhook: {failurePolicy: Ignore}
server:
  logLevel: debug
  resources:
    requests: {memory: 512Mi, cpu: 250m}
    limits: {memory: 1Gi}
  extraEnvironmentVars:
    VAULT_CACERT: /vault/userconfig/vault-tls/ca.crt
  extraSecretEnvironmentVars:
    - {envName: AWS_SECRET_ACCESS_KEY, secretName: kms, secretKey: secret}
  extraVolumes:
    - {type: secret, name: vault-tls}
  affinity: |
    podAntiAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        - labelSelector:
            matchLabels:
              app.kubernetes.io/name: {{ template "vault.name" . }}
              app.kubernetes.io/instance: "{{ .Release.Name }}"
              component: server
          topologyKey: kubernetes.io/hostname
  service:
    type: NodePort
    activeNodePort: 30820
  dataStorage: {size: 20Gi, storageClass: fast}
  auditStorage: {enabled: true, size: 5Gi}
  serviceAccount:
    annotations: {team: platform}
  standalone:
    enabled: false
  ha:
    enabled: true
    replicas: 3
    raft:
      enabled: true
      setNodeId: true
      config: |
        ui = true
        listener "tcp" {
          address = "[::]:8200"
          cluster_address = "[::]:8201"
          tls_cert_file = "/vault/userconfig/vault-tls/tls.crt"
          tls_key_file  = "/vault/userconfig/vault-tls/tls.key"
        }
        storage "raft" {
          path = "/vault/data"
          retry_join {
            leader_api_addr = "https://{{ template "vault.fullname" . }}-0.{{ template "vault.fullname" . }}-internal:8200"
            leader_ca_cert_file = "/vault/userconfig/vault-tls/ca.crt"
          }
        }
        service_registration "kubernetes" {}
ui:
  enabled: true
  serviceType: LoadBalancer
  loadBalancerSourceRanges: [10.0.0.0/8]
csi:
  enabled: false
