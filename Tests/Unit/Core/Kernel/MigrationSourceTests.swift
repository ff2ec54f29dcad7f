import Backups
import EngineAPI
import JSONText
import Primitives
import SecretMemory
import ServerMetrics
import StorageAPI
import Testing
import TimeFixture

@testable import Kernel

/// Old data whose conversion copies the contents of another node.
private final class CopiedData: MigrationSource {
  struct State: Sendable {
    var exists = true
    var position = 5
    var marked: Int?
    var conversions = 0
    var failure: StoreError?
    var refusal: String?
  }
  /// A conversion waits while this is true.
  let isSlow = ConditionLocked(false)
  let state = Locked(State())
  let shares = ShareConfiguration(shares: 3, threshold: 2)
  private let contents: @Sendable () throws -> Void

  init(_ contents: @escaping @Sendable () throws -> Void) { self.contents = contents }

  let program = "Vault"
  let location = "/old"
  var exists: Bool { state.withLock { $0.exists } }
  var refusal: String? { state.withLock { $0.refusal } }
  var position: String { state.withLock { "\($0.position)" } }
  func isNewer(than position: String) -> Bool { state.withLock { $0.position > Int(position) ?? 0 } }
  var hasRunAgain: Bool { state.withLock { state in state.marked.map { state.position > $0 } ?? false } }
  func markConverted() throws { state.withLock { $0.marked = $0.marked ?? $0.position } }
  func delete() throws { state.withLock { $0.exists = false } }
  func cancel() {}

  func convert(with shares: [SecretBytes]) throws {
    _ = isSlow.wait(atMost: .hangLimit) { $0 ? nil : true }
    if let failure = state.withLock({ $0.failure }) { throw failure }
    try contents()
    state.withLock { $0.conversions += 1 }
  }
}

@Suite struct MigrationSourceTests {
  private let old: TestServer
  private let disk = CrashingStore()
  private let source: CopiedData

  init() throws {
    old = try TestServer(shares: 3, threshold: 2)
    let record = MigrationRecord(position: "5", time: Timestamp(seconds: 1)).encoded
    _ = try old.node.state?.barrier.commit(WriteBatch(writes: [.put(key: StoragePaths.migration, value: record)]))
    let (snapshot, target) = (try old.disk.snapshot(), disk)
    source = CopiedData {
      var batch = WriteBatch()
      try snapshot.forEach { batch.put(String(decoding: $0, as: UTF8.self), $1) }
      _ = try target.commit(batch)
    }
  }

  private func start() throws -> Node {
    var composition = Composition(
      engineTypes: TestServer.engines, auditDeviceTypes: [], seals: TestServer.seals, store: disk,
      backups: SnapshotScheduler.factory(),
      clock: old.clock.wall, random: .seeded(5), log: .silent, metrics: MetricsRegistry())
    composition.migrationSource = source
    return try Node(composition, settings: NodeSettings(version: "1", buildDate: "", storageType: "inmem"))
  }

  @Test func convertsWhenEnoughSharesAreThere() throws {
    let node = try start()
    defer { node.lifecycle.seal() }
    let status = try node.sealStatus()
    #expect(status.isInitialized && status.isSealed && status.awaitsMigration)
    #expect(status.shares == source.shares)
    #expect(status.warnings.count == 1)
    #expect(throws: EngineError.self) {
      try node.initializer.initialize(
        InitializationRequest(unseal: ShareConfiguration(shares: 1, threshold: 1), recovery: .empty))
    }
    try node.unsealer.unseal(share: old.shares[0])
    #expect(source.state.withLock { $0.conversions } == 0)
    #expect(try node.sealStatus().progress == 1)
    try node.unsealer.unseal(share: old.shares[2])
    #expect(!node.isSealed)
    #expect(source.state.withLock { $0.conversions } == 1)
    #expect(source.state.withLock { $0.marked } == 5)
    #expect(try node.sealStatus().warnings.contains { $0.contains("migrate finish") })
  }

  /// Two requests brought the last share at the same time.
  @Test func convertsOnlyOnce() throws {
    let node = try start()
    defer { node.lifecycle.seal() }
    for share in old.shares.prefix(2) { try node.unsealer.unseal(share: share) }
    try node.migration.convert(source, with: Array(old.shares.prefix(2)), then: node.unsealer.unsealConverted)
    #expect(source.state.withLock { $0.conversions } == 1)
  }

  @Test func canRepeatAFailedConversion() throws {
    let node = try start()
    defer { node.lifecycle.seal() }
    source.state.withLock { $0.failure = .full }
    try node.unsealer.unseal(share: old.shares[0])
    #expect(throws: StoreError.full) { try node.unsealer.unseal(share: old.shares[1]) }
    #expect(node.isSealed && node.migration.isPending)
    source.state.withLock { $0.failure = nil }
    for share in old.shares.prefix(2) { try node.unsealer.unseal(share: share) }
    #expect(!node.isSealed)
  }

  @Test func aKeyHolderGetsTheReasonOfAFailureAfterTheRequest() throws {
    let node = try start()
    source.state.withLock { $0.failure = .full }
    source.isSlow.update { $0 = true }
    node.migration.requestTimeout.withLock { $0 = .zero }
    for share in old.shares.prefix(2) { try node.unsealer.unseal(share: share) }
    source.isSlow.update { $0 = false }
    let deadline = Deadline(after: .hangLimit)
    while try !node.sealStatus().warnings.contains(where: { $0.contains("key again") }), deadline.remaining > .zero {
      _ = source.isSlow.wait(atMost: .milliseconds(1)) { $0 ? true : nil }
    }
    #expect(throws: StoreError.full) { try node.unsealer.unseal(share: old.shares[1]) }
    // The next key begins another attempt.
    try node.unsealer.unseal(share: old.shares[1])
    #expect(try node.sealStatus().progress == 1)
  }

  @Test func leavesTheConversionToAnotherNode() throws {
    source.state.withLock { $0.refusal = "another node converts it" }
    let node = try start()
    #expect(try !node.isInitialized)
    #expect(try node.sealStatus().warnings == ["another node converts it"])
    #expect(throws: EngineError.invalid("another node converts it")) {
      try node.initializer.initialize(
        InitializationRequest(unseal: ShareConfiguration(shares: 1, threshold: 1), recovery: .empty))
    }
  }

  @Test func refusesToGoOnAfterTheOldServerHasRunAgain() throws {
    let node = try start()
    for share in old.shares.prefix(2) { try node.unsealer.unseal(share: share) }
    node.lifecycle.seal()
    source.state.withLock { $0.position = 6 }
    let next = try start()
    #expect(throws: EngineError.self) { try next.unsealer.unseal(share: old.shares[0]) }
    // Somebody has moved the old data away.
    source.state.withLock { $0.exists = false }
    for share in old.shares.prefix(2) { try next.unsealer.unseal(share: share) }
    #expect(!next.isSealed)
    next.lifecycle.seal()
  }

  @Test func endsTheWayBack() throws {
    let node = try start()
    defer { node.lifecycle.seal() }
    for share in old.shares.prefix(2) { try node.unsealer.unseal(share: share) }
    let state = try #require(node.state)
    source.state.withLock { $0.position = 6 }
    #expect(throws: EngineError.self) { try node.migration.finish(state) }
    #expect(source.exists)
    source.state.withLock { $0.position = 5 }
    try node.migration.finish(state)
    #expect(!source.exists)
    #expect(try node.migration.record?.finished != nil)
    #expect(try node.sealStatus().warnings.isEmpty)
  }
}
