internal import Client
internal import CommandFramework
internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation
internal import WorkloadStatus

struct ImportSecretsCommand: Command {
  let words: [String] = ["kubernetes", "import-secrets"]
  let synopsis: String = "Write the values of held Secrets back to the server"
  let usage: String = FrozenSelection.usage
  let details: String = """
    After a restore, or with another server, the operator holds Secrets whose values may exist nowhere
    else. This command shows the paths and fields that they came from, and asks. Then it writes them
    with your token and check-and-set, and releases the Secrets. It reads them with the rights of kubectl.

        $ coffer kubernetes login -- coffer kubernetes import-secrets

    It writes only to KV secrets of this server that the resource's own login may read. Whoever can edit
    a namespace chooses among these, and chooses the values, so read the list. A Secret with other paths
    or with a template stays held, and the exit status is then 2.

    It needs a running operator. Fields that only the server has stay. A value that somebody has set
    after the restore is replaced, and remains as an older version. The command does not overwrite KV
    version 1, and cannot reverse find, rewrite, decoding, or templates without _raw. Write those values
    with "coffer kv patch", and then release the Secret.
    """
  let arity: Arity = .atLeast(0)
  let sharedFlags: SharedFlags = [.client]
  let flags: [any AnyFlag] = [FrozenSelection.force, FrozenSelection.kubeconfig, FrozenSelection.context]

  func run(_ call: Invocation) throws(CommandFailure) {
    let selection = try FrozenSelection(call)
    if selection.secrets.isEmpty { return call.print("No Secret is held.") }
    // Use the server's root namespace, because the KV paths to import into already begin with their namespaces.
    let client = try call.client().moved(to: "").withUntrustedPaths
    var plan = FrozenSecretImport(client)
    var accepted: [(secret: FrozenSecret, paths: [String])] = []
    for secret in selection.secrets {
      do { accepted.append((secret, try plan.add(try secret.storedFields(), of: secret.resourceID))) } catch {
        call.warn(PlainText.oneLine("\(secret.name) stays held: \(Self.text(error))"))
      }
    }
    if accepted.isEmpty {
      throw .remote("Nothing was imported. Write the values with `coffer kv patch`, and release the Secrets.")
    }
    let rows = plan.writes.map { write in
      func names(isNew: Bool) -> String {
        write.changes.map(\.name).filter { (write.before[$0] == nil) == isNew }.joined(separator: ",")
      }
      let sources = accepted.filter { $0.paths.contains(write.path) }.map { "\($0.secret.name)" }
      return [write.path, names(isNew: true), names(isNew: false), write.time, sources.joined(separator: ",")].map(
        PlainText.oneLine)
    }
    call.print(Table.text(header: ["Path", "New Fields", "Replaced Fields", "Last Written", "From"], rows: rows))
    try selection.confirm("Write these to \(client.configuration.address.origin)?")
    for write in plan.writes {
      let fields = write.changes.map(\.name).joined(separator: ", ")
      switch plan.perform(write) {
      case .unchanged: continue
      case .written:
        call.print(PlainText.oneLine("Wrote \(write.path): \(fields)"))
        continue
      case .refused(let error): call.warn(PlainText.oneLine("\(write.path) was not written: \(Self.text(error))"))
      case .unconfirmed(let error):
        call.warn(PlainText.oneLine("\(write.path) may have been written (\(fields)): \(Self.text(error))"))
      }
      accepted.removeAll { $0.paths.contains(write.path) }
    }
    try selection.release(accepted.map(\.secret))
    let left = selection.secrets.count - accepted.count
    guard left == 0 else { throw .remote("Imported: \(accepted.count). Still held: \(left).") }
    call.print("Success! The server has the values, and the Secrets are released.")
  }

  private static func text(_ error: any Error) -> String {
    (error as? StoredFields.Refusal)?.reason ?? (error as? APIError)?.summary ?? "\(error)"
  }
}
