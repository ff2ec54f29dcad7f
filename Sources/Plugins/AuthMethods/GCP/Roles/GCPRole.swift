internal import JSONText
internal import Primitives
internal import StorageAPI
internal import TokenParameters

/// The stored record of a role: which service accounts or machines can log in, and what tokens they get.
struct GCPRole: Sendable {
  static let damaged = StoreError.damaged("a role's record cannot be read: write the role again")
  static let standardExpiration = TimeSpan.minutes(15)

  enum Kind: String, Sendable {
    /// Service accounts log in.
    case iam
    /// Machines of Compute Engine log in.
    case gce
  }

  /// Identifies the entity.
  let id: String
  var kind: Kind
  /// Email addresses and IDs, or only `*` for all accounts of the projects.
  var accounts: [String] = []
  var projects: [String] = []
  /// How long a client's own token may still be valid.
  var maximumExpiration = standardExpiration
  /// Whether a service account can also log in with the token that Google gives to its machines.
  var allowsInference = true
  var addsGroupAliases = false
  var machines = MachineBounds()
  var token = TokenParameters()

  init(id: String, kind: Kind) {
    self.id = id
    self.kind = kind
  }

  init(_ bytes: [UInt8]) throws(StoreError) {
    guard let record = try? JSONParser.parse(bytes, limits: .unlimited), let id = record["id"]?.stringValue,
      let kind = Kind(rawValue: record["type"]?.stringValue ?? Kind.iam.rawValue),
      let expiration = record["max_jwt_exp"]?.int64Value, let token = try? TokenParameters(record: record["token"]),
      let machines = MachineBounds(record["machines"] ?? [:])
    else { throw Self.damaged }
    func strings(_ name: String) throws(StoreError) -> [String] {
      // To skip an element could lift a restriction.
      guard let values = record[name]?.arrayValue, values.allSatisfy({ $0.stringValue != nil }) else {
        throw Self.damaged
      }
      return values.compactMap(\.stringValue)
    }
    self.id = id
    self.kind = kind
    accounts = try strings("accounts")
    projects = try strings("projects")
    maximumExpiration = .seconds(expiration)
    // Records without this member are from a version that accepted no tokens of machines.
    allowsInference = record["allows_inference"] == true
    addsGroupAliases = record["adds_group_aliases"] == true
    self.machines = machines
    self.token = token
  }

  var encoded: [UInt8] {
    var record: JSONObject = [
      "id": .string(id), "type": .string(kind.rawValue), "accounts": .strings(accounts),
      "projects": .strings(projects), "max_jwt_exp": .int(maximumExpiration.seconds), "token": .object(token.record),
    ]
    if allowsInference { record["allows_inference"] = true }
    if addsGroupAliases { record["adds_group_aliases"] = true }
    if machines != MachineBounds() { record["machines"] = .object(machines.record) }
    return JSONText(record).bytes
  }

  // MARK: Logins

  func admits(project: String?) -> Bool { projects.isEmpty || project.map { projects.contains($0) } ?? false }

  /// Whether the role admits all accounts of its projects. Without projects, `*` would mean all customers of Google.
  var admitsAllAccounts: Bool { accounts == ["*"] && !projects.isEmpty }

  /// Whether it names an account by its ID, which the account's own tokens do not contain.
  var namesAccountIDs: Bool { accounts.contains(where: Self.isAccountID) }

  static func isAccountID(_ text: String) -> Bool {
    (1...32).contains(text.utf8.count) && text.utf8.allSatisfy { (0x30...0x39).contains($0) }
  }

  var responseFields: JSONObject {
    var object = token.responseFields
    object["add_group_aliases"] = .bool(addsGroupAliases)
    if !accounts.isEmpty { object["bound_service_accounts"] = .strings(accounts) }
    if !projects.isEmpty { object["bound_projects"] = .strings(projects) }
    object["role_id"] = .string(id)
    object["type"] = .string(kind.rawValue)
    switch kind {
    case .iam:
      object["allow_gce_inference"] = .bool(allowsInference)
      object["max_jwt_exp"] = .int(maximumExpiration.seconds)
    case .gce:
      if !machines.zones.isEmpty { object["bound_zones"] = .strings(machines.zones) }
      if !machines.regions.isEmpty { object["bound_regions"] = .strings(machines.regions) }
      if !machines.instanceGroups.isEmpty { object["bound_instance_groups"] = .strings(machines.instanceGroups) }
      if !machines.labels.isEmpty { object["bound_labels"] = machines.labelsObject }
    }
    return object.sorted
  }
}
