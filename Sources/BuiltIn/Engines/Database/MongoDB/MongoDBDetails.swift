internal import EngineAPI
internal import JSONText
internal import MongoDB
internal import Primitives
internal import SecretMemory
internal import SocketStream

/// The plugin's settings, read from the fields of a connection.
struct MongoDBDetails: Sendable {
  let settings: MongoDBSettings
  /// The engine's own user, without escapes.
  let username: String
  let usernameTemplate: String
  /// The database of the URL, in which static roles have their users.
  let database: String
  /// The database in which the engine's own user logs in.
  let authenticationDatabase: String
  /// The member `writeConcern` of commands. Nil for the server's default.
  let writeConcern: JSONValue?

  init(_ dependencies: PluginDependencies) throws(DatabaseError) {
    let details = dependencies.details
    let url = try details.text("connection_url")
    if url.isEmpty { throw DatabaseError("connection_url cannot be empty") }
    let username = try details.text("username")
    self.username = PercentEncoding.decode(username.utf8) ?? username
    usernameTemplate = try details.text("username_template")
    writeConcern = try Self.writeConcern(try details.text("write_concern"))
    (database, authenticationDatabase) = Self.databases(in: url)

    // Operators escape what has a meaning in a URL.
    let password = dependencies.secrets["password"]?.withBytes { String(decoding: $0, as: UTF8.self) } ?? ""
    let filled = url.replacing("{{username}}", with: username).replacing("{{password}}", with: password)
    var settings = MongoDBSettings(url: SecretBytes(copying: filled.utf8), access: dependencies.access)
    settings.connectTimeout = try Self.milliseconds("connect_timeout", details)
    settings.socketTimeout = try Self.milliseconds("socket_timeout", details)
    settings.serverSelectionTimeout = try Self.milliseconds("server_selection_timeout", details)
    settings.authorities = try details.text("tls_ca")
    settings.certificateAndKey = dependencies.secrets["tls_certificate_key"].flatMap { $0.count > 0 ? $0 : nil }
    try Self.check(settings)
    self.settings = settings
  }

  private var url: ParsedURL { ParsedURL(settings.url.withBytes { String(decoding: $0, as: UTF8.self) }) }

  /// Also if the URL has it in place of a placeholder.
  var loginName: String {
    url.userInfo.flatMap { PercentEncoding.decode($0.utf8.prefix { $0 != UInt8(ascii: ":") }) } ?? username
  }

  var servers: [DatabaseAccount.Server] {
    url.hostAndPort.split(separator: ",").map(String.init).map {
      .init(host: HostAndPort($0)?.host ?? $0, port: HostAndPort($0)?.port ?? "27017")
    }
  }

  /// For the login of a user of `database`.
  func settings(for name: String, _ password: SecretBytes) -> MongoDBSettings {
    let login: String = [name, password.withBytes { String(decoding: $0, as: UTF8.self) }]
      .map { PercentEncoding.encode($0) }.joined(separator: ":")
    let options =
      (url.query ?? "").split(separator: "&").map(String.init).filter { !$0.lowercased().hasPrefix("auth") }
      + ["authSource=" + PercentEncoding.encode(database)]
    var other = settings
    other.url = SecretBytes(
      copying: "\(url.scheme)://\(login)@\(url.hostAndPort)/?\(options.joined(separator: "&"))".utf8)
    return other
  }

  private static func milliseconds(_ name: String, _ details: JSONObject) throws(DatabaseError) -> Int32 {
    Int32(clamping: max(0, try details.duration(name).nanoseconds / 1_000_000))
  }

  /// Detects invalid certificates when the connection is written. libmongoc reports them with the first connection.
  private static func check(_ settings: MongoDBSettings) throws(DatabaseError) {
    var tls = TLSClientSettings()
    tls.authorities = settings.authorities
    tls.certificateAndKey = settings.certificateAndKey
    do throws(SocketError) { _ = try TLSClientContext(tls) } catch { throw DatabaseError(error.description) }
  }

  /// `write_concern` is an object in JSON, or the same in base64: `w` (a number), `wmode` (a text), `wtimeout`, `j`.
  private static func writeConcern(_ text: String) throws(DatabaseError) -> JSONValue? {
    if text.isEmpty { return JSONValue?.none }
    let decoded = (try? Base64.decode(text)).flatMap { String(validating: $0, as: UTF8.self) }
    guard let object = [text, decoded ?? ""].lazy.compactMap({ (try? JSONParser.parse($0))?.objectValue }).first else {
      throw DatabaseError("error unmarshalling write_concern: it must be an object in JSON")
    }
    var concern: JSONObject = [:]
    if let mode = object["wmode"]?.stringValue, !mode.isEmpty {
      concern["w"] = .string(mode)
    } else if let count = object["w"] {
      concern["w"] = count
    }
    for name in ["wtimeout", "j"] { if let value = object[name] { concern[name] = value } }
    return .object(concern)
  }

  /// `scheme://user:password@hosts/database?authSource=database`. The default for both is `admin`.
  static func databases(in url: String) -> (database: String, authentication: String) {
    let rest = url.firstRange(of: "://").map { url[$0.upperBound...] } ?? url[...]
    // Slashes before the host are part of an invalid password, or of a socket's path.
    let hosts = rest.lastIndex(of: "@").map { rest[$0...] } ?? rest
    guard let slash = hosts.firstIndex(of: "/") else { return ("admin", "admin") }
    let path = hosts[slash...].dropFirst()
    let question = path.firstIndex(of: "?") ?? path.endIndex
    let name = PercentEncoding.decode(path[..<question].utf8) ?? ""
    let database = name.isEmpty ? "admin" : name
    let options = path[question...].dropFirst().split(separator: "&")
    let source = options.first { $0.lowercased().hasPrefix("authsource=") }?.dropFirst("authSource=".utf8.count)
    return (database, source.flatMap { PercentEncoding.decode($0.utf8) } ?? database)
  }
}
