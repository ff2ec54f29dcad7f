import Consensus
import Glibc
import HTTPClient
import HTTPServer
import Primitives
import SecretMemory
import Testing

@testable import ClusterTransport

/// A node with its listener, in a folder that is removed with it.
private final class TestNode {
  let folder: String
  let identity: NodeIdentity
  let network: PeerNetwork
  let members = Locked<[Member]>([])
  let received = ConditionLocked<[Envelope]>([])
  let lost = ConditionLocked<[NodeID]>([])
  private(set) var server: HTTPServer?
  private(set) var member: Member

  init(_ name: String) throws {
    var template = Array("/tmp/cluster-node-XXXXXX".utf8CString)
    folder = String(cString: try #require(mkdtemp(&template)))
    identity = try NodeIdentity(folder: folder, random: .system)
    let lost = lost
    network = PeerNetwork(identity, http: CurlHTTPClient(variables: [:])) { id in lost.update { $0.append(id) } }
    let (members, received) = (members, received)
    let handler = PeerServer(
      PeerServer.Calls(
        members: { members.withLock { $0 } }, receive: { envelope in received.update { $0.append(envelope) } },
        sendState: { output in for part in 0..<3 { try output([UInt8](repeating: UInt8(part), count: 100_000)) } }))
    let server = try HTTPServer(
      listeners: [PeerServer.listener(host: "127.0.0.1", port: 0, identity)], handler: handler)
    try server.start()
    self.server = server
    let port = try #require(server.boundPorts[0])
    member = Member(
      id: identity.id, name: name, address: "127.0.0.1:\(port)", certificate: identity.certificate, role: .voter)
  }

  func stop() {
    server?.stop(grace: .zero)
    server = nil
  }

  deinit {
    stop()
    network.stop()
    unlink(identity.path)
    rmdir(folder)
  }
}

private func envelope(_ sender: NodeID, _ number: UInt64) -> Envelope {
  Envelope(sender: sender, message: .confirm(ConfirmationRound(term: 1, number: number)))
}

@Suite struct ClusterTransportTests {
  @Test func membersReachEachOther() throws {
    let (a, b) = (try TestNode("a"), try TestNode("b"))
    b.members.withLock { $0 = [a.member] }
    for number in 0..<50 { a.network.send(envelope(a.identity.id, UInt64(number)), to: b.member) }
    #expect(b.received.wait(atMost: .seconds(20)) { $0.count == 50 ? true : nil } == true)
    #expect(b.received.withLock { $0 } == (0..<50).map { envelope(a.identity.id, UInt64($0)) })
    var state: [UInt8] = []
    a.network.fetchState(from: b.member) { part in
      state += part
      return true
    }
    #expect(state.count == 300_000 && state.last == 2)
    b.stop()
    a.network.send(envelope(a.identity.id, 1), to: b.member)
    #expect(a.lost.wait(atMost: .seconds(20)) { $0.contains(b.identity.id) ? true : nil } == true)
  }

  /// A node that is not or no longer a member gets nothing, and nobody speaks for another node.
  @Test func strangersAreRefused() throws {
    let (a, b, stranger) = (try TestNode("a"), try TestNode("b"), try TestNode("c"))
    b.members.withLock { $0 = [a.member] }
    stranger.network.send(envelope(a.identity.id, 1), to: b.member)
    var state: [UInt8] = []
    stranger.network.fetchState(from: b.member) { part in
      state += part
      return true
    }
    #expect(state.isEmpty)
    a.network.send(envelope(stranger.identity.id, 2), to: b.member)
    a.network.send(envelope(a.identity.id, 3), to: b.member)
    #expect(b.received.wait(atMost: .seconds(20)) { $0.isEmpty ? nil : $0 } == [envelope(a.identity.id, 3)])
    // A server with another certificate is not the member.
    var impostor = b.member
    impostor.certificate = stranger.identity.certificate
    a.network.fetchState(from: impostor) { part in
      state += part
      return true
    }
    #expect(state.isEmpty)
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
    func proof(_ key: SecretBytes = root, _ member: Member = member, _ nonces: ([UInt8], [UInt8]) = ([1], [2]))
      -> JoinProof
    {
      JoinProof(rootKey: key, member: member, nodeNonce: nonces.0, leaderNonce: nonces.1)
    }
    let members = ClusterConfiguration([member])
    #expect(JoinProof.isEqual(proof().ofNode, proof().ofNode))
    var other = member
    other.certificate = "BBBB"
    for wrong in [
      proof(SecretBytes(copying: [UInt8](repeating: 8, count: 32))), proof(root, other),
      proof(root, member, ([1], [3])),
      proof(root, member, ([3], [2])), proof(root, member, ([1, 2], [])),
    ] {
      #expect(!JoinProof.isEqual(wrong.ofNode, proof().ofNode))
      #expect(!JoinProof.isEqual(wrong.ofLeader(members), proof().ofLeader(members)))
    }
    #expect(!JoinProof.isEqual(proof().ofNode, proof().ofLeader(members)))
  }
}
