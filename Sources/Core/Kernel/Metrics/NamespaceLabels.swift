internal import EngineAPI
internal import Primitives

/// Keeps the number of time series bounded: no label has a value that a tenant can choose. A namespace counts for its
/// top-level namespace, which the operators have created.
final class NamespaceLabels: Sendable {
  typealias Labels = [(String, String)]

  private static let maximumNames: Int = 100
  /// For all further namespaces. No name contains a plus.
  private static let others: String = "+other"

  private let names: Locked<StringSet> = Locked([])

  /// `namespace`, after `mount_point` if a mount is given. The paths of tenants' mounts are left empty.
  func labels(_ namespace: NamespacePath, mount: String? = nil) -> Labels {
    let own = ("namespace", namespace.isRoot ? "root" : name(of: namespace))
    return mount.map { [("mount_point", namespace.isRoot ? $0 : ""), own] } ?? [own]
  }

  private func name(of namespace: NamespacePath) -> String {
    let name = namespace.names.first ?? ""
    return names.withLock { names in
      if names.count < Self.maximumNames { names.insert(name) }
      return names.contains(name) ? name : Self.others
    }
  }
}
