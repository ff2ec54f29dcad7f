internal import DNSClient
internal import EngineAPI
internal import JSONText
internal import Primitives

/// Who may get certificates by ACME, and for what (`config/acme`).
///
/// The first settings issue nothing: without an external account and a role, everybody who reaches the server could get
/// a certificate for each name that they control.
struct ACMESettings: Sendable, Equatable {
  /// Who needs an external account. Raw values are those of the API.
  enum BindingPolicy: String, Choice {
    case notRequired = "not-required"
    case newAccounts = "new-account-required"
    case always = "always-required"
  }

  /// What the directory without a role issues.
  enum DefaultDirectory: RequestValue, Equatable {
    case forbidden
    /// Allows every name that was validated for the client.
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

    var shown: JSONValue {
      switch self {
      case .forbidden: "forbid"
      case .unrestricted: "sign-verbatim"
      case .role(let name): .string("role:" + name)
      }
    }

    static func decoded(_ json: JSONValue, _ units: StoredUnits) -> Self? { json.stringValue.flatMap { Self($0) } }
    static func field(_ name: String, _ help: String) -> Field<String> { .string(name, help) }

    static func parsed(_ text: String, of name: String) throws -> Self {
      if let directory = Self(text) { return directory }
      throw EngineError.invalid("invalid \(name): string \(text) not a valid Default Directory Policy")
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
}

extension ACMESettings: Record {
  static let schema: RecordSchema<ACMESettings> = RecordSchema("the ACME settings", durations: .seconds) { acme in
    func names(_ path: WritableKeyPath<ACMESettings, [String]>, _ name: String, _ help: String) {
      acme.field(path, name, help).essential().checked(
        "\(name) must take a non-zero length value; specify '*' as the value to allow anything or specify "
          + "enabled=false to disable ACME entirely"
      ) { !$0.isEmpty }
    }
    func ranges(_ path: WritableKeyPath<ACMESettings, [String]>, _ name: String, _ help: String) {
      acme.field(path, name, help).nullIfEmpty().adjusted { ranges in
        for range in ranges where AddressBlock(range) == nil {
          throw EngineError.invalid("invalid CIDR or IP address in \(name): \(range)")
        }
        return ranges
      }
    }

    acme.field(\.isEnabled, "enabled", "Whether clients can use ACME. Off by default.")
    acme.field(
      \.usesRoleExtendedKeyUsage, "allow_role_ext_key_usage",
      "Take the extended key usage from the role. By default, certificates are only for servers, so an allowed role "
        + "with `server_flag=false` is refused."
    )
    names(\.allowedRoles, "allowed_roles", "The roles whose directories work, or `*` for all.")
    names(\.allowedIssuers, "allowed_issuers", "The issuers whose directories work, or `*` for all.")
    ranges(
      \.permittedRanges, "challenge_permitted_ip_ranges",
      "If set, challenges only connect to these addresses. List loopback addresses here to allow them.")
    ranges(\.excludedRanges, "challenge_excluded_ip_ranges", "Challenges never connect to these addresses.")
    acme.field(
      \.defaultDirectory, "default_directory_policy",
      "What directories without a role issue: `forbid` for nothing (the default), `role:NAME` for what this role "
        + "allows, or `sign-verbatim` for every name that the client controls."
    ).essential()
    acme.field(
      \.bindingPolicy, "eab_policy",
      "Whether accounts need an external account: `always-required` (the default), `new-account-required` or "
        + "`not-required`."
    ).essential().parsed { text in
      if let policy = BindingPolicy(rawValue: text) { return policy }
      throw EngineError.invalid(
        "invalid eab policy name provided, valid values are 'not-required', 'new-account-required', 'always-required'")
    }
    acme.field(
      \.nameServer, "dns_resolver",
      "The name server for challenges, as an address with a port. By default, those of the system."
    ).adjusted { text in
      if !text.isEmpty { _ = try address(ofNameServer: text) }
      return text
    }
    acme.field(\.maxTTL, .signedDuration("max_ttl", "The longest lifetime of a certificate, 90 days by default."))
      .checked("invalid max_ttl value, must be greater than 0") { $0 > .zero }
  }

  /// Parses `192.0.2.53:53` or `[2001:db8::53]:53`.
  static func address(ofNameServer text: String) throws(EngineError) -> SocketAddress {
    let prefix = "failed to parse DNS resolver address: "
    guard let colon = text.utf8.lastIndex(of: UInt8(ascii: ":")), let port = UInt16(text[colon...].dropFirst()),
      text.hasPrefix("[") || !text[..<colon].contains(":")
    else { throw .invalid(prefix + "address \(text): missing port in address") }
    let host = text[..<colon].filter { $0 != "[" && $0 != "]" }
    guard let address = SocketAddress(host: String(host), port: port) else {
      throw .invalid(prefix + "expected IPv4/IPv6 address, likely got hostname")
    }
    return address
  }

  /// Nil for the system's name servers.
  func ownNameServer(_ access: OutboundAccess) throws(EngineError) -> SocketAddress? {
    if nameServer.isEmpty { return nil }
    let address = try Self.address(ofNameServer: nameServer)
    guard access.permits(address.host) else { throw .invalid("dns_resolver: " + OutboundAccess.addressRefusal) }
    return address
  }
}
