internal import JSONText
package import KubernetesClient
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
/// delay combines the changes of several Secrets into one restart. Then the condition follows the pods, until none has
/// the old values.
package struct RolloutRestart {
  /// With "true", a resource also restarts the workloads whose pods are outdated by it.
  package static let annotation: String = "coffer.dev/rollout-restart"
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
  /// The prefix of the message while pods still have the old values. The time of the restart follows it.
  private static let running: String = "restarting since "
  private static let completion: String = "restarted at "
  /// For how long the kubelet may report a container that has started just before the change.
  private static let lateReports: TimeSpan = .minutes(2)
  /// A rollout that takes longer is looked at less often.
  private static let usualRollout: TimeSpan = .minutes(15)

  private let record: any RestartRecord
  private let targets: [RestartTarget]
  private let findsTargets: Bool
  private let secret: DeliveredSecret
  private let attempt: Attempt

  /// - Parameter targets: those that the resource names.
  package init(_ targets: [RestartTarget], of secret: DeliveredSecret, record: any RestartRecord, _ attempt: Attempt) {
    self.targets = targets
    findsTargets = Self.findsTargets(of: secret.resource)
    self.secret = secret
    self.record = record
    self.attempt = attempt
  }

  /// Whether the message of a restart condition says that a workload still has the old data.
  package static func isFailure(_ message: String) -> Bool {
    message.hasPrefix(omission) || (message.hasPrefix(announcement) && message.contains(remainder))
  }

  /// What keeps a running restart from finishing, according to the message of its condition.
  package static func obstacle(_ message: String) -> String? {
    message.after(prefix: running).flatMap { String($0).cut(at: ": ").after }.map { String($0) }
  }

  package static func findsTargets(of resource: KubernetesObject) -> Bool {
    resource.annotations[annotation].flatMap { Bool(go: $0) } == true
  }

  package var hasTargets: Bool { findsTargets || hasNamedTargets }
  package var hasNamedTargets: Bool { !targets.isEmpty }

  /// Schedules a rollout restart after the Secret has changed. Returns the status condition to store, or nil if the
  /// resource names no workloads.
  /// - Parameter data: identifies the new data. It stands for the inputs, unless the attempt has recorded those.
  package func announce(_ data: String) throws(Interruption) -> Condition? {
    // An operator can have stopped between the change of the Secret and the note of it.
    if attempt.changes.time == nil, !attempt.hasRepairedDrift { attempt.noteChange(of: .all) }
    return try schedule(data)
  }

  private func schedule(_ data: String) throws(Interruption) -> Condition? {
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
  private var owed: Timestamp? { record.restartMessage.hasPrefix(Self.announcement) ? time : nil }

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
    guard record.restartMessage.hasPrefix(Self.omission), let missed = time else { return }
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
    var restarted: [Restarted]?
    var obstacle = "the operator may not list pods"
    do throws(Interruption) {
      if let outdated = try secret.outdatedPods() { restarted = try self.restarted(of: outdated) }
    } catch { obstacle = error.description }
    if findsTargets, restarted == nil {
      failures.append("the workloads of outdated pods cannot be found: \(obstacle)")
      stillOwed.append("outdated pods")
    }
    let found = awaitingRestart(restarted ?? [])
    for target in workloads + found {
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
    guard failures.isEmpty else { return try record.store(restart: failure(time, failures, stillOwed: stillOwed)) }
    try record.store(restart: state(of: time, isFinished: restarted?.isEmpty == true))
    if targets.isEmpty, found.isEmpty { return }
    let message = "Rollout restart triggered for \(targets.count + found.count) workload(s)"
    try attempt.report(ObjectEvent(reason: "RolloutRestartTriggered", message: message))
  }

  private func state(of time: Timestamp, isFinished: Bool, obstacle: String? = nil) -> Condition {
    let message = (isFinished ? Self.completion : Self.running) + time.rfc3339 + (obstacle.map { ": " + $0 } ?? "")
    return Condition(Self.conditionType, isFinished ? .yes : .unknown, reason: "RolloutRestartTriggered", message)
  }

  private func failure(_ time: Timestamp, _ failures: [String], stillOwed: [String]) -> Condition {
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
    guard owed == nil, !(findsTargets && record.restartMessage.hasPrefix(Self.running)) else { return .running }
    return try rollouts()
  }

  private func rollouts() throws(Interruption) -> RolloutProgress {
    try RolloutProgress(of: targets, restart: time?.rfc3339 ?? "", attempt)
  }

  // MARK: Pods

  private struct Restarted {
    let target: RestartTarget
    let workload: KubernetesObject
    let pods: [OutdatedPod]
  }

  /// The workloads of outdated pods that the resource restarts.
  private func restarted(of outdated: [OutdatedPod]) throws(Interruption) -> [Restarted] {
    var all: [Restarted] = []
    for (_, pods) in StringMap(grouping: outdated, by: { $0.pod.workload?.title ?? "" }).sorted(by: { $0.key < $1.key })
    {
      guard let target = pods.first?.pod.workload, let type = target.type, findsTargets || targets.contains(target),
        let workload = try attempt.get(type, target.name),
        targets.contains(target) || !RestartTarget.isManagedByOthers(workload)
      else { continue }
      all.append(Restarted(target: target, workload: workload, pods: pods))
    }
    return all
  }

  /// Those that the resource does not name, and that nobody has restarted since the last change that a pod has missed.
  private func awaitingRestart(_ all: [Restarted]) -> [RestartTarget] {
    all.filter { restarted in
      guard !targets.contains(restarted.target) else { return false }
      guard let last = restarted.target.lastRestart(of: restarted.workload), last <= attempt.now + Self.lateReports
      else { return true }
      return restarted.pods.flatMap(\.missed).contains { $0.time >= last }
    }.map(\.target)
  }

  /// The time in the condition's message. Nil if there has been no restart, or if the brake has stopped it.
  private var time: Timestamp? {
    let prefixes = [Self.announcement, Self.omission, Self.running, Self.completion]
    return prefixes.compactMap(record.restartMessage.after(prefix:)).first.flatMap {
      Timestamp(rfc3339: String($0.prefix { $0 != "," }).cut(at: ": ").before.description)
    }
  }

  /// Follows the pods after the workloads have been patched.
  /// - Parameter isWorking: whether a new pod would get a value that works.
  func follow(isWorking: Bool) throws(Interruption) {
    let message = record.restartMessage
    let isFailure = Self.isFailure(message)
    guard hasTargets, message != RestartBrake.message, owed == nil || isFailure else { return }
    let changes = secret.record.all.filter { $0.keys != nil }.map(\.time)
    if findsTargets, owed == nil, changes.contains(where: { $0 > time ?? .init(seconds: 0) && $0 <= attempt.now }) {
      // The annotation is newer than the change.
      return try record.store(restart: schedule(""))
    }
    guard let time, isFailure || message.hasPrefix(Self.running) || secret.isListingDue else { return }
    let outdated = try secret.outdatedPods()
    let restarted = try restarted(of: outdated ?? [])
    if attempt.now < time + Self.lateReports, !isFailure {
      for target in awaitingRestart(restarted) { _ = try restart(target, time) }
    }
    var obstacle: String?
    for each in restarted where isWorking && each.target.lastRestart(of: each.workload) != nil {
      let pods = StuckPods(target: each.target, statefulSet: each.workload, secret: secret, attempt: attempt)
      obstacle = try pods.evictNext(of: each.pods) ?? obstacle
    }
    let isFinished = outdated == nil ? try rollouts() != .running : restarted.isEmpty
    if !isFinished {
      let isSlow = attempt.now > time + Self.usualRollout
      attempt.lookAgain(after: isSlow ? Attempt.defaultInterval : Self.retryInterval)
    }
    let condition = state(of: time, isFinished: isFinished, obstacle: obstacle)
    if !isFailure, condition.message != message { try record.store(restart: condition) }
  }
}
