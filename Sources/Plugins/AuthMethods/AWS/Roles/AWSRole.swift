internal import JSONText
internal import Primitives
internal import StorageAPI
internal import TokenParameters

/// The stored record of a role: which users, roles or machines of AWS can log in, and what tokens they get.
struct AWSRole: Sendable {
  static let damaged = StoreError.damaged("a role's record cannot be read: write the role again")

  enum Kind: String, Sendable {
    /// Users and roles log in.
    case iam
    /// Machines log in.
    case ec2
  }

  /// Identifies the entity by default.
  let id: String
  var kind: Kind
  /// An asterisk at the end matches any characters.
  var principalARNs: [String] = []
  /// The IDs of those ARNs, if `resolvesIDs`. Then the ARNs alone do not count.
  var principalIDs: [String] = []
  var resolvesIDs = true
  var accounts: [String] = []
  /// The region of the machine whose ID is the name of the session. Empty if a role of AWS need not be a machine's.
  var inferredRegion = ""
  var machines = MachineBounds()
  var reauthentication = Reauthentication()
  /// The tag of machines that restricts their tokens further. Nil if tags do not count.
  var tag: TagSettings?
  var token = TokenParameters()

  /// How often a machine can log in.
  struct Reauthentication: Sendable, Equatable {
    /// Only once.
    var isDisallowed = false
    /// Without its nonce after it was stopped and started, which moves it to another host.
    var allowsMigration = false
  }

  init(id: String, kind: Kind) {
    self.id = id
    self.kind = kind
  }

  init(_ bytes: [UInt8]) throws(StoreError) {
    guard let record = try? JSONParser.parse(bytes, limits: .unlimited), let id = record["id"]?.stringValue,
      let kind = Kind(rawValue: record["type"]?.stringValue ?? Kind.iam.rawValue),
      let resolvesIDs = record["resolves_ids"]?.boolValue, let machines = MachineBounds(record["machines"] ?? [:]),
      let token = try? TokenParameters(record: record["token"])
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
    principalARNs = try strings("arns")
    principalIDs = try strings("ids")
    accounts = try strings("accounts")
    self.resolvesIDs = resolvesIDs
    inferredRegion = record["inferred_region"]?.stringValue ?? ""
    self.machines = machines
    reauthentication.isDisallowed = record["disallows_reauthentication"] == true
    reauthentication.allowsMigration = record["allows_migration"] == true
    if let record = record["tag"] {
      guard let tag = TagSettings(record) else { throw Self.damaged }
      self.tag = tag
    }
    self.token = token
  }

  var encoded: [UInt8] {
    var record: JSONObject = [
      "id": .string(id), "type": .string(kind.rawValue), "arns": .strings(principalARNs),
      "ids": .strings(principalIDs), "accounts": .strings(accounts), "resolves_ids": .bool(resolvesIDs),
      "token": .object(token.record),
    ]
    if !inferredRegion.isEmpty { record["inferred_region"] = .string(inferredRegion) }
    if !machines.isEmpty { record["machines"] = .object(machines.record) }
    if reauthentication.isDisallowed { record["disallows_reauthentication"] = true }
    if reauthentication.allowsMigration { record["allows_migration"] = true }
    if let tag { record["tag"] = .object(tag.record) }
    return JSONText(record).bytes
  }

  // MARK: Logins

  func admits(account: String) -> Bool { accounts.isEmpty || accounts.contains(account) }

  func binds(id: String, arn: String) -> Bool {
    resolvesIDs ? principalIDs.contains(id) : principalARNs.contains(arn)
  }

  /// Spares requests to IAM for principals of other accounts.
  func hasWildcard(forAccount account: String) -> Bool {
    principalARNs.contains { arn in
      guard arn.hasSuffix("*") else { return false }
      let parts = arn.utf8.split(separator: UInt8(ascii: ":"), omittingEmptySubsequences: false)
      return parts.count < 6 || String(decoding: parts[4], as: UTF8.self) == account
    }
  }

  func matchesWildcard(_ arn: String) -> Bool {
    principalARNs.contains { $0.hasSuffix("*") && arn.hasPrefix(String($0.dropLast())) }
  }

  /// The response to a read. Clients expect the fields of both types.
  var responseFields: JSONObject {
    var object = token.responseFields
    for bound in MachineBounds.Bound.allCases { object[bound.rawValue] = .strings(machines[bound]) }
    if machines[.machine].isEmpty { object[MachineBounds.Bound.machine.rawValue] = .null }
    object["inferred_aws_region"] = .string(inferredRegion)
    object["inferred_entity_type"] = .string(inferredRegion.isEmpty ? "" : Self.inferredType)
    object["role_tag"] = .string(tag?.key ?? "")
    object["allow_instance_migration"] = .bool(reauthentication.allowsMigration)
    object["disallow_reauthentication"] = .bool(reauthentication.isDisallowed)
    object["auth_type"] = .string(kind.rawValue)
    object["bound_account_id"] = .strings(accounts)
    object["bound_iam_principal_arn"] = .strings(principalARNs)
    object["bound_iam_principal_id"] = .strings(principalIDs)
    object["resolve_aws_unique_ids"] = .bool(resolvesIDs)
    object["role_id"] = .string(id)
    return object.sorted
  }

  /// The only `inferred_entity_type`.
  static let inferredType = "ec2_instance"
}
