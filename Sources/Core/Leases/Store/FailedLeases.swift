package import EngineAPI
internal import Primitives
internal import StorageAPI

/// The state of a lease after an attempt to revoke it has failed.
package enum FailureState: String, Sendable, CaseIterable {
  /// The next attempt is within minutes.
  case retrying
  /// The other system has refused all attempts of the backoff. Further ones are rare, and an operator should act.
  case irrevocable

  /// Nil if no attempt has failed.
  init?(_ lease: Lease) {
    guard lease.isRetrying || lease.isIrrevocable else { return nil }
    self = lease.isIrrevocable ? .irrevocable : .retrying
  }

  /// The index of the leases in this state.
  func folder(in namespace: NamespaceID) -> String {
    (self == .retrying ? LeasePaths.retrying : LeasePaths.irrevocable) + (namespace.isRoot ? "" : "\(namespace)/")
  }
}

/// A lease whose secret could not be revoked so far.
package struct FailedLease: Sendable {
  package var id: String
  /// The error of the last attempt.
  package var failure: String
  package var mountPath: String
}

extension LeaseStore {
  /// The leases in this state, in no particular order; at most `limit`.
  func failed(_ state: FailureState, in namespace: NamespaceID, limit: Int = .max) throws -> [FailedLease] {
    var found: [FailedLease] = []
    for name in try failedNames(state, in: namespace, limit: limit) {
      guard let stored = try store.get(state.folder(in: namespace) + name) else { continue }
      let id = String(decoding: stored.bytes, as: UTF8.self)
      guard let lease = try read(id)?.lease, FailureState(lease) == state else { continue }
      found.append(FailedLease(id: id, failure: lease.revocation?.failure ?? "", mountPath: mountPath(of: lease)))
    }
    return found
  }

  /// In all namespaces.
  func failedCount(_ state: FailureState) throws -> Int {
    try namespaces(with: state).reduce(0) { try $0 + failedNames(state, in: $1).count }
  }

  func failedNames(_ state: FailureState, in namespace: NamespaceID, limit: Int = .max) throws -> [String] {
    var names: [String] = []
    var last: String? = nil
    while names.count < limit {
      let page = try store.list(state.folder(in: namespace), after: last, limit: limit - names.count)
      if page.isEmpty { break }
      names += page.filter { !$0.hasSuffix("/") }
      last = page.last
    }
    return names
  }

  /// The root, and the other namespaces that have a lease in this state.
  package func namespaces(with state: FailureState) throws -> [NamespaceID] {
    try namespaces(below: state.folder(in: .root))
  }
}
