internal import AccessPolicy
internal import Identity
internal import JSONText
internal import Kernel
internal import Primitives
internal import Tokens

/// Something to which policies are attached. It is a class, because many others refer to one group or role.
final class PolicyHolder {
  enum Kind: String {
    case entity, group, role, user, token
    /// A group of a directory, or a team.
    case groupMapping = "group_mapping"
    /// The configuration of an auth method that gives policies to all of its logins.
    case authMethod = "auth_method"
    case tokenRole = "token_role"
    case emergencyAccess = "emergency_access"
    case accessRole = "access_role"
  }

  let kind: Kind
  let name: String
  /// The ID of an entity or group, or the accessor of a token.
  let id: String
  /// Where the API has the object.
  let path: String
  /// The auth method of a role, a user, a mapping or an external group.
  let mount: Mount?
  /// For entities and their tokens.
  let entity: Entity?
  /// Only its own. For a token role, those from which a request can choose.
  let policies: [String]
  /// For the roles of auth methods.
  let audience: Audience?
  private let givenDetails: JSONObject
  private(set) var token: TokenEntry?
  /// That of the token. Stored, because asking the entry copies it.
  private(set) var approvalID: String = ""
  /// For a token: those of its entity's policies that it has, which need not be all.
  private(set) var identityPolicies: [String] = []
  /// Such a token also lacks the policies of its groups in the namespaces below.
  private(set) var hasNamedPolicies: Bool = false
  /// For an entity: those of its live tokens that matter to the report.
  private(set) var tokens: [PolicyHolder] = []
  /// For a token: how many others of its entity it stands for.
  var omittedTokens: Int = 0

  init(
    _ kind: Kind, name: String, id: String = "", path: String, mount: Mount? = nil, entity: Entity? = nil,
    policies: [String], details: JSONObject = [:], audience: Audience? = nil
  ) {
    self.audience = audience
    self.kind = kind
    self.name = name
    self.id = id
    self.path = path
    self.mount = mount
    self.entity = entity
    let names = Self.normalized(policies)
    // `root` has an effect only in a token.
    self.policies = kind == .token ? names : names.filter { $0 != Policy.rootName }
    givenDetails = details
  }

  /// In lower case, sorted and without duplicates. Nearly all lists are stored that way.
  private static func normalized(_ names: [String]) -> [String] {
    let mayHaveCapitals = names.contains { name in name.containsByte { $0 >= 0x80 || (0x41...0x5A).contains($0) } }
    let isAscending = names.indices.dropFirst().allSatisfy { names[$0 - 1] < names[$0] }
    return isAscending && !mayHaveCapitals ? names : StringSet(names.map { $0.lowercased() }).sorted()
  }

  convenience init(_ entity: Entity, tokens: [PolicyHolder] = []) {
    self.init(
      .entity, name: entity.name, id: entity.id, path: "identity/entity/id/" + entity.id, entity: entity,
      policies: entity.policies)
    self.tokens = tokens
  }

  convenience init(_ group: Group, mount: Mount?) {
    self.init(
      .group, name: group.name, id: group.id, path: "identity/group/id/" + group.id, mount: mount,
      policies: group.policies, details: ["type": .string(group.kind.rawValue)])
  }

  convenience init(_ token: TokenEntry, entity: Entity?, identityPolicies: [String] = []) {
    self.init(
      .token, name: token.displayName, id: token.accessor, path: "auth/token/accessors/", entity: entity,
      policies: token.policies)
    self.token = token
    self.identityPolicies = identityPolicies
    hasNamedPolicies = token.namedIdentityPolicies != nil
    approvalID = token.approvalID
  }

  /// What tells people who is behind it, such as the ServiceAccounts of a role. Most entities and tokens are never
  /// shown, so theirs are built on demand.
  var details: JSONObject {
    if let token {
      return [
        "created_by": .string(token.path), "issue_time": .string(token.issueTime.rfc3339),
        "expire_time": token.expireTime.map { .string($0.rfc3339) } ?? JSONValue.null,
        "entity_id": .string(entity?.id ?? ""),
        "creator_entity_id": token.creatorID.map { .string($0) } ?? JSONValue.null,
      ]
    }
    guard let entity else { return givenDetails }
    return ["disabled": .bool(entity.isDisabled), "login_names": .strings(entity.aliases.compactMap(\.loginName))]
  }

  /// Those that temporary access adds in a namespace below the token's own.
  func temporaryPolicies(in namespace: Namespace) -> [String] {
    token?.accessBelow.flatMap { $0.namespace == namespace.id ? $0.policies : nil } ?? []
  }
}

/// The holders whose policies one token has together.
struct PolicyCombination {
  var sources: [PolicyHolder]
  /// The role or group mapping of which only another system knows whether it applies.
  var uncertain: PolicyHolder?

  var all: [PolicyHolder] { sources + (uncertain.map { [$0] } ?? []) }
}

extension [PolicyHolder] {
  var groupIDs: [String] { filter { $0.kind == .group }.map(\.id) }

  var distinct: [PolicyHolder] {
    var seen: Set<ObjectIdentifier> = []
    return filter { seen.insert(ObjectIdentifier($0)).inserted }
  }
}
