internal import Client
internal import CommandFramework
internal import ConfigurationAsCode
internal import JSONText
internal import Primitives

/// The differences between files and the server, for `plan`, `apply` and `drift`.
struct ServerComparison {
  let declared: DeclaredConfiguration
  let changes: [Change]
  let secretChanges: [SecretChange]

  /// - Parameter makesChanges: whether the command makes the changes, which needs more rights.
  init(
    _ call: Invocation, _ client: APIClient, _ comparison: Comparison, makesChanges: Bool = false
  ) throws(CommandFailure) {
    let declared = try ConfigurationFolder.read(call, call.arguments)
    try ConfigurationFolder.warnAboutOtherOwners(declared, call)
    var names = StringSet(declared.objects.map(\.kind.name))
    if !declared.secrets.isEmpty { names.insert("mount") }
    let kinds = ObjectKinds.all.filter {
      names.contains($0.name) || !comparison.destroyable.isEmpty && $0.holdsData
    }
    let rights = ConfigurationRights(
      declared: declared, comparison: comparison, makesChanges: makesChanges,
      keepsEmergencyPolicies: call[ChangeFlags.prune])
    try call.showPolicy { rights.require(kinds, &$0) }
    // The token needs no rights for mounts that do not matter.
    let owners = comparison.deletesObjects ? nil : StringSet(declared.objects.compactMap(\.ownerPath))
    let state = try call.attempt("Error reading the server's configuration") { () throws(APIError) in
      let reader = ServerReader(client)
      var state = try reader.read(kinds, of: owners)
      // The files can create the engine that holds the versions.
      if let store = declared.versionStore,
        !kinds.contains(where: { $0.name == "mount" }) || state.mountTypes["sys/mounts/\(store.mount)"] != nil
      {
        state.secretVersions = try reader.secretVersions(store)
      }
      state.secrets = try SecretStore(client).read(declared.secrets)
      let changes = comparison.changes(declared.objects, state)
      if changes.contains(where: { $0.action != .delete && PluginCatalog.describes($0.object.kind) }) {
        do throws(APIError) { state.catalog = try PluginCatalog.read(client) } catch {
          guard error.status == 403 else { throw error }
          call.warn("Types are not checked, because the token is not allowed to read sys/plugins/catalog.")
        }
      }
      return state
    }
    self.declared = declared
    let changes = comparison.changes(declared.objects, state)
    self.changes =
      call[ChangeFlags.prune] ? try Self.withoutEmergencyPolicies(changes, call, client, comparison) : changes
    secretChanges = comparison.secretChanges(declared, state)
  }

  /// Keeps policies that a login in an emergency needs, unless `-allow-destroy` names them.
  private static func withoutEmergencyPolicies(
    _ changes: [Change], _ call: Invocation, _ client: APIClient, _ comparison: Comparison
  ) throws(CommandFailure) -> [Change] {
    guard changes.contains(where: { EmergencyPolicies.isDeletion($0) && !comparison.isDestroyable($0.object) }) else {
      return changes
    }
    let policies = try call.attempt("Error reading which policies emergency accesses need") { () throws(APIError) in
      try EmergencyPolicies.read(client)
    }
    return changes.filter { change in
      let accesses = policies.accesses(endedBy: change)
      if accesses.isEmpty || comparison.isDestroyable(change.object) { return true }
      call.warn(
        "Kept \(change.object.title), because the emergency access \(accesses.joined(separator: ", ")) needs it. "
          + "Declare it, or delete it with -allow-destroy=\(change.object.shortPath)")
      return false
    }
  }

  var isEmpty: Bool { changes.isEmpty && secretChanges.isEmpty }

  /// Prints the changes.
  func printPlan(_ output: Output) {
    if !output.isTable { return output.structured(json) }
    for change in changes { for line in ChangeText.lines(change) { output.line(line) } }
    printSecrets(output)
    if isEmpty { return output.line("No changes.") }
    let values = secretChanges.reduce(0) { $0 + $1.keys.count }
    let added = values == 0 ? "" : ", \(values) value\(values == 1 ? "" : "s") to add"
    output.line("\nPlan: \(ChangeText.summary(changes))\(added).")
  }

  func printSecrets(_ output: Output) {
    for change in secretChanges { for line in ChangeText.lines(change) { output.line(line) } }
  }

  var json: JSONValue {
    [
      "changes": .array(changes.map { .object(ChangeText.json($0)) }),
      "values": .array(secretChanges.map { ["secret": .string($0.secret.title), "keys": .strings($0.keys)] }),
    ]
  }

  /// Fails if a change is refused, so that nothing is done by halves.
  func checkRefusals() throws(CommandFailure) {
    let refused = changes.count { $0.refusal != nil } + secretChanges.count { $0.refusal != nil }
    if refused > 0 {
      let subject = refused == 1 ? "1 change is" : "\(refused) changes are"
      throw .local("\(subject) refused (marked with \"!\"). Nothing was changed.")
    }
  }
}

/// Flags that `plan` and `apply` share.
enum ChangeFlags {
  static let prune = Flag<Bool>(
    "prune", "Also delete objects that the files do not declare, of the kinds that they contain.")
  static let allowDestroy = Flag<[String]>(
    "allow-destroy",
    "Path of a mount, audit device or key that may be deleted with its data, such as kvv2 or auth/oidc. Repeatable.")
  static let takeOver = Flag<[String]>(
    "take-over", "Application that may overwrite policies and roles which it has not made. Repeatable.")
  static let placeholders = Flag<Bool>(
    "placeholders", "For sandboxes: fill in the values that a person would have to enter.")

  static var all: [any AnyFlag] { [ConfigurationFolder.variable, prune, allowDestroy, takeOver, placeholders] }

  static func comparison(_ call: Invocation) -> Comparison {
    var comparison = Comparison()
    comparison.deletesUndeclared = call[prune]
    comparison.destroyable = StringSet(call[allowDestroy].map { Invocation.withoutSlashes($0) })
    comparison.takingOver = StringSet(call[takeOver])
    comparison.fillsPlaceholders = call[placeholders]
    return comparison
  }
}
