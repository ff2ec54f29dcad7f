internal import EngineAPI
internal import JSONText
internal import Primitives
internal import TokenParameters

extension GCPRole: Record {
  private static let kindField: Field<String> = Kind.field(
    "type", "Who logs in: iam for service accounts, gce for machines of Compute Engine. It cannot change.")

  static let schema: RecordSchema<Self> = RecordSchema("a role", durations: .seconds) { role in
    role.state(\.id, "id").essential().shown(as: "role_id")
    role.rule { role, call in try role.checkKind(call[kindField] ?? "") }
    role.field(\.kind, kindField).ignoredIfEmpty().unknownChoice { "role type '\($0)' is invalid: use iam or gce" }
    role.include(\.machines, storedAs: "machines", isEssential: false)
    role.rule { role, call in try role.refuseFieldsOfOtherKind(call) }
    role.include(
      \.token, TokenParameters.schema(legacyNames: [.policies, .ttl, .maxTTL, .period], isRole: true), storedAs: "token"
    )
    role.restriction(
      \.accounts, "bound_service_accounts", olderName: "service_accounts",
      "The service accounts that can log in, or whose machines can: email addresses or IDs. * admits all accounts of "
        + "bound_projects."
    ).stored(as: "accounts").essential()
    role.restriction(
      \.projects, "bound_projects", olderName: "project_id", "The IDs of the projects to which they must belong."
    ).stored(as: "projects").essential()
    role.field(
      \.addsGroupAliases, "add_group_aliases",
      """
      Whether entities become members of external groups for their project, its folders and its organization: \
      project-ID, folder-ID and organization-ID. The server's account needs `resourcemanager.projects.get`.
      """
    ).stored(.unlessDefault, as: "adds_group_aliases")
    // Records without this member can be from a version that accepted no tokens of machines.
    role.field(
      \.allowsInference, "allow_gce_inference",
      "For iam: whether machines can also log in with the token that Google gives them for their service account."
    ).stored(as: "allows_inference").ifNotStored(false)
    role.field(
      \.maximumExpiration, "max_jwt_exp",
      "For iam: how long the tokens that accounts sign can still be valid. One hour at most."
    ).essential().checked("max_jwt_exp cannot be more than 60 minutes") { $0 <= .hours(1) }
      .adjusted { $0 > .zero ? $0 : defaultExpiration }
    role.hide(fieldsOfAccounts) { $0.kind != .iam }
    role.rule { role, _ in try role.check() }
  }

  /// Only for the type `iam`.
  private static let fieldsOfAccounts: [String] = ["max_jwt_exp", "allow_gce_inference"]

  private func checkKind(_ sent: String) throws(EngineError) {
    if id.isEmpty, sent.isEmpty { throw .invalid("role type cannot be empty") }
    if !id.isEmpty, !sent.isEmpty, sent != kind.rawValue {
      throw .invalid("role type cannot be changed for an existing role")
    }
  }

  /// A restriction that nothing enforces is an error.
  private func refuseFieldsOfOtherKind(_ call: Call) throws(EngineError) {
    let others =
      kind == .iam ? machines.fieldNames : Self.fieldsOfAccounts.filter { call.fields[$0] != .none }
    if !others.isEmpty {
      throw .invalid("invalid args found for role of type \(kind.rawValue): \(others.joined(separator: ","))")
    }
  }

  func check() throws(EngineError) {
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

extension SchemaBuilder {
  /// A sorted list that also has an older name. Clients send older names with empty values, which must not remove a
  /// restriction.
  func restriction(
    _ path: WritableKeyPath<R, [String]>, _ name: String, olderName: String, _ help: String
  ) -> FieldDeclaration<[String], [String]> {
    func distinct(_ values: [String]) -> [String] { StringSet(values.filter { !$0.isEmpty }).sorted() }
    let current: Field<[String]> = .commaStrings(name, help)
    let older = current.underOlderName(olderName)
    let declaration = field(path, current, parse: distinct)
    rule(reading: [older.description]) { record, call in
      let values = distinct(try call[older] ?? [])
      if values.isEmpty { return }
      if !call.has(current) || record[keyPath: path].isEmpty { record[keyPath: path] = values }
      guard StringSet(values).subtracting(StringSet(record[keyPath: path])).isEmpty else {
        throw EngineError.invalid("\(olderName) is the older name of \(name): set only one of them")
      }
    }
    return declaration.shown(.unlessDefault)
  }
}
