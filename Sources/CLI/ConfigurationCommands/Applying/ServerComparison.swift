package import Client
package import CommandFramework
package import ConfigurationAsCode
internal import FieldCopies
internal import JSONText
internal import Primitives

/// The differences between files and the server, for `plan`, `apply` and `drift`.
package struct ServerComparison {
  let declared: DeclaredConfiguration
  let client: APIClient
  let options: Comparison
  /// Parents first.
  let namespaces: [NamespaceComparison]
  private let skipped: SkippedNamespaces
  /// Of all namespaces, in the order in which they must be made.
  private(set) var changes: [Change]
  private(set) var secretChanges: [SecretAddition]
  /// The policies of the applications that the files no longer declare, and what else these have left.
  private(set) var endedPolicies: [ConfigurationObject] = []
  private(set) var remainingData: [RemainingData] = []
  /// Nil for a comparison that does not ask what was removed from the files.
  private(set) var removal: Removal?
  /// Only for commands. A watch leaves them to `CopyWatch`.
  private(set) var copyChanges: [CopyChange] = []
  /// Only for commands. A watch leaves them to `RotationWatch`.
  private var rotationChanges: [RotationChange] = []

  package init(
    _ declared: DeclaredConfiguration, _ client: APIClient, _ options: Comparison, warn: (String) -> Void
  ) throws(APIError) {
    var namespaces: [NamespaceComparison] = []
    var existing: StringSet = [""]
    var warnings: StringSet = []
    var skipped = SkippedNamespaces()
    for part in declared.tree where !skipped.contains(part.namespace) {
      let next: NamespaceComparison
      do throws(APIError) {
        next = try NamespaceComparison(part, client, options, exists: existing.contains(part.namespace)) {
          if warnings.insert($0).inserted { warn($0) }
        }
      } catch {
        try skipped.add(part.namespace, after: error)
        continue
      }
      existing.formUnion(next.state.objects.filter { $0.kind.name == "namespace" }.map { $0.namespace + $0.name + "/" })
      namespaces.append(next)
      for path in next.lockedChildren { skipped.add(locked: path) }
    }
    self.skipped = skipped
    self.declared = declared
    self.client = client
    self.options = options
    self.namespaces = namespaces
    let all = namespaces.flatMap(\.changes)
    changes = declared.children.isEmpty ? all : all.filter { !Self.isLate($0) } + all.filter(Self.isLate)
    secretChanges = []
    compareGeneratedValues()
  }

  private mutating func compareGeneratedValues() {
    let ended = endedPolicies
    secretChanges = namespaces.flatMap { $0.secretChanges(ended: ended) }
    let histories = namespaces.flatMap { ValueHistory.all(in: $0.declared, $0.state, ended: ended) }
    let refusals = StringMap(histories.flatMap(\.keyRefusals)) { first, _ in first }
    for (index, change) in changes.enumerated()
    where change.action == .create && change.object.kind.name == "transit_key" {
      changes[index].refusal = refusals[change.object.completePath] ?? change.refusal
    }
  }

  /// Quotas can name the mounts of tenants, and what is deleted may be needed until its successor exists.
  private static func isLate(_ change: Change) -> Bool {
    change.action == .delete || ["rate_limit", "lease_limit"].contains(change.object.kind.name)
  }

  /// For a command: prints errors and the explanations of the server.
  init(
    _ declared: DeclaredConfiguration, _ client: APIClient, _ options: Comparison, for call: Invocation
  ) throws(CommandFailure) {
    self = try call.attempt(Self.readingFailed) { () throws(APIError) in
      try ServerComparison(declared, client, options, warn: call.warn)
    }
    copyChanges = CopyChange.all(declared, client, warn: call.warn)
    rotationChanges = RotationChange.all(declared, client, now: call.environment.clock.now(), warn: call.warn)
  }

  static let readingFailed = "Error reading the server's configuration"

  mutating func planRemoval(owner: Ownership?, _ call: Invocation, warn: (String) -> Void) {
    let removal = Removal(after: self, owner: owner, files: FileSelection(call), warn: warn)
    self.removal = removal
    for index in changes.indices { changes[index].accept(own: removal.hasApplied) }
    let deleted = allChanges.filter { $0.action == .delete }.map(\.object)
    let ended = declared.policiesOfRemovedApplications(among: deleted + removal.leftovers)
    if ended.isEmpty { return }
    endedPolicies = ended
    compareGeneratedValues()
    remainingData = RemainingData.all(of: ended, declared, deleted: StringSet(deleted.map(\.completePath)), client)
  }

  /// With the deletions of what was removed from the files.
  var allChanges: [Change] { changes + (removal?.changes ?? []) }

  var undeclared: [ConfigurationObject] {
    let deleted = StringSet((removal?.changes ?? []).map(\.object.completePath))
    return namespaces.flatMap(\.undeclared).filter { !deleted.contains($0.completePath) }
  }

  /// The copies that are marked on the server, but that the files no longer declare.
  var endedCopies: [(namespace: String, copy: FieldCopy)] {
    namespaces.flatMap { part in
      part.declared.secrets.flatMap { secret in
        (part.state.secrets[secret.title]?.copies ?? []).filter { !secret.copies.contains($0) }.map {
          (secret.namespace, $0)
        }
      }
    }
  }

  /// A rotation that is only due is no difference.
  private var changedRotations: [RotationChange] { rotationChanges.filter { $0.difference != .none } }
  private var unfinishedRotations: [UnfinishedRotation] { rotationChanges.compactMap(\.unfinished) }

  /// Nil if all declared namespaces were compared.
  var omission: String? { skipped.list.map { "Skipped the contents of these namespaces: \($0)" } }

  /// Makes no change if one is refused, and otherwise all that do not need a failed one.
  /// - Parameter call: the command, which also finishes rotations.
  package func apply(_ environment: CommandEnvironment, for call: Invocation? = nil) throws(CommandFailure) {
    try checkRefusals()
    let run = try ChangeRun(self, environment)
    var left: [String] = [omission].compactMap { $0 }
    if !run.isServerAway {
      for text in run.warnings + recordRotations() { environment.writeErrorBytes(Array("\(text)\n".utf8)) }
      let failures = CopyRun(declared.secretsWithCopies, client).failures
      // A sandbox lacks the sources that people enter.
      if options.fillsPlaceholders { for text in failures { environment.writeErrorBytes(Array("\(text)\n".utf8)) } }
      if !options.fillsPlaceholders { left += failures }
      if let call { left += unfinishedRotations.compactMap { $0.finish(call, client, in: declared) } }
    }
    if !run.failures.isEmpty {
      let advice =
        "Changes that were made stay. Correct the cause and repeat the command: it makes those that are left."
      throw .remote((run.failures.map(\.text) + left + [advice]).joined(separator: "\n\n"))
    }
    if !left.isEmpty {
      throw .remote("\(left.map { $0.trimming(".") }.joined(separator: ".\n")). All other changes were made.")
    }
  }

  /// Returns warnings. Only the rotation itself needs its journal, so a token without that right can still apply.
  private func recordRotations() -> [String] {
    changedRotations.compactMap { change in
      do throws(APIError) { try change.record(client) } catch {
        return
          "The rotation \(change.rotation.title) is not recorded, so its secret cannot become overdue: \(error.summary)"
      }
      return nil
    }
  }

  var count: Int {
    allChanges.count + secretChanges.count + copyChanges.count + endedCopies.count + changedRotations.count
      + unfinishedRotations.count
  }
  var isEmpty: Bool { count == 0 }

  /// Prints the changes.
  func printPlan(_ output: Output, access: AccessPlan? = nil) {
    if !output.isTable {
      var plan = json.objectValue ?? [:]
      if let holders = access?.holders, !holders.isEmpty { plan["access"] = .array(holders.map { .object($0) }) }
      if let gaps = access?.gaps, !gaps.isEmpty { plan["access_gaps"] = .strings(gaps) }
      return output.structured(.object(plan))
    }
    for change in allChanges { for line in ChangeText.lines(change) { output.line(line) } }
    printSecrets(output)
    for line in remainingData.lines { output.line(line) }
    if isEmpty { return output.line("No changes.") }
    for line in access?.lines ?? [] { output.line(line) }
    let values = secretChanges.reduce(0) { $0 + $1.keys.count }
    let added = values == 0 ? "" : ", \(values) value\(values == 1 ? "" : "s") to add"
    let others: [(count: Int, text: String)] = [
      (copyChanges.count, "to copy"), (endedCopies.count, "to stop copying"),
      (changedRotations.count, "to rotate regularly"), (unfinishedRotations.count, "to finish rotating"),
    ]
    let rest = others.filter { $0.count > 0 }.map { ", \($0.count) \($0.text)" }.joined()
    output.line("\nPlan: \(ChangeText.summary(allChanges))\(added)\(rest).")
  }

  func printSecrets(_ output: Output) {
    for change in secretChanges { for line in ChangeText.lines(change) { output.line(line) } }
    for line in copyChanges.flatMap(\.lines) { output.line(line) }
    for (namespace, copy) in endedCopies {
      output.line("- copy \(namespace)\(copy.target)\n    from \(copy.source); the field keeps its value")
    }
    for line in rotationChanges.flatMap(\.lines) { output.line(line) }
  }

  var json: JSONValue {
    var json: JSONObject = [
      "changes": .array(allChanges.map { .object(ChangeText.json($0)) }),
      "values": .array(secretChanges.map { ["secret": .string($0.secret.title), "keys": .strings($0.keys)] }),
    ]
    if !copyChanges.isEmpty { json["copies"] = .array(copyChanges.map(\.json)) }
    if !endedCopies.isEmpty {
      json["ended_copies"] = .strings(endedCopies.map { $0.namespace + $0.copy.target.description })
    }
    if !remainingData.isEmpty { json["remaining_data"] = .array(remainingData.map(\.json)) }
    if !rotationChanges.isEmpty { json["rotations"] = .array(rotationChanges.map(\.json)) }
    return .object(json)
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
