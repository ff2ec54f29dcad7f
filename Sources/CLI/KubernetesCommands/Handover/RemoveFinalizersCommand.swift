internal import CommandFramework
internal import HTTPClient
internal import KubernetesClient
internal import KubernetesOperator
internal import Primitives
internal import ResourceDefinitions

/// `coffer kubernetes remove-finalizers`: the last step of the operator's removal.
struct RemoveFinalizersCommand: Command {
  private static let deployment = "coffer-operator"
  /// A pod has 30 seconds to stop.
  private static let secondsToWait = 60

  static let namespace = Flag<[String]>("namespace", "Only in this namespace. May be repeated. By default, in all.")
  static let serve = Flag<[String]>("serve", "Only for vso or eso. May be repeated. By default, for both.")
  static let operatorNamespace = Flag<String>(
    "operator-namespace", default: "coffer", "The namespace in which the operator ran.")
  static let kubeconfig = Flag<String>("kubeconfig", "The kubeconfig file. By default, as for kubectl.")
  static let context = Flag<String>("context", "The context in the kubeconfig file.")

  let words = ["kubernetes", "remove-finalizers"]
  let synopsis = "Let resources be deleted after the operator is gone"
  let details = """
    The operator's resources have finalizers, so without the operator they and their namespaces cannot be deleted. This
    command waits until the operator's pods have ended, and removes the finalizers. The resources and their Secrets stay.
    Leases are not revoked; they expire. The Helm chart runs the command after "helm uninstall".

    It changes nothing while the operator is installed. Without -namespace, it also leaves the resources of the Vault
    Secrets Operator and of the External Secrets Operator alone while these run.
    """
  let sharedFlags: SharedFlags = []
  let flags: [any AnyFlag] = [namespace, serve, operatorNamespace, kubeconfig, context]

  func run(_ call: Invocation) throws(CommandFailure) {
    var families: [ResourceFamily] = []
    for name in call[Self.serve] {
      guard let family = ResourceFamily(rawValue: name) else { throw .local("-serve takes vso and eso, not \(name)") }
      families.append(family)
    }
    let variables = call.environment.variables
    let home = call[Self.operatorNamespace]
    do throws(KubernetesError) {
      let client = APIServerClient(
        try ClusterAccess.find(kubeconfig: call[Self.kubeconfig], context: call[Self.context], variables: variables),
        http: CurlHTTPClient(variables: variables), version: call.environment.version)
      // No error, because whoever applies the output of `helm template` starts the chart's hook, too.
      if try client.get(.deployment, ObjectName(namespace: home, name: Self.deployment))?.isBeingDeleted == false {
        return call.print("The operator is installed in the namespace \(home), so its finalizers stay.")
      }
      try Self.awaitEnd(client, namespace: home, sleep: call.environment.sleep)
      for family in families.isEmpty ? ResourceFamily.allCases : families {
        for line in try Self.remove(family, client, namespaces: call[Self.namespace]) { call.print(line) }
      }
    } catch { throw .remote(error.description) }
  }

  /// A pod that still runs would add the finalizers again.
  private static func awaitEnd(_ client: APIServerClient, namespace: String, sleep: (TimeSpan) -> Void)
    throws(KubernetesError)
  {
    for _ in 0..<secondsToWait {
      if try !runs(deployment, client, namespace: namespace) { return }
      sleep(.seconds(1))
    }
    throw KubernetesError(status: 0, "the operator still has pods in the namespace \(namespace)")
  }

  private static func remove(
    _ family: ResourceFamily, _ client: APIServerClient, namespaces: [String]
  ) throws(KubernetesError) -> [String] {
    let types = ResourceKind.types(.hasFinalizer, of: family)
    let removal = FinalizerRemoval(client)
    if namespaces.isEmpty {
      let original = family.operatorName
      if try runs(original, client, namespace: nil) { return ["\(original) runs, so its finalizers stay."] }
      return try removal.run(types, namespace: nil)
    }
    var lines: [String] = []
    for namespace in namespaces { lines += try removal.run(types, namespace: namespace) }
    return lines
  }

  private static func runs(_ name: String, _ client: APIServerClient, namespace: String?) throws(KubernetesError)
    -> Bool
  {
    try !client.list(.pod, namespace: namespace, selector: "app.kubernetes.io/name=\(name)").objects.isEmpty
  }
}
