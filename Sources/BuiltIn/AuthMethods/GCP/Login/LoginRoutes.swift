internal import EngineAPI
internal import JSONText
internal import Primitives
internal import TokenParameters

private enum Fields {
  static let role = Field.string("role", "The role to log in with.", required: true)
  static let token = Field.string(
    "jwt",
    "A token with the audience vault/ROLE: one that the service account signed, or the identity token of a machine.",
    required: true, secret: true)
}

extension GCPMethod {
  private static let roleNameKey = "role"

  static let loginRoutes: [Route<GCPMethod>] = [
    Route(
      "login", traits: .login, outbound: [.update],
      fields: [Fields.role.description.asIdentifier, Fields.token.description.asIdentifier],
      summary: "Log in with the token of a service account or a machine",
      [.update: { engine, call in try engine.logIn(call) }])
  ]

  private func logIn(_ call: Call) throws -> Reply {
    let name = try call.required(Fields.role, "role is required")
    guard let role = try roles[name.lowercased()].get() else {
      throw EngineError.unknownRole("role \"\(name)\" not found")
    }
    try role.token.checkAddress(of: call)
    let text = try call.required(Fields.token, "jwt argument is required")
    var identity = try identity(in: text, role, named: name, now: call.now)
    call.origin.noteLogin { $0.subject = .init(.subject, identity.name, isVerified: true) }
    try check(&identity, role, named: name)
    return Reply(.login(try grant(identity, role, named: name)))
  }

  private func grant(_ identity: CloudIdentity, _ role: GCPRole, named name: String) throws -> LoginGrant {
    let cloud = try cloudAccount()
    let configuration = cloud.configuration
    let names = role.kind == .gce ? configuration.machineMetadata : configuration.metadata
    let needsID =
      names.contains(GCPConfiguration.accountID) || role.kind == .iam && configuration.alias == .uniqueID
    var accountID = identity.accountID
    if needsID, accountID == nil, let account = identity.account { accountID = try cloud.details(of: account).id }

    let alias: String
    switch role.kind {
    case .iam: alias = configuration.alias == .uniqueID ? accountID ?? "" : role.id
    case .gce: alias = configuration.machineAlias == .instanceID ? "gce-" + (identity.machine?.id ?? "") : role.id
    }
    var grant = LoginGrant(
      aliasName: alias, displayName: identity.machine.flatMap { role.kind == .gce ? $0.name : nil } ?? identity.name,
      policies: [])
    role.token.fill(&grant)
    let all = metadata(of: identity, accountID: accountID, role, named: name)
    for key in names { grant.metadata[key] = all[key] }
    grant.aliasMetadata = grant.metadata
    if role.addsGroupAliases {
      grant.groupAliases = try cloud.groupAliases(ofProject: try project(of: identity, role, cloud))
    }
    grant.internalData = Self.renewalData(of: identity, roleName: name)
    return grant
  }

  static func renewalData(of identity: CloudIdentity, roleName: String) -> JSONObject {
    var data = identity.record
    data[roleNameKey] = .string(roleName.lowercased())
    return data
  }

  private func metadata(
    of identity: CloudIdentity, accountID: String?, _ role: GCPRole, named name: String
  ) -> StringMap<String> {
    var all: StringMap<String> = [
      "project_id": identity.account?.project ?? "", "role": name,
      "service_account_email": identity.account?.email ?? "", GCPConfiguration.accountID: accountID ?? "",
    ]
    guard role.kind == .gce, let machine = identity.machine else { return all }
    all["project_id"] = machine.project
    all["project_number"] = String(machine.projectNumber)
    all["zone"] = machine.zone
    all["instance_id"] = machine.id
    all["instance_name"] = machine.name
    all["instance_creation_timestamp"] = String(machine.created)
    return all
  }

  private func project(of identity: CloudIdentity, _ role: GCPRole, _ cloud: CloudAccount) throws -> String {
    if role.kind == .gce, let machine = identity.machine { return machine.project }
    if let project = identity.account?.project { return project }
    return try identity.account.map { try cloud.details(of: $0).project } ?? ""
  }

  /// Renews a token while its role exists and still admits the account or machine.
  func renew(_ login: LoginGrant) throws -> LoginGrant {
    let name = login.internalData[Self.roleNameKey]?.stringValue ?? ""
    guard let role = try roles[name].get() else {
      throw EngineError.invalid("role \(name) does not exist during renewal")
    }
    var identity = CloudIdentity(record: login.internalData)
    if role.kind == .iam, identity.machine != nil, !role.allowsInference {
      throw EngineError.invalid("role \(name) no longer admits machines")
    }
    try check(&identity, role, named: name)
    return role.token.withCurrentTTLs(of: login)
  }
}
