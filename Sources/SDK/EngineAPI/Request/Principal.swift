package import Primitives

/// Service tokens have a stored entry and an accessor. Batch tokens contain their entry and are not stored.
package enum TokenType: String, Sendable, Hashable { case service, batch }

/// The caller of a request: the public part of its token entry. The token itself never reaches an engine.
package final class Principal: Sendable {
  package let displayName: String
  package let accessor: String
  package let policies: [String]
  package let entityID: String
  package let type: TokenType
  package let metadata: StringMap<String>
  /// The ID of this token's cubbyhole; empty if the token has none.
  package let cubbyholeID: String
  /// The identity by which client usage is counted: the entity, or a digest of the token's policies if there is no
  /// entity.
  package let clientID: String
  /// True for a token with the policy `root`.
  package let isRoot: Bool
  /// When the token expires; nil for a token that does not expire.
  package let expires: Timestamp?

  package init(
    displayName: String, accessor: String, policies: [String], entityID: String, type: TokenType,
    metadata: StringMap<String>,
    cubbyholeID: String, clientID: String, isRoot: Bool, expires: Timestamp?
  ) {
    self.displayName = displayName
    self.accessor = accessor
    self.policies = policies
    self.entityID = entityID
    self.type = type
    self.metadata = metadata
    self.cubbyholeID = cubbyholeID
    self.clientID = clientID
    self.isRoot = isRoot
    self.expires = expires
  }
}
