import FolderFixture
import Glibc
import Primitives
import Testing
import TimeFixture

@testable import GRPC

@Suite struct GRPCLimitTests {
  private static let exhausted: GRPCError = .status(GRPCStatus(.resourceExhausted, "the message is too large"))

  @Test func refusesLargeMessagesAndContinues() throws {
    let server = try GRPCTestServer { $0.maxMessageBytes = 1000 }
    let client = try server.connect { $0.maxBufferedBytes = 500 }
    let large = [UInt8](repeating: 0, count: 1 << 20)
    #expect(throws: Self.exhausted) { try client.call("/echo", large, until: .hangLimit) }
    #expect(throws: Self.exhausted) { try client.call("/large", [], until: .hangLimit) }
    #expect(throws: GRPCError.tooLarge) { try client.call("/echo", Array(large[..<501]), until: .hangLimit) }
    for _ in 0..<3 { #expect(try client.call("/echo", Array(large[..<500]), until: .hangLimit).count == 500) }
  }

  @Test func countsRunningRequestsOfClosedConnections() throws {
    let server = try GRPCTestServer { $0.maxBufferedBytes = 1000 }
    let first = try server.connect()
    _ = BackgroundCall(first, "/hang", [UInt8](repeating: 0, count: 800))
    #expect(eventually { server.calls == 1 })
    first.close()
    let (second, request) = (try server.connect(), [UInt8](repeating: 0, count: 400))
    #expect(throws: Self.exhausted) { try second.call("/echo", request, until: .hangLimit) }
    server.release()
    #expect(eventually { (try? second.call("/echo", request, until: .hangLimit)) == request })
  }

  @Test func limitsHeaders() throws {
    let server = try GRPCTestServer { $0.maxHeaderBytes = 1000 }
    let client = try server.connect { $0.maxHeaderBytes = 1000 }
    let text = String(repeating: "a", count: 1000)
    #expect(throws: GRPCError.status(GRPCStatus(.internal, "the other side has sent too many headers"))) {
      try client.call("/echo", [], headers: [("large", text)], until: .hangLimit)
    }
    #expect(throws: GRPCError.connection("the other side has sent too many headers")) {
      try client.call("/fail", Array(text.utf8), until: .hangLimit)
    }
    #expect(try client.call("/echo", [1], until: .hangLimit) == [1])
  }

  @Test func limitsCallsAndSkipsThoseThatWereGivenUp() throws {
    let server = try GRPCTestServer {
      $0.maxRunningHandlers = 1
      $0.maxCalls = 2
    }
    let peer = try RawPeer(try UnixSocket.connect(to: server.path, process: nil, until: .hangLimit))
    try peer.send(RawFrames.request("/hang"))
    #expect(eventually { server.calls == 1 })
    let cancelled = RawFrames.request("/echo", on: 3) + RawFrames.frame(3, on: 3, RawFrames.number(8))
    let waiting = RawFrames.request("/echo", on: 5, data: RawFrames.message([5, 5]))
    try peer.send(cancelled + waiting + RawFrames.request("/echo", on: 7))
    // REFUSED_STREAM
    try peer.expect(RawFrames.frame(3, on: 7, RawFrames.number(7)))
    server.release()
    try peer.expect(RawFrames.message([5, 5]))
    #expect(server.calls == 2)
  }

  @Test func limitsConnections() throws {
    let server = try GRPCTestServer { $0.maxConnections = 1 }
    let first = try server.connect()
    #expect(throws: GRPCError.self) { try server.connect() }
    first.close()
    #expect(eventually { (try? server.connect()) != nil })
  }

  @Test func limitsHandshakes() throws {
    let server = try GRPCTestServer { $0.handshakeTimeout = .milliseconds(20) }
    #expect(try UnixSocket.connect(to: server.path, process: nil, until: .hangLimit).isClosedEventually())

    let folder = TemporaryFolder()
    let silent = try GRPCServer(unixPath: folder["socket"])
    let credentials = try GRPCIdentity.client.trusting(.server)
    #expect(throws: GRPCError.timeout) {
      try GRPCClient(
        unixPath: folder["socket"], credentials: credentials, peerProcess: nil,
        until: Deadline(after: .milliseconds(20)))
    }
    silent.close()
  }

  /// With the default window, the reply waits for a larger one. Otherwise, it waits for the socket.
  @Test(arguments: [false, true]) func dropsAClientThatDoesNotRead(opensWindow: Bool) throws {
    let server = try GRPCTestServer { $0.writeTimeout = .milliseconds(50) }
    let peer = try RawPeer(try UnixSocket.connect(to: server.path, process: nil, until: .hangLimit))
    let window = RawFrames.number(1 << 30)
    let updates = RawFrames.frame(4, on: 0, [0, 4] + window) + RawFrames.frame(8, on: 0, window)
    try peer.send((opensWindow ? updates : []) + RawFrames.request("/large"))
    #expect(peer.socket.isClosedEventually())
  }

  @Test func dropsAServerThatDoesNotRead() throws {
    var limits = GRPCLimits()
    limits.writeTimeout = .milliseconds(50)
    let (client, peer) = try RawPeer.pair(limits: limits)
    let window = RawFrames.number(1 << 30)
    try peer.send(RawFrames.frame(4, on: 0, [0, 4] + window) + RawFrames.frame(8, on: 0, window))
    #expect(throws: GRPCError.connection("the other side does not read")) {
      try client.call("/echo", [UInt8](repeating: 0, count: 8 << 20), until: .hangLimit)
    }
    #expect(peer.socket.isClosedEventually())
  }

  @Test func writingToAClosedSocketIsAnError() throws {
    let (client, peer) = try RawPeer.pair()
    shutdown(peer.socket.number, Int32(SHUT_RD))
    #expect(throws: GRPCError.connection("the other side has closed the connection")) {
      try client.call("/echo", [], until: .hangLimit)
    }
  }
}
