import Primitives
import Testing
import TimeFixture

@testable import HTTPServer

@Suite struct HandlerTimeoutTests {
  private let release = Latch()
  private let isWaiting = Locked(false)
  private let finished = Locked(0)

  /// The handler of `/wait` returns only after `release` is open.
  private func server() throws -> ObservedServer {
    var listener = ListenerSettings(address: .tcp(host: "127.0.0.1", port: 0))
    listener.handlerTimeout = .milliseconds(100)
    return try ObservedServer(listener) { [release, isWaiting, finished] request in
      if request.path == "/wait" {
        isWaiting.withLock { $0 = true }
        release.wait()
        finished.withLock { $0 += 1 }
      }
      return respondPlainly(request)
    }
  }

  @Test func aPipelineGetsItsEarlierResponsesFirst() throws {
    let live = try server()
    let client = live.connect()
    client.send(["/a", "/wait", "/b"].map { "GET \($0) HTTP/1.1\r\nHost: h\r\n\r\n" }.joined())
    #expect(eventually { isWaiting.withLock { $0 } })
    live.time.running {
      #expect(client.response()?.status == 200)
      #expect(client.response()?.status == 503)
    }
    release.open()
    #expect(eventually { finished.withLock { $0 } == 1 })
    client.finishSending()
    #expect(client.rest() == "", "neither the late response nor one for the last request")
    #expect(eventually { live.server.statistics.openConnections == 0 })
    // The worker has kept nothing of the pipeline.
    for _ in 0..<10 { #expect(live.connect().get("/none")?.status == 204) }
  }

  @Test func anHTTP2SessionGoesOn() throws {
    let live = try server()
    let client = FrameClient(live)
    client.request(1, "/wait")
    #expect(eventually { isWaiting.withLock { $0 } })
    #expect(live.time.running { client.responses(1)[1]?.text } == "refused")
    release.open()
    #expect(eventually { finished.withLock { $0 } == 1 })
    client.request(3, "/a")
    #expect(client.responses(1).mapValues(\.text) == [3: "GET /a"])
  }
}
