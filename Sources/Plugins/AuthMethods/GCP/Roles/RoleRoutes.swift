internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI
internal import TokenParameters

private enum Fields {
  static let name = Field.string("name", "The name of the role. Case-insensitive.")
  static let kind = Field.string(
    "type", "Who logs in: iam for service accounts, gce for machines of Compute Engine. It cannot change.")
  static let accounts = Field.commaStrings(
    "bound_service_accounts",
    "The service accounts that can log in, or whose machines can: email addresses or IDs. * admits all accounts of "
      + "bound_projects.")
  static let projects = Field.commaStrings("bound_projects", "The IDs of the projects to which they must belong.")
  static let groupAliases = Field.bool(
    "add_group_aliases",
    "Whether entities become members of external groups for their project, its folders and its organization: "
      + "project-ID, folder-ID and organization-ID.")
  static let legacyNames: TokenParameters.LegacyFieldNames = [.policies, .ttl, .maxTTL, .period]

  // Only for the type `iam`.
  static let expiration = Field.duration(
    "max_jwt_exp",
    "For iam: how long the tokens that accounts sign can still be valid. 15 minutes by default, and one hour at most.")
  static let inference = Field.bool(
    "allow_gce_inference",
    "For iam: whether machines can also log in with the token that Google gives them for their service account. True "
      + "by default.")

  // Only for the type `gce`.
  static let zones = Field.commaStrings("bound_zones", "For gce: the zones, one of which must contain the machine.")
  static let regions = Field.commaStrings(
    "bound_regions", "For gce: the same for regions. Without effect if bound_zones is set.")
  static let instanceGroups = Field.commaStrings(
    "bound_instance_groups",
    "For gce: the instance groups, one of which must contain the machine. Needs bound_zones or bound_regions, and an "
      + "account of the server that may read them.")
  static let labels = labelsField(
    "bound_labels",
    "For gce: the labels that the machine must have, as KEY:VALUE. Needs an account of the server that may read "
      + "machines.")

  static let older = [
    olderField("bound_zone", zones), olderField("bound_region", regions),
    olderField("bound_instance_group", instanceGroups), olderField("project_id", projects),
    olderField("service_accounts", accounts),
  ]

  static let all: [FieldDescription] =
    [
      name.description, kind.description, accounts.description, projects.description, groupAliases.description,
      expiration.description, inference.description, zones.description, regions.description,
      instanceGroups.description, labels.description,
    ] + older.map(\.description) + TokenFields.all + [TokenFields.checkedRoles.description]
    + TokenFields.legacy(legacyNames)

  // Changes of single elements.
  static let addedAccounts = Field.commaStrings("add", "The email addresses or IDs to add.")
  static let removedAccounts = Field.commaStrings("remove", "The email addresses or IDs to remove.")
  static let addedLabels = labelsField("add", "The labels to add, as KEY:VALUE.")
  static let removedLabels = Field.commaStrings("remove", "The keys of the labels to remove.")

  private static func olderField(_ name: String, _ current: Field<[String]>) -> Field<[String]> {
    Field.commaStrings(name, "Use \(current.name).", deprecated: true).olderName(of: current.name)
  }

  private static func labelsField(_ name: String, _ help: String) -> Field<StringMap<String>> {
    Field(name, kind: .strings, help: help) { (raw: JSONValue) throws(FieldMismatch) -> StringMap<String> in
      // Responses have an object.
      if raw.objectValue != nil { return try Coercion.keyValues(raw) }
      var labels: StringMap<String> = [:]
      for text in try Coercion.strings(raw, splitting: true) where !text.isEmpty {
        let parts = text.utf8.split(separator: UInt8(ascii: ":"), omittingEmptySubsequences: false)
        guard parts.count == 2, !parts[0].isEmpty else { throw FieldMismatch("\"\(text)\" is not KEY:VALUE") }
        labels[String(decoding: parts[0], as: UTF8.self)] = String(decoding: parts[1], as: UTF8.self)
      }
      return labels
    }
  }
}

extension GCPMethod: StoresRoles {
  /// The list has two names here, so it is among the other routes.
  static let roleRoutes = makeRoleRoutes(Fields.all, writes: "A write changes only the fields that it contains.")
    .filter { $0.pattern != "role/" }
  static let otherRoleRoutes: [Route<GCPMethod>] = [
    roleList("role/", or: "roles/"), roleList("roles/", or: "role/"),
    Route(
      "role/{name}/service-accounts",
      fields: [Fields.name.description, Fields.addedAccounts.description, Fields.removedAccounts.description],
      summary: "Add and remove service accounts of a role of the type iam",
      otherPaths: { _, call in ["role/" + call.capture("name")] },
      [
        .update: { engine, call in
          let (added, removed) = (try call[Fields.addedAccounts] ?? [], try call[Fields.removedAccounts] ?? [])
          if (added + removed).allSatisfy(\.isEmpty) { throw noChange }
          return try engine.edit(call, .iam) { role throws(EngineError) in
            role.accounts = StringSet(role.accounts + added).subtracting(StringSet(removed + [""])).sorted()
          }
        }
      ]),
    Route(
      "role/{name}/labels",
      fields: [Fields.name.description, Fields.addedLabels.description, Fields.removedLabels.description],
      summary: "Add and remove labels of a role of the type gce",
      otherPaths: { _, call in ["role/" + call.capture("name")] },
      [
        .update: { engine, call in
          let (added, removed) = (try call[Fields.addedLabels] ?? [:], try call[Fields.removedLabels] ?? [])
          if added.isEmpty, removed.allSatisfy(\.isEmpty) { throw noChange }
          return try engine.edit(call, .gce) { role throws(EngineError) in
            for label in added { role.machines.labels[label.key] = label.value }
            for key in removed { role.machines.labels[key] = nil }
          }
        }
      ]),
  ]

  private static let noChange = EngineError.invalid("must provide at least one value to add or remove")

  private static func roleList(_ pattern: RoutePattern, or other: RoutePattern) -> Route<GCPMethod> {
    Route(
      pattern, otherNames: [other], fields: ListPage.fields, summary: "List the roles",
      [.list: { engine, call in try ListPage(call).reply("role/", in: engine.storage) }])
  }

  func roleFields(_ name: String) throws -> JSONObject? { try role(named: name)?.responseFields }

  func writeRole(_ name: String, _ call: Call) throws -> Reply {
    let id = context.random.uuid()
    try storage.transaction { transaction in
      let stored = try transaction.get(Self.roleKey(name)).map { try GCPRole($0) }
      var role = try stored ?? GCPRole(id: id, kind: GCPRole.newKind(call))
      try role.update(from: call)
      transaction.put(Self.roleKey(name), role.encoded)
    }
    return .none
  }

  private func edit(
    _ call: Call, _ kind: GCPRole.Kind, _ change: (inout GCPRole) throws(EngineError) -> Void
  ) throws -> Reply {
    let name = call.capture("name")
    try storage.transaction { transaction in
      guard var role = try transaction.get(Self.roleKey(name)).map({ try GCPRole($0) }) else {
        throw EngineError.notFound("role \"\(name)\" not found")
      }
      guard role.kind == kind else {
        throw EngineError.invalid("role \"\(name)\" is of the type \(role.kind.rawValue), not \(kind.rawValue)")
      }
      try change(&role)
      try role.check()
      transaction.put(Self.roleKey(name), role.encoded)
    }
    return .none
  }
}

extension GCPRole {
  fileprivate static func newKind(_ call: Call) throws(EngineError) -> Kind {
    let text = try call[Fields.kind] ?? ""
    if text.isEmpty { throw .invalid("role type cannot be empty") }
    guard let kind = Kind(rawValue: text) else { throw .invalid("role type '\(text)' is invalid: use iam or gce") }
    return kind
  }

  /// Changes the fields that the request contains, and validates the role.
  fileprivate mutating func update(from call: Call) throws(EngineError) {
    if let text = try call[Fields.kind], !text.isEmpty, text != kind.rawValue {
      throw .invalid("role type cannot be changed for an existing role")
    }
    try refuseFieldsOfOtherKind(call)
    try token.update(from: call, legacyNames: Fields.legacyNames)
    try token.updateCheckedRoles(from: call)
    if let value = try Self.values(Fields.accounts, call) { accounts = value }
    if let value = try Self.values(Fields.projects, call) { projects = value }
    if let value = try call[Fields.groupAliases] { addsGroupAliases = value }
    switch kind {
    case .iam:
      if let value = try call[Fields.inference] { allowsInference = value }
      if let value = try call[Fields.expiration] {
        if value > .hours(1) { throw .invalid("max_jwt_exp cannot be more than 60 minutes") }
        maximumExpiration = value > .zero ? value : Self.standardExpiration
      }
    case .gce:
      if let value = try Self.values(Fields.zones, call) { machines.zones = value }
      if let value = try Self.values(Fields.regions, call) { machines.regions = value }
      if let value = try Self.values(Fields.instanceGroups, call) { machines.instanceGroups = value }
      if let value = try call[Fields.labels] { machines.labels = value }
    }
    try check()
  }

  /// The values of a field and of its older name. Nil if the request sets neither. Clients send older names with empty
  /// values, which must not remove a restriction.
  private static func values(_ field: Field<[String]>, _ call: Call) throws(EngineError) -> [String]? {
    func distinct(_ values: [String]) -> [String] { StringSet(values.filter { !$0.isEmpty }).sorted() }
    let current = try call[field].map(distinct)
    guard let olderField = Fields.older.first(where: { $0.description.currentName == field.name }),
      let older = try call[olderField].map(distinct), !older.isEmpty
    else { return current }
    guard let current, !current.isEmpty else { return older }
    guard StringSet(older).subtracting(StringSet(current)).isEmpty else {
      throw .invalid("\(olderField.name) is the older name of \(field.name): set only one of them")
    }
    return current
  }

  /// A restriction that nothing enforces is an error.
  private func refuseFieldsOfOtherKind(_ call: Call) throws(EngineError) {
    let others: [String]
    switch kind {
    case .iam:
      var names: [String] = []
      for field in [Fields.zones, Fields.regions, Fields.instanceGroups] {
        if try !(Self.values(field, call) ?? []).isEmpty { names.append(field.name) }
      }
      if try !(call[Fields.labels] ?? [:]).isEmpty { names.append(Fields.labels.name) }
      others = names
    case .gce:
      others =
        (call.has(Fields.expiration) ? [Fields.expiration.name] : [])
        + (call.has(Fields.inference) ? [Fields.inference.name] : [])
    }
    if !others.isEmpty {
      throw .invalid("invalid args found for role of type \(kind.rawValue): \(others.joined(separator: ","))")
    }
  }

  fileprivate func check() throws(EngineError) {
    if accounts.contains("*") {
      guard accounts.count == 1 else {
        throw .invalid(
          "cannot provide IAM service account wildcard '*' (for all service accounts) with other service accounts")
      }
      if projects.isEmpty { throw .invalid("bound_projects is required if bound_service_accounts is *") }
    } else if let wrong = accounts.first(where: { ServiceAccountName($0) == nil && !Self.isAccountID($0) }) {
      throw .invalid(
        "bound_service_accounts must contain email addresses or IDs of service accounts, not \"\(wrong)\"")
    }
    switch kind {
    case .iam: if accounts.isEmpty { throw .invalid("IAM role type must have at least one service account") }
    case .gce:
      // Zones and labels exist in the projects of all customers of Google.
      if accounts.isEmpty && projects.isEmpty {
        throw .invalid("bound_projects or bound_service_accounts is required: without them, any machine could log in")
      }
      if !machines.instanceGroups.isEmpty && machines.zones.isEmpty && machines.regions.isEmpty {
        throw .invalid("region or zone information must be specified if an instance group is given")
      }
    }
  }
}
