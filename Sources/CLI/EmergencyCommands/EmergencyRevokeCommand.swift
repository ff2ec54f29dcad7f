internal import Client
internal import CommandFramework
internal import Commands
internal import FieldCopies
internal import JSONText
internal import KVRotation
internal import Primitives

struct EmergencyRevokeCommand: Command {
  let words = ["emergency", "revoke"]
  let synopsis = "Deal with a leaked secret: find its readers, revoke their tokens, replace it"
  let usage = "KEY [-- COMMAND]"
  let details = """
    Shows from the audit log who has read a secret. Revokes their tokens with all leases. Then stores
    what COMMAND prints as a new version, as "kv rotate" does, and destroys the leaked versions if the
    new one works. There is no grace period. -dry-run only shows what would happen.

    With -field, the leaked versions are the newest one and all others with the same value of this
    field. Without it, they are all versions.

        $ coffer emergency revoke -dry-run secret/stripe
        $ coffer emergency revoke -field=key -check=./try-key secret/stripe -- ./new-key

    The server searches the log of its active node. In a cluster, each node has its own log: to search
    all, name their copies with -log. If logs are missing, the command still revokes the known readers
    and replaces the value. It lists who else could have read the secret, and exits with 2.

    The copies that applications declare are included, once "config apply -watch" has updated them.

    If a token cannot be revoked, the command goes on, and fails at the end.
    It waits for the leases of the readers' tokens, and names the access that it could not end.
    Batch tokens cannot be revoked. Copies of the secret in files, pods and other systems remain.
    At the end, the command names the KV secrets of all namespaces whose newest version has the value.
    The server compares them, so you do not become their reader. If kubectl has a cluster, it also
    names the pods there that have started with the leaked value.
    """
  let arity = Arity.atLeast(1)
  let argumentKinds: [ArgumentKind] = [.secret]
  let sharedFlags: SharedFlags = [.client]
  private let mount = KVFlags.mount
  private let dryRun = Flag<Bool>(
    "dry-run", "Only show who has read the secret and what would be revoked. It reads the secret, too.")
  private let device = Flag<String>("device", "Audit device of the logs. By default the first one that writes a file.")
  private let logs = Flag<[String]>("log", "Log file to search instead of asking the server. Repeatable.")
  var flags: [any AnyFlag] { [mount, dryRun, device, logs] + ProgramVendor.flags }

  func run(_ call: Invocation) throws(CommandFailure) {
    let given = try call.client()
    let named = try KVPath(changing: call.argument(0), mount: call[mount], call, given)
    let (target, client) = try call.attempt("Error finding the namespace of the secret") { () throws(APIError) in
      try named.inOwnNamespace(given)
    }
    guard target.isVersioned else { throw .remote("KV engine mount must be version 2 for this command") }
    // The server would find the secret, but its readers would not be found in the logs.
    guard
      !target.key.split(separator: "/", omittingEmptySubsequences: false).contains(where: {
        ["", ".", ".."].contains($0)
      })
    else {
      throw .local("Write the path of the secret without empty segments, . or ..")
    }
    let field = try ProgramVendor(call).traits.fields.first ?? ""
    let leaked = try LeakedVersions(call, client, target, field: field)
    // Audit devices belong to the root, and their paths begin with the namespace.
    let root = client.inRootNamespace
    let namespace = client.addressesTenant() ? client.configuration.namespace : ""
    var links = LeakedCopies(of: target, leaked, field: field, call, client)
    let places: [(path: KVPath, leaked: LeakedVersions)] =
      [(target, leaked)] + links.copies.map { ($0.path, $0.leaked) }
    var readers = places.map { path, leaked in
      SecretReaders(
        paths: StringSet(["data", "subkeys", "rotation-journal"].map { namespace + path.api($0) }), since: leaked.since,
        versions: field.isEmpty ? nil : leaked.numbers, ignoredRequests: leaked.requestIDs)
    }
    let search =
      call.isSet(logs)
      ? try LogSearch(in: call[logs], device: try deviceOfLogs(call, root), for: &readers, call)
      : LogSearch(on: root, device: call[device], for: &readers)
    let tokens = try livingTokens(call, root, search.device, readers)
    for (index, place) in places.enumerated() {
      if index > 0 { call.print("\nIts copy \(links.copies[index - 1].link.target):") }
      show(call, readers[index], tokens, place.leaked)
    }
    let paths = places.map { namespace + $0.path.api("data") }
    if call.isSet(logs) { showNodes(call, root) }
    if !search.gaps.isEmpty { showPossibleReaders(of: paths, call, root) }
    let unknown = search.gaps.map { PlainText.oneLine("Unknown: who else has read it, because \($0).") }
    if readers.contains(where: { $0.all.contains(where: \.isBatchToken) }) {
      call.warn("Batch tokens can read a new value, too, until they expire. Take the path out of their policies.")
    }
    // The secret is replaced in any case: that helps against readers who keep their tokens, too.
    var leases = ReadersLeases()
    let failures = call[dryRun] ? 0 : revokeTokens(call, root, tokens, &leases)
    let values =
      leaked.value.map { [$0] }
      ?? (try? client.read(target.api("data")))?.data?["data"]?.objectValue?.members.map(\.value)
    var isReplaced = false
    // Last, because they can take long.
    defer { if isReplaced { LeakedPods(places: zip(paths, places).map { ($0, $1.leaked.newest) }).show(call) } }
    defer { showOtherPlaces(of: values, except: places.map { namespace + $0.path.address }, call, root) }
    defer { for line in leases.remainingAccess(root) { call.warn(PlainText.oneLine(line)) } }
    if call[dryRun] {
      for text in links.failures { call.warn(PlainText.oneLine(text)) }
      if unknown.isEmpty { return }
      throw .remote(unknown.joined(separator: "\n"))
    }
    let isSource = field.isEmpty || links.sources.isEmpty
    var left = isSource ? try replace(call, client, target, leaked) : []
    isReplaced = isSource && call.arguments.count > 1
    if call.arguments.count > 1 { links.destroy(source: target) }
    left += links.failures.map(PlainText.oneLine) + unknown
    if failures > 0 {
      left.append("\(failures) of the readers' tokens could not be revoked, and can still read the secret")
    }
    if !left.isEmpty { throw .remote(left.joined(separator: "\n")) }
  }

  /// - Returns: what a person still has to do.
  private func replace(
    _ call: Invocation, _ client: APIClient, _ target: KVPath, _ leaked: LeakedVersions
  ) throws(CommandFailure) -> [String] {
    let named = PlainText.shellWord(call.argument(0))
    if call.arguments.count == 1 {
      call.warn("The secret still has its leaked value. Replace it: coffer emergency revoke \(named) -- COMMAND")
      return []
    }
    let session = RotationSession(target: target, client: client, call: call)
    let rotation = try session.rotate(with: ProgramVendor(call), .emergency)
    let version = rotation.publishedVersion ?? rotation.version
    call.print("Stored version \(version).")
    if version - 1 > leaked.newest {
      // Reading large logs takes minutes.
      call.warn(
        "Somebody has written version \(version - 1) in the meantime. If it has the leaked value, destroy it: "
          + "coffer kv destroy -versions=\(version - 1) \(named)")
    }
    if !leaked.numbers.isEmpty {
      try leaked.destroy(at: target, call, client)
      call.print("Destroyed \(leaked.text).")
    }
    guard rotation.hasLeftInitialValue else { return [] }
    return ["The leaked key may still be valid. Revoke it at its vendor. See: \(session.statusCommand)"]
  }

  // MARK: Logs

  /// The device whose hashes the files of -log have.
  private func deviceOfLogs(_ call: Invocation, _ client: APIClient) throws(CommandFailure) -> String {
    let devices = try call.attempt("Error listing the audit devices") { () throws(APIError) in
      try client.read("sys/audit")
    }
    let wanted = call.given(device).map { Invocation.trimmed($0) + "/" }
    let found = devices?.data?.members.first { member in
      wanted.map { $0 == member.name } ?? (member.value["type"]?.stringValue == "file")
    }
    guard let found else { throw .remote("There is no such audit device, so the tokens in its logs cannot be found") }
    return found.name
  }

  private struct LivingToken {
    let accessor: String
    /// An accessor works only there.
    let namespace: String
    let isRoot: Bool
    /// Whether this command uses the token. It needs the token until its end, so it never revokes it.
    let isOwn: Bool
    let details: JSONValue
  }

  /// The tokens that still exist, by their hashed accessors.
  private func livingTokens(
    _ call: Invocation, _ client: APIClient, _ device: String, _ readers: [SecretReaders]
  ) throws(CommandFailure) -> StringMap<LivingToken> {
    var tokens: StringMap<LivingToken> = [:]
    let hashes = readers.flatMap(\.all).map(\.hashedAccessor).filter { !$0.isEmpty }
    if hashes.isEmpty { return tokens }
    let own = (try? client.read("auth/token/lookup-self"))?.data?["accessor"]?.stringValue
    var rest = hashes[...]
    while !rest.isEmpty {
      let part = Array(rest.prefix(1000))
      rest = rest.dropFirst(1000)
      let found = try call.attempt("Error finding the tokens") { () throws(APIError) in
        try client.put("sys/audit-accessors/" + Invocation.trimmed(device), ["hashes": .strings(part)])
      }
      for member in found?.data?["tokens"]?.objectValue?.members ?? [] {
        guard let accessor = member.value["accessor"]?.stringValue else { continue }
        tokens[member.name] = LivingToken(
          accessor: accessor, namespace: member.value["namespace_path"]?.stringValue ?? "",
          isRoot: member.value["root"] == true, isOwn: accessor == own, details: member.value)
      }
    }
    return tokens
  }

  // MARK: The report

  private func show(
    _ call: Invocation, _ readers: SecretReaders, _ tokens: StringMap<LivingToken>, _ leaked: LeakedVersions
  ) {
    call.print("The leaked value is in \(leaked.text), since \(leaked.since.rfc3339).")
    if !leaked.unknown.isEmpty {
      call.warn(
        "Unknown: whether these versions had the same value, because their data is deleted: "
          + leaked.unknown.joined(separator: ", ") + ". Without -field, the command covers all versions.")
    }
    if readers.all.isEmpty { return call.print("These logs contain no read of it.") }
    call.print(
      Table.text(
        header: ["Reader", "Last Read", "Reads", "Addresses", "Token"],
        rows: readers.all.map { reader in
          let token = tokens[reader.hashedAccessor]
          let state =
            if reader.isBatchToken {
              "batch: cannot be revoked"
            } else if let token {
              token.isOwn ? "your own, will be kept" : "will be revoked"
            } else { "expired or revoked" }
          return [
            PlainText.oneLine(reader.displayName), reader.last.rfc3339, String(reader.reads),
            reader.addresses.sorted().joined(separator: ", "), token?.isRoot == true ? "root: " + state : state,
          ]
        }))
  }

  private func showOtherPlaces(of values: [JSONValue]?, except known: [String], _ call: Invocation, _ client: APIClient)
  {
    guard let search = values.map({ ValueSearch(for: $0, except: known, client) }) else {
      return call.warn("Unknown: whether other secrets have the same value. Search with: coffer kv find -value=- PATH")
    }
    for place in search.places { call.print("The same value is in \(PlainText.oneLine(place)). Revoke that, too.") }
    if search.unread > 0 {
      call.warn("Unknown: whether \(search.unread) secrets that you cannot read have the same value.")
    }
    if search.unsearched > 0 {
      call.warn(
        "Unknown: whether secrets of \(search.unsearched) namespaces have the same value. The search needs update and "
          + "sudo on \(ValueSearch.path).")
    }
  }

  /// Their tokens stay: most of them have not read the secret, and some are those of everybody else's work.
  private func showPossibleReaders(of paths: [String], _ call: Invocation, _ client: APIClient) {
    for path in paths {
      do throws(APIError) {
        var report = try client.read("sys/policies/who-can", query: [("path", path)])?.data ?? [:]
        // Each of them has its own list.
        report["copies"] = nil
        let heading = "\nThese could have read \(PlainText.oneLine(path)), too. They are only listed:"
        call.print(([heading] + HolderText.access(report)).joined(separator: "\n\n") + "\n")
        if report["complete"] != true { call.warn("That list is incomplete.") }
      } catch { call.warn(PlainText.oneLine("Unknown: who could have read \(path): \(error.summary)")) }
    }
  }

  /// Files do not tell which node they are from.
  private func showNodes(_ call: Invocation, _ client: APIClient) {
    guard let cluster = try? client.read("sys/storage/raft/configuration") else { return }
    let others = (cluster.data?["config"]?["servers"]?.arrayValue ?? []).compactMap { $0["node_id"]?.stringValue }
    if others.count > 1 {
      call.warn(
        "Each node has its own log, and standbys serve reads, too. Pass the logs of all with -log: "
          + others.joined(separator: ", "))
    }
  }

  /// - Returns: how many could not be revoked.
  private func revokeTokens(
    _ call: Invocation, _ client: APIClient, _ tokens: StringMap<LivingToken>, _ leases: inout ReadersLeases
  ) -> Int {
    var failures = 0
    for token in tokens.values.sorted(by: { $0.accessor < $1.accessor }) {
      if token.isOwn {
        call.warn("Your own token has read the secret, too. Revoke it when you are done: coffer token revoke -self")
        continue
      }
      do throws(APIError) {
        _ = try client.put(token.namespace + "auth/token/revoke-accessor", ["accessor": .string(token.accessor)])
        call.print("Revoked the token with the accessor \(token.accessor).")
        leases.add(of: token.details)
      } catch {
        call.warn("Cannot revoke the token with the accessor \(token.accessor): \(error)")
        failures += 1
      }
    }
    return failures
  }
}
