import HTTPClient
import HTTPClientAPI
import HTTPServer
import HTTPServerFixture
import Primitives
import Testing
import TimeFixture

@Suite struct StreamTests {
  private let client = CurlHTTPClient(variables: [:])

  @Test func piecesArriveBeforeTheEnd() throws {
    let next = ConditionLocked(0)
    let live = try LiveServer { request in
      if request.path == "/refused" { return .text("no", status: 403) }
      return HTTPResponse(
        status: 200,
        body: .stream { writer in
          for number in 0..<3 {
            _ = next.wait(atMost: .hangLimit) { $0 >= number ? true : nil }
            try writer.write(Array("\(number)".utf8))
          }
        })
    }
    var received = ""
    let response = try client.stream(OutboundRequest("GET", "http://127.0.0.1:\(live.port)/")) { piece in
      received += String(decoding: piece, as: UTF8.self)
      next.update { $0 += 1 }
      return true
    }
    #expect(received == "012" && response.status == 200 && response.body.isEmpty)
    let refused = try client.stream(OutboundRequest("GET", "http://127.0.0.1:\(live.port)/refused")) { _ in false }
    #expect(refused.status == 403 && refused.body == Array("no".utf8))
  }

  @Test func aMarkedResponseOpensBeforeItsBody() throws {
    let mayEnd = Latch()
    let live = try LiveServer { request in
      guard request.path == "/stream" else { return .text("whole") }
      return HTTPResponse(
        status: 200, headers: [("x-stream", "yes")],
        body: .stream { writer in
          mayEnd.wait()
          try writer.write([1, 2])
        })
    }
    let whole = try client.open(OutboundRequest("GET", "http://127.0.0.1:\(live.port)/"), streamField: "x-stream")
    #expect(whole.rest == nil && whole.response.body == Array("whole".utf8))
    let body = try #require(
      try client.open(OutboundRequest("GET", "http://127.0.0.1:\(live.port)/stream"), streamField: "x-stream").rest)
    let wakes = ConditionLocked(0)
    body.start { wakes.update { $0 += 1 } }
    mayEnd.open()
    var received: [UInt8] = []
    while true {
      let seen = wakes.withLock { $0 }
      switch body.next() {
      case .bytes(let bytes): received += bytes
      case .pending: _ = wakes.wait { $0 > seen ? true : nil }
      case .end(let error):
        #expect(error == nil && received == [1, 2])
        return
      }
    }
  }

  /// The server learns that nobody listens any more.
  @Test func aCallerThatHasEnough() throws {
    let hasEnded = Latch()
    let server = try SocketServer { peer in
      _ = peer.head()
      peer.send("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nfirst\r\n")
      peer.waitForEnd()
      hasEnded.open()
    }
    let response = try client.stream(OutboundRequest("GET", "http://127.0.0.1:\(server.port)/")) { _ in false }
    #expect(response.status == 200 && response.body.isEmpty)
    hasEnded.wait()
  }

  @Test(arguments: [false, true])
  func aSlowCallerHoldsTheServerBack(_ isSecure: Bool) throws {
    let identity = Identity()
    let sent = Locked(0)
    let total = 64 << 20
    let live = try LiveServer(tls: isSecure ? identity.server : nil) { _ in
      HTTPResponse(
        status: 200,
        body: .stream { writer in
          let piece = [UInt8](repeating: 66, count: 1 << 20)
          while sent.withLock({ $0 }) < total {
            try writer.write(piece)
            sent.withLock { $0 += piece.count }
          }
        })
    }
    var request = OutboundRequest("GET", "\(isSecure ? "https" : "http")://127.0.0.1:\(live.port)/")
    request.tls.authorities = identity.certificate
    var received = 0
    _ = try client.stream(request) { piece in
      if received == 0 {
        // Time enough for a server that nobody holds back.
        var before = -1
        while sent.withLock({ $0 }) != before {
          before = sent.withLock { $0 }
          _ = ConditionLocked(0).wait(atMost: .milliseconds(100)) { _ in nil as Int? }
        }
        #expect(before < total / 2)
      }
      received += piece.count
      return true
    }
    #expect(received == total)
  }
}
