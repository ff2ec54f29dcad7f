internal import CommandFramework
internal import KubernetesClient
internal import Primitives
internal import WorkloadStatus

struct ReleaseSecretsCommand: Command {
  let words: [String] = ["kubernetes", "release-secrets"]
  let synopsis: String = "Let the operator overwrite the Secrets that it holds"
  let usage: String = FrozenSelection.usage
  let details: String = """
    After a restore, or with another server, the operator holds Secrets whose values may exist nowhere
    else. This command gives these values up: the Secrets get those of the server. To keep them, use
    "coffer kubernetes import-secrets". It uses the cluster and the rights of kubectl.

        $ coffer kubernetes release-secrets shop/config
    """
  let arity: Arity = .atLeast(0)
  let sharedFlags: SharedFlags = []
  let flags: [any AnyFlag] = [FrozenSelection.force, FrozenSelection.kubeconfig, FrozenSelection.context]

  func run(_ call: Invocation) throws(CommandFailure) {
    let selection = try FrozenSelection(call)
    if selection.secrets.isEmpty { return call.print("No Secret is held.") }
    call.print(Table.text(header: ["Secret", "Resource"], rows: selection.secrets.map { ["\($0.name)", $0.owner] }))
    try selection.confirm("Their values may exist nowhere else. Replace them with those of the server?")
    try selection.release(selection.secrets)
    call.print("Success! The Secrets have the values of the server.")
  }
}
