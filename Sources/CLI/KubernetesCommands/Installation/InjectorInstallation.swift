internal import Injector
internal import Primitives

/// The manifests that run the agent injector.
struct InjectorInstallation {
  private static let name = FixedNames.installation
  /// The API server of private clusters on Google Cloud may connect to this port of pods. Kubelets use it on nodes.
  static let defaultPort = 10250

  var namespace: String
  var image: String
  /// The address of the server for the agents.
  var address: String
  var port = defaultPort
  /// For clusters whose API server cannot reach the addresses of pods, such as EKS with an overlay network.
  var usesHostNetwork = false
  /// Whether pods with the annotation wait for the webhook. It needs match conditions, so Kubernetes 1.30 or later.
  var blocksPods = true

  init(namespace: String, image: String, address: String) {
    self.namespace = namespace
    self.image = image
    self.address = address
  }

  var documents: [String] {
    [account] + access + [webhooks, service, disruptionBudget, deployment]
  }

  private var account: String {
    """
    apiVersion: v1
    kind: ServiceAccount
    metadata:
      name: \(Self.name)
      namespace: \(Manifest.quoted(namespace))

    """
  }

  private var access: [String] {
    func role(_ namespace: String?, _ rules: [AccessRule]) -> [String] {
      Manifest.role(Self.name, namespace: namespace, rules, account: Self.name, accountNamespace: self.namespace)
    }
    return role(nil, Self.rightsInCluster) + role(namespace, Self.rightsInNamespace)
  }

  private var service: String {
    """
    apiVersion: v1
    kind: Service
    metadata:
      name: \(Self.name)
      namespace: \(Manifest.quoted(namespace))
    spec:
      selector:
        app.kubernetes.io/name: \(Self.name)
      ports:
        - name: https
          port: 443
          targetPort: https

    """
  }

  private var disruptionBudget: String {
    """
    apiVersion: policy/v1
    kind: PodDisruptionBudget
    metadata:
      name: \(Self.name)
      namespace: \(Manifest.quoted(namespace))
    spec:
      minAvailable: 1
      selector:
        matchLabels:
          app.kubernetes.io/name: \(Self.name)

    """
  }
}

// MARK: The webhooks

extension InjectorInstallation {
  /// The injector adds the authorities itself, so tools that compare objects with this text have to ignore `caBundle`.
  private var webhooks: String {
    """
    apiVersion: admissionregistration.k8s.io/v1
    kind: MutatingWebhookConfiguration
    metadata:
      name: \(Self.name)
    webhooks:
      - name: vault.hashicorp.com
        clientConfig:
          service: {name: \(Self.name), namespace: \(Manifest.quoted(namespace)), path: \(FixedNames.podPath)}
        rules:
          - {apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"], scope: Namespaced}
        failurePolicy: \(blocksPods ? "Fail" : "Ignore")
        timeoutSeconds: 5
        sideEffects: None
        admissionReviewVersions: ["v1"]
        namespaceSelector: \(otherNamespaces)
    \(matchCondition(Self.asksForAgent("object.metadata")))\
      # Only warns about mistakes.
      - name: workloads.vault.hashicorp.com
        clientConfig:
          service: {name: \(Self.name), namespace: \(Manifest.quoted(namespace)), path: \(FixedNames.workloadPath)}
        rules:
          - apiGroups: ["apps"]
            apiVersions: ["v1"]
            operations: ["CREATE", "UPDATE"]
            resources: ["deployments", "statefulsets", "daemonsets"]
          - {apiGroups: ["batch"], apiVersions: ["v1"], operations: ["CREATE", "UPDATE"], resources: ["jobs", "cronjobs"]}
        failurePolicy: Ignore
        timeoutSeconds: 2
        sideEffects: None
        admissionReviewVersions: ["v1"]
        namespaceSelector: \(otherNamespaces)
    \(matchCondition(Self.workloadCondition))
    """
  }

  private static let workloadCondition =
    "[object.?metadata, object.spec.?template.metadata, object.spec.?jobTemplate.spec.template.metadata]"
    + ".exists(m, " + asksForAgent("m") + ")"

  private static func asksForAgent(_ metadata: String) -> String {
    "['vault.hashicorp.com/agent-inject', 'openbao.org/agent-inject']"
      + ".exists(k, k in \(metadata).?annotations.orValue({}))"
  }

  /// Pods of the cluster itself and of the injector never wait for the injector.
  private var otherNamespaces: String {
    "{matchExpressions: [{key: kubernetes.io/metadata.name, operator: NotIn, values: [kube-system, \(Manifest.quoted(namespace))]}]}"
  }

  /// Lines of a webhook; empty for clusters that do not know such conditions.
  private func matchCondition(_ expression: String) -> String {
    guard blocksPods else { return "" }
    return """
          matchConditions:
            - name: asks-for-an-agent
              expression: \(Manifest.quoted(expression))

      """
  }

  // MARK: The program

  private var deployment: String {
    """
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: \(Self.name)
      namespace: \(Manifest.quoted(namespace))
    spec:
      replicas: 2
      selector:
        matchLabels:
          app.kubernetes.io/name: \(Self.name)
      template:
        metadata:
          labels:
            app.kubernetes.io/name: \(Self.name)
        spec:
          serviceAccountName: \(Self.name)
    \(usesHostNetwork ? "      hostNetwork: true\n      dnsPolicy: ClusterFirstWithHostNet\n" : "")\
          securityContext:
            runAsNonRoot: true
            runAsUser: 100
            runAsGroup: 1000
            seccompProfile:
              type: RuntimeDefault
          topologySpreadConstraints:
            - maxSkew: 1
              topologyKey: kubernetes.io/hostname
              whenUnsatisfiable: ScheduleAnyway
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: \(Self.name)
          containers:
            - name: injector
              image: \(Manifest.quoted(image))
              args:
                - coffer
                - kubernetes
                - injector
                - -listen=:\(port)
                - -tls-auto=\(Self.name)
                - -tls-auto-hosts=\(Self.name).\(namespace).svc
                - \(Manifest.quoted("-vault-address=" + address))
                - \(Manifest.quoted("-vault-image=" + image))
                - -native-sidecar
                - -cpu-request=20m
                - -memory-request=32Mi
                - -telemetry-path=/metrics
              env:
                # Agents trust this authority of the server. Without it, they trust those of their image.
                - name: AGENT_INJECT_VAULT_CACERT_BYTES
                  valueFrom:
                    secretKeyRef: {name: coffer-tls, key: ca.crt, optional: true}
              ports:
                - name: https
                  containerPort: \(port)
              readinessProbe:
                httpGet: {scheme: HTTPS, port: https, path: \(FixedNames.readinessPath)}
                periodSeconds: 5
              livenessProbe:
                httpGet: {scheme: HTTPS, port: https, path: \(FixedNames.livenessPath)}
              resources:
                requests: {cpu: 20m, memory: 32Mi}
                limits: {memory: 128Mi}
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities:
                  drop: ["ALL"]

    """
  }
}

// MARK: Rights

/// The webhook sees every new pod, so it has no other rights than these.
extension InjectorInstallation {
  private static let rightsInCluster = [
    AccessRule(
      reason: "Tells the API server which authority signed the webhook's certificate.",
      group: "admissionregistration.k8s.io", resources: ["mutatingwebhookconfigurations"], verbs: ["get", "patch"],
      names: [name]),
    AccessRule(
      reason: "The versions of the nodes decide whether pods can have native sidecars.", group: "",
      resources: ["nodes"],
      verbs: ["list"]),
  ]

  /// In the injector's own namespace.
  private static let rightsInNamespace = [
    AccessRule(
      reason: "Shares the webhook's certificate between the replicas.", group: "", resources: ["secrets"],
      verbs: ["get", "update"], names: [FixedNames.certificates]),
    AccessRule(
      reason: "Decides which replica renews the certificate.", group: "coordination.k8s.io", resources: ["leases"],
      verbs: ["get", "update"], names: [name]),
    AccessRule(
      reason: "Creates that Secret. RBAC cannot limit this to some names.", group: "", resources: ["secrets"],
      verbs: ["create"]),
    AccessRule(
      reason: "Creates that lease.", group: "coordination.k8s.io", resources: ["leases"], verbs: ["create"]),
  ]
}
