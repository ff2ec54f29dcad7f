internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SecretMemory

/// The stored settings of a connection: its plugin, the plugin's settings, and the roles that may use it.
struct ConnectionRecord: Sendable, Equatable {
  var pluginName: String = ""
  var pluginVersion = ""
  /// The plugin's own fields as they were sent, without secrets.
  var details: JSONObject = [:]
  var secrets: StringMap<SecretBytes> = [:]
  /// Names of dynamic and static roles. `*` matches any characters.
  var allowedRoles: [String] = []
  var rootRotationStatements: [String] = []
  /// Empty for the engine's default policy.
  var passwordPolicy = ""
  var isVerified = true
  var automatedRotationIsDisabled = false
  var rotationPolicy = ""
  var skipsStaticRoleImportRotation = false
  /// Whether a rotation has set the password, so that no person knows it. Nil if that is not recorded.
  var isPasswordRotated: Bool?
  /// When a rotation last set the password. Nil if none is recorded.
  var lastRotation: Timestamp?

  /// Fields that are stored separately and never returned.
  static let secretNames: StringSet = ["password", "private_key", "service_account_json", "tls_certificate_key"]

  /// The engine's own database user. Empty if the URL contains it.
  var rootUsername: String { details["username"]?.stringValue ?? "" }

  /// Whether the engine logs in with the stored password. False if the URL contains a password of its own.
  var usesStoredPassword: Bool { details["connection_url"]?.stringValue?.contains("{{password}}") ?? true }

  /// Sets the engine's login. If the operator escapes values for the URL, this escapes them too.
  mutating func setLogin(username: String? = nil, password: SecretBytes, _ format: ConnectionURLFormat) {
    let isEscaped = (try? Coercion.bool(details["disable_escaping"] ?? .null)) ?? false
    guard isEscaped || format.credentialsAreEscaped,
      details["connection_url"]?.stringValue?.contains("://") == true
    else {
      if let username { details["username"] = .string(username) }
      secrets["password"] = password
      return
    }
    if let username { details["username"] = .string(PercentEncoding.encode(username)) }
    let text = password.withBytes { String(decoding: $0, as: UTF8.self) }
    secrets["password"] = SecretBytes(copying: PercentEncoding.encode(text).utf8)
  }

  /// Whether the role may use this connection.
  func allows(role: String) -> Bool {
    allowedRoles.contains { $0 == role || EdgeGlob.matches($0, role) }
  }
}
