internal import EngineAPI
internal import Primitives
internal import StorageAPI

/// Keeps older programs away from data that they would misread. A format has the number of the version of the cluster's
/// protocol that introduced it, and is stored with the `ClusterIdentity`.
package final class DataFormat: Sendable {
  /// Every release reads it.
  static let first: Int = 1
  /// Namespaces and approvals.
  static let newest: Int = 4

  private let store: any LogicalStore
  private let cluster: (any ClusterControl)?
  private let identity: Locked<ClusterIdentity>
  /// No node joins while the format is raised.
  private let mutex: FiberMutex<Void> = FiberMutex(())

  init(_ identity: ClusterIdentity, store: any LogicalStore, cluster: (any ClusterControl)?) {
    self.identity = Locked(identity)
    self.store = store
    self.cluster = cluster
  }

  /// Call this before storing anything that needs the newest format. Older programs then neither unseal nor join.
  /// - Parameter feature: in the plural, such as "namespaces".
  /// - Throws: 400 while a member of the cluster does not know the format.
  package func raise(for feature: String) throws {
    if identity.withLock({ $0.format }) == Self.newest { return }
    try mutex.withLock { (_) throws in
      var raised = identity.withLock { $0 }
      if raised.format == Self.newest { return }
      try requireNodes(toKnow: Self.newest, for: feature)
      raised.format = Self.newest
      try raised.write(to: store)
      identity.withLock { $0 = raised }
    }
  }

  package func requireNodes(toKnow format: Int, for feature: String) throws {
    let older = cluster?.nodes(olderThan: format) ?? []
    guard older.isEmpty else {
      throw EngineError.invalid(
        "\(feature) are not available until all nodes speak version \(format) of the cluster's protocol: "
          + "upgrade or remove \(older.joined(separator: ", "))")
    }
  }

  /// Nil unless the key is below `StoragePaths.formats`.
  static func number(inKey key: String) -> Int? {
    key.hasPrefix(StoragePaths.formats) ? Int(key.dropFirst(StoragePaths.formats.count)) : nil
  }

  /// Runs `body` while the format stays as it is.
  func holding<Result>(_ body: (_ format: Int) throws -> Result) throws -> Result {
    try mutex.withLock { (_) throws in try body(identity.withLock { $0.format }) }
  }
}
