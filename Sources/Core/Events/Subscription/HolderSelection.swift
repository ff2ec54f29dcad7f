package import Primitives

/// Selects the events that concern a client which holds secrets: changes at the paths that it watches, and the ends of
/// its leases.
package struct HolderSelection: EventSelector {
  /// The watched paths, each prefixed with the path of its namespace.
  private let paths: StringSet
  /// The ID of the token that owns the client's leases. Empty for a batch token without a parent, because the leases of
  /// such tokens have no owner.
  private let leaseOwner: String

  package init(paths: StringSet, leaseOwner: String?) {
    self.paths = paths
    self.leaseOwner = leaseOwner ?? ""
  }

  package func mayMatch(_ event: Event) -> Bool {
    if event.changedPaths.isEmpty { return false }
    if let lease = event.lease {
      guard lease.owner == leaseOwner else { return false }
      if !leaseOwner.isEmpty { return true }
    }
    return event.changedPaths.contains(where: paths.contains)
  }

  package func accepts(_ event: Event) -> Bool { true }
  package func includes(type: String, in namespace: String) -> Bool { false }
}
