import Backups
import CheckoutFixture
import CubbyholeEngine
import Glibc
import IdentityEngine
import JSONText
import KVEngine
import Kernel
import MemoryStore
import Primitives
import SecretMemory
import ServerLogging
import ServerMetrics
import ShamirSeal
import SystemEngine
import Testing
import TokenMethod
import VaultData

@testable import VaultMigration

/// Converts the stored snapshot of `Tests/System/data/migrate` in a program that has few engines.
@Suite struct LackingEngineTests {
  private static let data = Checkout.path("Tests/System/data/migrate/")

  @Test func keepsTheirData() throws {
    let facts = try JSONParser.parse(FileBytes.read(Self.data + "facts.json"), limits: .unlimited)
    let copy = "/tmp/vault-migration-\(getpid())"
    defer { unlink(copy) }
    let source = try SnapshotFile(Self.data + "vault-2.0.1.snap", copy: copy)
    let key = try OpenedVault.seal(of: source)
      .combine((facts["keys"]?.arrayValue ?? []).prefix(2).map { try SealDescription.key($0.stringValue ?? "") })
    let unwrapped = try #require(OpenedVault.unwrap(OpenedVault.wrappedRootKey(of: source), with: key))
    let vault = try OpenedVault(source, rootKey: OpenedVault.rootKey(in: unwrapped))

    let engines = [SystemEngine.type, Cubbyhole.type, IdentityEngine.type, TokenMethod.type, KV.type]
    let migration = try VaultMigration(vault, engines: engines)
    #expect(migration.lacking.map(\.entry.requestPath).contains("transit/"))
    #expect(!migration.lacking.map(\.entry.requestPath).contains("secret/"))

    let seals = ConfiguredSeals { key in
      let seal = ShamirSeal(random: .system)
      seal.use(key)
      return seal
    }
    let node = try Node(
      Composition(
        engineTypes: engines, auditDeviceTypes: [], seals: seals, store: MemoryStore(),
        backups: SnapshotScheduler.factory(), clock: .system,
        random: .system, log: .silent, metrics: MetricsRegistry()),
      settings: NodeSettings(version: "1", buildDate: "", storageType: "inmem"))
    let keys = Migration.Keys.shares(key, ShareConfiguration(shares: 3, threshold: 2))
    let report = try migration.run(node, keys: keys, random: .system) { _ in }
    #expect(report.lines.first { $0.kind.hasPrefix("entries that are kept") }?.count ?? 0 > 50)
    #expect(report.lines.first { $0.kind == "leases of secrets" }?.count == 3)
    #expect(try node.importer.readBack(keys) > 400)
    #expect(try node.isInitialized)
  }
}
