package import Consensus
package import Primitives
package import StorageAPI

/// A store whose data other nodes have, too. It begins on its own; the first other node makes it a cluster.
extension RaftStore {
  /// The members of the cluster. Nil while this node is on its own.
  package var clusterMembers: ClusterConfiguration? {
    get throws(StoreError) {
      try state.get(ClusterRecord.key).flatMap { ClusterConfiguration(encoded: $0.bytes) }
    }
  }

  /// The same, with changes that are in the log, but may not be committed. Only for a store that is not part of a running
  /// cluster.
  var newestMembers: ClusterConfiguration? {
    get throws(StoreError) {
      guard let stored = try clusterMembers else { return nil }
      let saved = try SavedLog(log.segments, state.disk, log.election.record)
      let newest = saved.entries.last { $0.kind == .configuration }
      return newest.flatMap { ClusterConfiguration(encoded: $0.payload) } ?? stored
    }
  }

  /// Nil before `enterCluster`.
  package var clusterStatus: ClusterStatus? { cluster.withLock { $0 }?.status }

  /// Makes this node the only member of a new cluster, with its data. Others can be added then. Commits wait meanwhile,
  /// and reads go on.
  package func beginCluster(
    as member: Member, network: any ClusterNetwork, settings: ReplicaSettings = ReplicaSettings()
  ) throws(StoreError) {
    let configuration = ClusterConfiguration([member])
    if let fault = configuration.fault { throw .unavailable(fault) }
    try betweenCommits { () throws(StoreError) in
      guard !belongsToCluster.withLock({ $0 }) else { throw .unavailable("this node already belongs to a cluster") }
      try saveTerm()
      // The barrier is for empty stores: a cluster's state needs more than one entry (`Replica.init`).
      let last = state.committed.index
      let entries = [
        LogEntry(index: last + 1, term: term, kind: .barrier, payload: []),
        LogEntry(index: last + 2, term: term, kind: .configuration, payload: configuration.encoded),
      ]
      try log.segments.append(entries)
      try state.apply(entries)
      isBeginningCluster.withLock { $0 = true }
      defer { isBeginningCluster.withLock { $0 = false } }
      let runtime = try startCluster(member.id, network, introduced: [], settings, mayLead: true)
      // Until it has elected itself, the runtime would refuse all requests.
      runtime.waitUntilLeading(atMost: .seconds(5))
      cluster.withLock { $0 = runtime }
    }
  }

  /// Takes part in the cluster that the data belongs to. An empty node gets the data from the other members.
  /// - Parameters:
  ///   - introduced: the members, for an empty node.
  ///   - mayLead: false while this node is sealed.
  package func enterCluster(
    as id: NodeID, introduced: [Member] = [], network: any ClusterNetwork,
    settings: ReplicaSettings = ReplicaSettings(), mayLead: Bool
  ) throws(StoreError) {
    try betweenCommits { () throws(StoreError) in
      guard try clusterMembers != nil || state.committed.index == 0 else {
        throw .unavailable("this node has data of its own: empty its data folder, then join again")
      }
      let runtime = try startCluster(id, network, introduced: introduced, settings, mayLead: mayLead)
      cluster.withLock { $0 = runtime }
    }
  }

  /// True if the data belongs to no cluster, and until `beginCluster` has set `clusterStatus`.
  package var isAlone: Bool { !belongsToCluster.withLock { $0 } || isBeginningCluster.withLock { $0 } }

  /// Makes these the only members, although the others did not agree, because they are lost. Call it before
  /// `enterCluster`, on each of them.
  package func replaceMembers(_ configuration: ClusterConfiguration) throws(StoreError) {
    if let fault = configuration.fault { throw .unavailable(fault) }
    // Nobody may be left who has the entries that this node has lost.
    LossFile(folder: settings.folder).remove()
    if configuration.members.count == 1 { return try continueAlone(configuration) }
    guard try newestMembers == clusterMembers else {
      throw .unavailable(
        "the members were being changed when the others were lost: let the node with the newest data continue alone")
    }
    // They elect the one with the newest log, as always. An entry of its own in each log would contradict that.
    try correctMembers(configuration)
  }

  /// Everything in the own log counts as committed.
  private func continueAlone(_ configuration: ClusterConfiguration) throws(StoreError) {
    try betweenCommits { () throws(StoreError) in
      guard cluster.withLock({ $0 == nil }), !isAlone else {
        throw .unavailable("the members can only be replaced before this node takes part in its cluster")
      }
      var next = state.committed.index + 1
      while next <= log.segments.last.index {
        let entries = try log.segments.read(from: next, atMost: 1024)
        guard let last = entries.last else { throw .damaged("entry \(next) is missing in the log") }
        try state.apply(entries)
        _ = try state.step()
        next = last.index + 1
      }
      try saveTerm()
      let entry = LogEntry(index: next, term: term, kind: .configuration, payload: configuration.encoded)
      try log.segments.append([entry])
      try state.apply([entry])
    }
  }

  /// Changes the addresses at which this node looks for the others. The log stays as it is, so each node can do this for
  /// itself. Call it before `enterCluster`.
  package func replaceAddresses(_ configuration: ClusterConfiguration) throws(StoreError) {
    try correctMembers(configuration)
  }

  private func correctMembers(_ configuration: ClusterConfiguration) throws(StoreError) {
    try betweenCommits { () throws(StoreError) in
      guard cluster.withLock({ $0 == nil }), let record = try state.get(ClusterRecord.key) else {
        throw .unavailable("the members can only be replaced before this node takes part in its cluster")
      }
      try state.correct(ClusterRecord.key, StoredValue(bytes: configuration.encoded, index: record.index))
    }
  }

  /// Ends the part of a node that is no longer a member. It cannot write any more.
  package func leaveCluster() { cluster.withLock { $0 }?.stop() }

  private func betweenCommits(_ body: () throws(StoreError) -> Void) throws(StoreError) {
    let result = exclusively { () -> Result<Void, StoreError> in
      do throws(StoreError) { return .success(try body()) } catch { return .failure(error) }
    }
    guard let result else { throw .unavailable("the store is closed") }
    try result.get()
  }

  private func startCluster(
    _ id: NodeID, _ network: any ClusterNetwork, introduced: [Member], _ settings: ReplicaSettings, mayLead: Bool
  ) throws(StoreError) -> ClusterRuntime {
    guard cluster.withLock({ $0 == nil }) else { throw .unavailable("this node already takes part in its cluster") }
    try log.segments.markAsCluster()
    // The replica begins with the state on disk.
    while try state.step() != nil {}
    belongsToCluster.withLock { $0 = true }
    return try ClusterRuntime(
      id, folder: self.settings.folder, log: log, state: state, network: network, introduced: introduced,
      settings: settings, mayLead: mayLead, random: random, report: report)
  }

  private func runtime() throws(StoreError) -> ClusterRuntime {
    guard let runtime = cluster.withLock({ $0 }) else { throw Self.withoutCluster }
    return runtime
  }

  // MARK: Members

  /// Adds a node, in place of one with the same name. It gets a vote when it has the data. Like all changes of the
  /// members, this returns when it is committed.
  package func addMember(_ member: Member) throws(StoreError) {
    if let fault = ClusterConfiguration([member]).fault { throw .unavailable(fault) }
    for _ in 0..<2 {
      if try change({ $0 = $0.stepTowards(having: member) })[member.id] != nil { return }
    }
    throw .unavailable("another node with the name \(member.name) has joined at the same time")
  }

  package func setAddress(_ address: String, of name: String) throws(StoreError) {
    try change { configuration in
      for place in configuration.members.indices where configuration.members[place].name == name {
        configuration.members[place].address = address
      }
    }
  }

  package func removeMember(_ id: NodeID) throws(StoreError) {
    try change { $0.members.removeAll { $0.id == id } }
  }

  /// Does nothing if there is no such node.
  package func removeMember(named name: String) throws(StoreError) {
    // A deposed leader may not know the node.
    try confirmReads()
    try change { $0.members.removeAll { $0.name == name } }
  }

  @discardableResult
  private func change(_ body: (inout ClusterConfiguration) -> Void) throws(StoreError) -> ClusterConfiguration {
    try runtime().change(body)
  }

  /// Lets another node lead. Returns at once; `waitForClusterChange` tells when it has happened.
  /// - Parameter successors: the nodes to choose from. Nil for all.
  package func handOver(to successors: [NodeID]? = nil) throws(StoreError) {
    let runtime = try runtime()
    do throws(ConsensusError) { try runtime.handOver(to: successors) } catch { throw .unavailable("\(error)") }
  }

  /// A reluctant node leads only if no other one can.
  package func setReluctant(_ isReluctant: Bool) { cluster.withLock { $0 }?.setReluctant(isReluctant) }

  /// On the leader: every majority has a node that only takes deletions. New data would use up its reserve.
  package var isMajorityFull: Bool { cluster.withLock { $0 }?.running.withLock { $0.isMajorityFull } == true }

  package func setMajorityFull(_ isFull: Bool) {
    cluster.withLock { $0 }?.running.withLock { $0.isMajorityFull = isFull }
  }

  /// Ends `ReplicaCondition.isSuspended`. Call it when nothing that was read from the store is kept in memory.
  package func resumeLeading() { cluster.withLock { $0 }?.perform { machine, _ in machine.replica.resume() } }

  /// The leader, while this node's list of members lacks it or its address.
  package var namedLeader: Member? { cluster.withLock { $0 }?.running.withLock { $0.namedLeader } }

  package func setNamedLeader(_ leader: Member?) {
    cluster.withLock { $0 }?.running.withLock { $0.namedLeader = leader }
  }

  package func setMayLead(_ mayLead: Bool) { cluster.withLock { $0 }?.setMayLead(mayLead) }

  /// Waits until the status is another one than `known`.
  package func waitForClusterChange(from known: ClusterStatus, atMost limit: TimeSpan) -> ClusterStatus {
    cluster.withLock { $0 }?.waitForChange(from: known, atMost: limit) ?? known
  }

  /// Returns when reads see all writes that any node acknowledged before this call. Throws if this node is not the
  /// leader. Without a cluster, this is always so.
  package func confirmReads() throws(StoreError) { try cluster.withLock { $0 }?.confirmReads(asLeader: true) }

  /// The same on a node that is not the leader. Throws if the leader does not respond.
  package func confirmFollowerReads() throws(StoreError) { try runtime().confirmReads(asLeader: false) }

  // MARK: Calls of other nodes

  package func receive(_ envelopes: [Envelope]) { cluster.withLock { $0 }?.receive(envelopes) }

  /// The process of this node has ended.
  package func lost(_ member: NodeID) { cluster.withLock { $0 }?.lost(member) }

  /// Sends the whole state to another node. A new leader does so before it is ready, because it can need that node for
  /// its first commit.
  package func sendState(to output: ([UInt8]) throws -> Void) throws {
    guard let status = clusterStatus, status.leader == status.id else { throw ReplicatedState.notLeader }
    let (view, position) = try state.positionedView()
    defer { view.state.end() }
    try SnapshotStream.write(view, at: position, to: output)
  }
}
