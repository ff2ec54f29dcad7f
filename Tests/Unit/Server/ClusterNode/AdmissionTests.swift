import ClusterTransport
import Consensus
import EngineAPI
import FolderFixture
import Glibc
import HTTPClientAPI
import JSONText
import Primitives
import RaftStore
import SecretMemory
import ServerLogging
import Testing

@testable import ClusterNode

/// A server that is alone, in a folder of its own.
private final class Leader {
  private let temporary = TemporaryFolder()
  let folder: String
  let node: ClusterNode
  let now = Locked(Timestamp(seconds: 1_800_000_000))
  let rootKey = SecretBytes(copying: [UInt8](repeating: 7, count: 32))

  init() throws {
    folder = temporary.path
    let store = try RaftStore.open(RaftStoreSettings(folder: folder + "/data", nodeID: "leader")) { _, _ in }
    let now = now
    node = ClusterNode(
      ClusterNodeSettings(name: "leader", folder: folder + "/raft"), store: store, http: UnavailableHTTPClient(),
      clock: WallClock { now.withLock { $0 } }, log: LogSink(output: { _ in }).logger("cluster"))
  }

  deinit { node.store.close() }

  /// The second call of a node that joins.
  func respond(
    _ member: Member, key: SecretBytes? = nil, nonce: [UInt8] = [1, 2],
    changing change: (inout JSONObject) -> Void = { _ in }
  ) throws -> JSONObject {
    let challenge = try node.challenge(["node_nonce": .string(Base64.encode(nonce))], rootKey: rootKey)
    let leaderNonce = try Base64.decode(challenge["nonce"]?.stringValue ?? "")
    let mac = JoinMAC(rootKey: key ?? rootKey, member: member, nodeNonce: nonce, leaderNonce: leaderNonce)
    var request: JSONObject = [
      "node_nonce": .string(Base64.encode(nonce)), "nonce": .string(Base64.encode(leaderNonce)),
      "member": .string(Base64.encode(ClusterConfiguration([member]).encoded)),
      "proof": .string(Base64.encode(mac.ofNode)), "protocol": .int(ProtocolVersion.own),
    ]
    change(&request)
    return request
  }

  func status(_ request: JSONObject) -> Int? {
    do {
      _ = try node.admit(request, rootKey: rootKey)
      return nil
    } catch { return error.status }
  }
}

@Suite struct AdmissionTests {
  private let member = Member(id: 5, name: "second", address: "h:1", certificate: "AAAA", role: .learner)

  /// Otherwise, unauthenticated clients could get the whole storage.
  @Test func onlyNodesWithTheRootKeyAreAdmitted() throws {
    let leader = try Leader()
    let wrongKey = SecretBytes(copying: [UInt8](repeating: 8, count: 32))
    #expect(leader.status(try leader.respond(member, key: wrongKey)) == 403)
    var other = member
    other.certificate = "BBBB"
    let changed = try leader.respond(member) {
      $0["member"] = .string(Base64.encode(ClusterConfiguration([other]).encoded))
    }
    #expect(leader.status(changed) == 403)
    for name in ["node_nonce", "nonce", "member", "proof"] {
      #expect(leader.status(try leader.respond(member) { $0[name] = nil }) == 400)
      #expect(leader.status(try leader.respond(member) { $0[name] = "AAAA" }) != nil)
    }
    #expect(leader.node.store.isAlone)
  }

  @Test(arguments: [nil, 6] as [JSONValue?]) func anOlderNodeIsToldTheWayForward(version: JSONValue?) throws {
    let leader = try Leader()
    let request = try leader.respond(member) { $0["protocol"] = version }
    #expect { try leader.node.admit(request, rootKey: leader.rootKey) } throws: {
      ($0 as? EngineError)?.messages.first?.contains("upgrade all nodes to 0.6.0 first") == true
    }
    #expect(leader.node.store.isAlone)
  }

  @Test func challengesExpire() throws {
    let leader = try Leader()
    let late = try leader.respond(member)
    leader.now.withLock { $0 = $0 + .minutes(2) }
    #expect(leader.status(late) == 403)
  }
}
