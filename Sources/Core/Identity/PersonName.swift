internal import Primitives

extension Alias {
  /// The name by which people know the login behind an alias. For AppRole this is the role's name, because the alias
  /// name is the role ID, which is a credential.
  package var loginName: String? {
    if mountAccessor.hasPrefix("auth_approle_") { return metadata?["role_name"] }
    if mountAccessor.hasPrefix("auth_kubernetes_"), let namespace = metadata?["service_account_namespace"],
      let account = metadata?["service_account_name"]
    {
      return namespace + "/" + account
    }
    return name
  }

  /// The alias name to show to people. For OIDC and JWT logins the subject is often a random ID, so a username or email
  /// address from `claim_mappings` is preferred.
  fileprivate var readableName: String? {
    guard mountAccessor.hasPrefix("auth_oidc_") || mountAccessor.hasPrefix("auth_jwt_") else { return loginName }
    return [metadata?["username"], metadata?["email"], name].compactMap { $0 }.first { !$0.isEmpty }
  }
}

extension Entity {
  /// Whether the entity has a name of the form that the server generates, such as `entity_d42b47bb`.
  package var hasGeneratedName: Bool { name.after(prefix: "entity_").flatMap { Hex.decode(String($0)) }?.count == 4 }

  /// The entity's name or, if that was generated, the readable name of one of its aliases. Unlike the entity's `name`,
  /// the result need not be unique.
  var readableName: String {
    hasGeneratedName ? aliases.lazy.compactMap(\.readableName).first { $0.utf8.count <= 256 } ?? name : name
  }

  /// Returns the name under which an entity is shown to other people. Users choose their alias names in other systems,
  /// so a name that could pass for another person's is followed by the unique entity name in parentheses.
  /// - Parameter hasNamesakes: whether several entities have this readable name, in lower case.
  func personName(hasNamesakes: (String) -> Bool) -> String {
    let readable = readableName
    let lowercase = readable.lowercased()
    // Tokens without a person appear under such names in the same columns.
    if lowercase == "root" || lowercase == "token" || lowercase == "initialize" || lowercase.hasPrefix("token-") {
      return "\(readable) (\(readable == name ? "person" : name))"
    }
    let isPlain = !readable.containsByte { $0 <= 0x20 || $0 > 0x7E || $0 == UInt8(ascii: "(") }
    return readable == name || isPlain && !hasNamesakes(lowercase) ? readable : "\(readable) (\(name))"
  }
}
