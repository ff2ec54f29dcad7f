internal import Primitives
internal import ResourceDefinitions

/// The manifests that run the operator.
struct OperatorInstallation {
  static let name = "coffer-operator"
  /// Stores that name no ServiceAccount log in with this one. Its token is good for nothing else.
  static let storeAccount = "coffer-operator-stores"

  /// Where the operator runs.
  let namespace: String
  let image: String
  let addresses: [String]
  /// The namespaces that it serves; all if empty.
  let namespaces: [String]
  let families: [ResourceFamily]
  var servesInjectedWorkloads = false
  var replacesMissingAgents = false
  var tenants = TenantOptions()
  var defaultServer = DefaultServer()

  var documents: [String] {
    [account(Self.name), "# For stores that name no ServiceAccount. It has no rights.\n" + account(Self.storeAccount)]
      + access + [flowSchema, deployment]
  }

  private func account(_ name: String) -> String {
    """
    apiVersion: v1
    kind: ServiceAccount
    metadata:
      name: \(name)
      namespace: \(Manifest.quoted(namespace))

    """
  }

  private var access: [String] {
    let rights = OperatorRights(
      families: families, servesInjectedWorkloads: servesInjectedWorkloads, replacesMissingAgents: replacesMissingAgents
    )
    func role(_ name: String, _ namespace: String?, _ rules: [AccessRule]) -> [String] {
      Manifest.role(name, namespace: namespace, rules, account: Self.name, accountNamespace: self.namespace)
    }
    var documents = role(Self.name + "-leader", namespace, OperatorRights.leaderElection)
    documents += role(Self.name + "-definitions", nil, rights.definitions)
    if namespaces.isEmpty { return documents + role(Self.name, nil, rights.inNamespaces + rights.inCluster) }
    // Its own namespace has shared connections, and the logins that it keeps.
    for served in [namespace] + namespaces.filter({ $0 != namespace }) {
      documents += role(Self.name, served, rights.inNamespaces)
    }
    return documents
  }

  private var flowSchema: String {
    """
    # Lets the operator renew its lease while the API server is busy.
    apiVersion: flowcontrol.apiserver.k8s.io/v1
    kind: FlowSchema
    metadata:
      name: \(Self.name)-leader
    spec:
      matchingPrecedence: 150
      priorityLevelConfiguration:
        name: leader-election
      distinguisherMethod:
        type: ByUser
      rules:
        - subjects:
            - kind: ServiceAccount
              serviceAccount:
                name: \(Self.name)
                namespace: \(Manifest.quoted(namespace))
          resourceRules:
            - apiGroups: [coordination.k8s.io]
              resources: [leases]
              verbs: [get, create, update]
              namespaces: [\(Manifest.quoted(namespace))]

    """
  }

  private var arguments: [String] {
    var arguments = ["coffer", "kubernetes", "operator"]
    arguments += addresses.map { "-address=" + $0 }
    if !namespaces.isEmpty { arguments.append("-namespace=" + namespaces.joined(separator: ",")) }
    if !families.isEmpty { arguments.append("-serve=" + families.map(\.rawValue).joined(separator: ",")) }
    if servesInjectedWorkloads { arguments.append("-injected-workloads") }
    if replacesMissingAgents { arguments.append("-replace-missing-agents") }
    return arguments + tenants.arguments + defaultServer.arguments
  }

  private var deployment: String {
    """
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: \(Self.name)
      namespace: \(Manifest.quoted(namespace))
      labels:
        app.kubernetes.io/name: \(Self.name)
    spec:
      replicas: 1 # more replicas wait until the first one fails
      selector:
        matchLabels:
          app.kubernetes.io/name: \(Self.name)
      template:
        metadata:
          labels:
            app.kubernetes.io/name: \(Self.name)
        spec:
          serviceAccountName: \(Self.name)
          securityContext:
            runAsNonRoot: true
            runAsUser: 100
            runAsGroup: 1000
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: operator
              image: \(Manifest.quoted(image))
              args:
    \(arguments.map { "            - \(Manifest.quoted($0))" }.joined(separator: "\n"))
              ports:
                - name: metrics
                  containerPort: 8080
              # The first start creates the definitions, which takes minutes with a slow API server.
              startupProbe:
                httpGet:
                  port: metrics
                  path: /healthz
                periodSeconds: 2
                failureThreshold: 300
              readinessProbe:
                httpGet:
                  port: metrics
                  path: /readyz
              livenessProbe:
                httpGet:
                  port: metrics
                  path: /healthz
              resources:
                requests:
                  cpu: 10m
                  memory: 64Mi
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities:
                  drop: ["ALL"]

    """
  }
}
