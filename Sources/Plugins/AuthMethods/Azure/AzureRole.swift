internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI
internal import TokenParameters

/// The stored record of a role: which identities can log in, and what tokens they get.
struct AzureRole: Sendable {
  static let damaged = StoreError.damaged("a role's record cannot be read: write the role again")

  /// The restrictions of a role. An identity must fulfil all that are set.
  enum Bound: String, CaseIterable {
    case principals = "bound_service_principal_ids"
    case groups = "bound_group_ids"
    case subscriptions = "bound_subscription_ids"
    case resourceGroups = "bound_resource_groups"
    case scaleSets = "bound_scale_sets"
  }

  private var bounds: StringMap<[String]> = [:]
  var token = TokenParameters()

  init() {}

  subscript(bound: Bound) -> [String] {
    get { bounds[bound.rawValue] ?? [] }
    set { bounds[bound.rawValue] = newValue.isEmpty ? nil : newValue }
  }

  init(_ bytes: [UInt8]) throws(StoreError) {
    guard let record = try? JSONParser.parse(bytes, limits: .unlimited), let bounds = record["bounds"]?.objectValue,
      let token = try? TokenParameters(record: record["token"])
    else { throw Self.damaged }
    for member in bounds.members {
      // To skip an element could lift a restriction.
      guard Bound(rawValue: member.name) != nil, let values = member.value.arrayValue,
        values.allSatisfy({ $0.stringValue != nil })
      else { throw Self.damaged }
      self.bounds[member.name] = values.compactMap(\.stringValue)
    }
    self.token = token
  }

  var encoded: [UInt8] {
    let bounds = JSONObject(self.bounds.sorted { $0.key < $1.key }.map { ($0.key, .strings($0.value)) })
    return JSONText(["bounds": .object(bounds), "token": .object(token.record)] as JSONObject).bytes
  }

  var responseFields: JSONObject {
    var object = token.responseFields
    for bound in Bound.allCases { object[bound.rawValue] = self[bound].isEmpty ? .null : .strings(self[bound]) }
    object["bound_locations"] = .null
    return object.sorted
  }

  /// The first restriction that the identity does not fulfil. Nil if it can log in.
  func violation(by identity: ManagedIdentity) -> Bound? {
    let resource = identity.resource
    return Bound.allCases.first { bound in
      let allowed = self[bound]
      if allowed.isEmpty { return false }
      switch bound {
      case .principals: return !allowed.contains(identity.objectID) && allowed != ["*"]
      case .groups: return !identity.groups.contains { allowed.contains($0) }
      case .subscriptions: return !Self.contains(allowed, resource?.subscription)
      case .resourceGroups: return !Self.contains(allowed, resource?.group)
      case .scaleSets: return !Self.contains(allowed, resource?.scaleSet)
      }
    }
  }

  /// - Parameter name: in lower case.
  private static func contains(_ allowed: [String], _ name: String?) -> Bool {
    name.map { name in allowed.contains { $0.lowercased() == name } } ?? false
  }
}

private enum Fields {
  static let name = Field.string("name", "The name of the role. Case-insensitive.")
  static let legacyNames: TokenParameters.LegacyFieldNames = [.policies, .ttl, .maxTTL, .period, .numberOfUses]
  static let locations = Field.commaStrings("bound_locations", "Not supported: tokens do not name a location.")

  static func bound(_ bound: AzureRole.Bound) -> Field<[String]> {
    let what =
      switch bound {
      case .principals: "service principals (object IDs) that can log in. * admits all of the tenant"
      case .groups: "groups (object IDs), one of which must contain the identity"
      case .subscriptions: "subscriptions to which the machine must belong"
      case .resourceGroups: "resource groups to which the machine must belong"
      case .scaleSets: "scale sets to which the machine must belong"
      }
    return Field.commaStrings(bound.rawValue, "The \(what).")
  }

  static let all: [FieldDescription] =
    [name.description, locations.description] + AzureRole.Bound.allCases.map { bound($0).description }
    + TokenFields.all + [TokenFields.checkedRoles.description] + TokenFields.legacy(legacyNames)
}

extension AzureMethod: StoresRoles {
  static let roleRoutes = makeRoleRoutes(Fields.all, writes: "A write changes only the fields that it contains.")

  func roleFields(_ name: String) throws -> JSONObject? { try role(named: name)?.responseFields }

  func writeRole(_ name: String, _ call: Call) throws -> Reply {
    if try !(call[Fields.locations] ?? []).filter({ !$0.isEmpty }).isEmpty {
      throw EngineError.invalid("bound_locations is not supported: use bound_resource_groups")
    }
    try storage.transaction { transaction in
      var role = try transaction.get(Self.roleKey(name)).map { try AzureRole($0) } ?? AzureRole()
      try role.token.update(from: call, legacyNames: Fields.legacyNames)
      try role.token.updateCheckedRoles(from: call)
      for bound in AzureRole.Bound.allCases {
        if let value = try call[Fields.bound(bound)] { role[bound] = value.filter { !$0.isEmpty } }
      }
      if AzureRole.Bound.allCases.allSatisfy({ role[$0].isEmpty }) {
        throw EngineError.invalid("must have at least one bound constraint when creating/updating a role")
      }
      transaction.put(Self.roleKey(name), role.encoded)
    }
    return .none
  }
}
