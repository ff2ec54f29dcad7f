internal import CommandFramework
internal import HTTPClient
internal import Handover
internal import KubernetesClient
internal import Primitives
internal import ResourceDefinitions

/// `coffer kubernetes adopt-crds`: the last step of an original operator's removal.
struct AdoptDefinitionsCommand: Command {
  static let serve: Flag<[String]> = Flag("serve", "Only for vso or eso. May be repeated. By default, for both.")
  static let kubeconfig: Flag<String> = Flag("kubeconfig", "The kubeconfig file. By default, as for kubectl.")
  static let context: Flag<String> = Flag("context", "The context in the kubeconfig file.")

  let words: [String] = ["kubernetes", "adopt-crds"]
  let synopsis: String = "Make the CRDs of a removed operator Coffer's own"
  let details: String = """
    Coffer's operator leaves the CRDs of the Vault Secrets Operator and of the External Secrets Operator
    alone. Once such an operator no longer runs, this command adds Coffer's versions and fields to its
    CRDs, and removes their conversion webhook. From then on, Coffer's operator upgrades them.

    The exit status is 2 if the command could do nothing because the operator still runs.

    No field or stored version is removed. The command refuses if objects may be stored in a version
    that only a webhook can convert.
    """
  let sharedFlags: SharedFlags = []
  let flags: [any AnyFlag] = [serve, kubeconfig, context]

  func run(_ call: Invocation) throws(CommandFailure) {
    let families = try ResourceFamily.parse(call[Self.serve])
    let variables = call.environment.variables
    var hasChanged = false
    var running: [ResourceFamily] = []
    do throws(KubernetesError) {
      let client = APIServerClient(
        try ClusterAccess.find(kubeconfig: call[Self.kubeconfig], context: call[Self.context], variables: variables),
        http: CurlHTTPClient(variables: variables), version: call.environment.version)
      for family in families.isEmpty ? ResourceFamily.allCases : families {
        let foreign = try InstalledDefinition.all(client, of: [family]).filter { !$0.isOwn }
        if foreign.isEmpty { continue }
        if try family.isOriginalRunning(client, now: call.environment.clock.now()) {
          running.append(family)
        } else {
          for definition in foreign {
            try definition.adopt(client, pause: call.environment.sleep)
            call.print("Adopted the CRD \(definition.name).")
          }
          hasChanged = true
        }
      }
    } catch { throw .remote(error.description) }
    let notes = running.map { "The CRDs of \($0.title) stay its own, because it runs." }.joined(separator: "\n")
    if !hasChanged, !notes.isEmpty { throw .remote(notes) }
    if !notes.isEmpty || !hasChanged { call.print(hasChanged ? notes : "Nothing to do.") }
  }
}
