internal import JSONText
internal import Primitives
internal import StorageAPI

/// The stored settings of a role: which kind of credentials it issues, and with which rights.
struct RoleRecord: Sendable, Equatable {
  enum CredentialType: String, Sendable {
    case user = "iam_user"
    case assumedRole = "assumed_role"
    case federationToken = "federation_token"
    case sessionToken = "session_token"
    /// Made by the older field `policy`: `creds/` issues a user, and `sts/` a token.
    case userOrFederationToken = "iam_user,federation_token"
  }

  var type: CredentialType
  /// ARNs.
  var roles: [String] = []
  var policies: [String] = []
  /// JSON.
  var policyDocument = ""
  var groups: [String] = []
  var userTags: StringMap<String> = [:]
  var sessionTags: StringMap<String> = [:]
  var externalID = ""
  var permissionsBoundary = ""
  var userPath = ""
  var mfaDevice = ""
  var defaultTTL = TimeSpan.zero
  var maxTTL = TimeSpan.zero

  init(_ type: CredentialType) { self.type = type }

  var object: JSONObject {
    func list(_ values: [String]) -> JSONValue { values.isEmpty ? .null : .strings(values) }
    func map(_ values: StringMap<String>) -> JSONValue {
      if values.isEmpty { return .null }
      return .object(JSONObject(values.map { ($0.key, JSONValue.string($0.value)) }).sorted)
    }
    return [
      "credential_type": .string(type.rawValue), "default_sts_ttl": .int(defaultTTL.seconds),
      "external_id": .string(externalID), "iam_groups": list(groups), "iam_tags": map(userTags),
      "max_sts_ttl": .int(maxTTL.seconds), "mfa_serial_number": .string(mfaDevice),
      "permissions_boundary_arn": .string(permissionsBoundary), "policy_arns": list(policies),
      "policy_document": .string(policyDocument), "role_arns": list(roles), "session_tags": map(sessionTags),
      "user_path": .string(userPath),
    ]
  }

  init(_ bytes: [UInt8]) throws(StoreError) {
    guard let object = (try? JSONText(trusted: bytes).parsed())?.objectValue,
      let type = object["credential_type"]?.stringValue.flatMap({ CredentialType(rawValue: $0) })
    else { throw StoreError.damaged("an AWS role cannot be read: write it again or restore a snapshot") }
    func text(_ name: String) -> String { object[name]?.stringValue ?? "" }
    func list(_ name: String) -> [String] { object[name]?.arrayValue?.compactMap(\.stringValue) ?? [] }
    func map(_ name: String) -> StringMap<String> {
      StringMap(
        (object[name]?.objectValue?.members ?? []).map { ($0.name, $0.value.stringValue ?? "") },
        uniquingKeysWith: { $1 })
    }
    self.type = type
    roles = list("role_arns")
    policies = list("policy_arns")
    policyDocument = text("policy_document")
    groups = list("iam_groups")
    userTags = map("iam_tags")
    sessionTags = map("session_tags")
    externalID = text("external_id")
    permissionsBoundary = text("permissions_boundary_arn")
    userPath = text("user_path")
    mfaDevice = text("mfa_serial_number")
    defaultTTL = .seconds(object["default_sts_ttl"]?.int64Value ?? 0)
    maxTTL = .seconds(object["max_sts_ttl"]?.int64Value ?? 0)
  }
}
