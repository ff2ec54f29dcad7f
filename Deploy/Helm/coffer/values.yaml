# Names and meanings are those of Vault's chart, where it has the same setting. docs/start/install-in-kubernetes.md explains the important
# ones.

nameOverride: ""
fullnameOverride: ""

# A server that initializes and unseals itself, with `secret/`, logins from Kubernetes, an audit log, the operator and
# the injector. It is for new installations. docs/start/k3s.md leads through it.
preset:
  enabled: false
  # Unless server.ha.enabled is set.
  nodes: 3
  # true: the pods issue their certificates. false: they do not, so the server uses plain HTTP, unless you bring a
  # certificate and set global.tlsDisable=false. By default, as global.tlsDisable says.
  tls: null
  # An empty server that finds an earlier installation restores it, or waits. To give that data up, set this to the code
  # that `coffer status` shows in the first pod. Each code works once.
  beginAnew: ""
  # Subjects of RBAC who may use `coffer kubernetes login`, beside the cluster's administrators.
  # - {kind: Group, name: platform}
  administrators: []
  # Audit files are deleted after this time. Empty: never. They are rotated and compressed in any case.
  auditRetention: 2160h
  # Without PGP keys, an administrator creates the recovery keys later.
  recoveryKeys:
    # Public keys, each for one share.
    pgpKeys: []
    threshold: null
  snapshots:
    # In S3. Empty: no snapshots.
    bucket: ""
    # By default, NAMESPACE/NAME. Each installation needs its own.
    folder: ""
    region: us-east-1
    # For a service that is compatible with S3.
    endpoint: ""
    # A Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Empty: the credentials of the server's pods.
    secretName: ""
    # Raise it when that Secret has new keys.
    secretVersion: 0
    # As for cron, in UTC.
    schedule: "0 3 * * *"
    retain: 14
    # Also saves a snapshot after each change, and keeps these snapshots for up to two days. A new secret is normally
    # saved within seconds. Once the upload budget (follow_max_bytes_per_day in `limits`, by default 1 GB) is spent,
    # changes can wait for minutes, or over an hour in a large store: see docs/operate/back-up-and-restore.md.
    followChanges: true
    # Do that even if the bucket has Object Lock, which keeps each of these files until its lock ends.
    followChangesIfLocked: false
    # The schedule's follow_max_bytes_per_day, follow_max_time_percent, follow_retain_files and follow_retain_bytes.
    limits: {}

# Tells you of each new and each ended problem (docs/operate/monitor.md).
notifications:
  # Of ntfy, Discord or Slack.
  url: ""
  # Of Healthchecks or Uptime Kuma. The server calls it each minute while all is well.
  heartbeatUrl: ""
  # A Secret with the keys `url` and `heartbeatUrl`, or one of them, so that they need not be in Git.
  secretName: ""
  # text, discord, slack or json. By default, the URL's host decides.
  format: ""

# A pod keeps the server equal to these files (docs/start/configuration-as-code.md).
configuration:
  # NAME.hcl: TEXT. Policies and login roles that you remove from the files are deleted.
  files: {}
  # For ${var.NAME}.
  variables: {}
  # Secrets whose keys the files read as ${env.KEY}. The pod reads them when it starts, so restart it after a change.
  secretNames: []
  # true: also delete objects that the files never declared, if they declare others of that kind.
  prune: false
  # For `coffer config apply`, such as -allow-destroy=old-kv.
  extraArgs: []
  resources:
    requests: {cpu: 10m, memory: 32Mi}
  affinity: {}
  tolerations: []
  nodeSelector: {}
  priorityClassName: ""

global:
  # false: install only what is enabled explicitly.
  enabled: true
  # Namespace of all objects; by default, that of the release.
  namespace: ""
  imagePullSecrets: []
  # true: the server uses plain HTTP. By default, an installed server stays as it is, and a new one uses TLS, unless it
  # has a configuration of your own.
  tlsDisable: null
  # URL of another server for the injector and the operator. Then this chart installs no server.
  externalVaultAddr: ""
  # The operator trusts the names of the server's Services in this domain.
  clusterDomain: cluster.local
  # true: OpenShift chooses the user and group IDs.
  openshift: false

server:
  # "-": as global.enabled says.
  enabled: "-"
  # The operator, the injector and the agents use this image, too. By default, the tag is the chart's appVersion.
  image:
    repository: localhost/coffer
    tag: ""
    pullPolicy: IfNotPresent

  tls:
    # Secret with tls.crt, tls.key and ca.crt, mounted at /vault/tls. Empty: the pods issue and renew their
    # certificates, and the CA is in the Secret NAME-ca.
    secretName: ""
    # Further host names and IP addresses for the certificates that the pods issue, such as that of a LoadBalancer.
    extraNames: []

  # Added to every configuration, for example a seal stanza.
  extraConfig: ""

  # Programs that each pod copies from images into plugin_directory before it starts (docs/operate/plugins.md). The
  # images need no shell. A pod does not start while one of them is unavailable.
  # - image: registry.example.com/plugins/shop:1.2.0    # with a tag or a digest
  #   files:
  #     shop-1.2.0: /vault-plugin-secrets-shop          # the name in plugin_directory: the path in the image
  #   pullPolicy: IfNotPresent
  plugins: []

  # A listener with only metrics, without TLS and tokens, so that Prometheus also sees sealed nodes.
  metrics:
    enabled: false
    port: 9102

  # One node. An empty configuration stores the data in /vault/data and listens on port 8200.
  standalone:
    enabled: "-"
    config: null

  # Several nodes.
  ha:
    enabled: false
    replicas: 3
    # URL of a pod for clients and other pods; by default, with its IP address.
    apiAddr: null
    clusterAddr: null
    raft:
      enabled: true
      # The name of a node is the name of its pod. false: the node keeps the name in its data.
      setNodeId: true
      # As for one node.
      config: null
    disruptionBudget:
      enabled: true
      maxUnavailable: null

  # In memory, and without its data after a restart.
  dev:
    enabled: false
    devRootToken: root

  # OnDelete: pods restart when you delete them, so that people can unseal one after the other. With a seal that needs
  # no people, use RollingUpdate. "-": RollingUpdate with the preset, otherwise OnDelete.
  updateStrategyType: "-"
  # true: upgrade although a node is down, or although fewer pods drop members of the cluster.
  upgradeWithoutMajority: false
  # A Job checks each installation and upgrade with the new image, before a pod is changed (docs/operate/upgrade.md).
  upgradeCheck:
    # false: do not check the server's settings and configuration.files.
    settings: true
    # false: do not pull the images of server.plugins, and do not look for their files.
    plugins: true
    # It includes pulling the images. With a wrong image, the Job fails only after this time.
    deadlineSeconds: 120

  # If all volumes are empty, the first pod starts from this snapshot, and the others join it.
  restore:
    # s3://BUCKET/NAME, an https URL, or a file in the pod. In a folder, such as s3://BUCKET/FOLDER/, the newest.
    # If a restore stops and names two snapshots, set this to the one that you want.
    url: ""
    # In a folder, the last snapshot until this time instead, such as 2027-01-15T09:30:00Z. Remove it after the restore.
    at: ""
    # An empty server that has seen the earlier cluster alive shows a code. With it, it restores when that one has stopped.
    confirm: ""
    # true: rehearse in a second cluster. One pod serves a copy of the newest snapshot from memory. It calls no other
    # system and writes nothing to the bucket. There is no operator and no injector, and no files are applied.
    drill: false
    # By default, as in preset.snapshots.
    s3:
      region: ""
      # For a service that is compatible with S3.
      endpoint: ""
      # A Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. They are used for this bucket only.
      secretName: ""

  logLevel: ""
  logFormat: ""
  extraArgs: ""
  extraEnvironmentVars: {}
  # - {envName: AWS_SECRET_ACCESS_KEY, secretName: kms, secretKey: secret}
  extraSecretEnvironmentVars: []
  # - {type: secret, name: seal-key}: mounted at /vault/userconfig/seal-key
  extraVolumes: []
  volumes: null
  volumeMounts: null
  extraInitContainers: null
  extraContainers: null
  extraPorts: null
  shareProcessNamespace: false
  hostAliases: []
  hostNetwork: false

  resources:
    requests:
      cpu: 100m
      memory: 256Mi

  dataStorage:
    enabled: true
    size: 10Gi
    mountPath: /vault/data
    storageClass: null
    accessMode: ReadWriteOnce
    annotations: {}
    labels: {}
  # An audit device that writes to the volume below, or without it, to the pod's log (docs/operate/audit-logs.md).
  # "-": with the preset, and in new installations.
  auditDevice: "-"
  # For the files of audit devices. A volume cannot be added to an existing installation without extra steps.
  auditStorage:
    enabled: true
    size: 10Gi
    mountPath: /vault/audit
    storageClass: null
    accessMode: ReadWriteOnce
    annotations: {}
    labels: {}
  persistentVolumeClaimRetentionPolicy: {}

  # A server that cannot serve is not ready: it is sealed, has no leader or damaged data, or cannot commit or audit. A
  # restart would not help it, so it counts as alive. One with a full data volume stays ready: only deletions make room.
  readinessProbe:
    enabled: true
    path: /v1/sys/health?standbyok=true
    port: 8200
    failureThreshold: 2
    initialDelaySeconds: 0
    periodSeconds: 5
    successThreshold: 1
    timeoutSeconds: 3
  livenessProbe:
    enabled: true
    path: /v1/sys/health?standbyok=true&sealedcode=204&uninitcode=204&removedcode=204
    port: 8200
    failureThreshold: 3
    initialDelaySeconds: 0
    periodSeconds: 10
    successThreshold: 1
    timeoutSeconds: 5
  # Restoring a large snapshot can take up to half an hour.
  startupProbe:
    enabled: true
    failureThreshold: 360
    periodSeconds: 5
    timeoutSeconds: 3

  # Requests under way have 30 s to finish, or less if this time is too short for that.
  terminationGracePeriodSeconds: 45
  # The leader hands over as soon as it is asked to stop, so waiting only makes the gap longer.
  preStopSleepSeconds: 0
  preStop: []
  postStart: []

  # Prefers another machine for each pod. A text or an object; a text is a template.
  affinity: |
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 100
          podAffinityTerm:
            topologyKey: kubernetes.io/hostname
            labelSelector:
              matchLabels: {{- include "coffer.selector" . | nindent 12 }}
  topologySpreadConstraints: []
  tolerations: []
  nodeSelector: {}
  priorityClassName: ""
  extraLabels: {}
  annotations: {}
  # true: the pods get an annotation that changes with the configuration, so that RollingUpdate restarts them.
  # "-": as preset.enabled says.
  includeConfigAnnotation: "-"

  service:
    enabled: true
    active:
      enabled: true
      annotations: {}
    standby:
      enabled: true
      annotations: {}
    type: ClusterIP
    clusterIP: null
    port: 8200
    targetPort: 8200
    nodePort: null
    activeNodePort: null
    standbyNodePort: null
    # true: clients also reach sealed nodes.
    publishNotReadyAddresses: false
    externalTrafficPolicy: Cluster
    ipFamilyPolicy: ""
    ipFamilies: []
    annotations: {}

  ingress:
    enabled: false
    labels: {}
    annotations: {}
    ingressClassName: ""
    pathType: Prefix
    # With several nodes: send requests to the leader.
    activeService: true
    hosts:
      - host: coffer.example.com
        paths: []
    extraPaths: []
    tls: []

  # For the Gateway API.
  httproute:
    enabled: false
    labels: {}
    annotations: {}
    # - {name: traefik-gateway, namespace: kube-system}
    parentRefs: []
    hostnames: []
    # With several nodes: send requests to the leader.
    activeService: true

  networkPolicy:
    enabled: false
    ingress:
      - from:
          - namespaceSelector: {}
        ports:
          - {port: 8200, protocol: TCP}
          - {port: 8201, protocol: TCP}
    # Empty: no limit. Plugins run in the server's pods, so these rules must also allow what they call.
    egress: []

  # Lets the server check tokens of ServiceAccounts, for logins from the cluster.
  authDelegator:
    enabled: true
  # Lets the server list pods, workloads, Events and the operator's resources in all namespaces, but no Secrets. The web
  # interface then shows what is out of sync, and failed deliveries become problems. "-": if this release has an operator
  # for the whole cluster.
  workloadStatus: "-"
  serviceAccount:
    create: true
    name: ""
    annotations: {}
    extraLabels: {}
    # Lets each pod label itself, so that the Services for leader and standbys find it.
    serviceDiscovery:
      enabled: true

  # Replaces the security context of the pod or of its container.
  statefulSet:
    annotations: {}
    securityContext:
      pod: {}
      container: {}

# A Service for browsers.
ui:
  enabled: false
  serviceType: ClusterIP
  externalPort: 8200
  targetPort: 8200
  serviceNodePort: null
  activeVaultPodOnly: false
  publishNotReadyAddresses: true
  externalTrafficPolicy: Cluster
  loadBalancerIP: ""
  loadBalancerSourceRanges: []
  annotations: {}

# Adds agents to pods with annotations (docs/workloads/injector.md).
injector:
  # "-": as global.enabled says, unless another release has installed one.
  enabled: "-"
  replicas: 2
  # By default, the server's image.
  image: {}
  agentImage: {}
  # By default, the server of this release.
  externalVaultAddr: ""
  authPath: auth/kubernetes
  logLevel: info
  logFormat: standard
  revokeOnShutdown: false
  agentDefaults:
    cpuRequest: 20m
    cpuLimit: ""
    memRequest: 32Mi
    memLimit: ""
    ephemeralRequest: ""
    ephemeralLimit: ""
    template: map
  port: 10250
  hostNetwork: false
  webhook:
    # By default, pods with annotations wait for the injector. Before Kubernetes 1.30, they start without an agent.
    failurePolicy: ""
    timeoutSeconds: 5
    # By default, all namespaces but kube-system and that of the injector.
    namespaceSelector: null
    objectSelector: null
    annotations: {}
  extraEnvironmentVars: {}
  resources:
    requests: {cpu: 20m, memory: 32Mi}
    limits: {memory: 128Mi}
  # Their fields replace those of the default, which meets Pod Security "restricted".
  securityContext:
    pod: {}
    container: {}
  affinity: null
  tolerations: []
  nodeSelector: {}
  priorityClassName: ""
  annotations: {}
  extraLabels: {}

# Copies secrets to Kubernetes Secrets (docs/workloads/kubernetes-operator.md). It may read and write all Secrets of the
# namespaces that it serves.
operator:
  # "-": as preset.enabled says, unless another release has installed one.
  enabled: "-"
  replicas: 1
  # By default, the server's image.
  image: {}
  # Further servers that may get tokens of ServiceAccounts, beside that of this release.
  addresses: []
  # Namespaces whose stores may log in without serviceAccountRef, as the operator itself. Empty: none.
  ownIdentityNamespaces: ["*"]
  # What resources may set in logins with tokens of ServiceAccounts: skipTLSVerify, tlsServerName, ca, names of headers.
  allowInLogins: []
  # Refuse each CA and header in such logins that "allowInLogins" does not name.
  strictLogins: false
  # Auth methods that may get tokens of ServiceAccounts. Empty: all.
  authMounts: []
  # vso, eso or both. Empty: both.
  serve: []
  # Empty: the whole cluster. Others need "serve", and the original operator must be stopped first.
  namespaces: []
  # Restart workloads with agents after changes, and report refused logins and missing agents. "-": as preset.enabled says.
  injectedWorkloads: "-"
  # Evict pods that started without their agent. Needs "injectedWorkloads". "-": as preset.enabled says.
  replaceMissingAgents: "-"
  # false: no Job removes the finalizers after the release is deleted. Run `coffer kubernetes remove-finalizers` then.
  uninstallHook: true
  resources:
    requests: {cpu: 10m, memory: 64Mi}
  affinity: {}
  tolerations: []
  nodeSelector: {}
  priorityClassName: ""
  annotations: {}
  extraLabels: {}

# For the Prometheus operator and Grafana.
serverTelemetry:
  # Scrapes the server, the operator and the pod that applies the files. It turns server.metrics on.
  serviceMonitor:
    enabled: false
    # Labels by which your Prometheus selects monitors, such as {release: prometheus}.
    selectors: {}
    interval: 30s
    scrapeTimeout: 10s
  # The alert rules of the folder `monitoring`.
  prometheusRules:
    enabled: false
    selectors: {}
    # Further rules.
    rules: []
  # A ConfigMap with the dashboard, which Grafana's sidecar finds by these labels.
  dashboard:
    enabled: false
    labels: {grafana_dashboard: "1"}
