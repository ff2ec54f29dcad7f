internal import ClusterTransport
internal import Consensus
internal import HTTPClientAPI
internal import HTTPServer
internal import Kernel
internal import Primitives
internal import RaftStore
internal import ServerProblems

/// The hashes of the states of a cluster's nodes after the same entry. Nodes that are not healthy give none.
struct StateHashes {
  static let path = "/state-hash"

  var hashes: [NodeID: String] = [:]

  /// The hash that a majority of all voters has, without the node `asker`. They can remove that node, and one of them
  /// has each committed entry.
  func agreed(in members: ClusterConfiguration, without asker: NodeID) -> String? {
    let others = members.voters.filter { $0 != asker }.compactMap { hashes[$0] }
    return others.first { hash in others.count { $0 == hash } > members.voters.count / 2 }
  }

  /// Whether a majority could have another hash than `own`, together with the voters that gave none.
  func couldOutvote(_ own: String, in members: ClusterConfiguration) -> Bool {
    let given = members.voters.compactMap { hashes[$0] }
    let silent = members.voters.count - given.count
    let rivals = given.filter { $0 != own }.map { hash in given.count { $0 == hash } }
    return (rivals.max() ?? 0) + silent > members.voters.count / 2
  }
}

extension StateHashes {
  /// Asks the voters for their last entries, and then for their hashes after the newest of these.
  /// - Parameter store: that of the asking node, if it takes part.
  init(of members: ClusterConfiguration, as identity: NodeIdentity, store: RaftStore?, http: any HTTPClient) {
    @Sendable func ask(_ member: Member, at index: UInt64?) -> String? {
      if member.id == identity.id { return store.flatMap { Self.respond($0, to: member.id, at: index) } }
      var request = PeerNetwork.request("POST", Self.path, to: member, identity)
      request.body = Array((index.map(String.init) ?? "").utf8)
      request.limits.connect = .seconds(1)
      request.limits.total = index == nil ? .seconds(2) : .minutes(10)
      request.limits.idle = .minutes(10)
      guard let response = try? http.send(request), response.status == 200 else { return nil }
      return String(decoding: response.body, as: UTF8.self)
    }
    func askAll(_ members: [Member], at index: UInt64?) -> [NodeID: String] {
      let responses = Locked<[NodeID: String]>([:])
      let threads = members.compactMap { member in
        BackgroundThread {
          if let response = ask(member, at: index) { responses.withLock { $0[member.id] = response } }
        }
      }
      for thread in threads { thread.join() }
      return responses.withLock { $0 }
    }
    let indexes = askAll(members.members.filter { $0.role == .voter }, at: nil).compactMapValues { UInt64($0) }
    self.init(hashes: askAll(members.members.filter { indexes[$0.id] != nil }, at: indexes.values.max()))
  }

  /// The last entry, or the hash after the entry `index`.
  static func respond(_ store: RaftStore, to asker: NodeID, at index: UInt64?) -> String? {
    guard let index else { return try? String(store.beginComparison(for: asker)) }
    return try? store.stateHash(for: asker, at: index)
  }
}

extension ClusterNode {
  func respondToStateHash(_ body: [UInt8], from member: Consensus.Member) -> HTTPResponse {
    let index = UInt64(String(decoding: body.prefix(21), as: UTF8.self))
    guard body.isEmpty || index != nil else { return HTTPResponse(status: 400) }
    // A wrong clock does not make the data less reliable.
    guard store.clusterStatus?.leader != nil,
      !problems.contains(where: { $0.kind.makesUnhealthy && $0.kind != .clock }),
      let response = Blocking.run({ StateHashes.respond(store, to: member.id, at: index) })
    else { return HTTPResponse(status: 503) }
    return HTTPResponse(status: 200, body: .bytes(Array(response.utf8)))
  }
}
