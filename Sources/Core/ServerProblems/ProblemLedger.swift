package import JSONText
package import Primitives

/// Tracks the problems of a server, and which of them its owner has been notified of.
///
/// A problem is listed once it has outlasted the grace period of its kind. It ends only when the check that found it
/// has looked at the same thing, and does not find it again. If the owner was notified of a problem, its entry stays
/// after the end until the notification of that end is delivered too.
package struct ProblemLedger: Sendable {
  package enum Finding: Sendable {
    case complete([ServerProblem])
    /// The check could not see everything, as on a sealed node, so none of the problems that it found earlier ends.
    case partial([ServerProblem])
    /// Of the problems that the check found earlier, only those can end that it has looked at.
    case limited([ServerProblem], hasSeen: @Sendable (ServerProblem) -> Bool)
    case failed(String)
  }

  package struct Change: Sendable, Equatable {
    package let problem: ServerProblem
    package let hasEnded: Bool
    package let check: ProblemCheck
    let comesAndGoes: Bool
    /// Whether it has ended only because it became a worse problem.
    let isReplaced: Bool
  }

  private struct Key: Hashable {
    let kind: ProblemKind
    let subject: ByteKey
    let node: ByteKey

    init(_ problem: ServerProblem) {
      kind = problem.kind
      subject = ByteKey(problem.subject)
      node = ByteKey(problem.node)
    }
  }

  /// For all scopes of one kind and limit together. It limits the size of stored records.
  private static let maxOfKind: Int = 200
  private static let longestCause: Int = 1000
  /// After this time, a problem stays listed through a restart. A blocked audit device does so at once, because only a
  /// request would reveal it again.
  private static let timeUntilLasting: TimeSpan = .minutes(1)

  private var entries: [ProblemEntry] = []

  package init() {}

  /// Returns the current problems that the selected checks have found, oldest first.
  package func problems(of isWanted: (ProblemCheck) -> Bool = { _ in true }) -> [ServerProblem] {
    entries.filter { $0.isOpen && isWanted($0.check) }.map(\.problem)
  }

  package mutating func record(
    _ finding: Finding, of check: ProblemCheck, now: Timestamp, uptime: TimeSpan
  ) -> [Change] {
    let (all, hasSeen): ([ServerProblem], (ServerProblem) -> Bool) =
      switch finding {
      case .complete(let found): (found, { _ in true })
      case .partial(let found): (found, { $0.kind == .checkFailed })
      case .limited(let found, let hasSeen): (found, { $0.kind == .checkFailed || hasSeen($0) })
      case .failed(let error): ([ServerProblem(.checkFailed, error, of: check.rawValue)], { _ in false })
      }
    let found = admitted(Self.merged(all), of: check, hasSeen)
    splitGroups(into: found, of: check, now: now)
    let keys = Set(found.map(Key.init))
    var ended: [Int] = []
    var places: [Key: Int] = [:]
    for index in entries.indices where entries[index].check == check {
      let problem = entries[index].problem
      places[Key(problem)] = index
      guard !entries[index].hasEnded, !keys.contains(Key(problem)), hasSeen(problem) else { continue }
      entries[index].end(at: uptime)
      if entries[index].isListed { ended.append(index) }
    }
    var changes: [Change] = []
    for problem in found {
      let index: Int = places[Key(problem)] ?? entries.count
      if index == entries.count {
        var new = problem
        new.since = nil
        entries.append(ProblemEntry(check: check, problem: new, lasted: .zero, updated: uptime, changed: uptime))
      }
      let wasOpen = entries[index].isOpen
      entries[index].noteFound(problem, now: now, uptime: uptime)
      guard entries[index].isOpen, !wasOpen else { continue }
      // A problem that replaces another one about the same thing, such as one certificate, inherits its time.
      // Otherwise the delay before its notification would begin again, and a problem that gets worse would look
      // resolved meanwhile.
      if problem.kind.definition.grace == .zero,
        let earlier = ended.first(where: { entries[$0].problem.subject == problem.subject })
      {
        entries[index].lasted = max(entries[index].lasted, entries[earlier].lasted)
        entries[earlier].isReplaced =
          entries[earlier].problem.kind.severity == .warning && problem.kind.severity == .failure
      }
      changes.append(entries[index].change)
    }
    changes += ended.map { entries[$0].change }
    entries.removeAll { $0.isForgotten(at: uptime) }
    return changes
  }

  /// Merges the problems that have the same ID by joining their causes, and puts failures before warnings.
  private static func merged(_ found: [ServerProblem]) -> [ServerProblem] {
    var merged: [ServerProblem] = []
    var places: [Key: Int] = [:]
    for problem in found.filter({ $0.kind.severity == .failure }) + found.filter({ $0.kind.severity != .failure }) {
      let index: Int = places[Key(problem)] ?? merged.count
      places[Key(problem)] = index
      if index == merged.count { merged.append(problem) } else { merged[index].cause += "; " + problem.cause }
      merged[index].cause = String(decoding: merged[index].cause.utf8.prefix(longestCause), as: UTF8.self)
    }
    return merged
  }

  /// Keeps the list to its limits. A listed problem keeps its place, and `problemsOmitted` counts the new ones that
  /// get none.
  private func admitted(
    _ found: [ServerProblem], of check: ProblemCheck, _ hasSeen: (ServerProblem) -> Bool
  ) -> [ServerProblem] {
    let open = entries.filter { $0.check == check && !$0.hasEnded }.map(\.problem)
    let openKeys = Set(open.map(Key.init))
    let foundKeys = Set(found.map(Key.init))
    var inScope: [ProblemKind: [ServerProblem.Scope: Int]] = [:]
    var ofLimit: [ProblemKind: [Int: Int]] = [:]
    func count(_ problem: ServerProblem) {
      inScope[problem.kind, default: [:]][problem.scope, default: 0] += 1
      ofLimit[problem.kind, default: [:]][problem.scope.limit, default: 0] += 1
    }
    found.filter { openKeys.contains(Key($0)) }.forEach(count)
    open.filter { !foundKeys.contains(Key($0)) && !hasSeen($0) }.forEach(count)
    var omitted: [ProblemKind: (count: Int64, areConsequences: Bool)] = [:]
    let admitted = found.filter { problem in
      if openKeys.contains(Key(problem)) { return true }
      guard inScope[problem.kind]?[problem.scope] ?? 0 < problem.scope.limit,
        ofLimit[problem.kind]?[problem.scope.limit] ?? 0 < Self.maxOfKind
      else {
        let known = omitted[problem.kind] ?? (0, true)
        omitted[problem.kind] = (known.count + 1, known.areConsequences && problem.isConsequence)
        return false
      }
      count(problem)
      return true
    }
    return admitted
      + omitted.sorted { $0.key.rawValue < $1.key.rawValue }.map { kind, rest in
        let cause = "the list leaves out \(rest.count) more: \(kind.summary)"
        var problem = ServerProblem(.problemsOmitted, cause, of: kind.rawValue)
        problem.count = rest.count
        problem.isConsequence = rest.areConsequences
        return problem
      }
  }

  /// Replaces an entry that is stored for a whole group with one for each of its problems. So the change
  /// sends nothing, and the group's acceptance covers only those that had arisen at its time.
  private mutating func splitGroups(into found: [ServerProblem], of check: ProblemCheck, now: Timestamp) {
    entries = entries.flatMap { group -> [ProblemEntry] in
      guard group.check == check, group.changed == nil, !group.hasEnded else { return [group] }
      let id = group.problem.id
      guard id == group.problem.groupID, !found.contains(where: { $0.id == id }) else { return [group] }
      let members = found.filter { $0.groupID == id }
      if members.isEmpty { return [group] }
      return members.map { member in
        var entry = group
        entry.problem = member
        entry.problem.since = max(
          group.problem.since ?? now, member.since ?? (members.count > 1 ? now : Timestamp(seconds: 0)))
        return entry
      }
    }
  }

  // MARK: Messages

  /// Returns the beginnings, and then the ends, that the owner should be notified of. Each node notifies about its own
  /// problems, so the leader leaves out those of other nodes.
  package func dueMessages(delay: TimeSpan, uptime: TimeSpan) -> [Change] {
    let due = entries.filter { entry in
      guard entry.problem.node.isEmpty, entry.problem.kind != .notificationFailed else { return false }
      if entry.hasEnded { return entry.isTold && !entry.mayReturn(within: delay, at: uptime) }
      return entry.isListed && !entry.isTold && !entry.problem.isConsequence
        && (entry.problem.kind.has(.toldAtOnce) || entry.confirmed(at: uptime) >= delay)
    }
    return (due.filter { !$0.hasEnded } + due.filter(\.hasEnded)).map(\.change)
  }

  /// Whether a problem would be due for its message if this check confirmed it now.
  package func awaits(_ check: ProblemCheck, delay: TimeSpan, uptime: TimeSpan) -> Bool {
    entries.contains {
      $0.check == check && $0.isOpen && !$0.isTold && $0.confirmed(at: uptime) < delay && $0.lasted(at: uptime) >= delay
    }
  }

  /// Records that a notification was delivered. Its problem may have ended or returned while it was being sent.
  package mutating func noteDelivery(of message: Change) {
    guard
      let index = entries.firstIndex(where: { $0.check == message.check && Key($0.problem) == Key(message.problem) })
    else {
      if message.hasEnded { return }
      return entries.append(
        ProblemEntry(
          check: message.check, problem: message.problem, lasted: .zero, isListed: true, isTold: true, hasEnded: true))
    }
    entries[index].isTold = !message.hasEnded
    if message.hasEnded, entries[index].hasEnded { entries.remove(at: index) }
  }

  /// Returns the problems that keep the heartbeat back: those whose times add up to `delay`, also between their ends
  /// and their returns.
  package func problems(olderThan delay: TimeSpan, uptime: TimeSpan) -> [ServerProblem] {
    entries.filter { entry in
      guard entry.isOpen || entry.mayReturn(within: delay, at: uptime) else { return false }
      return entry.isTold || entry.lasted(at: uptime) >= delay
    }.map(\.problem)
  }

  // MARK: Restarts and changes of the leader

  /// Makes the problems with this ID or group ID worth storing, however new they are. One that is not stored begins
  /// again after a restart, and its acceptance does not cover that.
  package mutating func noteAcceptance(of id: String) {
    for (index, entry) in entries.enumerated() where entry.isOpen && entry.problem.matches(id: id) {
      entries[index].isAccepted = true
    }
  }

  /// Returns the records to store for the node's or the cluster's problems. Causes are left out, because they change
  /// often and must not appear in a file outside the barrier.
  package func stored(ofCluster: Bool, uptime: TimeSpan) -> [JSONValue] {
    entries.compactMap { entry in
      guard entry.check.isOfCluster == ofCluster, entry.isOpen || entry.isTold || entry.isInterrupted,
        entry.problem.node.isEmpty
      else { return nil }
      let isLasting =
        entry.isTold || entry.isAccepted || entry.problem.kind == .auditBlocked
        || entry.lasted(at: uptime) >= Self.timeUntilLasting
      // A new warning is not worth a commit of the cluster.
      if !isLasting, ofCluster, entry.problem.kind.severity == .warning { return nil }
      var problem = entry.problem
      problem.cause = ""
      if !isLasting { return ["check": .string(entry.check.rawValue), "new_problem": problem.json] }
      return [
        "check": .string(entry.check.rawValue), "problem": problem.json, "told": .bool(entry.isTold),
        "ended": .bool(entry.hasEnded),
      ]
    }
  }

  /// Replaces the node's or the cluster's problems with stored ones. Loading does not count as the beginning or end of
  /// any problem.
  package mutating func load(_ stored: [JSONValue], ofCluster: Bool) {
    entries.removeAll { $0.check.isOfCluster == ofCluster }
    for record in stored {
      guard let check = record["check"]?.stringValue.flatMap(ProblemCheck.init), check.isOfCluster == ofCluster,
        var problem = (record["problem"] ?? record["new_problem"]).flatMap(ServerProblem.init)
      else { continue }
      problem.cause = problem.kind.summary
      if record["new_problem"] != nil {
        entries.append(ProblemEntry(check: check, problem: problem, lasted: .zero, isInterrupted: true))
        continue
      }
      entries.append(
        ProblemEntry(
          check: check, problem: problem, lasted: ProblemEntry.longest, isListed: true, isTold: record["told"] == true,
          hasEnded: record["ended"] == true))
    }
  }
}
