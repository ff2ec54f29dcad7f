internal import AccessPolicy
internal import EngineAPI
internal import Primitives

/// The parsed and the compiled policies of all namespaces, so that one limit holds for the whole server.
final class PolicyCache: Sendable {
  /// Each value is valid for one version of what it was made of.
  final class Table<Key: Hashable & Sendable, Version: Equatable & Sendable, Value: Sendable>: Sendable {
    private let capacity: Int
    private let entries: Locked<[Key: (version: Version, value: Value)]> = Locked([:])

    init(capacity: Int) { self.capacity = capacity }

    /// - Parameter version: read before `make` runs, so that a change in the meantime makes the result outdated.
    func value(for key: Key, version: Version, make: () throws -> Value) rethrows -> Value {
      if let entry = entries.withLock({ $0[key] }), entry.version == version { return entry.value }
      let value = try make()
      entries.withLock { entries in
        if entries.count >= capacity { entries = [:] }
        entries[key] = (version, value)
      }
      return value
    }

    /// Empties the table if it has more than `count` values.
    func trim(above count: Int) {
      // They are freed after the lock.
      _ = entries.withLock { entries in
        defer { if entries.count > count { entries = [:] } }
        return entries
      }
    }
  }

  struct PolicyKey: Hashable {
    let namespace: NamespaceID
    let name: ByteKey
  }

  /// Compared and hashed by bytes, without a copy of the list.
  struct Names: Hashable {
    private let names: [String]

    init(_ names: [String]) { self.names = names }

    static func == (a: Names, b: Names) -> Bool { a.names.elementsEqual(b.names) { $0.hasSameBytes(as: $1) } }
    func hash(into hasher: inout Hasher) { for name in names { hasher.combine(ByteKey(name)) } }
  }

  struct ACLKey: Hashable {
    let home: NamespaceID
    let target: NamespaceID
    let names: Names
    let entityID: ByteKey
    let namedIdentityPolicies: Names?
    /// Temporary access can add policies of a namespace below.
    let approvalID: ByteKey?
  }

  /// The generations of the stores from a token's namespace down to the target.
  struct ACLVersion: Equatable {
    let policies: UInt64
    var identity: UInt64 = 0
    var below: [ACLVersion] = []
  }

  let parsed: Table<PolicyKey, UInt64, Policy?> = Table(capacity: 30_000)
  let compiled: Table<ACLKey, ACLVersion, CompiledACL> = Table(capacity: 10_000)
  private let lastGeneration: Locked<UInt64> = Locked(0)

  /// No two stores get the same one. So a namespace that is loaded again finds nothing of its predecessor valid.
  func newGeneration() -> UInt64 {
    lastGeneration.withLock { last in
      last += 1
      return last
    }
  }
}
