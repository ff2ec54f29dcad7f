internal import EngineAPI
internal import JSONText
internal import Primitives

/// Who logs in, as the claims and the role say.
struct ClaimIdentity: Sendable, Equatable {
  let name: String
  let metadata: StringMap<String>
  let groups: [String]

  init(_ claims: Claims, _ role: JWTRole) throws(EngineError) {
    let value = role.userClaimIsPointer ? claims[role.userClaim] : claims.object[role.userClaim]
    guard let value, !value.isNull else { throw .invalid("claim \"\(role.userClaim)\" not found in token") }
    guard let name = value.stringValue else {
      throw .invalid("claim \"\(role.userClaim)\" could not be converted to string")
    }
    // All such users would share one entity.
    if name.isEmpty { throw .invalid("claim \"\(role.userClaim)\" is empty") }
    self.name = name

    var metadata: StringMap<String> = [:]
    for (claim, key) in role.claimMappings ?? [:] {
      guard let value = claims[claim] else { continue }
      guard let text = value.stringValue else { throw .invalid("error converting claim '\(claim)' to string") }
      metadata[key] = text
    }
    metadata["role"] = role.name
    self.metadata = metadata
    groups = role.groupsClaim.isEmpty ? [] : try Self.groups(claims, role.groupsClaim)
  }

  /// Nil if the claims do not say in which groups a user is.
  static func statedGroups(_ claims: Claims, _ role: JWTRole) -> (name: String, groups: [String])? {
    let user = role.userClaimIsPointer ? claims[role.userClaim] : claims.object[role.userClaim]
    guard !role.groupsClaim.isEmpty, let name = user?.stringValue else { return nil }
    if claims[role.groupsClaim] != nil { return (try? groups(claims, role.groupsClaim)).map { (name, $0) } }
    // Providers refer to another source if there are too many (OpenID Connect Core 1.0, section 5.6.2).
    let isElsewhere =
      Claims(claims["_claim_names"]?.objectValue ?? [:])[role.groupsClaim] != nil
      || [true, "true"].contains(claims["hasgroups"] ?? false)
    return isElsewhere || claims.isPartial ? nil : (name, [])
  }

  private static func groups(_ claims: Claims, _ name: String) throws(EngineError) -> [String] {
    guard let value = claims[name] else {
      throw .invalid("failed to fetch groups: \"\(name)\" claim not found in token")
    }
    if case .object = value { throw .invalid("\"\(name)\" claim could not be converted to string list") }
    var groups: [String] = []
    for element in value.arrayValue ?? [value] {
      guard let group = element.stringValue else {
        throw .invalid("value \(JSONText(element).string) in groups claim could not be parsed as string")
      }
      groups.append(group)
    }
    return groups
  }
}
