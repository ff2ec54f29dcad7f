import EngineAPI
import FiberFixture
import Primitives
import Testing
import TimeFixture

@testable import Kernel

@Suite struct OutboundLimitTests {
  /// Waits for another system, which responds when the test lets it.
  private struct Caller: Engine {
    static let names: NameForm = .exact

    static let type = EngineType(name: "caller", mountClass: .secret, version: "v1") { context in
      MountedEngine(Caller(context: context))
    }
    static let asked = ConditionLocked(0)
    static let response = Latch()
    static let routes: [Route<Caller>] = [
      Route(
        "ask", outbound: [.read], summary: "Waits for another system",
        [
          .read: { _, _ in
            asked.update { $0 += 1 }
            response.wait()
            return .data(["answer": 1])
          },
          .update: { _, _ in .none },
        ])
    ]
    let context: MountContext
  }

  @Test func requestsToAHangingSystemDoNotBlockOthers() throws {
    let server = try TestServer()
    try server.restart(engines: TestServer.engines + [Caller.type])
    server.enable("caller", "caller")
    server.enable("secret", "kv")
    let pipeline = RequestPipeline(node: server.node)
    func response(_ operation: EngineAPI.Operation, _ path: String, _ body: String = "") -> @Sendable () -> WireResponse
    {
      let request = server.request(operation, path, body)
      return { pipeline.handle(request) }
    }
    // Four fibers wait, which is more than the limit for other blocking calls.
    let carriers = try Carriers(1, limit: 1, outbound: 4)
    let statuses = ConditionLocked<[Int]>([])
    for _ in 0..<4 {
      let ask = response(.read, "caller/ask")
      carriers.run {
        let status = ask().status
        statuses.update { $0.append(status) }
      }
    }
    #expect(Caller.asked.wait(atMost: .hangLimit) { $0 == 4 ? true : nil } == true)

    let refused = try #require(carriers.value(response(.read, "caller/ask")))
    #expect(refused.status == 503)
    #expect(refused.headers.contains { $0.name == "Retry-After" && $0.value == "1" })
    #expect(TestServer.response(refused).errors == ["too many requests are waiting for other systems; try again"])
    #expect(carriers.value(response(.update, "caller/ask"))?.status == 204)
    #expect(carriers.value(response(.update, "secret/a", #"{"b":"c"}"#))?.status == 204)
    #expect(carriers.value(response(.read, "secret/a"))?.status == 200)

    Caller.response.open()
    #expect(statuses.wait(atMost: .hangLimit) { $0.count == 4 ? $0 : nil } == [200, 200, 200, 200])
    #expect(carriers.value(response(.read, "caller/ask"))?.status == 200)
    carriers.stop()
  }
}
