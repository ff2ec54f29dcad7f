import HTTPClient
import HTTPClientAPI
import HTTPServer
import HTTPServerFixture
import Primitives
import Testing
import TimeFixture

@Suite struct TimeoutTests {
  private let time = Stopwatch()
  private let client: CurlHTTPClient

  init() { client = CurlHTTPClient(variables: [:], clock: time.clock) }

  /// The time begins to pass when the server has the request.
  private func failureWithSilentServer(_ limit: (inout OutboundLimits) -> Void) throws -> HTTPClientError? {
    let silent = try SocketServer { [time] peer in
      _ = peer.head()
      time.start()
      peer.waitForEnd()
    }
    defer { silent.stop() }
    var request = OutboundRequest("GET", "http://127.0.0.1:\(silent.port)/")
    request.limits.total = nil
    limit(&request.limits)
    return failure { () throws(HTTPClientError) in try client.send(request) }
  }

  @Test func aServerThatIsSilentInTheHandshake() throws {
    let silent = try SocketServer(nil)
    var request = OutboundRequest("GET", "https://127.0.0.1:\(silent.port)/")
    request.tls.authorities = Identity().certificate
    request.limits.connect = .milliseconds(50)
    time.start()
    let connecting = failure { () throws(HTTPClientError) in try client.send(request) }
    #expect(
      connecting == HTTPClientError(.timeout, "dial tcp 127.0.0.1:\(silent.port): i/o timeout", mayHaveArrived: false))
  }

  @Test func aSilentServerExceedsTheTotalTime() throws {
    let waiting = try failureWithSilentServer { $0.total = .milliseconds(50) }
    #expect(
      waiting
        == HTTPClientError(
          .timeout, "context deadline exceeded (Client.Timeout exceeded while awaiting headers)"))
  }

  @Test func aSilentServerExceedsTheIdleTime() throws {
    let idle = try failureWithSilentServer { $0.idle = .milliseconds(50) }
    #expect(idle == HTTPClientError(.timeout, "no data for 50ms"))
  }

  @Test func anObsoleteRequestEnds() throws {
    let server = try SocketServer { peer in
      _ = peer.head()
      peer.waitForEnd()
    }
    var request = OutboundRequest("GET", "http://127.0.0.1:\(server.port)/")
    request.limits.total = nil
    time.start()
    let calls = Locked(0)
    request.isObsolete = {
      calls.withLock { calls in
        calls += 1
        return calls == 2
      }
    }
    let end = failure { () throws(HTTPClientError) in try client.send(request) }
    #expect(end?.kind == .interrupted && calls.withLock { $0 } == 2)
  }

  @Test func aStreamWhosePeerStopsSending() throws {
    let server = try SocketServer { peer in
      _ = peer.head()
      peer.send("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nfirst\r\n")
      peer.waitForEnd()
    }
    var request = OutboundRequest("GET", "http://127.0.0.1:\(server.port)/")
    request.limits.total = nil
    request.limits.idle = .milliseconds(100)
    var received = ""
    let end = failure { () throws(HTTPClientError) in
      try client.stream(request) { piece in
        received += String(decoding: piece, as: UTF8.self)
        time.start()
        return true
      }
    }
    #expect(end?.kind == .timeout && received == "first")
  }

  /// 200 requests wait for a server that hangs. Others get their responses meanwhile.
  @Test func aHangingServerDelaysNobody() throws {
    let hanging = try SocketServer(nil)
    let live = try LiveServer { _ in .text("fast") }
    let waiting = ConditionLocked(0)
    let client = client
    let all = BackgroundThread {
      _ = inParallel(200) { _ in
        waiting.update { $0 += 1 }
        _ = try? client.send(OutboundRequest("GET", "http://127.0.0.1:\(hanging.port)/"))
        waiting.update { $0 -= 1 }
      }
    }
    #expect(waiting.wait(atMost: .hangLimit) { $0 == 200 ? true : nil } == true)
    for _ in 0..<50 {
      let request = OutboundRequest("GET", "http://127.0.0.1:\(live.port)/")
      #expect(try client.send(request).status == 200)
    }
    #expect(waiting.withLock { $0 } == 200)
    hanging.stop()
    all?.join()
    #expect(waiting.withLock { $0 } == 0)
  }
}
