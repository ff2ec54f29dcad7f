internal import JSONText
internal import KubernetesClient
package import Primitives

/// Where a resource keeps the state of its restart.
package protocol RestartRecord: AnyObject {
  /// Of the condition that was stored last. Empty if there is none.
  var restartMessage: String { get }

  /// Nil removes it.
  func store(restart: Condition?) throws(Interruption)
}

/// Restarts workloads after a change of their Secret.
///
/// One write records the new data and the time of the restart. If the operator stops before it, the next
/// one finds the change by the digest. If it stops afterwards, the next one patches exactly that time. So a workload
/// restarts once for each change, and never for a write that has failed. The delay collects the changes of several
/// Secrets.
package struct RolloutRestart {
  package static let conditionType = "RolloutRestart"
  package static let retryInterval = TimeSpan.seconds(10)
  /// A restart waits this long for further changes.
  private static let delay: TimeSpan = .seconds(2)
  /// Begins the message for as long as the restart is owed.
  private static let announcement = "restart at "

  private let record: any RestartRecord
  private let targets: [RestartTarget]
  private let attempt: Attempt

  package init(_ targets: [RestartTarget], record: any RestartRecord, _ attempt: Attempt) {
    self.targets = targets
    self.record = record
    self.attempt = attempt
  }

  package var hasTargets: Bool { !targets.isEmpty }

  /// The condition to store after the Secret has changed; nil without targets.
  package func announce() throws(Interruption) -> Condition? {
    guard hasTargets else { return nil }
    let now = try attempt.currentTime()
    let time = Timestamp(seconds: (now + Self.delay).seconds + 1)
    attempt.lookAgain(after: time - now)
    return Condition(Self.conditionType, .unknown, reason: "RolloutRestartTriggered", Self.announcement + time.rfc3339)
  }

  /// The time of a restart that is not done yet.
  private var owed: Timestamp? {
    guard let rest = record.restartMessage.after(prefix: Self.announcement) else {
      return nil
    }
    return Timestamp(rfc3339: String(rest.prefix { $0 != "," }))
  }

  /// All targets at the first try, and then those that the message lists.
  private var owedTargets: [RestartTarget] {
    let message = record.restartMessage
    guard let start = message.firstIndex(of: "["), let end = message[start...].firstIndex(of: "]"),
      let names = (try? JSONParser.parse(String(message[start...end])))?.arrayValue
    else { return targets }
    return targets.filter { names.contains(.string($0.title)) }
  }

  package func performIfDue() throws(Interruption) {
    guard var time = owed else { return }
    if time > attempt.now + Self.delay + .seconds(2) {
      // The clock was set back.
      try record.store(restart: announce())
      guard let next = owed else { return }
      time = next
    }
    guard time <= attempt.now else { return attempt.lookAgain(at: time) }
    var failures: [String] = []
    var stillOwed: [String] = []
    for target in owedTargets {
      var failure: String?
      do throws(Interruption) { failure = try restart(target, time) } catch {
        if case .suspended = error { throw error }
        failure = error.description
        stillOwed.append(target.title)
      }
      guard let failure else { continue }
      let text = "\(target.title): \(failure)"
      failures.append(text)
      try attempt.report(
        ObjectEvent(isWarning: true, reason: "RolloutRestartFailed", message: "cannot restart \(text)"))
    }
    if !stillOwed.isEmpty { attempt.lookAgain(after: Self.retryInterval) }
    try record.store(restart: result(time, failures, stillOwed: stillOwed))
    guard failures.isEmpty else { return }
    let message = "Rollout restart triggered for \(targets.count) workload(s)"
    try attempt.report(ObjectEvent(reason: "RolloutRestartTriggered", message: message))
  }

  private func result(_ time: Timestamp, _ failures: [String], stillOwed: [String]) -> Condition {
    if failures.isEmpty {
      return Condition(Self.conditionType, true, reason: "RolloutRestartTriggered", "restarted at \(time.rfc3339)")
    }
    let list = JSONText(.strings(stillOwed)).string
    let start =
      stillOwed.isEmpty ? "not restarted" : "\(Self.announcement)\(time.rfc3339), still owed for \(list)"
    return Condition(
      Self.conditionType, false, reason: "RolloutRestartTriggeredFailed",
      "\(start): \(failures.joined(separator: "; "))")
  }

  /// Throws if the restart stays owed. Returns why it needs none: a workload that comes later starts with the new data.
  private func restart(_ target: RestartTarget, _ time: Timestamp) throws(Interruption) -> String? {
    guard let type = target.type else { return "this kind of workload cannot be restarted" }
    guard let workload = try attempt.get(type, target.name) else { return "not found" }
    // A restart for another Secret can have come after the change. A much later time proves nothing: the clock can
    // have been set back at the change.
    if let last = target.lastRestart(of: workload), last > time - Self.delay, last <= time + Self.delay { return nil }
    if target.isPaused(workload) { throw .failed(reason: "RolloutRestartFailed", "the rollout is paused") }
    try attempt.patch(type, target.name, target.patch(restartingAt: time))
    return nil
  }

  /// Whether no pod from before the last change is left.
  package func isFinished() throws(Interruption) -> Bool {
    guard owed == nil else { return false }
    for target in targets {
      guard let type = target.type, let workload = try attempt.get(type, target.name) else { continue }
      if !target.isRolledOut(workload) { return false }
    }
    return true
  }
}
