internal import ClusterTransport
internal import Consensus
package import EngineAPI
internal import HTTPClientAPI
internal import JSONText
package import Kernel
internal import Primitives
package import SecretMemory
internal import StorageAPI

/// How far a new node has come.
struct JoiningState: Sendable {
  var target: JoinTarget?
  /// The seal configuration of the cluster. With the root key that it wraps, the node can compute the MAC that shows it
  /// belongs there.
  var sealConfiguration: [UInt8]?
  /// The members that the leader has named.
  var introduced: [Consensus.Member] = []
  /// What has been logged already.
  var failures: StringSet = []
}

/// A new node joins with two calls to the API of any node of the cluster. The first returns the seal configuration and
/// a nonce. When people or a seal have opened the root key, the second sends a MAC made with it (`JoinMAC`), and
/// returns the members. Then the node gets the data over the cluster address.
extension ClusterNode {
  private static let retryInterval = TimeSpan.milliseconds(500)
  private static let dataTimeout = TimeSpan.seconds(60)
  private static let removal = EngineError(
    status: 500,
    messages: [
      "node has been removed from the HA cluster. All vault data for this node must be cleaned up before it can be "
        + "added back"
    ])

  package var sealConfigurationOfJoinedCluster: [UInt8]? { joining.withLock { $0.sealConfiguration } }

  package func join(_ target: JoinTarget) throws(EngineError) {
    if isRemoved { throw Self.removal }
    try requireClustering()
    let (_, reply) = try challenge(target)
    guard let configuration = (reply["seal_configuration"]?.stringValue).flatMap({ try? Base64.decode($0) }) else {
      throw .challengeFailed
    }
    // This node was initialised meanwhile, and its own cluster has responded.
    if node?.isSealed == false { return }
    joining.withLock { joining in
      joining.target = target
      joining.sealConfiguration = configuration
    }
    log.info("joining the cluster of another node", [("address", target.address)])
    // With an automatic seal, nobody has to come.
    BackgroundThread { [weak self] in while let self, self.mustUnseal() { if wait(Self.retryInterval) { return } } }?
      .detach()
  }

  /// - Returns: true to try again.
  private func mustUnseal() -> Bool {
    do {
      try node?.unsealer.unsealAutomatically()
      return false
    } catch {
      let text = "\(error)"
      let isNew = joining.withLock { $0.failures.insert(text).inserted }
      if isNew { log.warn("cannot unseal yet; will retry", [("error", text)]) }
      return true
    }
  }

  package func joinLater(_ target: JoinTarget) { joinLater([target]) }

  /// Tries these nodes in turn, until one responds or this node has data.
  package func joinLater(_ targets: [JoinTarget]) {
    guard !targets.isEmpty else { return }
    configuredPeers.withLock { $0 = targets }
    BackgroundThread { [weak self] in
      while let self, (try? node?.isInitialized) != true || node?.migration.isPending == true, !isRemoved {
        if targets.contains(where: { (try? self.join($0)) != nil }) { return }
        if wait(Self.retryInterval) { return }
      }
    }?.detach()
  }

  package func initializedPeer() -> String? {
    for target in configuredPeers.withLock({ $0 }) {
      var request = Self.request("GET", target, "sys/seal-status")
      request.limits.connect = .seconds(2)
      request.limits.total = .seconds(4)
      guard let response = try? http.send(request), let status = try? JSONParser.parse(response.body) else { continue }
      // The target can be this node under another name, which is about to convert its data.
      if status["initialized"]?.boolValue == true && status["awaits_takeover"]?.boolValue != true {
        return target.address
      }
    }
    return nil
  }

  package func enter(rootKey: SecretBytes) throws(EngineError) {
    guard let target = joining.withLock({ $0.sealConfiguration == nil ? nil : $0.target }) else {
      return try takePart()
    }
    if isRemoved { throw Self.removal }
    let links: Links
    do { links = try connectAsNewNode() } catch {
      throw EngineError(status: 500, messages: ["cannot listen for the other nodes: \(error)"])
    }
    let (nonce, challenge) = try challenge(target)
    guard let leaderNonce = (challenge["nonce"]?.stringValue).flatMap({ try? Base64.decode($0) }) else {
      throw .challengeFailed
    }
    let member = asMember(links.identity, .learner)
    let mac = JoinMAC(rootKey: rootKey, member: member, nodeNonce: nonce, leaderNonce: leaderNonce)
    let reply = try call(
      target, "answer",
      [
        "node_nonce": .string(Base64.encode(nonce)), "nonce": .string(Base64.encode(leaderNonce)),
        "member": .string(Base64.encode(ClusterConfiguration([member]).encoded)),
        "proof": .string(Base64.encode(mac.ofNode)), "protocol": .int(ProtocolVersion.own),
        "reads": .int(ProtocolVersion.oldest),
      ])
    guard let encoded = (reply["members"]?.stringValue).flatMap({ try? Base64.decode($0) }),
      let members = ClusterConfiguration(encoded: encoded),
      let leaderMAC = (reply["proof"]?.stringValue).flatMap({ try? Base64.decode($0) }),
      JoinMAC.isEqual(leaderMAC, mac.ofLeader(members))
    else { throw EngineError(status: 500, messages: ["the other node does not know the root key of its cluster"]) }
    joining.withLock { $0.introduced = members.members }
    do throws(StoreError) {
      if store.clusterStatus == nil {
        try store.enterCluster(
          as: links.identity.id, introduced: members.members, network: links.network, settings: settings.replica,
          mayLead: false)
      }
    } catch { throw EngineError(status: 500, messages: ["cannot take part in the cluster: \(error)"]) }
    try waitForData()
    joining.withLock { $0 = JoiningState() }
    log.info("joined the cluster", [("members", members.members.map(\.name).joined(separator: ", "))])
  }

  /// A node that has lost its data but kept its identity would still count as the voter that it was.
  private func connectAsNewNode() throws -> Links {
    try membership.withLock { (_) throws(StoreError) in
      if connected == nil, store.appliedIndex == 0 { try writeLocalFile("node.pem", nil) }
    }
    return try connect()
  }

  private func waitForData() throws(EngineError) {
    let end = Deadline(after: Self.dataTimeout)
    while (try? store.clusterMembers) == nil {
      guard !end.hasPassed else {
        throw Self.refused("the node has joined, but still waits for the data of its cluster: unseal it again later")
      }
      if isRemoved { throw Self.removal }
      if wait(.milliseconds(20)) { throw Self.refused("the node stops") }
    }
  }

  /// A node that waits for its data reports, too. So it learns if it is removed, and does not ask to join again.
  func withIntroducedMembers(_ status: ClusterStatus) -> ClusterStatus {
    guard status.configuration.members.isEmpty else { return status }
    var status = status
    status.configuration = ClusterConfiguration(joining.withLock { $0.introduced })
    return status
  }

  // MARK: Calls to the cluster's API

  private func challenge(_ target: JoinTarget) throws(EngineError) -> (nonce: [UInt8], JSONValue) {
    let nonce = random.bytes(JoinMAC.nonceSize)
    do throws(EngineError) {
      return (nonce, try call(target, "challenge", ["node_nonce": .string(Base64.encode(nonce))]))
    } catch {
      let text = "\(target.address): \(error.messages.joined(separator: "; "))"
      let isNew = joining.withLock { $0.failures.insert(text).inserted }
      if isNew && !target.isGuess { log.warn("cannot join this cluster yet", [("error", text)]) }
      throw .challengeFailed
    }
  }

  static func request(_ method: String, _ target: JoinTarget, _ path: String) -> OutboundRequest {
    var request = OutboundRequest(method, "\(target.address)/v1/\(path)")
    request.tls.skipsVerification = target.isGuess
    request.tls.serverName = target.serverName
    request.tls.authorities = target.authorities
    request.tls.certificate = target.certificate
    request.tls.key = target.key
    return request
  }

  private func call(_ target: JoinTarget, _ name: String, _ body: JSONObject) throws(EngineError) -> JSONValue {
    var request = Self.request("PUT", target, "sys/storage/raft/bootstrap/\(name)")
    request.headers = [("Content-Type", "application/json")]
    request.body = JSONText(body).bytes
    request.limits.connect = .seconds(5)
    request.limits.total = .seconds(20)
    let response: OutboundResponse
    do throws(HTTPClientError) { response = try http.send(request) } catch {
      throw EngineError(status: 500, messages: ["\(error)"])
    }
    let reply = try? JSONParser.parse(response.body)
    guard response.status == 200, let data = reply?["data"] else {
      let messages = (reply?["errors"]?.arrayValue ?? []).compactMap(\.stringValue)
      throw EngineError(status: 500, messages: messages.isEmpty ? ["status \(response.status)"] : messages)
    }
    return data
  }
}
