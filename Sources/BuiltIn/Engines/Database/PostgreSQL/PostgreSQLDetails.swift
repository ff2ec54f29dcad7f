internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import PostgreSQL
internal import Primitives
internal import SecretMemory

/// The plugin's settings, read from the fields of a connection.
struct PostgreSQLDetails: Sendable {
  var settings: ConnectionSettings
  var limits: PoolLimits
  var username: String
  var usernameTemplate: String
  /// Whether the server receives SCRAM verifiers instead of passwords.
  var hashesPasswords: Bool
  var keepsSessions: Bool

  init(_ dependencies: PluginDependencies) throws(DatabaseError) {
    let details = dependencies.details
    let url = try details.text("connection_url")
    if url.isEmpty { throw DatabaseError("connection_url cannot be empty") }
    keepsSessions = try details.bool("keep_sessions")
    limits = try PoolLimits(details)
    username = try details.text("username")
    usernameTemplate = try details.text("username_template")
    let password = dependencies.secrets["password"].flatMap { $0.count > 0 ? $0 : nil }
    try Self.checkSelfManaged(details, hasUser: !username.isEmpty || password != nil)
    let lacksPassword = url.contains("{{password}}") && password == nil
    // The URL can name the file of a certificate, too.
    let hasCertificate =
      try !details.text("tls_certificate").isEmpty
      || (try? ConnectionSettings(text: url, access: dependencies.access))?["sslcert"]?.isEmpty == false
    let logsInByCertificate = hasCertificate && !username.isEmpty
    if url.contains("{{username}}") && username.isEmpty || lacksPassword && !logsInByCertificate {
      throw DatabaseError("must either provide username/password or set self-managed to 'true'")
    }
    switch try details.text("password_authentication") {
    case "", "password": hashesPasswords = false
    case "scram-sha-256": hashesPasswords = true
    case let other: throw DatabaseError("'\(other)' is not a valid password authentication type")
    }
    if try !details.text("auth_type").isEmpty { throw DatabaseError("auth_type is not supported") }

    do throws(PostgreSQLError) { settings = try ConnectionSettings(text: url, access: dependencies.access) } catch {
      throw DatabaseError(error.message)
    }
    let areEscaped = try details.bool("disable_escaping") && url.contains("://")
    username = try settings.fillIn(username: username, password: password, areEscaped: areEscaped)
    try Self.addFiles(to: &settings, details, dependencies.secrets["private_key"])
    settings["fallback_application_name"] = settings["fallback_application_name"] ?? "coffer"
    // Disable the password file. libpq ignores a file that does not exist.
    settings["passfile"] = settings["passfile"] ?? "/dev/null/none"
  }

  private static func checkSelfManaged(_ details: JSONObject, hasUser: Bool) throws(DatabaseError) {
    guard try details.bool("self_managed") else { return }
    if hasUser { throw DatabaseError("cannot use both self-managed and vault-managed workflows") }
    throw DatabaseError(
      "error initializing static account cache: self-managed static roles only available in Vault Enterprise")
  }

  private static func addFiles(
    to settings: inout ConnectionSettings, _ details: JSONObject, _ key: SecretBytes?
  ) throws(DatabaseError) {
    let authority = try details.text("tls_ca")
    if !authority.isEmpty {
      guard let blocks = PEM.all(in: authority), blocks.contains(where: { $0.label == "CERTIFICATE" }) else {
        throw DatabaseError("unable to add CA to cert pool")
      }
      try setFile("sslrootcert", SecretBytes(copying: authority.utf8), in: &settings)
      // With an explicit authority, the server's certificate must be verified.
      if ["prefer", "allow"].contains(settings["sslmode"] ?? "prefer") { settings["sslmode"] = "verify-ca" }
    } else {
      settings.trustSystemAuthorities()
    }
    let certificate = try details.text("tls_certificate")
    let key = key.flatMap { $0.count > 0 ? $0 : nil }
    if certificate.isEmpty && key == nil { return }
    guard let key, !certificate.isEmpty else { throw DatabaseError("both \"sslcert\" and \"sslkey\" are required") }
    try setFile("sslcert", SecretBytes(copying: certificate.utf8), in: &settings)
    try setFile("sslkey", key, in: &settings)
  }

  private static func setFile(
    _ keyword: String, _ contents: SecretBytes, in settings: inout ConnectionSettings
  ) throws(DatabaseError) {
    do throws(PostgreSQLError) { try settings.setFile(keyword, contents: contents) } catch {
      throw DatabaseError(error.message)
    }
  }
}

extension ConnectionSettings {
  /// Replaces the placeholders for username and password. The settings are parsed already, so no character in the
  /// values can have a special meaning.
  /// - Parameter areEscaped: whether the operator has escaped both values for a URL.
  /// - Returns: the unescaped username.
  fileprivate mutating func fillIn(
    username: String, password: SecretBytes?, areEscaped: Bool
  ) throws(DatabaseError) -> String {
    func plain(_ bytes: some Collection<UInt8>) throws(DatabaseError) -> [UInt8] {
      if !areEscaped { return Array(bytes) }
      guard let decoded = PercentEncoding.decodeBytes(Array(bytes)) else {
        throw DatabaseError("username or password contains an invalid URL escape")
      }
      return decoded
    }
    let name = String(decoding: try plain(username.utf8), as: UTF8.self)
    for (keyword, value) in parameters where value.contains("{{username}}") {
      self[keyword] = value.split(separator: "{{username}}", omittingEmptySubsequences: false).joined(separator: name)
    }
    guard self.password?.withBytes({ $0.elementsEqual("{{password}}".utf8) }) == true else { return name }
    guard let password else {
      self.password = nil
      return name
    }
    var bytes = try plain(password.withBytes { Array($0) })
    self.password = SecretBytes(copying: bytes)
    bytes.withUnsafeMutableBytes { zero($0) }
    return name
  }
}
