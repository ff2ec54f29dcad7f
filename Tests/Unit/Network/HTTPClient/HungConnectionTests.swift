import HTTPClient
import HTTPClientAPI
import HTTPServer
import HTTPServerFixture
import Primitives
import Testing
import TimeFixture

/// A load balancer. After `hang`, its open connections swallow all bytes, and new ones work.
private final class Relay: Sendable {
  private struct Counts {
    var accepted = 0
    var hung = 0
    var closed = 0
  }

  private let counts: ConditionLocked<Counts>
  private let server: SocketServer

  /// - Parameter time: starts when bytes are swallowed.
  init(to live: LiveServer, starting time: Stopwatch) throws {
    let counts = ConditionLocked(Counts())
    self.counts = counts
    server = try SocketServer { peer in
      let number = counts.update { counts in
        counts.accepted += 1
        return counts.accepted
      }
      peer.relay(toPort: live.port) {
        let isLost = counts.withLock { number <= $0.hung }
        if isLost { time.start() }
        return isLost
      }
      counts.update { $0.closed += 1 }
    }
  }

  var port: Int { server.port }
  var accepted: Int { counts.withLock { $0.accepted } }

  func hang() { counts.update { $0.hung = $0.accepted } }

  func waitUntilClosed(_ count: Int) -> Bool {
    counts.wait(atMost: .hangLimit) { $0.closed == count ? true : nil } == true
  }
}

@Suite struct HungConnectionTests {
  private let time = Stopwatch()
  private let identity = Identity()
  private let client: CurlHTTPClient

  init() { client = CurlHTTPClient(variables: [:], clock: time.clock) }

  private func request(_ port: Int, _ path: String = "/", scheme: String = "https") -> OutboundRequest {
    var request = OutboundRequest("GET", "\(scheme)://127.0.0.1:\(port)\(path)")
    request.tls.authorities = identity.certificate
    request.limits.connect = .hangLimit
    request.limits.total = .hangLimit
    return request
  }

  private func expectTimeout(_ request: OutboundRequest) {
    var request = request
    request.limits.total = .milliseconds(50)
    #expect(kind { () throws(HTTPClientError) in try client.send(request) } == .timeout)
  }

  /// Its streams send one byte, and end when the latch opens.
  private func streamingServer(until end: Latch) throws -> LiveServer {
    try LiveServer(tls: identity.server) { [time] request in
      if request.path == "/" { return .text(request.protocolName) }
      if request.path == "/slow" { time.start() }
      return HTTPResponse(
        status: 200,
        body: .stream { writer in
          try writer.write([1])
          end.wait()
          try writer.write([2])
        })
    }
  }

  @Test func aTimeoutDiscardsItsHTTP2Connection() throws {
    let relay = try Relay(to: try LiveServer(tls: identity.server) { .text($0.protocolName) }, starting: time)
    #expect(try client.send(request(relay.port)).body == Array("HTTP/2.0".utf8))
    relay.hang()
    expectTimeout(request(relay.port))
    try #require(relay.waitUntilClosed(1))
    for _ in 0..<3 { #expect(try client.send(request(relay.port)).status == 200) }
    #expect(relay.accepted == 2)
  }

  @Test func oneTimeoutDiscardsAllIdleConnections() throws {
    let begun = ConditionLocked(0)
    let live = try LiveServer { _ in
      begun.update { $0 += 1 }
      _ = begun.wait(atMost: .hangLimit) { $0 >= 4 ? true : nil }
      return .text("")
    }
    let relay = try Relay(to: live, starting: time)
    let request = request(relay.port, scheme: "http")
    #expect(inParallel(4) { [client] _ in try? client.send(request).status } == [200, 200, 200, 200])
    relay.hang()
    expectTimeout(request)
    #expect(try client.send(request).status == 200)
    #expect(relay.accepted == 5 && relay.waitUntilClosed(4))
  }

  @Test func aSlowRequestDisturbsNeitherItsNeighboursNorOtherServers() throws {
    let end = Latch()
    defer { end.open() }
    let relay = try Relay(to: try streamingServer(until: end), starting: time)
    let other = try LiveServer(tls: identity.server) { _ in .text("") }
    #expect(try client.send(request(other.port)).status == 200)
    var received: [UInt8] = []
    let response = try client.stream(request(relay.port, "/stream")) { piece in
      received += piece
      guard received == [1] else { return true }
      expectTimeout(request(relay.port, "/slow"))
      #expect(relay.accepted == 1)
      for port in [relay.port, relay.port, other.port] { #expect((try? client.send(request(port)))?.status == 200) }
      #expect(relay.accepted == 2 && other.server.statistics.acceptedConnections == 1)
      end.open()
      return true
    }
    #expect(response.status == 200 && received == [1, 2])
    #expect(relay.waitUntilClosed(1))
  }

  @Test func aLaterTimeoutOnTheOldConnectionSparesTheNewOne() throws {
    let end = Latch()
    defer { end.open() }
    let relay = try Relay(to: try streamingServer(until: end), starting: time)
    let isStalled = Locked(false)
    var stream = request(relay.port, "/stream")
    stream.isStalled = { isStalled.withLock { $0 } }
    let failure = kind { () throws(HTTPClientError) in
      try client.stream(stream) { _ in
        relay.hang()
        expectTimeout(request(relay.port))
        #expect((try? client.send(request(relay.port)))?.status == 200)
        isStalled.withLock { $0 = true }
        return true
      }
    }
    #expect(failure == .timeout)
    #expect(try client.send(request(relay.port)).status == 200)
    #expect(relay.accepted == 2)
  }

  /// Streams are replaced often, and would end up with a connection each.
  @Test(arguments: [true, false]) func onlyAStreamThatHasStalledDiscardsItsConnection(isStalled: Bool) throws {
    let end = Latch()
    defer { end.open() }
    let relay = try Relay(to: try streamingServer(until: end), starting: time)
    var stream = request(relay.port, "/stream")
    if isStalled { stream.isStalled = { true } } else { stream.isObsolete = { true } }
    let failure = kind { () throws(HTTPClientError) in
      try client.stream(stream) { _ in
        time.start()
        return true
      }
    }
    #expect(failure == (isStalled ? .timeout : .interrupted))
    #expect(try client.send(request(relay.port)).status == 200)
    #expect(relay.accepted == (isStalled ? 2 : 1))
  }
}
