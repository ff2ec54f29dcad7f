package import EngineAPI
internal import JSONText
internal import Primitives

/// The login from which a token descends, also through orphans. A token that another one has made records it, because
/// an entity does not tell the role: one entity can log in with several, and some logins have none.
package struct OriginalLogin: Sendable, Equatable {
  package let namespaceID: NamespaceID
  /// The API path of the login in its namespace.
  package let path: String
  /// Empty for none.
  package let role: String

  /// As it is stored.
  var texts: [String] { [namespaceID.isRoot ? "" : namespaceID.description, path, role] }
}

extension OriginalLogin {
  init?(texts: [String]) {
    guard texts.count == 3, let id = texts[0].isEmpty ? NamespaceID.root : NamespaceID(texts[0]) else { return nil }
    self.init(namespaceID: id, path: texts[1], role: texts[2])
  }
}

extension TokenEntry {
  /// Nil if the token's own record does not tell.
  fileprivate var originalLogin: OriginalLogin? {
    if isMadeByToken { return recordedLogin }
    // Tokens that were converted from an older Vault have their role only in the data for renewals.
    let role = loginRole.isEmpty ? (methodData["role"] ?? methodData["role_name"])?.stringValue ?? "" : loginRole
    return OriginalLogin(namespaceID: namespaceID, path: path, role: role)
  }
}

extension TokenStore {
  /// Nil for an orphan whose record lacks it, such as one of Vault, and for its children.
  func originalLogin(of entry: TokenEntry) throws -> OriginalLogin? {
    try entry.originalLogin ?? ancestor(of: entry) { $0.originalLogin != nil }?.originalLogin
  }
}
