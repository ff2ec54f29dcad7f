import ClusterFixture
import EngineFixture
import HTTPClientAPI
import JSONText
import KubernetesClient
import KubernetesOperator
import Primitives
import Reconciliation
import ServerLogging
import ServerMetrics
import Testing
import TimeFixture

private let widget = ResourceType(group: "example.com", version: "v1", kind: "Widget", plural: "widgets")

/// Asks the server that has the name of the object's namespace.
private struct Prober: Reconciler {
  let type = widget

  func reconcile(_ object: KubernetesObject, _ attempt: Attempt) throws(Interruption) -> AttemptOutcome {
    try attempt.probe(ServerConnection(address: "https://\(object.name.namespace)"))
    return AttemptOutcome(.never)
  }
}

private final class Watches: WatchSource, RunningWatch, EventSink {
  let receiver = ConditionLocked<[@Sendable (WatchEvent) -> Void]>([])

  func watch(
    _ scope: WatchScope, failed: @escaping @Sendable (KubernetesError) -> Void,
    receive: @escaping @Sendable (WatchEvent) -> Void
  ) throws(KubernetesError) -> any RunningWatch {
    receiver.update { $0 = [receive] }
    return self
  }

  func stop() {}
  func record(_ event: ObjectEvent, for object: KubernetesObject) {}
}

@Suite struct WorkerTests {
  private func object(_ namespace: String, _ number: Int) -> KubernetesObject {
    var object = KubernetesObject(widget, ObjectName(namespace: namespace, name: "w\(number)"))
    object.metadata["uid"] = .string("\(namespace)-\(number)")
    return object
  }

  @Test func namespacesShareTheWorkersAndTakeTurns() {
    let now = Timestamp(seconds: 10)
    var queue = WorkQueue(workers: 4)
    for number in 0..<9 { queue.add(ObjectKey(widget, object("a", number).name), at: Timestamp(seconds: 0)) }
    let taken = (0..<9).compactMap { _ in queue.take(now: now) }
    #expect(taken.count == 2 && queue.next() == nil)
    for key in taken { queue.finish(key, next: nil, now: now) }
    queue.add(ObjectKey(widget, object("b", 0).name), at: now)
    #expect((0..<2).compactMap { _ in queue.take(now: now)?.name.namespace } == ["a", "b"])
  }

  @Test func anAttemptEndsWhenItIsStopped() {
    var actions = 0
    let attempt = Attempt(now: Timestamp(seconds: 0), cache: { _ in nil }, search: { _, _ in [] })
    let outcome = attempt.run(
      { attempt throws(Interruption) in while true { _ = try attempt.logOut(id: "") } },
      perform: { _ in
        actions += 1
        return .done
      }, stop: { actions == 3 ? "late" : nil })
    #expect(outcome == AttemptOutcome(.retry("late")))
  }

  @Test func aSilentServerHoldsUpNoOtherNamespace() throws {
    let lines = ConditionLocked("")
    let asked = ConditionLocked(0)
    let http = ScriptedHTTPClient { (request) throws(HTTPClientError) in
      guard request.url.hasPrefix("https://silent") else { return .json("{}") }
      asked.update { $0 += 1 }
      for _ in 0..<1200 where request.isObsolete?() != true {
        _ = asked.wait(atMost: .milliseconds(50)) { _ -> Bool? in nil }
      }
      throw HTTPClientError(.interrupted, "no response")
    }
    let skipped = Locked(TimeSpan.zero)
    let watches = Watches()
    let log = LogSink(level: .debug, output: { line in lines.update { $0 += String(decoding: line, as: UTF8.self) } })
    var settings = OperatorRuntime.Settings(addresses: AddressPolicy([]), account: ObjectName(name: "operator"))
    settings.workers = 4
    let runtime = OperatorRuntime(
      api: SimulatedCluster(), watches: watches, http: http, events: watches, reconcilers: [Prober()],
      scopes: [WatchScope(widget)], settings: settings, log: log.logger("operator"), metrics: MetricsRegistry(),
      clock: WallClock { WallClock.system.now() + skipped.withLock { $0 } })
    let started = BackgroundThread { try? runtime.run() }
    let thread = try #require(started)
    defer {
      runtime.stop()
      skipped.withLock { $0 = .hours(1) }
      thread.join()
    }
    func logs(_ text: String) -> Bool { lines.wait(atMost: .hangLimit) { $0.contains(text) ? true : nil } ?? false }
    func report(_ event: WatchEvent) {
      let receivers = watches.receiver.wait(atMost: .hangLimit) { $0.isEmpty ? nil : $0 }
      for receive in receivers ?? [] { receive(event) }
    }

    report(.replaced((0..<4).map { object("silent", $0) }))
    _ = asked.wait(atMost: .hangLimit) { $0 >= 2 ? true : nil }
    report(.changed(object("shop", 0)))
    #expect(logs("Widget shop/w0: in sync"))
    report(.replaced([object("silent", 9)]))
    #expect(logs("was deleted, so its work is cancelled"))
    let hasMoved = asked.wait(atMost: .hangLimit) { $0 >= 3 ? true : nil }
    #expect(hasMoved == true)
    skipped.withLock { $0 = .minutes(2) }
    #expect(logs("Widget silent/w9: the work on the object took more than 2m"))
  }
}
