internal import Identity
internal import JSONText
internal import Kernel
internal import Primitives
internal import Tokens

/// Which roles, users and mappings give their policies to a login.
extension AuthMethodHolders {
  /// The holder, and what every login with it gets besides.
  func sources(with holder: PolicyHolder) -> [PolicyHolder] {
    ([holder] + common + holder.details.texts("groups").compactMap { groupMappings[key($0)] }).distinct
  }

  /// The logins that lead to the alias.
  func logins(of alias: Alias) -> [PolicyCombination] {
    let own = byAlias[key(alias.name)]
    switch layout {
    case .userpass, .appRole: return own.map { [Self.login($0, isCertain: true)] } ?? []
    case .kubernetes: return all.compactMap { Self.login(ofServiceAccount: alias, role: $0) }
    case .ldap, .github:
      // LDAP can look up the name that the user has typed, which need not be that of the alias.
      let typed = alias.metadata?["name"].flatMap { byAlias[key($0)] }
      let users: [PolicyHolder] = [own, typed].compactMap { $0 }.distinct
      return (users.isEmpty ? [common] : users.map { sources(with: $0) }).flatMap { known -> [PolicyCombination] in
        [PolicyCombination(sources: known)]
          + groupMappings.values.map { PolicyCombination(sources: known, uncertain: $0) }
      }
    case .token:
      return all.filter { holder in
        var role = TokenRole(name: holder.name)
        role.allowedEntityAliases = holder.details.texts("allowed_entity_aliases")
        return role.allows(entityAlias: PolicyNames.normalized(alias.name))
      }.map { Self.login($0, isCertain: false) }
    case .roles(_, let metadataKey):
      if let own { return [Self.login(own, isCertain: true)] }
      let last = key(alias.metadata?[metadataKey] ?? "")
      return all.map { Self.login($0, isCertain: key($0.name) == last) }
    }
  }

  private static func login(_ role: PolicyHolder, isCertain: Bool) -> PolicyCombination {
    isCertain ? PolicyCombination(sources: [role]) : PolicyCombination(sources: [], uncertain: role)
  }

  private static func login(ofServiceAccount alias: Alias, role: PolicyHolder) -> PolicyCombination? {
    let bounds = ServiceAccountBounds(role)
    let parts = alias.name.split(separator: "/").map(String.init)
    // With the other kind of alias, the same ServiceAccount is another entity.
    guard bounds.hasNamedAliases == (parts.count == 2) else { return nil }
    guard let namespace = parts.count == 2 ? parts.first : alias.metadata?["service_account_namespace"],
      let name = parts.count == 2 ? parts.last : alias.metadata?["service_account_name"]
    else { return login(role, isCertain: false) }
    guard bounds.names.contains(where: { Glob.matches($0, name) }) else { return nil }
    if bounds.namespaces.contains(where: { Glob.matches($0, namespace) }) { return login(role, isCertain: true) }
    return bounds.hasSelector ? login(role, isCertain: false) : nil
  }
}

/// The ServiceAccounts that a Kubernetes role admits.
struct ServiceAccountBounds {
  let names: [String]
  let namespaces: [String]
  /// Only the cluster knows which further namespaces have the labels.
  let hasSelector: Bool
  /// True if aliases are `NAMESPACE/NAME`, and not the UID.
  let hasNamedAliases: Bool

  init(_ role: PolicyHolder) {
    names = role.details.texts("bound_service_account_names")
    namespaces = role.details.texts("bound_service_account_namespaces")
    hasSelector = role.details["bound_service_account_namespace_selector"] != nil
    hasNamedAliases = role.details["alias_name_source"] == "serviceaccount_name"
  }
}
