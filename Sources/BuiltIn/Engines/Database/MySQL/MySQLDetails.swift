internal import EngineAPI
internal import JSONText
internal import MySQL
internal import Primitives
internal import SecretMemory
internal import SocketStream

/// The plugin's settings, read from the fields of a connection.
struct MySQLDetails: Sendable {
  /// How to connect.
  struct Connecting: Sendable {
    var server: MySQLServer
    var connectTimeout = TimeSpan.seconds(10)
    var statementTimeout = TimeSpan.seconds(60)
    /// Parameters of the URL that the client does not know.
    var sessionVariables: [MySQLAddress.Parameter] = []
  }

  let username: String
  let usernameTemplate: String
  let limits: PoolLimits
  /// A failure if the URL is invalid. Connections that are not verified can be stored with an invalid URL, so this error
  /// appears when the connection is used.
  let connecting: Result<Connecting, DatabaseError>

  init(_ dependencies: PluginDependencies) throws(DatabaseError) {
    let details = dependencies.details
    let url = try details.text("connection_url")
    if url.isEmpty { throw DatabaseError("connection_url cannot be empty") }
    limits = try PoolLimits(details)
    username = try details.text("username")
    usernameTemplate = try details.text("username_template")
    let password = dependencies.secrets["password"].flatMap { $0.count > 0 ? $0 : nil }
    if url.contains("{{username}}") && username.isEmpty || url.contains("{{password}}") && password == nil {
      throw DatabaseError("connection_url needs the fields username and password")
    }
    let tls = try Self.tls(details, dependencies.secrets["tls_certificate_key"])
    do throws(DatabaseError) {
      connecting = .success(
        try Self.connecting(to: try MySQLAddress(url), username, password, tls, dependencies.access))
    } catch { connecting = .failure(error) }
  }

  /// The server's name counts only beside one of the fields that turn TLS on.
  /// The settings for TLS. Nil without any field for it.
  private static func tls(_ details: JSONObject, _ identity: SecretBytes?) throws(DatabaseError) -> TLSClientSettings? {
    var settings = TLSClientSettings()
    settings.authorities = try details.text("tls_ca")
    settings.certificateAndKey = identity.flatMap { $0.count > 0 ? $0 : nil }
    settings.serverName = try details.text("tls_server_name")
    settings.skipsVerification = try details.bool("tls_skip_verify")
    if settings.authorities.isEmpty && settings.certificateAndKey == nil { return nil }
    // Detects invalid certificates when the connection is written.
    do throws(SocketError) { _ = try TLSClientContext(settings) } catch { throw DatabaseError(error.description) }
    return settings
  }

  private static func connecting(
    to address: MySQLAddress, _ username: String, _ password: SecretBytes?, _ tls: TLSClientSettings?,
    _ access: OutboundAccess
  ) throws(DatabaseError) -> Connecting {
    var server = MySQLServer(address.server, access: access)
    server.username = address.username.replacing("{{username}}", with: username)
    server.password = Self.password(address.password, password)
    server.database = address.database
    var connecting = Connecting(server: server)
    for parameter in address.parameters { try connecting.apply(parameter) }
    if let tls { connecting.server.encryption = .tls(tls) }
    return connecting
  }

  private static func password(_ template: String, _ password: SecretBytes?) -> SecretBytes? {
    if template == "{{password}}" { return password }
    let text = password?.withBytes { String(decoding: $0, as: UTF8.self) } ?? ""
    let filled = template.replacing("{{password}}", with: text)
    return filled.isEmpty ? nil : SecretBytes(copying: filled.utf8)
  }
}

extension MySQLDetails.Connecting {
  /// Parameters of MySQL's client for Go without a meaning here.
  private static let ignored: StringSet = [
    "allowAllFiles", "allowFallbackToPlaintext", "allowNativePasswords", "allowOldPasswords", "checkConnLiveness",
    "clientFoundRows", "collation", "columnsWithAlias", "compress", "connectionAttributes", "interpolateParams", "loc",
    "maxAllowedPacket", "multiStatements", "parseTime", "rejectReadOnly", "serverPubKey", "timeTruncate",
  ]

  fileprivate mutating func apply(_ parameter: MySQLAddress.Parameter) throws(DatabaseError) {
    func time() throws(DatabaseError) -> TimeSpan {
      guard let time = TimeSpan(go: parameter.value), time >= .zero else {
        throw DatabaseError("connection_url contains an invalid duration for \(parameter.name)")
      }
      return time
    }
    switch parameter.name {
    case "tls": try setTLS(parameter.value)
    // The first one that the server supports, but all current servers support each.
    case "charset": server.charset = parameter.value.split(separator: ",").first.map(String.init) ?? server.charset
    case "allowCleartextPasswords": server.allowsCleartextPassword = parameter.value == "true"
    case "timeout": if try time() > .zero { connectTimeout = min(try time(), .seconds(60)) }
    case "readTimeout", "writeTimeout": if try time() > .zero { statementTimeout = min(try time(), .seconds(60)) }
    case let name where Self.ignored.contains(name): break
    case let name:
      guard !name.isEmpty, name.utf8.allSatisfy({ UInt8(ascii: "_") == $0 || $0.isASCIIAlphanumeric }) else {
        throw DatabaseError("connection_url contains an invalid parameter")
      }
      sessionVariables.append(parameter)
    }
  }

  private mutating func setTLS(_ value: String) throws(DatabaseError) {
    var settings = TLSClientSettings()
    switch value.lowercased() {
    case "false", "0": server.encryption = .none
    case "true", "1": server.encryption = .tls(settings)
    case "skip-verify":
      settings.skipsVerification = true
      server.encryption = .tls(settings)
    default: throw DatabaseError("connection_url contains an unsupported value for tls: use true, false or skip-verify")
    }
  }
}
