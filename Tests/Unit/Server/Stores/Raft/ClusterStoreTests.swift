import Consensus
import Glibc
import Primitives
import StorageAPI
import Testing
import TimeFixture

@testable import RaftStore

/// Three stores with real disks, threads and clocks.
private final class Cluster {
  let network = LocalNetwork()
  /// How many entries remain in the logs for followers that are behind.
  var trailingLogs = 10_000
  private let folder: String
  private(set) var stores: [NodeID: RaftStore] = [:]

  init() throws {
    var template = Array("/tmp/raft-cluster-XXXXXX".utf8CString)
    folder = String(cString: try #require(mkdtemp(&template)))
  }

  deinit {
    for store in stores.values { store.close() }
    Self.remove(folder)
  }

  private static func remove(_ path: String) {
    guard unlink(path) != 0 else { return }
    for name in (try? LocalFileSystem().names(in: path)) ?? [] { remove(path + "/" + name) }
    rmdir(path)
  }

  static func member(_ id: NodeID) -> Member {
    Member(id: id, name: "n\(id)", address: "n\(id):1", role: id == 1 ? .voter : .learner)
  }

  func path(of id: NodeID) -> String { "\(folder)/\(id)" }

  func open(_ id: NodeID) throws -> RaftStore {
    var settings = RaftStoreSettings(folder: path(of: id), nodeID: "n\(id)")
    settings.trailingLogs = trailingLogs
    let store = try RaftStore.open(settings) { _, _ in }
    stores[id] = store
    network.connect(id, store)
    return store
  }

  func close(_ id: NodeID) {
    stores.removeValue(forKey: id)?.close()
    network.disconnect(id)
  }

  func wait(_ condition: () throws -> Bool) throws {
    if try eventually(condition) { return }
    Issue.record("the cluster did not get there in time: \(stores.values.map(\.clusterStatus))")
  }

  func leader() throws -> RaftStore {
    try wait { stores.values.contains { $0.clusterStatus?.isLeading == true } }
    return try #require(stores.values.first { $0.clusterStatus?.isLeading == true })
  }

  /// One node with data grows to three.
  func grow(_ settings: ReplicaSettings = ReplicaSettings()) throws {
    let first = try open(1)
    for number in 0..<50 { try put("old/\(number)", 1, first) }
    try first.beginCluster(as: Self.member(1), network: network, settings: settings)
    // The node serves without a pause.
    try first.confirmReads()
    try put("old/0", 1, first)
    for id: NodeID in [2, 3] {
      try open(id).enterCluster(
        as: id, introduced: [Self.member(1)], network: network, settings: settings, mayLead: true)
      let leader = try leader()
      try wait { (try? leader.addMember(Self.member(id))) != nil }
      try wait { leader.clusterStatus?.configuration.voters.count == Int(id) }
    }
  }

  func put(_ key: String, _ value: UInt8, _ store: RaftStore) throws {
    _ = try store.commit(WriteBatch(writes: [.put(key: key, value: [value])]))
  }
}

@Suite(.serialized) struct ClusterStoreTests {
  @Test func oneNodeGrowsToThreeAndLosesOne() throws {
    let cluster = try Cluster()
    try cluster.grow()
    var leader = try cluster.leader()
    for number in 0..<100 { try cluster.put("new/\(number)", 2, leader) }
    for store in cluster.stores.values {
      try cluster.wait { try store.list("new/", after: nil, limit: 200).count == 100 }
      #expect(try store.list("old/", after: nil, limit: 200).count == 50)
      #expect(try store.get("old/7") == leader.get("old/7"))
    }
    #expect(throws: StoreError.self) { try #require(cluster.stores[2]).confirmReads() }
    try leader.confirmReads()

    cluster.close(1)
    leader = try cluster.leader()
    try cluster.put("later", 3, leader)
    #expect(try leader.list("new/", after: nil, limit: 200).count == 100)

    let first = try cluster.open(1)
    #expect(throws: StoreError.self) { try cluster.put("alone", 4, first) }
    try first.enterCluster(as: 1, network: cluster.network, mayLead: true)
    try cluster.wait { try first.get("later")?.bytes == [3] }
    #expect(try first.get("alone") == nil)
  }

  @Test func aCutOffLeaderAcknowledgesNothing() throws {
    let cluster = try Cluster()
    try cluster.grow()
    let old = try cluster.leader()
    let id = try #require(old.clusterStatus?.id)
    cluster.network.cutOff(id, true)
    #expect(throws: StoreError.self) { try cluster.put("lost", 1, old) }
    #expect(throws: StoreError.self) { try old.confirmReads() }
    try cluster.wait { cluster.stores.values.contains { $0 !== old && $0.clusterStatus?.isLeading == true } }
    let new = try #require(cluster.stores.values.first { $0.clusterStatus?.isLeading == true })
    try cluster.put("kept", 2, new)
    cluster.network.cutOff(id, false)
    try cluster.wait { try old.get("kept")?.bytes == [2] }
    #expect(try old.get("lost") == nil)
  }

  @Test func theOfficeIsHandedOverAndDataReplaced() throws {
    let cluster = try Cluster()
    // No follower times out, so only the handover can bring another one.
    var settings = ReplicaSettings()
    settings.leaderTimeout = 3_600_000
    settings.handoverTimeout = 3_600_000
    try cluster.grow(settings)
    let old = try cluster.leader()
    try old.handOver()
    try cluster.wait { cluster.stores.values.contains { $0 !== old && $0.clusterStatus?.isLeading == true } }
    let leader = try cluster.leader()
    _ = try leader.replaceAll([("only", [5])])
    for store in cluster.stores.values {
      try cluster.wait { try store.get("only") != nil }
      #expect(try store.list("", after: nil, limit: 9) == ["only", "raft/"])
      #expect(store.clusterStatus?.configuration.voters.count == 3)
    }
    var keys: [[UInt8]] = []
    try leader.snapshot().forEach { key, _ in keys.append(key) }
    #expect(keys == [Array("only".utf8)])
  }

  /// Contents that are larger than a log entry.
  @Test func dataIsReplacedInParts() throws {
    let cluster = try Cluster()
    try cluster.grow()
    let leader = try cluster.leader()
    let contents = (0..<40).map { (key: "new/\($0)", value: [UInt8](repeating: UInt8($0), count: 100_000)) }
    let changes = Locked<[StoreChange]>([])
    leader.observe { change in changes.withLock { $0.append(change) } }
    let index = try leader.replaceAll(contents)
    #expect(changes.withLock { $0.last } == .everything(index: index))
    #expect(try leader.get("new/7")?.bytes == contents[7].value)
    try cluster.put("after", 1, leader)
    for store in cluster.stores.values {
      try cluster.wait { try store.get("after") != nil }
      #expect(try store.list("", after: nil, limit: 9) == ["after", "new/", "raft/"])
      #expect(try store.list("raft/", after: nil, limit: 9) == ["configuration"])
      #expect(try store.list("new/", after: nil, limit: 99).count == 40)
      #expect(store.clusterStatus?.configuration.voters.count == 3)
    }
    // An earlier leader could not complete a restore.
    _ = try leader.commit(WriteBatch(writes: [.put(key: StagedContents.folder + "1", value: [])]))
    try leader.removeAbandonedRestore()
    #expect(try leader.list("raft/", after: nil, limit: 9) == ["configuration"])
    // A node that was away applies the same entries later, or gets the state.
    let id = try #require(cluster.stores.first { $0.value !== leader }?.key)
    cluster.close(id)
    _ = try leader.replaceAll(contents.dropLast(34) + [("first", [1])])
    _ = try leader.replaceAll(Array(contents.prefix(8)))
    try cluster.put("last", 1, leader)
    let restarted = try cluster.open(id)
    try restarted.enterCluster(as: id, network: cluster.network, mayLead: true)
    try cluster.wait { try restarted.get("last") != nil }
    #expect(try restarted.list("", after: nil, limit: 9) == ["last", "new/", "raft/"])
    #expect(try restarted.get("new/7") == leader.get("new/7"))
  }

  /// A node that lacks old entries replaces its state by the leader's. Reads that wait meanwhile must end.
  @Test func readsEndWhenTheStateIsReplaced() throws {
    let cluster = try Cluster()
    cluster.trailingLogs = 0
    try cluster.grow()
    let leader = try cluster.leader()
    let id = try #require(cluster.stores.first { $0.value !== leader }?.key)
    cluster.close(id)
    for number in 0..<50 { try cluster.put("new/\(number)", 1, leader) }
    try leader.flush()
    let store = try cluster.open(id)
    try store.enterCluster(as: id, network: cluster.network, mayLead: true)
    let hasData = Locked(false)
    let readers = ConditionLocked(4)
    for _ in 0..<4 {
      BackgroundThread {
        while !hasData.withLock({ $0 }) { try? store.confirmFollowerReads() }
        readers.update { $0 -= 1 }
      }?.detach()
    }
    try cluster.wait { try store.get("new/49") != nil }
    hasData.withLock { $0 = true }
    #expect(readers.wait(atMost: .hangLimit) { $0 == 0 ? true : nil } == true)
  }

  /// All nodes were started again with new addresses.
  @Test func addressesCanBeReplaced() throws {
    let cluster = try Cluster()
    try cluster.grow()
    try cluster.put("before", 1, cluster.leader())
    for id in cluster.stores.keys { cluster.close(id) }
    for id: NodeID in [1, 2, 3] {
      let store = try cluster.open(id)
      var configuration = try #require(try store.clusterMembers)
      for place in configuration.members.indices { configuration.members[place].address = "moved:\(place)" }
      try store.replaceAddresses(configuration)
      #expect(try store.clusterMembers == configuration)
    }
    for (id, store) in cluster.stores { try store.enterCluster(as: id, network: cluster.network, mayLead: true) }
    let leader = try cluster.leader()
    try cluster.put("after", 1, leader)
    #expect(leader.clusterStatus?.configuration.members.first?.address == "moved:0")
    for store in cluster.stores.values { try cluster.wait { try store.get("after") != nil } }
  }

  /// Two of three nodes are left, and one of them lacks the last change.
  @Test func severalNodesContinueWithoutTheOthers() throws {
    let cluster = try Cluster()
    try cluster.grow()
    for store in cluster.stores.values { try cluster.wait { try store.clusterMembers?.voters.count == 3 } }
    let leader = try cluster.leader()
    let newest = try #require(leader.clusterStatus?.id)
    let behind = try #require(cluster.stores.keys.first { $0 != newest })
    cluster.close(behind)
    try cluster.put("later", 1, leader)
    for id in cluster.stores.keys { cluster.close(id) }
    for id in [newest, behind] {
      let store = try cluster.open(id)
      var configuration = try #require(try store.clusterMembers)
      configuration.members.removeAll { $0.id != newest && $0.id != behind }
      try store.replaceMembers(configuration)
    }
    for (id, store) in cluster.stores { try store.enterCluster(as: id, network: cluster.network, mayLead: true) }
    try cluster.put("after", 1, cluster.leader())
    for store in cluster.stores.values {
      try cluster.wait { try store.get("after") != nil }
      #expect(try store.get("later") != nil)
    }
  }

  @Test func oneNodeContinuesAlone() throws {
    let cluster = try Cluster()
    try cluster.grow()
    try cluster.put("before", 1, cluster.leader())
    for id in cluster.stores.keys { cluster.close(id) }
    let store = try cluster.open(2)
    var configuration = try #require(try store.newestMembers)
    configuration.members.removeAll { $0.id != 2 }
    configuration.members[0].role = .voter
    try store.replaceMembers(configuration)
    try store.enterCluster(as: 2, network: cluster.network, mayLead: true)
    try cluster.put("after", 1, cluster.leader())
  }

  @Test func folderStatesAreShown() throws {
    let cluster = try Cluster()
    try cluster.grow()
    let leader = try cluster.leader()
    let behind = try #require(cluster.stores.first { $0.value !== leader }?.key)
    #expect(throws: StoreError.self) { try DataFolderState(folder: cluster.path(of: behind)) }
    cluster.close(behind)
    try cluster.put("later", 1, leader)
    for id in cluster.stores.keys { cluster.close(id) }
    let old = try DataFolderState(folder: cluster.path(of: behind))
    let states = try [1, 2, 3].map { try DataFolderState(folder: cluster.path(of: $0)) }
    #expect(states.allSatisfy { $0.members?.voters.count == 3 && $0.lastChange > Timestamp(seconds: 1_700_000_000) })
    #expect(states.contains { old.isOlder(than: $0.last) } && !states.contains { $0.isOlder(than: old.last) })
    #expect(DataFolderState.position(old.position) == old.last)
    #expect(throws: StoreError.self) { try DataFolderState(folder: cluster.path(of: 9)) }
  }

  @Test func aChangeOfTheMembersSucceedsOnlyWhenItIsCommitted() throws {
    let cluster = try Cluster()
    try cluster.grow()
    let leader = try cluster.leader()
    let other = try #require(cluster.stores.keys.first { $0 != leader.clusterStatus?.id })
    cluster.network.cutOff(try #require(leader.clusterStatus?.id), true)
    #expect(throws: StoreError.self) { try leader.removeMember(other) }
  }

  @Test func membersCanBeRemoved() throws {
    let cluster = try Cluster()
    try cluster.grow()
    let leader = try cluster.leader()
    let other = try #require(cluster.stores.keys.first { $0 != leader.clusterStatus?.id })
    try leader.removeMember(other)
    cluster.close(other)
    try cluster.wait { leader.clusterStatus?.configuration.members.count == 2 }
    try cluster.put("after", 1, leader)
  }
}
