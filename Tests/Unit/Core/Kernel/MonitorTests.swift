import Primitives
import Testing

@testable import Kernel

struct MonitorTests {
  @Test func logStreamEndsWhenTheServerStops() throws {
    let server = try TestServer()
    let sink = server.node.composition.log
    guard
      case .stream(let produce) = RequestPipeline(node: server.node).handle(server.request(.read, "sys/monitor")).body
    else {
      Issue.record("no stream")
      return
    }
    let heard = ConditionLocked<String?>(nil)
    let follower = try #require(
      BackgroundThread {
        // The stream must end normally and not with an error.
        do {
          try produce { piece in heard.update { $0 = ($0 ?? "") + String(decoding: piece, as: UTF8.self) } }
        } catch { Issue.record("\(error)") }
      })
    // The listener sends its first data when it is ready.
    _ = heard.wait { $0 }
    sink.logger("core").error("the last line")
    sink.endListeners()
    follower.join()
    #expect(heard.withLock { $0 }?.contains("the last line") == true)
    #expect(sink.listenerCount == 0)
  }
}
