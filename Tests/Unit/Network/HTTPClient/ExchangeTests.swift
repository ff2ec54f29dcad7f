import FiberFixture
import HTTPClient
import HTTPClientAPI
import HTTPServer
import HTTPServerFixture
import Primitives
import Testing
import TimeFixture

func kind(_ body: () throws(HTTPClientError) -> OutboundResponse) -> HTTPClientError.Kind? {
  do throws(HTTPClientError) {
    _ = try body()
    return nil
  } catch {
    return error.kind
  }
}

func failure(_ body: () throws(HTTPClientError) -> OutboundResponse) -> HTTPClientError? {
  do throws(HTTPClientError) {
    _ = try body()
    return nil
  } catch {
    return error
  }
}

@Suite struct ExchangeTests {
  private let client = CurlHTTPClient(variables: [:])

  @Test func requestsArriveAsWritten() throws {
    let server = try SocketServer { peer in
      while let head = peer.head() {
        peer.send("HTTP/1.1 200 OK\r\nContent-Length: \(head.utf8.count)\r\nX-A: b\r\nx-empty:\r\n\r\n\(head)")
      }
    }
    let url = "http://127.0.0.1:\(server.port)/a%20b/?c=d#e"
    var request = OutboundRequest("LIST", url, headers: [("X-Key", " one"), ("X-Key", "two"), ("X-None", "")])
    var response = try client.send(request)
    #expect(
      String(decoding: response.body, as: UTF8.self)
        == "LIST /a%20b/?c=d HTTP/1.1\r\nHost: 127.0.0.1:\(server.port)\r\nAccept: */*\r\n"
        + "X-Key: one\r\nX-Key: two\r\nX-None:\r\n\r\n")
    #expect(response[header: "X-a"] == "b" && response[header: "X-Empty"] == "" && response.status == 200)
    request = OutboundRequest("POST", url)
    response = try client.send(request)
    #expect(String(decoding: response.body, as: UTF8.self).contains("\r\nContent-Length: 0\r\n"))
    #expect(!String(decoding: response.body, as: UTF8.self).contains("\r\nContent-Type"))
  }

  @Test func bodiesAndConnections() throws {
    let live = try LiveServer { HTTPResponse(status: $0.method == "PUT" ? 418 : 200, body: .bytes($0.body)) }
    let body = (0..<3_000_000).map { UInt8(truncatingIfNeeded: $0 / 7) }
    for method in ["POST", "PUT", "PATCH"] {
      let response = try client.send(OutboundRequest(method, "http://127.0.0.1:\(live.port)/", body: body))
      #expect(response.body == body && response.status == (method == "PUT" ? 418 : 200))
    }
    #expect(try client.send(OutboundRequest("HEAD", "http://127.0.0.1:\(live.port)/")).status == 200)
    #expect(live.server.statistics.acceptedConnections == 1)
  }

  /// Servers close connections that were idle for long.
  @Test func aClosedConnectionIsReplaced() throws {
    let server = try SocketServer { peer in
      if peer.head() != nil { peer.send("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n") }
    }
    for _ in 0..<5 {
      #expect(try client.send(OutboundRequest("GET", "http://127.0.0.1:\(server.port)/")).status == 200)
    }
  }

  @Test func whatIsNotValidIsNotSent() throws {
    let live = try LiveServer { _ in .text("") }
    let url = "http://127.0.0.1:\(live.port)/"
    for bad in ["", "/", "ftp://a/", "file:///etc/passwd", "http://", "http://a b/", "http://a/\n", "http://a:99999/"] {
      #expect(kind { () throws(HTTPClientError) in try client.send(OutboundRequest("GET", bad)) } == .invalidRequest)
    }
    for (name, value) in [("X", "a\r\nY: b"), ("X Y", "a"), ("", "a"), ("X:", "a"), ("Content-Length", "3")] {
      let request = OutboundRequest("GET", url, headers: [(name, value)])
      #expect(kind { () throws(HTTPClientError) in try client.send(request) } == .invalidRequest)
    }
    for method in ["", "GET /x", "get"] {
      #expect(kind { () throws(HTTPClientError) in try client.send(OutboundRequest(method, url)) } == .invalidRequest)
    }
    #expect(live.server.statistics.requests == 0)
  }

  @Test func errorsOfTheNetwork() throws {
    let nobody = failure { () throws(HTTPClientError) in try client.send(OutboundRequest("GET", "http://127.0.0.1:1/"))
    }
    #expect(nobody == HTTPClientError(.unreachable, "dial tcp 127.0.0.1:1: connect: connection refused"))
    var request = OutboundRequest("GET", "http://localhost/")
    request.unixSocket = "/no/such.sock"
    let noSocket = failure { () throws(HTTPClientError) in try client.send(request) }
    #expect(
      noSocket == HTTPClientError(.unreachable, "dial unix /no/such.sock: connect: no such file or directory"))
    // The name is one that never exists (RFC 6761).
    let noName = failure { () throws(HTTPClientError) in
      try client.send(OutboundRequest("GET", "http://user:secret@coffer.invalid/"))
    }
    #expect(noName == HTTPClientError(.unreachable, "dial tcp: lookup coffer.invalid: no such host"))
  }

  @Test(arguments: [
    ("", "EOF"), ("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf", "unexpected EOF"),
    ("SSH-2.0-OpenSSH\r\n", "malformed HTTP response"),
  ])
  func responsesThatAreNone(_ text: String, _ error: String) throws {
    let server = try SocketServer { peer in
      _ = peer.head()
      peer.send(text)
    }
    let found = failure { () throws(HTTPClientError) in
      try client.send(OutboundRequest("GET", "http://127.0.0.1:\(server.port)/"))
    }
    #expect(found == HTTPClientError(.interrupted, error))
  }

  @Test func largeResponses() throws {
    let live = try LiveServer { request in
      if request.path == "/whole" {
        return HTTPResponse(status: 200, body: .bytes([UInt8](repeating: 65, count: 1001)))
      }
      return HTTPResponse(status: 200, body: .stream { writer in while writer.isOpen { try writer.write([65, 66]) } })
    }
    var request = OutboundRequest("GET", "http://127.0.0.1:\(live.port)/whole")
    request.limits.responseBytes = 1001
    #expect(try client.send(request).body.count == 1001)
    request.limits.responseBytes = 1000
    #expect(kind { () throws(HTTPClientError) in try client.send(request) } == .tooLarge)
    request.url = "http://127.0.0.1:\(live.port)/endless"
    #expect(kind { () throws(HTTPClientError) in try client.send(request) } == .tooLarge)
  }

  /// The fiber waits for a response that another fiber of the same carrier makes possible.
  @Test func aFiberLeavesItsCarrier() throws {
    let mayAnswer = Latch()
    let live = try LiveServer { _ in
      mayAnswer.wait()
      return .text("done")
    }
    let carriers = try Carriers(1)
    defer { carriers.stop() }
    let status = ConditionLocked<Int?>(nil)
    carriers.run { [client] in
      let response = try? client.send(OutboundRequest("GET", "http://127.0.0.1:\(live.port)/"))
      status.update { $0 = response?.status ?? 0 }
    }
    carriers.run { mayAnswer.open() }
    #expect(status.wait(atMost: .hangLimit) { $0 } == 200)
  }
}
