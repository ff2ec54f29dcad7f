internal import EngineAPI
internal import JSONText
internal import Primitives

/// The stored settings of a role: which kind of credentials it issues, and with which rights.
struct AWSRoleRecord: Record, Equatable {
  enum CredentialType: String, Choice {
    case user = "iam_user"
    case assumedRole = "assumed_role"
    case federationToken = "federation_token"
    case sessionToken = "session_token"
    /// Made by the older field `policy`: `creds/` issues a user, and `sts/` a token.
    case userOrFederationToken = "iam_user,federation_token"
  }

  var type: CredentialType = .user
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

  static let typeField: Field<String> = Field.string("credential_type", "The kind of the credentials.", required: true)
    .offering(CredentialType.allCases.filter { $0 != .userOrFederationToken }.map(\.rawValue))

  static let schema: RecordSchema<Self> = RecordSchema("an AWS role", durations: .seconds) { role in
    role.field(\.type, typeField).essential().ignoredIfEmpty().parsed { name in
      guard let type = CredentialType(rawValue: name) else { throw invalid("unrecognized credential type: \(name)") }
      return type
    }
    role.field(\.roles, "role_arns", "The roles that clients can assume.").withoutEmptyItems().nullIfEmpty()
    role.field(\.policies, "policy_arns", "Policies for the credentials.").withoutEmptyItems().nullIfEmpty()
    role.field(\.policyDocument, "policy_document", "A policy in JSON for the credentials.")
      .freeText().adjusted(document)
    role.field(
      \.groups, "iam_groups",
      """
      The groups of new IAM users. Their policies limit temporary credentials. For that, the engine reads them at \
      each request, with `iam:ListAttachedGroupPolicies`, `iam:ListGroupPolicies` and `iam:GetGroupPolicy`, and \
      refuses the request if neither the groups nor the role have a policy.
      """
    )
    .withoutEmptyItems().nullIfEmpty()
    role.field(\.userTags, "iam_tags", "The tags of new IAM users.").nullIfEmpty()
    role.field(\.sessionTags, "session_tags", "The tags of sessions with an assumed role.").nullIfEmpty()
    role.field(\.externalID, "external_id", "The external ID that the assumed role requires.")
    role.field(\.permissionsBoundary, "permissions_boundary_arn", "The permissions boundary of new IAM users.")
    role.field(\.userPath, "user_path", "The path of new IAM users. Default: /.")
    role.field(\.mfaDevice, "mfa_serial_number", "An MFA device of the engine's user. Requests then need its code.")
    role.field(\.defaultTTL, "default_sts_ttl", "How long temporary credentials last by default.")
    role.field(\.maxTTL, "max_sts_ttl", "How long they last at most.")
    role.rule { role, _ in try role.check() }
    func belongs(_ name: String, to types: String, if isIgnored: @escaping (Self) -> Bool) {
      role.contradiction(
        name, beside: [typeField.name], "unless credential_type is \(types)", cure: "send it empty, or change the type",
        if: isIgnored)
    }
    belongs("role_arns", to: "assumed_role") { $0.type != .assumedRole && !$0.roles.isEmpty }
    belongs("external_id", to: "assumed_role") { $0.type != .assumedRole && !$0.externalID.isEmpty }
    belongs("session_tags", to: "assumed_role") { $0.type != .assumedRole && !$0.sessionTags.isEmpty }
    belongs("iam_tags", to: "iam_user") { ![.user, .userOrFederationToken].contains($0.type) && !$0.userTags.isEmpty }
    belongs("default_sts_ttl", to: "a temporary one") { $0.type == .user && $0.defaultTTL > .zero }
  }

  /// The policy without white space.
  static func document(_ text: String) throws(EngineError) -> String {
    if text.isEmpty { return "" }
    guard let document = try? JSONParser.parse(text), document.objectValue != nil else {
      throw .invalid("cannot parse policy document: \"\(text)\"")
    }
    return JSONText(document).string
  }

  static func invalid(_ reason: String) -> EngineError {
    .invalid(#"error(s) validating supplied role data: "1 error occurred:\n\t* \#(reason)\n\n""#)
  }

  private func check() throws(EngineError) {
    if maxTTL > .zero, defaultTTL > maxTTL {
      throw Self.invalid("\"default_sts_ttl\" value must be less than or equal to \"max_sts_ttl\" value")
    }
    let withoutEffect: [(String, Bool)] = [
      ("iam_groups", type == .sessionToken && !groups.isEmpty),
      ("permissions_boundary_arn", type != .user && !permissionsBoundary.isEmpty),
      ("max_sts_ttl", [.user, .userOrFederationToken].contains(type) && maxTTL > .zero),
      ("policy_arns", type == .sessionToken && !policies.isEmpty),
      ("policy_document", type == .sessionToken && !policyDocument.isEmpty),
    ]
    for (field, isSet) in withoutEffect where isSet {
      throw Self.invalid("\(field) does not apply to \(type.rawValue)")
    }
    if !userPath.isEmpty, !userPath.hasPrefix("/") || !userPath.hasSuffix("/") {
      throw Self.invalid("user_path must begin and end with /")
    }
  }
}
