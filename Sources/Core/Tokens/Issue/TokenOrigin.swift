internal import EngineAPI
package import Primitives

/// The ways to make a token, and what the token inherits in each of them.
/// `docs/reference/subjects/tokens.md` has the same table.
///
/// | | `server` | `login` | `child` | `orphan` | either, with a role |
/// |---|---|---|---|---|---|
/// | addresses | all | the login's | the maker's | all | the role's |
/// | entity | none | the login's | the maker's | none | the same, or that of `entity_alias` |
/// | time of login | now | now | the maker's | the maker's | the same |
/// | creator | none | the login's entity | the maker's | the maker's | the same |
/// | policies | fixed | the login's | the maker's, or some | the maker's, or some | those that the role allows |
/// | identity's policies | none | all | the maker's, or the named ones | none | the same; all with `entity_alias` |
/// | TTLs, uses | fixed | the login's | the request's | the request's | the lesser of request and role |
/// | type | service | the mount's or login's | the request's | the request's | the role's or request's |
///
/// The initialiser below applies the first three rows. The others depend on a request, which `TokenRequest.draft`
/// checks against maker and role. A token in a descendant of its maker's namespace gets neither entity nor policies.
enum TokenOrigin {
  /// Root tokens of an initialisation or a ceremony, and wrapping tokens.
  case server
  case login(LoginGrant, entityID: String)
  case child(of: TokenEntry, role: TokenRole?)
  /// It has no maker, so that nothing else can be taken from there.
  case orphan(loginTime: Timestamp?, role: TokenRole?)
}

extension TokenEntry {
  /// Every new token begins here.
  init(
    _ origin: TokenOrigin, in namespace: NamespaceID, type: TokenType, path: String, policies: [String], now: Timestamp
  ) {
    self.init(type: type, path: path, policies: policies, creationTime: now)
    namespaceID = namespace
    (boundCIDRs, entityID, inheritedLoginTime) =
      switch origin {
      // The root token of a development server has the path of a token that was made by another one.
      case .server: ([], "", isMadeByToken ? now : nil)
      case .login(let login, let entityID): (login.boundCIDRs, entityID, nil)
      // A role may give more than the maker has, here as with policies.
      case .child(let maker, let role): (role?.boundCIDRs.value ?? maker.boundCIDRs, maker.entityID, maker.loginTime)
      case .orphan(let loginTime, let role): (role?.boundCIDRs.value ?? [], "", loginTime)
      }
    guard case .child(let maker, _) = origin else { return }
    if maker.namespaceID == namespace { namedIdentityPolicies = maker.namedIdentityPolicies } else { entityID = "" }
  }

  /// True for the tokens of `auth/token/create`, `auth/token/create-orphan` and token roles.
  package var isMadeByToken: Bool { path.hasPrefix("auth/token/create") }

  /// Nil if the token's own record does not tell.
  fileprivate var loginTime: Timestamp? { inheritedLoginTime ?? (isMadeByToken ? nil : creationTime) }
}

extension TokenStore {
  /// The first of the token, its parent, and so on, that matches.
  func ancestor(of entry: TokenEntry, where matches: (TokenEntry) -> Bool) throws -> TokenEntry? {
    var current = entry
    while !matches(current) {
      guard let link = current.parent, let next = try load(link.key)?.entry, next.accessor == link.accessor else {
        return nil
      }
      current = next
    }
    return current
  }

  /// When the login happened from which the token descends. Nil for an orphan whose record lacks it, such as one
  /// of Vault, and for its children.
  package func loginTime(of entry: TokenEntry) throws -> Timestamp? {
    try ancestor(of: entry) { $0.loginTime != nil }?.loginTime
  }
}
