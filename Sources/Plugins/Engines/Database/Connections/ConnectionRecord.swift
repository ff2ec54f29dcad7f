internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SecretMemory

/// The stored settings of a connection: its plugin, the plugin's settings, and the roles that may use it.
struct ConnectionRecord: Sendable, Equatable {
  var pluginName: String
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

  init(pluginName: String) { self.pluginName = pluginName }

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
    allowedRoles.contains { $0 == role || Glob.matches($0, role) }
  }
}

extension ConnectionRecord {
  var bytes: [UInt8] {
    let texts = secrets.sorted { $0.key < $1.key }.map { name, secret in
      (name, JSONValue.string(secret.withBytes { String(decoding: $0, as: UTF8.self) }))
    }
    let object: JSONObject = [
      "plugin_name": .string(pluginName), "plugin_version": .string(pluginVersion), "details": .object(details),
      "secrets": .object(JSONObject(texts)), "allowed_roles": .strings(allowedRoles),
      "root_rotation_statements": .strings(rootRotationStatements), "password_policy": .string(passwordPolicy),
      "verify_connection": .bool(isVerified), "disable_automated_rotation": .bool(automatedRotationIsDisabled),
      "skip_static_role_import_rotation": .bool(skipsStaticRoleImportRotation),
      "rotation_policy": .string(rotationPolicy),
    ]
    return JSONText(object).bytes
  }

  /// Nil if the bytes are not a valid record.
  init?(bytes: [UInt8]) {
    guard let object = (try? JSONText(trusted: bytes).parsed())?.objectValue,
      let pluginName = object["plugin_name"]?.stringValue
    else { return nil }
    self.init(pluginName: pluginName)
    pluginVersion = object["plugin_version"]?.stringValue ?? ""
    details = object["details"]?.objectValue ?? [:]
    for member in object["secrets"]?.objectValue?.members ?? [] {
      if let text = member.value.stringValue { secrets[member.name] = SecretBytes(copying: text.utf8) }
    }
    allowedRoles = object.strings("allowed_roles")
    rootRotationStatements = object.strings("root_rotation_statements")
    passwordPolicy = object["password_policy"]?.stringValue ?? ""
    rotationPolicy = object["rotation_policy"]?.stringValue ?? ""
    isVerified = object["verify_connection"]?.boolValue ?? true
    automatedRotationIsDisabled = object["disable_automated_rotation"]?.boolValue ?? false
    skipsStaticRoleImportRotation = object["skip_static_role_import_rotation"]?.boolValue ?? false
  }
}
