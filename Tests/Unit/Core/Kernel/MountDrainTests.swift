import EngineAPI
import JSONText
import Primitives
import Testing

@testable import Kernel

/// Writes a key for each request, but waits until the test opens it.
private struct BlockingWriter: Engine {
  static let names: NameForm = .exact

  struct State {
    var waiting = 0
    var isOpen = false
    var events: [String] = []
  }

  let context: MountContext
  let state: ConditionLocked<State>

  static func type(_ state: ConditionLocked<State>) -> EngineType {
    EngineType(name: "held", mountClass: .secret, version: "v1") {
      MountedEngine(BlockingWriter(context: $0, state: state))
    }
  }

  static let routes: [Route<BlockingWriter>] = [
    Route("lease", summary: "A secret with a lease", [.read: { engine, _ in engine.lease() }]),
    Route("{key}", summary: "Writes when the door is open", [.update: { try $0.write($1) }]),
  ]

  private func lease() -> Reply {
    var reply = Reply.data(["a": 1])
    reply.lease = LeaseRequest(kind: "held", internalData: [:], ttl: .seconds(60), maxTTL: .zero, renewable: false)
    return reply
  }

  private func write(_ call: Call) throws -> Reply {
    state.update { $0.waiting += 1 }
    _ = state.wait { $0.isOpen ? true : nil }
    try context.storage.put(call.capture("key"), [1])
    state.update { $0.events.append("written") }
    return .none
  }

  func revoke(_ lease: LeaseRequest) throws { state.update { $0.events.append("revoked") } }
  func close() { state.update { $0.events.append("closed") } }
}

/// A node with this engine at `held/`, and requests that wait in it.
private final class DrainFixture {
  let server: TestServer
  let state = ConditionLocked(BlockingWriter.State())
  let mount: Mount
  let prefix: String
  private let responses = Locked<[TestResponse]>([])
  private var threads: [BackgroundThread] = []

  init() throws {
    server = try TestServer()
    try server.restart(engines: TestServer.engines + [BlockingWriter.type(state)])
    server.enable("held", "held")
    mount = try #require(server.node.state?.rootNamespace.mounts.mount(.secret, "held/"))
    prefix = mount.entry.storagePrefix
  }

  var table: MountTable { get throws { try #require(server.node.state).rootNamespace.mounts } }

  func background(_ body: @escaping @Sendable () -> Void) throws {
    threads.append(try #require(BackgroundThread(body)))
  }

  /// Returns when this number of requests is waiting.
  func startRequests(_ count: Int) throws {
    let pipeline = RequestPipeline(node: server.node)
    for number in 0..<count {
      let request = server.request(.update, "held/k\(number)")
      try background { [responses] in
        let response = TestServer.response(pipeline.handle(request))
        responses.withLock { $0.append(response) }
      }
    }
    _ = state.wait { $0.waiting == count ? true : nil }
  }

  /// Returns the responses of the waiting requests.
  func open() -> [TestResponse] {
    state.update { $0.isOpen = true }
    for thread in threads { thread.join() }
    threads = []
    return responses.withLock { $0 }
  }
}

struct MountDrainTests {
  private static func unmounted(_ path: String) -> [String] {
    ["no handler for route \"\(path)\". route entry not found."]
  }

  @Test func disablingWaitsForRequestsAndDeletesEverything() throws {
    let fixture = try DrainFixture()
    fixture.server.send(.read, "held/lease")
    try fixture.startRequests(3)
    let pipeline = RequestPipeline(node: fixture.server.node)
    let disabling = fixture.server.request(.delete, "sys/mounts/held")
    let status = Locked(0)
    try fixture.background {
      let response = pipeline.handle(disabling)
      status.withLock { $0 = response.status }
    }
    while fixture.mount.takesRequests {}
    let late = fixture.server.send(.update, "held/late")
    #expect(late.status == 404)
    #expect(late.errors == Self.unmounted("held/late"))
    #expect(status.withLock { $0 } == 0)
    #expect(fixture.state.withLock { $0.events } == [])
    #expect(fixture.open().map(\.status) == [204, 204, 204])
    #expect(status.withLock { $0 } == 204)
    #expect(fixture.state.withLock { $0.events } == ["written", "written", "written", "revoked", "closed"])
    #expect(try fixture.server.disk.keys(fixture.prefix) == [])
    #expect(fixture.server.send(.update, "held/later").errors == Self.unmounted("held/later"))
  }

  @Test func requestsAfterTheTimeoutCannotWrite() throws {
    let fixture = try DrainFixture()
    try fixture.startRequests(2)
    try fixture.table.remove(fixture.mount, timeout: .zero) {}
    for response in fixture.open() {
      #expect(response.status == 404)
      #expect(response.errors?.first?.hasPrefix("no handler for route") == true)
    }
    #expect(try fixture.server.disk.keys(fixture.prefix) == [])
  }

  @Test func aMountWithARunningRequestIsNotMoved() throws {
    let fixture = try DrainFixture()
    try fixture.startRequests(1)
    #expect(throws: EngineError.self) { try fixture.table.move(fixture.mount, to: "moved/", timeout: .zero) {} }
    #expect(fixture.mount.entry.path == "held/")
    #expect(fixture.open().allSatisfy { $0.status < 300 })
  }

  @Test func moveWaitsForRunningRequests() throws {
    let fixture = try DrainFixture()
    try fixture.startRequests(2)
    let pipeline = RequestPipeline(node: fixture.server.node)
    let move = fixture.server.request(.update, "sys/remount", #"{"from":"held","to":"moved"}"#)
    let status = Locked(0)
    try fixture.background {
      let response = pipeline.handle(move)
      status.withLock { $0 = response.status }
    }
    while fixture.mount.takesRequests {}
    #expect(fixture.server.send(.update, "held/late").errors == Self.unmounted("held/late"))
    #expect(status.withLock { $0 } == 0)
    #expect(fixture.mount.entry.path == "held/")
    #expect(fixture.open().map(\.status) == [204, 204])
    #expect(status.withLock { $0 } == 200)
    #expect(fixture.server.send(.update, "held/a").status == 404)
    #expect(fixture.server.send(.update, "moved/a").status == 204)
    #expect(try fixture.server.disk.keys(fixture.prefix).count == 3)
  }

  @Test func mountAcceptsRequestsAfterAFailedRemoval() throws {
    let fixture = try DrainFixture()
    fixture.state.update { $0.isOpen = true }
    #expect(throws: EngineError.notFound) { try fixture.table.remove(fixture.mount) { throw EngineError.notFound } }
    #expect(throws: EngineError.notFound) {
      try fixture.table.move(fixture.mount, to: "moved/") { throw EngineError.notFound }
    }
    #expect(fixture.server.send(.update, "held/a").status == 204)
  }

  @Test func removedMountCannotBeMovedOrRemoved() throws {
    let fixture = try DrainFixture()
    fixture.state.update { $0.isOpen = true }
    try fixture.table.remove(fixture.mount) {}
    fixture.server.enable("held", "held")
    try fixture.table.remove(fixture.mount) { Issue.record("the mount was removed") }
    #expect(throws: EngineError.self) { try fixture.table.move(fixture.mount, to: "moved/") {} }
    #expect(throws: EngineError.self) { try fixture.table.change(fixture.mount) { $0.description = "back" } }
    #expect(!fixture.mount.takesRequests)
    #expect(fixture.server.send(.update, "held/a").status == 204)
    #expect(fixture.server.send(.read, "sys/mounts/held").data["description"] == "")
  }

  @Test func concurrentWritersLeaveNoData() throws {
    let server = try TestServer()
    let pipeline = RequestPipeline(node: server.node)
    for round in 0..<20 {
      server.enable("fast", "kv")
      let prefix = try #require(server.node.state?.rootNamespace.mounts.mount(.secret, "fast/")).entry.storagePrefix
      let begun = ConditionLocked(0)
      var threads: [BackgroundThread] = []
      for writer in 0..<3 {
        let requests = (0..<200).map { server.request(.update, "fast/\(writer)/\($0)", #"{"v":1}"#) }
        threads.append(
          try #require(
            BackgroundThread {
              for request in requests {
                let status = pipeline.handle(request).status
                if status == 404 { break }
                if status != 204 { Issue.record("\(status)") }
                begun.update { $0 += 1 }
              }
            }))
      }
      _ = begun.wait { $0 > round ? true : nil }
      #expect(server.send(.delete, "sys/mounts/fast").status == 204)
      for thread in threads { thread.join() }
      #expect(try server.disk.keys(prefix) == [])
    }
  }
}

struct GateTests {
  @Test func gateAcceptsCallsWhileOpen() {
    let gate = Gate()
    var entered = [gate.enter(), gate.enter()]
    #expect(entered == [true, true])
    var isEmpty = gate.close(atMost: .zero)
    #expect(!isEmpty)
    entered = [gate.enter()]
    #expect(entered == [false])
    gate.leave()
    gate.leave()
    isEmpty = gate.close(atMost: .zero)
    #expect(isEmpty)
    gate.open()
    #expect(!gate.isClosed)
    entered = [gate.enter()]
    #expect(entered == [true])
  }

  @Test func lastCallWakesTheWaitingThread() throws {
    for _ in 0..<200 {
      let gate = Gate()
      let waiting = gate.enter()
      #expect(waiting)
      let leaver = try #require(BackgroundThread { gate.leave() })
      let isEmpty = gate.close()
      #expect(isEmpty)
      leaver.join()
    }
  }
}
