internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

/// Who may get certificates by ACME, and for what (`config/acme`).
///
/// The first settings issue nothing: without an external account and a role, everybody who reaches the server could get
/// a certificate for each name that they control.
struct ACMESettings: Sendable, Equatable {
  /// Who needs an external account. Raw values are those of the API.
  enum BindingPolicy: String, Sendable {
    case notRequired = "not-required"
    case newAccounts = "new-account-required"
    case always = "always-required"
  }

  /// What the directory without a role issues.
  enum DefaultDirectory: Sendable, Equatable {
    case forbidden
    /// Everything that the client has proved.
    case unrestricted
    case role(String)

    init?(_ text: String) {
      switch text {
      case "forbid": self = .forbidden
      case "sign-verbatim": self = .unrestricted
      default:
        guard text.hasPrefix("role:"), text.utf8.count > 5 else { return nil }
        self = .role(String(text.dropFirst(5)))
      }
    }

    var text: String {
      switch self {
      case .forbidden: "forbid"
      case .unrestricted: "sign-verbatim"
      case .role(let name): "role:" + name
      }
    }
  }

  static let any = "*"

  var isEnabled = false
  var allowedRoles = [any]
  var allowedIssuers = [any]
  var defaultDirectory = DefaultDirectory.forbidden
  var bindingPolicy = BindingPolicy.always
  var usesRoleExtendedKeyUsage = false
  /// An address with a port, or empty for the system's name servers.
  var nameServer = ""
  var maxTTL = TimeSpan.hours(24 * 90)
  var permittedRanges: [String] = []
  var excludedRanges: [String] = []

  func allows(role: String) -> Bool { allowedRoles.contains { $0 == Self.any || $0 == role } }

  /// Also the stored record.
  var members: JSONObject {
    func ranges(_ ranges: [String]) -> JSONValue { ranges.isEmpty ? JSONValue.null : .strings(ranges) }
    return [
      "allow_role_ext_key_usage": .bool(usesRoleExtendedKeyUsage), "allowed_issuers": .strings(allowedIssuers),
      "allowed_roles": .strings(allowedRoles), "challenge_excluded_ip_ranges": ranges(excludedRanges),
      "challenge_permitted_ip_ranges": ranges(permittedRanges),
      "default_directory_policy": .string(defaultDirectory.text), "dns_resolver": .string(nameServer),
      "eab_policy": .string(bindingPolicy.rawValue), "enabled": .bool(isEnabled), "max_ttl": .int(maxTTL.seconds),
    ]
  }

  init() {}

  fileprivate init(record: [UInt8]) throws(StoreError) {
    guard let record = try? JSONParser.parse(record),
      let directory = record["default_directory_policy"]?.stringValue.flatMap(DefaultDirectory.init),
      let policy = record["eab_policy"]?.stringValue.flatMap(BindingPolicy.init)
    else { throw .damaged("the ACME settings cannot be read: restore a snapshot") }
    func list(_ name: String) -> [String] { record[name]?.arrayValue?.compactMap(\.stringValue) ?? [] }
    defaultDirectory = directory
    bindingPolicy = policy
    isEnabled = record["enabled"]?.boolValue ?? false
    allowedRoles = list("allowed_roles")
    allowedIssuers = list("allowed_issuers")
    permittedRanges = list("challenge_permitted_ip_ranges")
    excludedRanges = list("challenge_excluded_ip_ranges")
    usesRoleExtendedKeyUsage = record["allow_role_ext_key_usage"]?.boolValue ?? false
    nameServer = record["dns_resolver"]?.stringValue ?? ""
    maxTTL = record["max_ttl"]?.int64Value.map { .seconds($0) } ?? maxTTL
  }
}

extension PKIMount {
  private static let acmeSettingsKey = "config/acme"

  func acmeSettings() throws -> ACMESettings {
    try cachedACMESettings.record(Self.acmeSettingsKey, in: storage) { try ACMESettings(record: $0) } ?? ACMESettings()
  }

  func changeACMESettings(_ body: (inout ACMESettings) throws -> Void) throws -> ACMESettings {
    try storage.transaction { transaction in
      var settings = try transaction.get(Self.acmeSettingsKey).map { try ACMESettings(record: $0) } ?? ACMESettings()
      try body(&settings)
      transaction.put(Self.acmeSettingsKey, JSONText(settings.members).bytes)
      return settings
    }
  }
}
