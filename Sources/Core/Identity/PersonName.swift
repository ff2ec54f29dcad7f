internal import Primitives

extension Alias {
  /// The name by which people know this login. The alias of an AppRole is its role ID, a credential.
  package var loginName: String? {
    if mountAccessor.hasPrefix("auth_approle_") { return metadata?["role_name"] }
    if mountAccessor.hasPrefix("auth_kubernetes_"), let namespace = metadata?["service_account_namespace"],
      let account = metadata?["service_account_name"]
    {
      return namespace + "/" + account
    }
    return name
  }

  /// The subject at an OpenID provider is often a random ID. `claim_mappings` can add something readable.
  fileprivate var readableName: String? {
    guard mountAccessor.hasPrefix("auth_oidc_") || mountAccessor.hasPrefix("auth_jwt_") else { return loginName }
    return [metadata?["username"], metadata?["email"], name].compactMap { $0 }.first { !$0.isEmpty }
  }
}

extension Entity {
  /// Such as `entity_d42b47bb`.
  package var hasGeneratedName: Bool { name.after(prefix: "entity_").flatMap { Hex.decode(String($0)) }?.count == 4 }

  /// Unlike `name`, it need not be unique.
  var readableName: String {
    hasGeneratedName ? aliases.lazy.compactMap(\.readableName).first { $0.utf8.count <= 256 } ?? name : name
  }

  /// People choose their names in other systems. One that could pass for another person's gets the entity's name, too.
  func personName(hasNamesake: Bool) -> String {
    let readable = readableName
    let isPlain = !readable.containsByte { $0 <= 0x20 || $0 > 0x7E || $0 == UInt8(ascii: "(") }
    return readable == name || isPlain && !hasNamesake ? readable : "\(readable) (\(name))"
  }
}
