internal import CommandFramework
internal import HTTPClient
internal import KubernetesClient
internal import KubernetesOperator
internal import Primitives
internal import ResourceDefinitions

/// `coffer kubernetes take-over`: lets Coffer serve resources that another operator serves now.
struct TakeOverCommand: Command {
  static let undo = Flag<Bool>("undo", "Give the resources back to the original operator.")
  static let namespace = Flag<String>("namespace", "With eso: only the stores of this namespace.")
  static let kubeconfig = Flag<String>("kubeconfig", "The kubeconfig file. By default, as for kubectl.")
  static let context = Flag<String>("context", "The context in the kubeconfig file.")

  let words = ["kubernetes", "take-over"]
  let synopsis = "Move resources from another operator to Coffer's"
  let usage = "vso|eso"
  let details = """
    vso   Stops the Vault Secrets Operator. Coffer's operator then serves its resources.
    eso   Moves the stores for Vault. The External Secrets Operator goes on with all other providers.

    Secrets and certificates stay as they are, so their workloads do not restart. Only secrets with a lease, such as
    database logins, are replaced, because they end with the login of the operator that created them.
    """
  let arity = Arity.exactly(1)
  let sharedFlags: SharedFlags = []
  let flags: [any AnyFlag] = [undo, namespace, kubeconfig, context]

  func run(_ call: Invocation) throws(CommandFailure) {
    guard let family = ResourceFamily(rawValue: call.argument(0)) else {
      throw .local("take-over knows vso and eso, not \"\(call.argument(0))\"")
    }
    let variables = call.environment.variables
    let client: APIServerClient
    do throws(KubernetesError) {
      client = APIServerClient(
        try ClusterAccess.find(kubeconfig: call[Self.kubeconfig], context: call[Self.context], variables: variables),
        http: CurlHTTPClient(variables: variables), version: call.environment.version)
    } catch { throw .local(error.description) }
    do throws(TakeOverError) {
      let lines =
        switch family {
        case .vso: try VaultSecretsTakeOver(client).run(isUndone: call[Self.undo])
        case .eso:
          try ExternalSecretsTakeOver(client).run(namespace: call[Self.namespace], isUndone: call[Self.undo])
        }
      for line in lines { call.print(line) }
    } catch { throw .remote(error.description) }
  }
}
