import Primitives
import Testing
import TimeFixture

@testable import HTTPServer

/// A source that tests control.
private final class TestSource: HTTPMessageSource {
  private struct State {
    var steps: [HTTPMessageStep] = []
    var wakers: [@Sendable () -> Void] = []
  }
  private let state = Locked(State())
  private let ended: @Sendable () -> Void

  init(ended: @escaping @Sendable () -> Void = {}) { self.ended = ended }
  deinit { ended() }

  func start(wake: @escaping @Sendable () -> Void) { state.withLock { $0.wakers.append(wake) } }
  func next() -> HTTPMessageStep {
    state.withLock { $0.steps.isEmpty ? .nothing(atMost: .hours(1)) : $0.steps.removeFirst() }
  }
  let endOfServer = HTTPStreamEnd(code: 1001, reason: "the server stops")
  func send(_ step: HTTPMessageStep) {
    let wakers = state.withLock { state in
      state.steps.append(step)
      return state.wakers
    }
    for wake in wakers { wake() }
  }
  func send(_ text: String) { send(.messages([Array(text.utf8)])) }
}

private let handshake = """
  GET /events HTTP/1.1\r
  Host: h\r
  Upgrade: websocket\r
  Connection: keep-alive, Upgrade\r
  Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r
  Sec-WebSocket-Version: 13\r
  \r

  """

@Suite struct MessageStreamTests {
  private func server(_ source: TestSource) throws -> ObservedServer {
    try ObservedServer { _ in HTTPResponse(status: 200, body: .messages(source)) }
  }

  private func chunk(_ client: RawClient) -> String? {
    guard let count = client.line().flatMap({ Int($0, radix: 16) }), let bytes = client.take(count),
      client.line() == ""
    else { return nil }
    return String(decoding: bytes, as: UTF8.self)
  }

  @Test func sendsMessagesAsLines() throws {
    let source = TestSource()
    let live = try server(source)
    let client = live.connect()
    #expect(client.get("/events", "HEAD")?.status == 200)
    client.send("GET /events HTTP/1.1\r\nHost: h\r\n\r\n")
    let head = client.response(toHead: true)
    #expect(head?.headers["transfer-encoding"] == "chunked")
    // The empty line says that the source has started.
    #expect(chunk(client) == "\n")
    source.send("one")
    #expect(chunk(client) == "one\n")
    source.send(.messages([Array("two".utf8), Array("three".utf8)]))
    #expect(chunk(client) == "two\nthree\n")
    source.send(.end(HTTPStreamEnd(code: 1013, reason: "slow", lastLine: Array("bye".utf8))))
    #expect(chunk(client) == "bye\n")
    #expect(client.rest() == "0\r\n\r\n")
  }

  /// The stream lets other connections run in between, and loses nothing.
  @Test func manyMessagesAtOnce() throws {
    let source = TestSource()
    for number in 0..<1000 { source.send("\(number)") }
    let live = try server(source)
    let client = live.connect()
    client.send("GET / HTTP/1.0\r\n\r\n")
    #expect(client.response(toHead: true)?.status == 200)
    let expected = "\n" + (0..<1000).map { "\($0)\n" }.joined()
    #expect(client.take(expected.utf8.count) == Array(expected.utf8))
  }

  @Test func speaksWebSocket() throws {
    let source = TestSource()
    let live = try server(source)
    let client = live.connect()
    // The client may send its first frame at once.
    client.send(Array(handshake.utf8) + maskedFrame(0x89, [9]))
    let head = client.response(toHead: true)
    #expect(head?.status == 101)
    #expect(head?.headers["sec-websocket-accept"] == "s3pPLMBiTxaQ9kYGzzhZRbK+xOo=")
    #expect(client.take(3) == [0x8A, 1, 9])
    source.send("one")
    #expect(client.take(6) == [0x81, 4] + Array("one\n".utf8))
    client.send(maskedFrame(0x89, [1, 2]))
    #expect(client.take(4) == [0x8A, 2, 1, 2])
    client.send(maskedFrame(0x88, [0x03, 0xE9]))
    #expect(client.take(4) == [0x88, 2, 0x03, 0xE9])
    #expect(client.rest().isEmpty)
  }

  @Test func closesWithTheSourcesReason() throws {
    let source = TestSource()
    let live = try server(source)
    let client = live.connect()
    client.send(handshake)
    #expect(client.response(toHead: true)?.status == 101)
    source.send(.end(HTTPStreamEnd(code: 1008, reason: "no")))
    #expect(client.take(6) == [0x88, 4, 0x03, 0xF0] + Array("no".utf8))
    #expect(client.rest().isEmpty)
  }

  @Test func refusesIncompleteHandshakes() throws {
    let live = try server(TestSource())
    for (old, new) in [("Version: 13", "Version: 8"), ("Key: dGhl", "Key: "), ("Sec-WebSocket-Key", "X-Key")] {
      let client = live.connect()
      client.send(handshake.replacing(old, with: new))
      #expect(client.response()?.status == 400, "\(new)")
    }
  }

  @Test func releasesTheSourceWhenTheClientLeaves() throws {
    let releases = Locked(0)
    let live = try ObservedServer { _ in
      HTTPResponse(status: 200, body: .messages(TestSource { releases.withLock { $0 += 1 } }))
    }
    for request in [handshake, "GET / HTTP/1.1\r\nHost: h\r\n\r\n"] {
      let client = live.connect()
      client.send(request)
      #expect(client.response(toHead: true) != nil)
    }
    #expect(eventually { releases.withLock { $0 } == 2 })
    #expect(eventually { live.server.statistics.openConnections == 0 })
  }

  /// Idle streams need neither threads nor fibers, and the server stops without waiting for them.
  @Test func manyIdleStreams() throws {
    let live = try server(TestSource())
    let clients = (0..<300).map { index in
      let client = live.connect()
      client.send(index % 2 == 0 ? handshake : "GET / HTTP/1.1\r\nHost: h\r\n\r\n")
      return client
    }
    for client in clients { #expect(client.response(toHead: true) != nil) }
    #expect(eventually { live.server.statistics.busyWorkers == 0 })
    #expect(live.server.statistics.workers < 20)
    // A closed connection lingers for a while.
    live.time.start()
    let hasStopped = Locked(false)
    BackgroundThread {
      live.server.stop(grace: .hours(1))
      hasStopped.withLock { $0 = true }
    }?.detach()
    #expect(eventually { hasStopped.withLock { $0 } })
    #expect(live.server.statistics.openConnections == 0)
    // The server says goodbye.
    #expect(clients[0].take(4) == [0x88, 18, 0x03, 0xE9])
  }
}

struct MessageFeedTests {
  private static let second: UInt64 = 1_000_000_000

  private func sent(_ feed: inout MessageFeed, at seconds: UInt64, isStopping: Bool = false) -> [UInt8] {
    var out: [UInt8] = []
    feed.append(to: &out, now: seconds * Self.second, isStopping: isStopping)
    return out
  }

  @Test func sendsASignOfLifeAfterSilence() {
    let source = TestSource()
    var feed = MessageFeed(source, as: .lines, now: 0) {}
    #expect(sent(&feed, at: 1) == [])
    #expect(feed.deadline == 20 * Self.second)
    #expect(sent(&feed, at: 20) == [10])
    source.send("x")
    #expect(sent(&feed, at: 30) == [120, 10])
    #expect(sent(&feed, at: 40) == [])
    #expect(feed.deadline == 50 * Self.second)
  }

  @Test func countsUnansweredPings() {
    var feed = MessageFeed(TestSource(), as: .webSocket, now: 0) {}
    for time: UInt64 in [20, 40] { #expect(sent(&feed, at: time) == [0x89, 0]) }
    #expect(feed.outstandingPings == 2)
    feed.heard()
    #expect(feed.outstandingPings == 0)
  }

  @Test func asksTheSourceInTime() {
    let source = TestSource()
    source.send(.nothing(atMost: .seconds(3)))
    var feed = MessageFeed(source, as: .lines, now: 0) {}
    _ = sent(&feed, at: 1)
    #expect(feed.deadline == 4 * Self.second)
    #expect(sent(&feed, at: 2, isStopping: true) == [])
    #expect(feed.isFinished)
  }
}
