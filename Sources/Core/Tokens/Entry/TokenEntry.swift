package import EngineAPI
package import JSONText
package import Primitives

/// The properties of a token. The token itself is not among them.
package struct TokenEntry: Sendable, Equatable {
  /// The parent token. Revoking it also revokes this token. The accessor distinguishes it from a later token with the
  /// same ID.
  package struct Parent: Sendable, Equatable {
    package var key: String
    package var accessor: String

    package init(key: String, accessor: String) {
      self.key = key
      self.accessor = accessor
    }
  }

  /// What a service token is restricted to. Releases without approvals cannot read such a token.
  package enum Purpose: String, Sendable {
    /// A wrapping token that stands for a request which waits for approval. It contains no response.
    case approval
    /// Temporary access. It cannot be renewed, and cannot create tokens.
    case access
  }

  /// A digest of the token, by which the entry is stored; empty for batch tokens, which are not stored.
  package var key: String
  /// Empty for batch tokens.
  package var accessor: String
  /// The namespace that has issued it. Its path, policies, role and entity are those of that namespace.
  package var namespaceID: NamespaceID = .root
  /// Nil for an ordinary token.
  package var purpose: Purpose?
  package var displayName: String
  /// The token's own policies, sorted. The policies of its entity are not included.
  package var policies: [String]
  /// For a token with named policies and an entity: those of the identity's policies that it may use, while the
  /// identity has them. The others can only restrict it. Nil if it has them all.
  package var namedIdentityPolicies: [String]?
  /// Nil if the client sent no metadata; responses then contain null.
  package var metadata: StringMap<String>?
  package var entityID: String
  /// True if the entity is known to be rightful even for an orphan: it comes from `entity_alias`, or the token lost its
  /// parent by `revoke-orphan`.
  var keepsEntity = false
  /// What an orphan cannot ask its ancestors. `TokenStore.hasVerifiedEntity` works for all tokens.
  var isEntityVerified: Bool = false
  /// The entity that an operator has removed from the token; empty for none.
  var removedEntityID = ""
  /// For service tokens that another token has made. See `creatorID`.
  var recordedCreatorID: String?
  /// For the same tokens. `TokenStore.originalLogin` works for all.
  var recordedLogin: OriginalLogin?
  /// When the maker of the token logged in. `TokenStore.loginTime` works for all tokens.
  var inheritedLoginTime: Timestamp?
  package var type: TokenType
  /// The TTL that was granted last; zero for a token that does not expire.
  package var ttl: TimeSpan
  package var creationTTL: TimeSpan
  package var explicitMaxTTL: TimeSpan
  /// Zero for a token that is not periodic.
  package var period: TimeSpan
  package var creationTime: Timestamp
  /// Only for tokens of another server that has issued the lease after the token.
  package var leaseTime: Timestamp?
  package var lastRenewal: Timestamp?
  /// Nil for a token that does not expire.
  package var expireTime: Timestamp?
  /// The number of remaining uses; 0 for unlimited, -1 while the last use is in progress.
  package var numberOfUses: Int64
  /// The number of uses at the creation.
  package var grantedUses: Int64
  /// Nil for an orphan.
  package var parent: Parent?
  /// The API path that created the token, for example `auth/token/create`.
  package var path: String
  package var renewable: Bool
  package var boundCIDRs: [String]
  /// The token role that created it; empty for none.
  package var role: String
  /// The role of the auth method that the login requested; empty for none.
  package var loginRole = ""
  /// The ID of its cubbyhole; empty for batch tokens.
  package var cubbyholeID: String
  /// The barrier's folders of the `cubbyhole/` mounts below the root in which the token has data.
  package var cubbyholeMounts: [String] = []
  /// The maximum TTL that the auth method allows; zero for no such limit.
  package var methodMaxTTL: TimeSpan
  /// Data that the auth method gets back when the token is renewed.
  package var methodData: JSONObject
  /// True if the token has or had leases, which must be revoked with it.
  package var hasLeases: Bool

  package init(type: TokenType, path: String, policies: [String], creationTime: Timestamp) {
    key = ""
    accessor = ""
    displayName = ""
    self.policies = policies
    entityID = ""
    self.type = type
    ttl = .zero
    creationTTL = .zero
    explicitMaxTTL = .zero
    period = .zero
    self.creationTime = creationTime
    numberOfUses = 0
    grantedUses = 0
    self.path = path
    renewable = false
    boundCIDRs = []
    role = ""
    cubbyholeID = ""
    methodMaxTTL = .zero
    methodData = [:]
    hasLeases = false
  }

  /// The entity from whose login the token descends, also through orphans. Empty if that login had none, as with a root
  /// token. Nil if a release that did not record this has made the token.
  package var creatorID: String? {
    recordedCreatorID ?? (isMadeByToken && (entityID.isEmpty || keepsEntity && orphan) ? nil : entityID)
  }

  /// The identity by which client usage is counted. Requests find it in `CachedToken.principal`, without a new digest.
  package var clientID: String {
    entityID.isEmpty ? TokenSecrets.clientID(policies: policies, in: namespaceID) : entityID
  }

  package var orphan: Bool { parent == nil }
  package var isRoot: Bool { namespaceID.isRoot && policies.contains("root") }
  /// A renewal does not issue the token again.
  package var issueTime: Timestamp { leaseTime ?? creationTime }
  /// True for a response-wrapping token, which can only be unwrapped.
  package var isWrapping: Bool { policies.count == 1 && policies.contains(TokenEntry.wrappingPolicy) }

  package static let wrappingPolicy = "response-wrapping"
  /// The path of root tokens that were not created by a request. They have no lease.
  package static let rootPath = "auth/token/root"

  /// Those of its identity's policies that the token may use.
  package func usablePolicies(ofIdentity policies: [String]) -> [String] {
    namedIdentityPolicies.map { policies.filter($0.contains) } ?? policies
  }

  func hasAllPolicies(of other: TokenEntry) -> Bool { StringSet(policies).isSuperset(of: other.policies) }

  /// False if the token has expired. Does not check its uses or its parent.
  package func isAlive(_ now: Timestamp) -> Bool {
    guard let expireTime else { return true }
    if isIssuedAhead(of: now) { return false }
    return now < expireTime
  }

  /// What is dated further in the future was issued while the clock was wrong. It would outlast its TTL by as much.
  package static let longestLead = TimeSpan.hours(1)

  func isIssuedAhead(of now: Timestamp) -> Bool { creationTime > now + Self.longestLead }

  /// True if the token may be used from this address.
  package func allows(remoteAddress: String) -> Bool {
    boundCIDRs.isEmpty || boundCIDRs.contains { AddressBlock($0)?.contains(remoteAddress) ?? false }
  }
}

extension TokenEntry {
  /// A batch token contains its entity, so it loses it only here if an operator has removed it from the parent.
  mutating func dropEntity(removedFrom parent: TokenEntry) {
    if !keepsEntity, entityID == parent.removedEntityID { entityID = "" }
  }
}
