import EngineAPI
import JSONText
import Primitives
import SnapshotStorageAPI
import StorageAPI
import Testing

@testable import Backups
@testable import Kernel

private let hourly: JSONObject = ["interval": 3600, "retain": 2, "file_prefix": "snap", "storage_type": "shelf"]

/// Keeps files in memory, and can fail or damage them.
private final class Shelf: SnapshotStorage {
  struct State {
    var files: StringMap<[UInt8]> = [:]
    var isAway = false
    var damages = false
    var isUnreadable = false
    var isLocked = false
  }
  let state = Locked(State())

  var type: SnapshotStorageType {
    SnapshotStorageType(name: "shelf") { _ throws(SnapshotStorageError) in self }
  }
  var names: [String] { state.withLock { $0.files.keys.sorted() } }

  func url(of name: String) -> String { "shelf:" + name }
  func store(_ name: String, write: (_ send: ([UInt8]) throws -> Void) throws -> Void) throws {
    if state.withLock({ $0.isAway }) { throw SnapshotStorageError("the shelf is away") }
    var file: [UInt8] = []
    try write { file += $0 }
    if state.withLock({ $0.damages }) { file[file.count / 2] ^= 1 }
    state.withLock { [file] in $0.files[name] = file }
  }
  func read(_ name: String, receive: (ArraySlice<UInt8>) throws -> Void) throws {
    if state.withLock({ $0.isUnreadable }) { throw SnapshotStorageError("the shelf is dark") }
    let file = state.withLock { $0.files[name] ?? [] }
    // Pieces of any size can arrive.
    for start in stride(from: 0, to: file.count, by: 997) { try receive(file[start..<min(start + 997, file.count)]) }
  }
  func names(beginningWith prefix: String) throws -> [String] { names.filter { $0.hasPrefix(prefix) } }
  func delete(_ name: String) throws {
    if state.withLock({ $0.isLocked }) { throw SnapshotStorageError("the shelf is locked") }
    state.withLock { $0.files[name] = nil }
  }
}

@Suite struct SnapshotScheduleTests {
  private func server(_ shelf: Shelf) throws -> TestServer {
    try TestServer(snapshotStorages: [shelf.type])
  }

  /// The thread of the node may already have taken the snapshots that are due.
  private func take(_ server: TestServer) throws {
    try #require(server.node.state).snapshotScheduler.takeDueSnapshots(of: "hourly")
  }

  private func set(_ server: TestServer, _ settings: JSONObject = hourly, name: String = "hourly") -> TestResponse {
    server.send(.update, "sys/storage/raft/snapshot-auto/config/\(name)", JSONText(settings).string)
  }

  private func status(_ server: TestServer) -> JSONValue {
    server.send(.read, "sys/storage/raft/snapshot-auto/status/hourly").data
  }

  @Test func takesTestsAndDeletesSnapshots() throws {
    let shelf = Shelf()
    let server = try server(shelf)
    server.enable("kv", "kv")
    #expect(set(server).status == 204)
    let start = server.clock.now
    for hour in 0..<4 as Range<Int64> {
      try take(server)
      #expect(shelf.names.count == min(Int(hour) + 1, 2))
      #expect(shelf.names.last == server.snapshotName(start + .hours(hour)))
      // A key of another term must not disturb the test of the next snapshot.
      #expect(server.send(.update, "sys/rotate").status == 204)
      #expect(try server.node.sealStatus().lastSnapshot == start + .hours(hour))
      server.clock.advance(.minutes(59))
      try take(server)
      #expect(shelf.names.last == server.snapshotName(start + .hours(hour)))
      server.clock.advance(.minutes(1))
    }
    #expect(status(server)["last_snapshot_url"]?.stringValue?.hasPrefix("shelf:snap-") == true)
    #expect(status(server)["next_snapshot_start"]?.stringValue == (start + .hours(4)).rfc3339)
    #expect(status(server)["last_snapshot_sha256"]?.stringValue?.utf8.count == 64)
  }

  /// As after the restore of a snapshot that somebody has saved by hand.
  @Test(arguments: [false, true]) func keepsASingleSnapshotThatItDoesNotKnow(failsFirst: Bool) throws {
    let shelf = Shelf()
    let server = try server(shelf)
    #expect(set(server).status == 204)
    try take(server)
    let newer = server.snapshotName(server.clock.now + .minutes(30))
    shelf.state.withLock { $0.files[newer] = [1] }
    for hour in 0..<4 {
      shelf.state.withLock { $0.isAway = failsFirst && hour == 0 }
      server.clock.advance(.hours(1))
      try take(server)
    }
    #expect(shelf.names.count == 3 && status(server)["passed_over"] == .strings([newer]))
  }

  @Test func takesSnapshotsAtTheTimesOfCron() throws {
    let shelf = Shelf()
    let server = try server(shelf)
    #expect(set(server).status == 204)
    #expect(set(server, ["schedule": "30 3 * * *", "retain": 5]).status == 204)
    try take(server)
    #expect(shelf.names.count == 1)
    for count in 2...3 {
      let text = try #require(status(server)["next_snapshot_start"]?.stringValue)
      let next = try #require(Timestamp(rfc3339: text))
      #expect(text.hasSuffix("T03:30:00Z"))
      server.clock.advance(.seconds(next.seconds - server.clock.now.seconds - 1))
      try take(server)
      #expect(shelf.names.count == count - 1)
      // A late snapshot does not move the next one.
      server.clock.advance(.minutes(7))
      try take(server)
      #expect(shelf.names.count == count)
    }
  }

  @Test func hasEitherAnIntervalOrACronTime() throws {
    let server = try server(Shelf())
    func stored() -> JSONValue { server.send(.read, "sys/storage/raft/snapshot-auto/config/hourly").data }
    #expect(set(server).status == 204)
    #expect(set(server, ["schedule": "@daily", "interval": 3600]).status == 400)
    #expect(set(server, ["schedule": "0 25 * * *"]).status == 400)
    #expect(set(server, ["schedule": "@daily"]).status == 204)
    #expect(stored()["schedule"] == "@daily" && stored()["interval"] == nil)
    #expect(set(server, ["schedule": ""]).status == 400)
    #expect(set(server, ["interval": 60]).status == 204)
    #expect(stored()["schedule"] == nil && stored()["interval"] == 60)
  }

  @Test func storedSnapshotStartsAnotherNode() throws {
    let shelf = Shelf()
    let server = try server(shelf)
    server.enable("kv", "kv")
    #expect(server.send(.update, "kv/a", #"{"b":"c"}"#).status == 204)
    #expect(set(server).status == 204)
    try take(server)
    let file = try #require(shelf.state.withLock { $0.files.values.first })
    let copy = try TestServer(shares: 0)
    try copy.node.restorer.start(from: ByteSource(file), verifies: true)
    for share in server.shares { try copy.node.unsealer.unseal(share: share) }
    #expect(copy.send(.read, "kv/a", token: server.root).data["b"] == "c")
  }

  @Test func damagedSnapshotsAreDeletedAndRetried() throws {
    let shelf = Shelf()
    let server = try server(shelf)
    shelf.state.withLock { $0.damages = true }
    #expect(set(server).status == 204)
    try take(server)
    #expect(shelf.names.isEmpty)
    #expect(status(server)["consecutive_errors"] == 1)
    #expect(
      status(server)["last_snapshot_error"]?.stringValue?.hasPrefix("the stored snapshot failed its test") == true)
    #expect(try server.node.sealStatus().lastSnapshot == nil)
    shelf.state.withLock { $0.damages = false }
    server.clock.advance(.minutes(5))
    try take(server)
    #expect(shelf.names.count == 1)
    #expect(status(server)["consecutive_errors"] == 0)
    #expect(status(server)["last_snapshot_error"] == "")
  }

  @Test func aSnapshotThatCannotBeReadBackIsKept() throws {
    let shelf = Shelf()
    let server = try server(shelf)
    shelf.state.withLock { $0.isUnreadable = true }
    #expect(set(server).status == 204)
    // Further attempts do not fill the storage.
    for _ in 1...3 {
      server.clock.advance(.minutes(5))
      try take(server)
      #expect(shelf.names.count == 1)
    }
    #expect(status(server)["last_snapshot_error"]?.stringValue?.hasSuffix("for its test: the shelf is dark") == true)
    // Before the next attempt is due, because the node's own thread can make it.
    shelf.state.withLock { $0.isUnreadable = false }
    server.clock.advance(.minutes(5))
    try take(server)
    #expect(shelf.names.count == 2 && status(server)["last_snapshot_error"] == "")
  }

  @Test func aRefusedDeletionIsInTheStatus() throws {
    let shelf = Shelf()
    let server = try server(shelf)
    shelf.state.withLock { $0.isLocked = true }
    #expect(set(server).status == 204)
    for _ in 1...3 {
      try take(server)
      if shelf.names.count < 3 { server.clock.advance(.hours(1)) }
    }
    let error = "old snapshots could not be deleted: the shelf is locked (\(shelf.names[0]))"
    #expect(status(server)["last_snapshot_error"]?.stringValue == error)
    #expect(status(server)["consecutive_errors"] == 0)
  }

  @Test func damagedDataBecomesNoSnapshot() throws {
    let server = try server(Shelf())
    let value = try #require(try server.disk.get("core/keyring"))
    _ = try server.disk.commit(WriteBatch(writes: [.put(key: "logical/moved", value: value.bytes)]))
    let response = server.send(.read, "sys/storage/raft/snapshot")
    #expect(response.status == 500)
    #expect(response.errors == [#"the stored data is damaged: the value of "logical/moved" cannot be decrypted"#])
  }

  @Test func aChangeRetriesOnlyAScheduleThatFails() throws {
    let shelf = Shelf()
    let server = try server(shelf)
    shelf.state.withLock { $0.damages = true }
    #expect(set(server).status == 204)
    try take(server)
    shelf.state.withLock { $0.damages = false }
    for _ in 1...2 {
      #expect(set(server).status == 204)
      try take(server)
      #expect(shelf.names.count == 1)
      server.clock.advance(.seconds(1))
    }
  }

  /// The clock was ahead for a while, so old files have later names.
  @Test func theNewestSnapshotIsKeptWhateverItsName() throws {
    let shelf = Shelf()
    let server = try server(shelf)
    let future = [1, 2].map { server.snapshotName(server.clock.now + .hours($0 * 1000)) }
    shelf.state.withLock { state in for name in future { state.files[name] = [1] } }
    #expect(set(server).status == 204)
    try take(server)
    #expect(shelf.names.count == 2 && shelf.names.last == future[1])
    #expect(shelf.names.first == server.snapshotName(server.clock.now))
  }

  @Test func storageThatIsAwayKeepsOldSnapshots() throws {
    let shelf = Shelf()
    let server = try server(shelf)
    #expect(set(server).status == 204)
    try take(server)
    let names = shelf.names
    shelf.state.withLock { $0.isAway = true }
    server.clock.advance(.hours(1))
    try take(server)
    #expect(shelf.names == names)
    #expect(status(server)["last_snapshot_error"] == "the shelf is away")
    #expect(status(server)["last_snapshot_url"]?.stringValue == names.first.map { "shelf:" + $0 })
  }

  @Test func settingsAreCheckedAndSecretsHidden() throws {
    let shelf = Shelf()
    let server = try server(shelf)
    var settings = hourly
    settings["aws_secret_access_key"] = "hidden"
    #expect(set(server, settings).status == 204)
    #expect(set(server, ["retain": 3]).status == 204)
    let read = server.send(.read, "sys/storage/raft/snapshot-auto/config/hourly")
    #expect(read.data["retain"] == 3 && read.data["interval"] == 3600 && !read.text.contains("hidden"))
    #expect(set(server, name: "other").errors == ["the schedule \"hourly\" has the same place and file_prefix"])
    for (member, value) in [
      ("interval", 59), ("retain", 0), ("file_prefix", "../a"), ("storage_type", "tape"), ("follow_retain_files", 2),
      ("follow_retain_files", 1001), ("follow_retain_bytes", 0),
    ] as [(String, JSONValue)] {
      var wrong = hourly
      wrong[member] = value
      #expect(set(server, wrong, name: "new").status == 400, "\(member)")
    }
    #expect(server.send(.list, "sys/storage/raft/snapshot-auto/config").data["keys"] == ["hourly"])
    #expect(server.send(.delete, "sys/storage/raft/snapshot-auto/config/hourly").status == 204)
    #expect(server.send(.read, "sys/storage/raft/snapshot-auto/config/hourly").status == 404)
    #expect(server.send(.read, "sys/storage/raft/snapshot-auto/status/hourly").status == 404)
  }

  @Test func otherFilesAreNeverDeleted() throws {
    func name(_ second: Int64, _ cluster: String?) -> SnapshotName {
      SnapshotName(prefix: "snap", time: Timestamp(seconds: 1_800_000_000 + second), cluster: cluster)
    }
    let own = [name(0, nil), name(1, "0123abcd"), name(2, "0123abcd"), name(3, "0123abcd")]
    let others = [
      "snap-a", "snap-20270115T080000Z.snap.old", "snap-2-20270115T080000Z0123abcd.snap", "snapshot", ".snap",
      "snap-2027011xT080000Z.snap", "snap-20271315T080000Z0123abcd.snap", name(-1, nil).text, name(-2, "ffffffff").text,
    ]
    let retention = SnapshotRetention(others + own.reversed().map(\.text), newest: own[3], retain: 2) {
      $0 == own[0].text
    }
    #expect(retention.expired == own.prefix(2).map(\.text))
    #expect(retention.otherClusters == ["ffffffff", "unknown"])
  }

  @Test(arguments: [true, false]) func aNewClusterKeepsTheSnapshotsOfALostOne(hasTags: Bool) throws {
    let shelf = Shelf()
    var files: [String] = []
    let servers = [try server(shelf), try TestServer(seed: 2, snapshotStorages: [shelf.type])]
    for (number, server) in servers.enumerated() {
      server.clock.advance(.minutes(Int64(number)))
      #expect(
        set(server, ["interval": 3600, "retain": 1, "file_prefix": "snap", "storage_type": "shelf"]).status == 204)
      try take(server)
      let stored = server.snapshotName(server.clock.now)
      files.append(hasTags ? stored : SnapshotName(prefix: "snap", time: server.clock.now, cluster: nil).text)
      shelf.state.withLock { [files] in $0.files[files[number]] = $0.files.removeValue(forKey: stored) }
    }
    #expect(servers[1].send(.update, "sys/rotate").status == 204)
    servers[1].clock.advance(.hours(1))
    try take(servers[1])
    #expect(shelf.names == [files[0], servers[1].snapshotName(servers[1].clock.now)])
    #expect(status(servers[1])["other_clusters"]?.arrayValue?.count == 1)
  }
}

extension TestServer {
  fileprivate func snapshotName(_ time: Timestamp) -> String {
    SnapshotName(prefix: "snap", time: time, cluster: SnapshotName.tag(ofCluster: node.state?.cluster.id ?? "")).text
  }
}
