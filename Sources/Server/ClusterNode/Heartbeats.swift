internal import ClusterTransport
internal import Consensus
internal import HTTPClientAPI
internal import HTTPServer
internal import JSONText
package import Kernel
internal import Primitives
internal import ServerProblems

/// What the nodes tell each other twice a second: who they are, and where clients find them.
struct Heartbeats: Sendable {
  /// On the leader: the reports of the other members.
  let reports = Locked<[NodeID: ClusterView.Report]>([:])
  /// On the leader: the last new address of each member at which it has not responded.
  let failingAddresses: Locked<[NodeID: String]> = Locked([:])
  /// On a standby: the leader's responses.
  let contact = Locked<(leader: NodeID, received: UInt64, contact: ClusterView.Contact)?>(nil)
  let peers = Locked(PeerContacts())
  /// See `ClusterView.awaitsFirstLeader`.
  let hasHadLeader: Locked<Bool> = Locked(false)

  static let interval = TimeSpan.milliseconds(500)
  /// The interval while a new leader is not ready yet. Clients wait for its first response.
  static let shortInterval: TimeSpan = .milliseconds(20)
  static let responseTimeout: TimeSpan = .seconds(2)
  /// After this time without a response, the connection to the leader counts as broken.
  static let timeout = TimeSpan.seconds(5)
  static let longestSkew = TimeSpan.seconds(1)
  static let settlingTime = TimeSpan.seconds(2)
}

extension ClusterNode {
  private var ownReport: ClusterView.Report {
    let status = store.status
    var report = ClusterView.Report()
    report.hostname = settings.hostname
    report.version = settings.version
    report.apiAddress = settings.apiAddress
    report.clusterAddress = settings.clusterAddress
    report.protocolVersion = ProtocolVersion.own
    report.duration = heartbeats.contact.withLock { $0?.contact.duration } ?? .zero
    report.isSealed = node?.isSealed ?? true
    report.term = store.clusterStatus?.term ?? status.term
    report.lastIndex = status.appliedIndex
    // The leader judges the role of a node by itself.
    report.problems = (node?.problems ?? problems).filter { $0.kind != .sealed && $0.kind != .noLeader }
    return report
  }

  private var heartbeat: [UInt8] {
    var report = ownReport.json(at: clock.now())
    if let status = store.clusterStatus, status.isLeading {
      // Standbys do not hear each other, and need all clocks to judge their own.
      let peers = heartbeats.peers.withLock { $0 }
      let now = WallClock.monotonicNanoseconds()
      let clocks = status.configuration.members.compactMap { member in
        peers.clock(of: member.id, uptime: now).map { (String(member.id), JSONValue.int($0.nanoseconds)) }
      }
      report["agreed_protocol"] = .int(ProtocolVersion.oldest)
      report["reported_protocol"] = .int(ProtocolVersion.oldest)
      report["clocks"] = .object(JSONObject(clocks))
      report["shared_problems"] = .strings(node?.sharedProblems.map(\.kind.rawValue) ?? [])
    }
    return JSONText(report).bytes
  }

  private func noteClocks(in heartbeat: JSONValue, of sender: NodeID) {
    let now = WallClock.monotonicNanoseconds()
    heartbeats.peers.withLock { peers in
      for clock in heartbeat["clocks"]?.objectValue?.members ?? [] {
        guard let node = NodeID(clock.name), let time = clock.value.int64Value else { continue }
        peers.note(Timestamp(nanoseconds: time), of: node, uptime: now)
      }
      if let time = heartbeat["time"]?.int64Value { peers.note(Timestamp(nanoseconds: time), of: sender, uptime: now) }
    }
  }

  /// Reports to the leader. Without one, asks all members, because a removed node hears from nobody.
  /// - Returns: the time until the next report.
  func report(_ status: ClusterStatus, _ links: Links) -> TimeSpan {
    let others = status.configuration.members.filter { $0.id != links.identity.id }
    let leader = others.first { $0.id == status.leader }
    for member in leader.map({ [$0] }) ?? others {
      var request = PeerNetwork.request("POST", "/heartbeat", to: member, links.identity)
      request.body = heartbeat
      request.limits.connect = .seconds(1)
      request.limits.total = Heartbeats.responseTimeout
      // A slow name server must not keep this node from reporting to a new leader.
      request.isObsolete = { [store] in store.clusterStatus?.leader != status.leader }
      let sent = WallClock.monotonicNanoseconds()
      let response: OutboundResponse
      do throws(HTTPClientError) { response = try http.send(request) } catch {
        if store.clusterStatus?.leader != status.leader { return .zero }
        reached(member, failure: error.description)
        // Nothing listens there any more, so nobody has to wait for the leader's silence.
        if error.kind == .unreachable { store.lost(member.id) }
        continue
      }
      let reply = response.status == 200 ? try? JSONParser.parse(response.body) : nil
      let refusal = reply.flatMap { ProtocolVersion.refusal(of: ClusterView.Report($0).protocolVersion) }
      reached(member, failure: refusal ?? PeerNetwork.refusal(response.status))
      if response.status == 410 {
        leave()
        break
      }
      if response.status == 421, leader != nil { return Heartbeats.shortInterval }
      guard let reply, refusal == nil else { continue }
      noteClocks(in: reply, of: member.id)
      let now = WallClock.monotonicNanoseconds()
      var contact = ClusterView.Contact()
      contact.apiAddress = reply["api_address"]?.stringValue ?? ""
      contact.clusterAddress = reply["cluster_address"]?.stringValue ?? ""
      contact.sharedProblems = (reply["shared_problems"]?.arrayValue ?? []).compactMap {
        $0.stringValue.flatMap(ProblemKind.init)
      }
      contact.duration = TimeSpan(nanoseconds: Int64(clamping: now - sent))
      let halfway = clock.now() - TimeSpan(nanoseconds: contact.duration.nanoseconds / 2)
      contact.clockSkew = Timestamp(nanoseconds: reply["time"]?.int64Value ?? halfway.nanoseconds) - halfway
      heartbeats.contact.withLock { $0 = (member.id, now, contact) }
      if leader != nil, hasPresentAddress(in: status) { heartbeats.hasHadLeader.withLock { $0 = true } }
    }
    return Heartbeats.interval
  }

  /// The leader stores a node's new address only after it has reached the node there.
  private func hasPresentAddress(in status: ClusterStatus) -> Bool {
    let address = Self.peerAddress(settings.clusterAddress)
    return address.isEmpty || status.configuration.members.contains { $0.id == status.id && $0.address == address }
  }

  /// Whether another node leads that has responded to no recent report.
  var lacksLeaderContact: Bool {
    guard let status = store.clusterStatus, let leader = status.leader, leader != status.id
    else { return false }
    return !contact(with: leader).isHealthy
  }

  private func contact(with leader: NodeID) -> ClusterView.Contact {
    guard let known = heartbeats.contact.withLock({ $0 }), known.leader == leader else { return ClusterView.Contact() }
    var contact = known.contact
    contact.age = WallClock.elapsed(since: known.received)
    contact.isHealthy = contact.age < Heartbeats.timeout
    return contact
  }

  func respondToHeartbeat(_ body: [UInt8], from member: Consensus.Member) -> HTTPResponse {
    guard store.clusterStatus?.isLeading == true else { return HTTPResponse(status: 421) }
    guard let report = try? JSONParser.parse(body) else { return HTTPResponse(status: 400) }
    heartbeats.hasHadLeader.withLock { $0 = true }
    noteClocks(in: report, of: member.id)
    let now = clock.now()
    var next = ClusterView.Report(report)
    next.refusal = ProtocolVersion.refusal(of: next.protocolVersion)
    heartbeats.reports.withLock { reports in
      next.received = now
      next.clockSkew = Timestamp(nanoseconds: report["time"]?.int64Value ?? now.nanoseconds) - now
      let last = reports[member.id]
      let isContinued = last?.received.map { now - $0 < Heartbeats.timeout } == true && last?.isSealed == next.isSealed
      next.since = isContinued ? last?.since ?? now : now
      reports[member.id] = next
      if let refusal = next.refusal, last?.protocolVersion != next.protocolVersion {
        log.error("a node is refused", [("node", member.name), ("cause", refusal)])
      }
      // A leader with another time ends tokens and leases too early or too late.
      let isWrong = next.clockSkew.nanoseconds.magnitude > Heartbeats.longestSkew.nanoseconds
      // Reports that have waited while this node was paused show an old time, so the first ones do not count.
      let settled = next.since + Heartbeats.settlingTime
      if isWrong, now >= settled, last?.received.map({ $0 < settled }) == true {
        log.error(
          "the clocks of two nodes differ: set both by NTP",
          [("node", member.name), ("difference", next.clockSkew.goDescription)])
      }
    }
    return next.refusal == nil ? HTTPResponse(status: 200, body: .bytes(heartbeat)) : HTTPResponse(status: 426)
  }

  package var status: ClusterView {
    var view = ClusterView()
    let own = ownReport
    guard let status = store.clusterStatus else {
      var member = ClusterView.Member(name: settings.name, address: settings.peerAddress)
      member.isLeader = true
      member.report = own
      view.members = [member]
      return view
    }
    let reports = heartbeats.reports.withLock { $0 }
    let peers = heartbeats.peers.withLock { $0 }
    let uptime = WallClock.monotonicNanoseconds()
    view.members = status.configuration.members.map { known in
      var member = ClusterView.Member(name: known.name, address: known.address)
      member.isLeader = known.id == status.leader
      member.isVoter = known.role == .voter
      member.report = known.id == status.id ? own : reports[known.id]
      // After a step of the clock, the time of a report no longer tells its age.
      if status.isLeading, let received = member.report?.received,
        let silence = peers.silence(of: known.id, uptime: uptime),
        (clock.now() - silence - received).nanoseconds.magnitude > Heartbeats.timeout.nanoseconds
      {
        member.report?.received = clock.now() - silence
      }
      return member
    }.sorted { $0.name < $1.name }
    if let leader = status.leader, leader != status.id { view.leader = contact(with: leader) }
    view.awaitsFirstLeader = !status.isLeading && !heartbeats.hasHadLeader.withLock { $0 }
    return view
  }
}

extension ClusterView.Report {
  fileprivate init(_ report: JSONValue) {
    self.init()
    hostname = report["hostname"]?.stringValue ?? ""
    version = report["version"]?.stringValue ?? ""
    apiAddress = report["api_address"]?.stringValue ?? ""
    clusterAddress = report["cluster_address"]?.stringValue ?? ""
    isSealed = report["sealed"]?.boolValue ?? false
    term = UInt64(clamping: report["term"]?.int64Value ?? 0)
    lastIndex = UInt64(clamping: report["last_index"]?.int64Value ?? 0)
    protocolVersion = Int(clamping: report["protocol"]?.int64Value ?? 1)
    duration = TimeSpan(nanoseconds: report["echo_duration"]?.int64Value ?? 0)
    problems = report["problems"]?.arrayValue?.compactMap(ServerProblem.init) ?? []
  }

  fileprivate func json(at time: Timestamp) -> JSONObject {
    [
      "hostname": .string(hostname), "version": .string(version), "api_address": .string(apiAddress),
      "cluster_address": .string(clusterAddress), "sealed": .bool(isSealed), "term": .int(term),
      "last_index": .int(lastIndex), "time": .int(time.nanoseconds), "protocol": .int(protocolVersion),
      "echo_duration": .int(duration.nanoseconds), "problems": .array(problems.map(\.json)),
    ]
  }
}
