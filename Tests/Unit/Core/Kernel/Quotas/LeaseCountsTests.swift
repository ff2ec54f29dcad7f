import Primitives
import Testing
import TimeFixture

@testable import Kernel

@Suite struct LeaseCountsTests {
  private func rule(_ name: String, _ maximum: Int64) -> LeaseCount {
    LeaseCount(name: name, path: "", maxLeases: maximum)
  }

  /// Leases can be created and deleted without waiting while the others are counted.
  @Test func leasesCanChangeDuringCounting() throws {
    let server = try TestServer()
    let state = try #require(server.node.state)
    let counts = LeaseCounts(store: state.barrier, namespaces: state.namespaces)
    let stored = Locked(["a", "b", "c"])
    let meanwhile = Locked<@Sendable () throws -> Void>({})
    try counts.load { body in
      for id in stored.withLock({ $0 }) { body(id, .root, "auth/x/login", "") }
      try meanwhile.withLock { $0 }()
    }
    meanwhile.withLock {
      $0 = {
        let isDone = ConditionLocked(false)
        BackgroundThread {
          if let reservation = try? counts.reserve(path: "auth/x/login", in: state.rootNamespace) {
            counts.settle(reservation, id: "d")
          }
          if let reservation = try? counts.reserve(path: "auth/x/login", in: state.rootNamespace) {
            counts.settle(reservation, id: "e")
          }
          counts.deleted("e")
          counts.deleted("a")
          isDone.update { $0 = true }
        }?.detach()
        #expect(isDone.wait(atMost: .hangLimit) { $0 ? true : nil } == true)
      }
    }
    try counts.set(rule("all", 3))
    // b, c and d.
    #expect(counts.rule("all")?.count == 3)
    #expect(throws: (any Error).self) { try counts.reserve(path: "auth/x/login", in: state.rootNamespace) }
    counts.deleted("b")
    let reservation = try counts.reserve(path: "auth/x/login", in: state.rootNamespace)
    counts.settle(reservation, id: nil)
    #expect(counts.rule("all")?.count == 2)
  }

  /// If counting fails, the quota is not stored, and the old ones still apply.
  @Test func failedCountChangesNothing() throws {
    struct Unreadable: Error {}
    let server = try TestServer()
    let state = try #require(server.node.state)
    let counts = LeaseCounts(store: state.barrier, namespaces: state.namespaces)
    let fails = Locked(false)
    let enumeration: LeaseCounts.Enumeration = { body in
      body("a", .root, "auth/x/login", "")
      if fails.withLock({ $0 }) { throw Unreadable() }
    }
    try counts.load(enumeration)
    try counts.set(rule("old", 5))
    fails.withLock { $0 = true }
    #expect(throws: Unreadable.self) { try counts.set(rule("old", 1)) }
    #expect(counts.rule("old")?.rule.maxLeases == 5)
    #expect(counts.rule("old")?.count == 1)
    let reloaded = LeaseCounts(store: state.barrier, namespaces: state.namespaces)
    fails.withLock { $0 = false }
    try reloaded.load(enumeration)
    #expect(reloaded.rules.map(\.maxLeases) == [5])
  }
}
