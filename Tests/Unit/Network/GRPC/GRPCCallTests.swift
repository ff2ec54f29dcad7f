import FolderFixture
import Glibc
import Primitives
import SecretMemory
import Testing
import TimeFixture

@testable import GRPC

@Suite struct GRPCCallTests {
  @Test func echoesMessagesOfAllSizes() throws {
    let server = try GRPCTestServer()
    let client = try GRPCClient(
      unixPath: server.path, credentials: try GRPCIdentity.client.trusting(.server), peerProcess: nil, until: .hangLimit
    )
    for count in [0, 1, 16_379, 16_380, 200_000] {
      let request = RandomSource.system.bytes(count)
      #expect(try client.call("/echo", request, headers: [("multiplex_id", "1")], until: .never) == request)
    }
    let largest = [UInt8](repeating: 1, count: GRPCLimits().maxMessageBytes)
    #expect(try client.call("/echo", largest, until: .hangLimit).count == largest.count)
    #expect(throws: GRPCError.tooLarge) { try client.call("/echo", largest + [1], until: .hangLimit) }
  }

  @Test func passesStatusesOn() throws {
    let server = try GRPCTestServer()
    let text = " 100% \"größer\"\n"
    #expect(throws: GRPCError.status(GRPCStatus(.notFound, text))) {
      try server.connect().call("/fail", Array(text.utf8), until: .hangLimit)
    }
  }

  @Test func servesManyThreadsBesideACallThatHangs() throws {
    let server = try GRPCTestServer()
    let client = try server.connect()
    let hanging = BackgroundCall(client, "/hang", [9])
    #expect(eventually { server.calls == 1 })
    let correct = Locked(0)
    let threads = (UInt8(0)..<16).map { number in
      BackgroundThread {
        for round in 0..<40 {
          let request = [UInt8](repeating: number, count: round * round * 50)
          if (try? client.call("/echo", request, until: .hangLimit)) == request { correct.withLock { $0 += 1 } }
        }
      }
    }
    for thread in threads { thread?.join() }
    #expect(correct.withLock { $0 } == 16 * 40)
    server.release()
    #expect(hanging.result == .success([9]))
  }

  @Test func resetsACallAtItsDeadline() throws {
    let (client, peer) = try RawPeer.pair()
    #expect(throws: GRPCError.timeout) { try client.call("/echo", [], until: Deadline(after: .zero)) }
    // On a busy machine, a deadline can pass before its call starts.
    for _ in 0..<5 {
      #expect(throws: GRPCError.timeout) { try client.call("/echo", [], until: Deadline(after: .milliseconds(20))) }
    }
    try peer.expect(RawFrames.frame(3, on: 1, RawFrames.number(8)))
    #expect(client.isOpen)
  }

  @Test func writesTimeoutsWithEightDigits() {
    #expect(GRPCClient.timeoutText(.seconds(90)) == "90001m")
    #expect(GRPCClient.timeoutText(.seconds(100_000)) == "100001S")
    #expect(GRPCClient.timeoutText(TimeSpan(nanoseconds: .max)) == "99999999S")
  }

  @Test func streamsInBothDirections() throws {
    let (client, peer) = try RawPeer.pair()
    let received = Locked<[[UInt8]]>([])
    let stream = try client.openStream("/stream") { message in received.withLock { $0.append(message) } }
    try stream.send([1, 2])
    try peer.expect(RawFrames.frame(0, on: 1, RawFrames.message([1, 2])))
    stream.finish()
    try peer.expect(RawFrames.frame(0, flags: 1, on: 1, []))
    #expect(throws: GRPCError.self) { try stream.send([3]) }
    try peer.send(RawFrames.response(data: RawFrames.message([4]) + RawFrames.message([])))
    #expect(eventually { received.withLock { $0 } == [[4], []] })
  }

  @Test func finishesRunningCallsAfterGoaway() throws {
    let (client, peer) = try RawPeer.pair()
    let call = BackgroundCall(client, "/echo", [5])
    try peer.expect(RawFrames.message([5]))
    try peer.send(RawFrames.frame(6, on: 0, Array(1...8)))
    try peer.expect(RawFrames.frame(6, flags: 1, on: 0, Array(1...8)))
    try peer.send(RawFrames.frame(7, on: 0, RawFrames.number(1) + RawFrames.number(0)))
    #expect(eventually { !client.isOpen })
    #expect(throws: GRPCError.self) { try client.call("/echo", [], until: .hangLimit) }
    try peer.send(RawFrames.response(data: RawFrames.message([6])))
    #expect(call.result == .success([6]))
    #expect(peer.socket.isClosedEventually())
  }

  // MARK: Who is on the other side

  @Test func refusesOtherCertificatesInBothDirections() throws {
    let server = try GRPCTestServer()
    for credentials in [try GRPCIdentity.client.trusting(.other), try GRPCIdentity.other.trusting(.server)] {
      #expect {
        try GRPCClient(unixPath: server.path, credentials: credentials, peerProcess: nil, until: .hangLimit)
      } throws: { "\($0)".hasPrefix("TLS: ") }
    }
    #expect(try server.connect().isOpen)
  }

  @Test func refusesCredentialsWithoutKey() {
    let certificate = GRPCIdentity.client.pem.withBytes { Array($0.suffix(300)) }
    for pem in [[], certificate] {
      #expect(throws: GRPCError.self) {
        try GRPCCredentials(certificateAndKey: SecretBytes(copying: pem), peerCertificate: [])
      }
    }
  }

  @Test func sendsNothingToAnotherProcess() throws {
    let folder = TemporaryFolder()
    let listener = try UnixSocket.listen(at: folder["socket"])
    let credentials = try GRPCIdentity.client.trusting(.server)
    #expect(throws: GRPCError.connection("the socket belongs to another process")) {
      try GRPCClient(unixPath: folder["socket"], credentials: credentials, peerProcess: getpid() + 1, until: .hangLimit)
    }
    let socket = try UnixSocket.accept(from: listener)
    #expect(socket.isClosedEventually())
    var byte: UInt8 = 0
    #expect(recv(socket.number, &byte, 1, 0) == 0)
  }

  // MARK: Closing

  @Test(arguments: [true, false]) func closingEitherSideFailsRunningCalls(closesClient: Bool) throws {
    let server = try GRPCTestServer()
    let client = try server.connect()
    let call = BackgroundCall(client, "/hang")
    #expect(eventually { server.calls == 1 })
    for _ in 0..<2 { if closesClient { client.close() } else { server.server.close() } }
    let reason = closesClient ? "the connection is closed" : "the other side has closed the connection"
    #expect(call.result == .failure(.connection(reason)))
    #expect(!client.isOpen)
    #expect(throws: GRPCError.self) { try client.call("/echo", [], until: .hangLimit) }
  }

  @Test func aClientEndsWithItsLastReference() throws {
    var pair: (client: GRPCClient, peer: RawPeer)? = try RawPeer.pair()
    let peer = try #require(pair?.peer)
    weak var connection = pair?.client.connection
    pair = nil
    #expect(peer.socket.isClosedEventually())
    // The thread owns the connection, and that owns the descriptors.
    #expect(eventually { connection == nil })
    connection = nil
  }

  @Test func aServerEndsWithItsLastReference() throws {
    let folder = TemporaryFolder()
    var server: GRPCServer? = try GRPCServer(unixPath: folder["socket"])
    #expect(folder.mode("socket") == 0o600)
    #expect(throws: GRPCError.self) { try GRPCServer(unixPath: folder["socket"]) }
    weak var ownedByThreads: Locked<Int>?
    do {
      let value = Locked(0)
      ownedByThreads = value
      try server?.serve(credentials: try GRPCIdentity.server.trusting(.client)) { _, _ in
        value.withLock { [UInt8($0)] }
      }
    }
    let client = try GRPCClient(
      unixPath: folder["socket"], credentials: try GRPCIdentity.client.trusting(.server), peerProcess: getpid(),
      until: .hangLimit)
    #expect(try client.call("/any", [], until: .hangLimit) == [0])
    server = nil
    #expect(folder.mode("socket") == 0)
    #expect(eventually { !client.isOpen && ownedByThreads == nil })
  }
}
