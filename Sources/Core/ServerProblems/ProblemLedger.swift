package import JSONText
package import Primitives

/// Tracks the problems of a server, and which of them its owner has been notified of.
///
/// A problem is listed once it has outlasted the grace period of its kind. It ends only when the check that found it
/// runs completely and does not find it again. If the owner was notified of a problem, its entry stays after the end
/// until the notification of that end is delivered too.
package struct ProblemLedger: Sendable {
  package enum Finding: Sendable {
    case complete([ServerProblem])
    /// A check for server problems could not see everything, as on a sealed node, so the problems that it found earlier
    /// do not end.
    case partial([ServerProblem])
    case failed(String)
  }

  package struct Change: Sendable, Equatable {
    package let problem: ServerProblem
    package let hasEnded: Bool
    package let check: ProblemCheck
  }

  private struct Entry {
    let check: ProblemCheck
    var problem: ServerProblem
    /// The uptime at which the problem began, which setting the system clock does not affect. Nil for a problem that
    /// was loaded from storage.
    var began: TimeSpan?
    var isListed: Bool = false
    var isTold: Bool = false
    /// Whether the problem is over. Its entry is kept until the server's owner has been notified of the end.
    var hasEnded: Bool = false

    var change: Change { Change(problem: problem, hasEnded: hasEnded, check: check) }

    func hasLasted(_ time: TimeSpan, at uptime: TimeSpan) -> Bool {
      began.map { uptime.nanoseconds - $0.nanoseconds >= time.nanoseconds } ?? true
    }
  }

  /// The maximum number of problems for each check. It limits the size of heartbeats and stored records, and the number
  /// of notifications.
  private static let maxProblems: Int = 20
  private static let longestCause: Int = 1000
  /// How long a problem must last before it is worth storing. A blocked audit device is stored at once, because after a
  /// restart only a request would reveal it again.
  private static let timeUntilStored: TimeSpan = .minutes(1)

  private var entries: [Entry] = []

  package init() {}

  /// Returns the current problems that the selected checks have found, oldest first.
  package func problems(of isWanted: (ProblemCheck) -> Bool = { _ in true }) -> [ServerProblem] {
    entries.filter { $0.isListed && !$0.hasEnded && isWanted($0.check) }.map(\.problem)
  }

  package mutating func record(
    _ finding: Finding, of check: ProblemCheck, now: Timestamp, uptime: TimeSpan
  ) -> [Change] {
    let (found, ends): ([ServerProblem], (ServerProblem) -> Bool) =
      switch finding {
      case .complete(let found): (Self.merged(found), { _ in true })
      case .partial(let found): (Self.merged(found), { $0.kind == .checkFailed })
      case .failed(let error): (Self.merged([ServerProblem(.checkFailed, error, of: check.rawValue)]), { _ in false })
      }
    var changes: [Change] = []
    var ended: [Entry] = []
    for index in entries.indices where entries[index].check == check && !entries[index].hasEnded {
      let problem = entries[index].problem
      guard ends(problem), !found.contains(where: problem.isSame) else { continue }
      entries[index].hasEnded = true
      guard entries[index].isListed else { continue }
      changes.append(entries[index].change)
      ended.append(entries[index])
    }
    entries.removeAll { $0.hasEnded && !$0.isTold }
    return found.compactMap { problem in
      // A server problem that replaces another one about the same thing, such as one certificate, inherits its start
      // time. Otherwise the delay before its notification would begin again, and a problem that gets worse would look
      // resolved meanwhile.
      let earlier = problem.kind.graceSeconds > 0 ? nil : ended.first { $0.problem.subject == problem.subject }
      return note(problem, of: check, began: earlier.map(\.began) ?? uptime, now: now, uptime: uptime)
    } + changes
  }

  private mutating func note(
    _ problem: ServerProblem, of check: ProblemCheck, began: TimeSpan?, now: Timestamp, uptime: TimeSpan
  ) -> Change? {
    let known: Int? = entries.firstIndex { $0.check == check && $0.problem.isSame(as: problem) }
    if known == nil { entries.append(Entry(check: check, problem: problem, began: began)) }
    let index: Int = known ?? entries.count - 1
    var entry = entries[index]
    let wasShown = entry.isListed && !entry.hasEnded
    entry.problem.cause = problem.cause
    // Never keep a problem's start time in the future: the clock may have been ahead when it was recorded.
    entry.problem.since = min(entry.problem.since ?? now, now)
    entry.hasEnded = false
    entry.isListed = entry.hasLasted(.seconds(problem.kind.graceSeconds), at: uptime)
    entries[index] = entry
    return entry.isListed && !wasShown ? entry.change : nil
  }

  /// Merges the problems that have the same ID by joining their causes, and puts failures before warnings.
  private static func merged(_ found: [ServerProblem]) -> [ServerProblem] {
    var merged: [ServerProblem] = []
    for problem in found.filter({ $0.kind.severity == .failure }) + found.filter({ $0.kind.severity != .failure }) {
      if let index = merged.firstIndex(where: problem.isSame) {
        merged[index].cause += "; " + problem.cause
      } else if merged.count < maxProblems {
        merged.append(problem)
      }
    }
    for index in merged.indices {
      merged[index].cause = String(decoding: merged[index].cause.utf8.prefix(longestCause), as: UTF8.self)
    }
    return merged
  }

  // MARK: Messages

  /// Returns the next beginning or end of a problem that the owner should be notified of. Each node notifies about its
  /// own problems, so the leader leaves out those of other nodes.
  package func nextMessage(delay: TimeSpan, uptime: TimeSpan) -> Change? {
    let due = entries.filter { entry in
      guard entry.isListed, entry.problem.node.isEmpty, entry.problem.kind != .notificationFailed else { return false }
      return entry.hasEnded || !entry.isTold && entry.hasLasted(delay, at: uptime)
    }
    return (due.first { !$0.hasEnded } ?? due.first)?.change
  }

  /// Records that a notification was delivered. Its problem may have ended or returned while it was being sent.
  package mutating func noteDelivery(of message: Change) {
    if let index = entries.firstIndex(where: { $0.check == message.check && $0.problem.isSame(as: message.problem) }) {
      entries[index].isTold = !message.hasEnded
    } else if !message.hasEnded {
      entries.append(
        Entry(check: message.check, problem: message.problem, began: nil, isListed: true, isTold: true, hasEnded: true))
    }
    entries.removeAll { $0.hasEnded && !$0.isTold }
  }

  package func problems(olderThan delay: TimeSpan, uptime: TimeSpan) -> [ServerProblem] {
    entries.filter { $0.isListed && !$0.hasEnded && $0.hasLasted(delay, at: uptime) }.map(\.problem)
  }

  // MARK: Restarts and changes of the leader

  /// Returns the records to store for the node's or the cluster's problems. Causes are left out, because they change
  /// often and must not appear in a file outside the barrier.
  package func stored(ofCluster: Bool, uptime: TimeSpan) -> [JSONValue] {
    entries.compactMap { entry in
      guard entry.check.isOfCluster == ofCluster, entry.isListed, entry.problem.node.isEmpty,
        entry.isTold || entry.problem.kind == .auditBlocked || entry.hasLasted(Self.timeUntilStored, at: uptime)
      else { return nil }
      var problem = entry.problem
      problem.cause = ""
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
        var problem = record["problem"].flatMap(ServerProblem.init)
      else { continue }
      problem.cause = problem.kind.summary
      entries.append(
        Entry(
          check: check, problem: problem, began: nil, isListed: true, isTold: record["told"] == true,
          hasEnded: record["ended"] == true))
    }
  }
}
