internal import CommandFramework
internal import HTTPClient
internal import Handover
internal import KubernetesClient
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
    command waits until the operator's pods have ended, and removes the finalizers, also those that the External Secrets
    Operator has left on stores and namespaces. The resources and their Secrets stay. Leases are not revoked; they
    expire. The Helm chart runs the command after "helm uninstall".

    It changes nothing while the operator is installed. Without -namespace, it also leaves the resources of the Vault
    Secrets Operator and of the External Secrets Operator alone while these run.
    """
  let sharedFlags: SharedFlags = []
  let flags: [any AnyFlag] = [namespace, serve, operatorNamespace, kubeconfig, context]

  func run(_ call: Invocation) throws(CommandFailure) {
    let families = try ResourceFamily.parse(call[Self.serve])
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
        let namespaces = call[Self.namespace]
        if namespaces.isEmpty, try family.isOriginalRunning(client, now: call.environment.clock.now()) {
          call.print("\(family.operatorName) runs, so its finalizers stay.")
          continue
        }
        for namespace in namespaces.isEmpty ? [nil] : namespaces.map({ Optional($0) }) {
          try Self.remove(family, client, namespace: namespace, call)
        }
      }
    } catch { throw .remote(error.description) }
  }

  /// A pod that still runs would add the finalizers again.
  private static func awaitEnd(_ client: APIServerClient, namespace: String, sleep: (TimeSpan) -> Void)
    throws(KubernetesError)
  {
    for _ in 0..<secondsToWait {
      let pods = try client.list(.pod, namespace: namespace, selector: "app.kubernetes.io/name=\(deployment)").objects
      if pods.allSatisfy(\.hasEnded) { return }
      sleep(.seconds(1))
    }
    throw KubernetesError(status: 0, "the operator still has pods in the namespace \(namespace)")
  }

  private static func remove(
    _ family: ResourceFamily, _ client: APIServerClient, namespace: String?, _ call: Invocation
  ) throws(KubernetesError) {
    let removal = FinalizerRemoval(client)
    for line in try removal.run(ResourceKind.types(.hasFinalizer, of: family), namespace: namespace) {
      call.print(line)
    }
    guard family == .eso else { return }
    do throws(KubernetesError) {
      let types = ResourceKind.types(.inheritsFinalizer) + [.namespace]
      for line in try removal.run(types, namespace: namespace) { call.print(line) }
    } catch {
      // A role that covers the finalizers of Coffer is enough for the command.
      guard error.status == 403 else { throw error }
      call.warn("Finalizers of the External Secrets Operator may stay on stores and namespaces: \(error)")
    }
  }
}
