internal import Primitives

/// The ServiceAccount with which `coffer kubernetes login` logs in. Whoever gets one of its tokens is an administrator.
package enum AdministratorAccount {
  package static let name = "admin"
  /// The beginning of its namespace, which is also the audience of its tokens. It is not a setting, so the operator and
  /// the injector also protect the accounts of other installations.
  package static let namespacePrefix = "coffer-login-"

  /// Why no workload may log in with such a token. Nil if it may.
  package static func refusal(namespace: String, audiences: [String]) -> String? {
    let reason = "is reserved for the logins of administrators, because it begins with \"\(namespacePrefix)\""
    if namespace.hasPrefix(namespacePrefix) { return "the namespace \(namespace) \(reason)" }
    return audiences.first { $0.hasPrefix(namespacePrefix) }.map { "the audience \($0) \(reason)" }
  }
}
