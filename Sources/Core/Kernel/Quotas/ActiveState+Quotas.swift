package import EngineAPI
internal import Primitives

/// Keeps both kinds of quotas in step with namespaces and mounts.
extension ActiveState {
  /// Sets the namespace, mount and suffix of a rule from a complete path that ends in a slash.
  /// - Returns: nil if the path is that of a namespace.
  package func locate(_ rule: inout some ScopedRule, at path: String) throws -> MountEntry? {
    let (namespace, below): (Namespace, String) = try namespaces.resolve(path, below: rootNamespace)
    if namespace.requests.isClosed { throw EngineError.invalid("the namespace \(namespace.path) is being deleted") }
    rule.namespace = namespace.path
    rule.path = namespace.path.description
    if below.isEmpty, !namespace.path.isRoot { return nil }
    guard let (mount, rest) = namespace.mounts.resolve(below) else {
      throw EngineError.invalid("invalid mount path \"\(path)\"")
    }
    rule.suffix = String(decoding: rest.utf8.dropLast(), as: UTF8.self)
    rule = rule.moved(to: mount.requestPath)
    return mount.entry
  }

  /// Lets the quotas of a mount follow it. They replace those that an earlier mount has left at the new path.
  package func moveQuotas(from old: String, to new: String, in namespace: NamespacePath) throws {
    func moved<Rule: ScopedRule>(_ rules: [Rule]) -> [Rule] {
      rules.filter { $0.namespace == namespace && $0.mount == old }.map { $0.moved(to: new) }
    }
    for rule in moved(quotas.rules) {
      for stale in quotas.rules where stale.hasSameScope(as: rule) { try quotas.remove(stale.name) }
      try quotas.set(rule)
    }
    for rule in moved(leaseCounts.rules) {
      for stale in leaseCounts.rules where stale.hasSameScope(as: rule) { try leaseCounts.remove(stale.name) }
      try leaseCounts.set(rule)
    }
  }

  /// Removes the quotas of a namespace that is being deleted. It can be repeated.
  func removeQuotas(of namespace: NamespacePath) throws {
    for rule in quotas.rules where rule.namespace == namespace { try quotas.remove(rule.name) }
    for rule in leaseCounts.rules where rule.namespace == namespace { try leaseCounts.remove(rule.name) }
  }
}
