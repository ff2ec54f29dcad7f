internal import JSONText
internal import KubernetesClient
package import Primitives

/// The place, such as a status condition or an annotation, where a resource stores the state of its rollout restart.
package protocol RestartRecord: AnyObject {
  /// The message of the restart condition that was stored last. Empty if there is none.
  var restartMessage: String { get }

  /// Stores the restart condition, or removes it if `restart` is nil.
  func store(restart: Condition?) throws(Interruption)
}

/// Restarts workloads after a change of their Secret.
///
/// One write to the resource records the digest of the new data and the time of the restart. If the operator stops
/// before that write, its successor detects the change by the digest. If it stops afterwards, the successor patches the
/// workloads with exactly that time. So a workload restarts once for each change, and never for a failed write. A short
/// delay combines the changes of several Secrets into one restart.
package struct RolloutRestart {
  package static let conditionType = "RolloutRestart"
  package static let retryInterval = TimeSpan.seconds(10)
  /// How long a restart waits for changes of further Secrets, so that a workload restarts only once.
  private static let delay: TimeSpan = .seconds(2)
  /// The prefix of the restart condition's message while the restart is pending. The time of the restart follows it.
  private static let announcement = "restart at "
  /// Follows the time of a pending restart, if that has failed for some workloads.
  private static let remainder: String = ", still owed for "
  /// The prefix of the message if a workload was not found. The time of the restart follows it.
  private static let omission: String = "not restarted at "

  private let record: any RestartRecord
  private let targets: [RestartTarget]
  private let attempt: Attempt

  package init(_ targets: [RestartTarget], record: any RestartRecord, _ attempt: Attempt) {
    self.targets = targets
    self.record = record
    self.attempt = attempt
  }

  /// Whether the message of a restart condition says that a workload still has the old data.
  package static func isFailure(_ message: String) -> Bool {
    message.hasPrefix(omission) || (message.hasPrefix(announcement) && message.contains(remainder))
  }

  package var hasTargets: Bool { !targets.isEmpty }

  /// Schedules a rollout restart after the Secret has changed. Returns the status condition to store, or nil if the
  /// resource names no workloads.
  /// - Parameter data: identifies the new data. It stands for the inputs, unless the attempt has recorded those.
  package func announce(_ data: String) throws(Interruption) -> Condition? {
    guard hasTargets else { return nil }
    let now = try attempt.currentTime()
    let brake = RestartBrake(attempt: attempt, inputs: attempt.renderedInputs ?? data)
    // Repairs must not put off the restart for a new secret, and the brake must not cancel it.
    if brake.isRepetition, let owed {
      // Some targets of an overdue restart may be done already.
      return owed + Self.delay > now ? announcement(at: owed, now: now) : announcement(after: now)
    }
    guard brake.admits(at: now) else {
      try attempt.report(ObjectEvent(isWarning: true, reason: RestartBrake.reason, message: RestartBrake.message))
      return Condition(Self.conditionType, false, reason: RestartBrake.reason, RestartBrake.message)
    }
    return announcement(after: now)
  }

  private func announcement(after now: Timestamp) -> Condition {
    announcement(at: Timestamp(seconds: (now + Self.delay).seconds + 1), now: now)
  }

  private func announcement(at time: Timestamp, now: Timestamp) -> Condition {
    attempt.lookAgain(after: time - now)
    attempt.hasAnnouncedRestart = true
    return Condition(Self.conditionType, .unknown, reason: "RolloutRestartTriggered", Self.announcement + time.rfc3339)
  }

  /// The scheduled time of the pending restart. Nil if no restart is pending.
  private var owed: Timestamp? {
    guard let rest = record.restartMessage.after(prefix: Self.announcement) else {
      return nil
    }
    return Timestamp(rfc3339: String(rest.prefix { $0 != "," }))
  }

  /// The workloads that still need the rollout restart: all at first, and after a failure those that the stored restart
  /// condition lists.
  private var owedTargets: [RestartTarget] {
    let message = record.restartMessage
    guard let start = message.firstIndex(of: "["), let end = message[start...].firstIndex(of: "]"),
      let names = (try? JSONParser.parse(String(message[start...end])))?.arrayValue
    else { return targets }
    return targets.filter { names.contains(.string($0.title)) }
  }

  package func performIfDue() throws(Interruption) {
    guard var time = owed else { return try makeUpIfFound() }
    if time > attempt.now + Self.delay + .seconds(2) {
      // The restart is too far in the future, so the clock was set back. Schedule the restart again.
      try record.store(restart: announcement(after: try attempt.currentTime()))
      guard let next = owed else { return }
      time = next
    }
    guard time <= attempt.now else { return attempt.lookAgain(at: time) }
    try perform(for: owedTargets, at: time)
  }

  /// Once all targets exist, as after a correction, restarts those that are older than a restart which missed one.
  private func makeUpIfFound() throws(Interruption) {
    guard let rest = record.restartMessage.after(prefix: Self.omission),
      let missed = Timestamp(rfc3339: String(rest.cut(at: ": ").before))
    else { return }
    var outdated: [RestartTarget] = []
    for target in targets {
      guard let type = target.type else { return }
      guard let workload = try? attempt.get(type, target.name) else {
        return attempt.lookAgain(after: Attempt.defaultInterval)
      }
      let starts = [workload.creationTime, target.lastRestart(of: workload)].compactMap(\.self)
      if starts.allSatisfy({ $0 <= missed - Self.delay }) { outdated.append(target) }
    }
    if outdated.isEmpty { return try record.store(restart: nil) }
    try perform(for: outdated, at: Timestamp(seconds: attempt.now.seconds))
  }

  private func perform(for workloads: [RestartTarget], at time: Timestamp) throws(Interruption) {
    var failures: [String] = []
    var stillOwed: [String] = []
    for target in workloads {
      var failure: String?
      do throws(Interruption) { failure = try restart(target, time) } catch {
        failure = error.description
        stillOwed.append(target.title)
      }
      guard let failure else { continue }
      let text = "\(target.title): \(failure)"
      failures.append(text)
      try attempt.report(
        ObjectEvent(isWarning: true, reason: "RolloutRestartFailed", message: "cannot restart \(text)"))
    }
    if !failures.isEmpty { attempt.lookAgain(after: stillOwed.isEmpty ? Attempt.defaultInterval : Self.retryInterval) }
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
      stillOwed.isEmpty ? Self.omission + time.rfc3339 : Self.announcement + time.rfc3339 + Self.remainder + list
    return Condition(
      Self.conditionType, false, reason: "RolloutRestartTriggeredFailed",
      "\(start): \(failures.joined(separator: "; "))")
  }

  /// Restarts one workload, and throws if that must be retried. Returns a reason if the workload is missing or of an
  /// unsupported kind. A workload that is created later starts with the new data.
  private func restart(_ target: RestartTarget, _ time: Timestamp) throws(Interruption) -> String? {
    guard let type = target.type else { return "this kind of workload cannot be restarted" }
    guard let workload = try attempt.get(type, target.name) else { return "not found" }
    // Skip the workload if it was restarted after this change already, as for another Secret. A much later restart time
    // does not count, because the clock may have been set back before the change.
    if let last = target.lastRestart(of: workload), last > time - Self.delay, last <= time + Self.delay { return nil }
    if target.isPaused(workload) { throw .failed(reason: "RolloutRestartFailed", "the rollout is paused") }
    try attempt.patch(type, target.name, target.patch(restartingAt: time))
    return nil
  }

  /// Whether a pod from before the Secret's last change may still run.
  package func progress() throws(Interruption) -> RolloutProgress {
    guard owed == nil else { return .running }
    return try RolloutProgress(of: targets, restart: record.restartMessage, attempt)
  }
}
