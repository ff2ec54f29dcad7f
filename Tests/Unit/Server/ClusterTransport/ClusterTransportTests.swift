import Consensus
import FolderFixture
import Glibc
import HTTPClient
import HTTPServer
import Primitives
import SecretMemory
import Testing
import TimeFixture

@testable import ClusterTransport

/// A node with its listener, in a folder that is removed with it.
private final class TestNode {
  private let temporary = TemporaryFolder()
  let folder: String
  let identity: NodeIdentity
  let network: PeerNetwork
  let members = Locked<[Member]>([])
  let received = ConditionLocked<[Envelope]>([])
  let lost = ConditionLocked<[NodeID]>([])
  let failures = ConditionLocked<[String]>([])
  private(set) var server: HTTPServer?
  private(set) var member: Member

  init(_ name: String, timeout: TimeSpan = .hours(1)) throws {
    signal(SIGPIPE, SIG_IGN)
    folder = temporary.path
    identity = try NodeIdentity(folder: folder, random: .system)
    let (members, received, lost, failures) = (members, received, lost, failures)
    var events = PeerNetwork.Events(
      members: { members.withLock { $0 } }, receive: { envelopes in received.update { $0 += envelopes } })
    events.lost = { id in lost.update { $0.append(id) } }
    events.reached = { _, failure in if let failure { failures.update { $0.append(failure) } } }
    events.respond = { $0.reversed() }
    var settings = PeerNetwork.Settings()
    settings.timeout = timeout
    network = try PeerNetwork(identity, http: CurlHTTPClient(variables: [:]), settings: settings, events: events)
    let handler = PeerServer(
      network,
      PeerServer.Calls(
        sendState: { output in for part in 0..<3 { try output([UInt8](repeating: UInt8(part), count: 100_000)) } }))
    let server = try HTTPServer(
      listeners: [PeerServer.listener(host: "127.0.0.1", port: 0, identity)], handler: handler)
    try server.start()
    self.server = server
    let port = try #require(server.boundPorts[0])
    member = Member(
      id: identity.id, name: name, address: "127.0.0.1:\(port)", certificate: identity.certificate, role: .voter)
  }

  func send(_ envelope: Envelope, to member: Member) {
    network.send(envelope, to: member)
    network.flush()
  }

  func meet(_ other: TestNode) {
    members.withLock { $0.append(other.member) }
    other.members.withLock { $0.append(member) }
  }

  func connect(to other: TestNode) throws {
    meet(other)
    send(envelope(identity.id, 0), to: other.member)
    try #require(other.take(1) != nil)
  }

  func connection(to other: TestNode) -> PeerConnection? { network.peer(other.identity.id)?.connection }

  /// A connection on which this node neither reads nor writes by itself.
  func dial(_ other: TestNode) throws -> UpgradedConnection {
    let dialer = try PeerDialer(identity, timeout: .hangLimit)
    return try dialer.dial(other.member)
  }

  func take(_ count: Int) -> [Envelope]? {
    received.wait(atMost: .hangLimit) { received in
      guard received.count >= count else { return nil }
      defer { received = [] }
      return received
    }
  }

  func stop() {
    network.stop()
    server?.stop(grace: .zero)
    server = nil
  }

  deinit { stop() }
}

private func envelope(_ sender: NodeID, _ number: UInt64) -> Envelope {
  Envelope(sender: sender, message: .confirm(ConfirmationRound(term: 1, number: number)))
}

@Suite struct ClusterTransportTests {
  @Test func membersReachEachOther() throws {
    let (a, b) = (try TestNode("a"), try TestNode("b"))
    a.meet(b)
    for number in 0..<50 { a.send(envelope(a.identity.id, UInt64(number)), to: b.member) }
    #expect(b.received.wait(atMost: .hangLimit) { $0.count == 50 ? true : nil } == true)
    #expect(b.received.withLock { $0 } == (0..<50).map { envelope(a.identity.id, UInt64($0)) })
    var state: [UInt8] = []
    a.network.fetchState(from: b.member) { part in
      state += part
      return true
    }
    #expect(state.count == 300_000 && state.last == 2)
    #expect(a.network.call(b.identity.id, [1, 2]) == [2, 1])
    b.stop()
    #expect(eventually { a.connection(to: b) == nil })
    a.send(envelope(a.identity.id, 1), to: b.member)
    #expect(a.lost.wait(atMost: .hangLimit) { $0.contains(b.identity.id) ? true : nil } == true)
  }

  /// A node that is not or no longer a member gets nothing, and nobody speaks for another node.
  @Test func strangersAreRefused() throws {
    let (a, b, stranger) = (try TestNode("a"), try TestNode("b"), try TestNode("c"))
    a.meet(b)
    stranger.send(envelope(a.identity.id, 1), to: b.member)
    var state: [UInt8] = []
    stranger.network.fetchState(from: b.member) { part in
      state += part
      return true
    }
    #expect(state.isEmpty)
    a.send(envelope(stranger.identity.id, 2), to: b.member)
    a.send(envelope(a.identity.id, 3), to: b.member)
    #expect(b.received.wait(atMost: .hangLimit) { $0.isEmpty ? nil : $0 } == [envelope(a.identity.id, 3)])
    // A server with another certificate is not the member.
    var impostor = b.member
    impostor.certificate = stranger.identity.certificate
    a.network.fetchState(from: impostor) { part in
      state += part
      return true
    }
    #expect(state.isEmpty)
  }

  @Test func aServerWithAnotherCertificateGetsNoMessages() throws {
    let (a, b, other) = (try TestNode("a"), try TestNode("b"), try TestNode("c"))
    a.meet(b)
    a.meet(other)
    var moved = b.member
    moved.address = other.member.address
    a.send(envelope(a.identity.id, 1), to: moved)
    #expect(a.failures.wait(atMost: .hangLimit) { $0.first }?.hasSuffix("than the pinned one") == true)
    #expect(other.server?.statistics.requests == 0)
  }

  /// The messages exceed the sockets' buffers, and the number of records for one key.
  @Test func oneConnectionCarriesBothDirections() throws {
    let (a, b) = (try TestNode("a"), try TestNode("b"))
    try a.connect(to: b)
    let entry = LogEntry(index: 1, term: 1, kind: .batch, payload: RandomSource.system.bytes(12 << 20))
    let large = PeerMessage.append(AppendEntries(term: 1, previous: .start, commit: 0, entries: [entry]))
    for (from, to) in [(a, b), (b, a)] { from.send(Envelope(sender: from.identity.id, message: large), to: to.member) }
    let isWhole = [a, b].allSatisfy { $0.take(1)?.first?.message == large }
    #expect(isWhole)
    for round in 0..<70 as Range<UInt64> {
      let small = (0..<1000).map { envelope(a.identity.id, round * 1000 + $0) }
      for message in small { a.send(message, to: b.member) }
      try #require(b.take(small.count) == small)
    }
    #expect([a, b].map { $0.server?.statistics.acceptedConnections } == [0, 1])
  }

  @Test(arguments: [true, false]) func nodesThatDialAtOnceKeepTheSameConnection(isLowerFirst: Bool) throws {
    let nodes = [try TestNode("a"), try TestNode("b")].sorted { ($0.identity.id < $1.identity.id) == isLowerFirst }
    let (a, b) = (nodes[0], nodes[1])
    a.meet(b)
    for (from, to, socket) in [(a, b, try a.dial(b)), (b, a, try b.dial(a))] {
      from.network.peer(to.identity.id)?.adopt(socket, with: to.member, opener: from.identity.id)
    }
    let lower = min(a.identity.id, b.identity.id)
    #expect(eventually { a.connection(to: b)?.opener == lower && b.connection(to: a)?.opener == lower })
    #expect(a.network.call(b.identity.id, [1, 2]) == [2, 1])
  }

  @Test(arguments: [true, false]) func aRemovedMemberLosesItsConnection(hasDialed: Bool) throws {
    let (removed, node) = (try TestNode("a"), try TestNode("b"))
    try hasDialed ? removed.connect(to: node) : node.connect(to: removed)
    node.members.withLock { $0 = [] }
    removed.send(envelope(removed.identity.id, 1), to: node.member)
    #expect(removed.network.call(node.identity.id, [1]) == nil)
    #expect(eventually { removed.connection(to: node) == nil && node.connection(to: removed) == nil })
    removed.send(envelope(removed.identity.id, 2), to: node.member)
    #expect(removed.failures.wait(atMost: .hangLimit) { $0.first } == PeerNetwork.refusal(403))
    #expect(node.received.withLock { $0 } == [])
  }

  @Test func aHalfOpenConnectionIsReplaced() throws {
    let (a, b) = (try TestNode("a"), try TestNode("b", timeout: .seconds(2)))
    a.meet(b)
    let silent = try a.dial(b)
    #expect(eventually { b.connection(to: a) != nil })
    #expect(b.network.call(a.identity.id, [1]) == nil)
    #expect(eventually { b.connection(to: a) == nil })
    b.send(envelope(b.identity.id, 1), to: a.member)
    #expect(a.take(1) == [envelope(b.identity.id, 1)])
    var reader = FrameReader()
    #expect(eventually { silent.receive(waitingAtMost: .zero) { reader.add($0) } == nil })
    #expect(reader.takeFrames()?.contains(.keepAlive) == true)
    // Silence does not mean that the process has ended.
    #expect(b.lost.withLock { $0 } == [])
  }

  @Test func aSilentConnectionCanResumeBeforeItCloses() throws {
    let (a, b) = (try TestNode("a"), try TestNode("b", timeout: .milliseconds(1500)))
    a.meet(b)
    let socket = try a.dial(b)
    #expect(eventually { b.connection(to: a) != nil })
    #expect(eventually { b.connection(to: a) == nil })
    socket.enqueue(envelope(a.identity.id, 1).encoded, limit: .max)
    socket.flush()
    #expect(b.take(1) == [envelope(a.identity.id, 1)])
    #expect(b.connection(to: a) != nil)
    #expect(eventually { socket.receive(waitingAtMost: .zero) { _ in } == nil })
  }

  @Test func anImpossibleFrameEndsTheConnection() throws {
    let (a, b) = (try TestNode("a"), try TestNode("b"))
    a.meet(b)
    let socket = try a.dial(b)
    socket.enqueue([255, 255, 255, 255], limit: .max)
    socket.flush()
    #expect(eventually { socket.receive(waitingAtMost: .zero) { _ in } == nil })
  }

  @Test func identityStaysWithTheFolder() throws {
    let node = try TestNode("a")
    let again = try NodeIdentity(folder: node.folder, random: .system)
    #expect(
      again.id == node.identity.id && again.certificate == node.identity.certificate && again.key == node.identity.key)
    #expect(try TestNode("a").identity.id != node.identity.id)
    var information = stat()
    #expect(stat(node.identity.path, &information) == 0 && information.st_mode & 0o777 == 0o600)
  }

  @Test func proofsNeedTheRootKeyAndBothNonces() {
    let root = SecretBytes(copying: [UInt8](repeating: 7, count: 32))
    let member = Member(id: 5, name: "b", address: "b:1", certificate: "AAAA", role: .learner)
    func mac(_ key: SecretBytes = root, _ member: Member = member, _ nonces: ([UInt8], [UInt8]) = ([1], [2]))
      -> JoinMAC
    {
      JoinMAC(rootKey: key, member: member, nodeNonce: nonces.0, leaderNonce: nonces.1)
    }
    let members = ClusterConfiguration([member])
    #expect(JoinMAC.isEqual(mac().ofNode, mac().ofNode))
    var other = member
    other.certificate = "BBBB"
    for wrong in [
      mac(SecretBytes(copying: [UInt8](repeating: 8, count: 32))), mac(root, other),
      mac(root, member, ([1], [3])),
      mac(root, member, ([3], [2])), mac(root, member, ([1, 2], [])),
    ] {
      #expect(!JoinMAC.isEqual(wrong.ofNode, mac().ofNode))
      #expect(!JoinMAC.isEqual(wrong.ofLeader(members), mac().ofLeader(members)))
    }
    #expect(!JoinMAC.isEqual(mac().ofNode, mac().ofLeader(members)))
  }
}
