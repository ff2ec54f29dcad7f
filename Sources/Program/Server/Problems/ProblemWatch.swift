internal import Kernel
internal import Primitives
internal import ServerLogging
internal import ServerProblems

/// Runs all problem checks of the server regularly. Each group of checks has its own thread, so that a disk that hangs
/// hides no other problem.
final class ProblemWatch: Sendable {
  private static let timeout: TimeSpan = .minutes(2)

  private let node: Node
  private let process: ProcessChecks
  private let delivery: DeliveryCheck
  private let plugins: PluginCheck
  private let notifier: Notifier?
  private let isStopped: ConditionLocked<Bool> = ConditionLocked(false)
  /// The time by which each group of checks must finish its next round, or be reported as hanging.
  private let deadlines: Locked<StringMap<Deadline>> = Locked([:])

  init(node: Node, process: ProcessChecks, delivery: DeliveryCheck, plugins: PluginCheck, notifier: Notifier?) {
    self.node = node
    self.process = process
    self.delivery = delivery
    self.plugins = plugins
    self.notifier = notifier
  }

  func start() {
    process.checkCertificates()
    if notifier == nil { node.problemList.run(.notifications) { .complete([]) } }
    every(.seconds(1), "the list") { [self] in
      node.reviewProblems()
      process.checkCertificates()
      node.problemList.run(.progress, overdueGroups)
    }
    every(.seconds(1), "the node") { [self] in
      node.examineNode()
      process.checkVolume()
      process.checkRepair()
      process.checkConfiguration()
      process.checkSandbox()
    }
    every(.seconds(2), "the cluster") { [self] in
      node.examineCluster()
      node.storeProblems()
    }
    every(.seconds(2), "Kubernetes") { [self] in delivery.run(for: node) }
    every(.seconds(1), "plugins") { [self] in plugins.run(for: node) }
    if let notifier { every(.seconds(1), "notifications") { [self] in notifier.work(for: node) } }
  }

  func stop() { isStopped.update { $0 = true } }

  private func every(_ pause: TimeSpan, _ group: String, _ body: @escaping @Sendable () -> Void) {
    let note: @Sendable () -> Void = { [self] in deadlines.withLock { $0[group] = Deadline(after: Self.timeout) } }
    note()
    let thread = BackgroundThread { [self] in
      repeat {
        body()
        note()
      } while isStopped.wait(atMost: pause, until: { $0 ? true : nil }) == nil
    }
    if thread == nil { node.log.error("the system cannot create a thread to look for problems; restart the server") }
    thread?.detach()
  }

  private func overdueGroups() -> ProblemLedger.Finding {
    let late = deadlines.withLock { $0 }.filter(\.value.hasPassed).map(\.key).sorted()
    return late.isEmpty ? .complete([]) : .failed("the checks of \(late.joined(separator: " and ")) hang")
  }
}
