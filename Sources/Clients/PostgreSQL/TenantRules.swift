internal import CPostgreSQL
internal import Primitives

/// Keeps a tenant's connections from what libpq finds on this machine: variables, files, sockets and Kerberos tickets.
enum TenantRules {
  private static let socketOptions: StringSet = [
    "keepalives", "keepalives_count", "keepalives_idle", "keepalives_interval", "tcp_user_timeout",
  ]
  /// Any value is harmless. The keywords of later versions are refused until they are listed.
  private static let freeKeywords: StringSet = [
    "application_name", "channel_binding", "client_encoding", "connect_timeout", "dbname", "fallback_application_name",
    "host", "hostaddr", "load_balance_hosts", "options", "port", "replication", "ssl_max_protocol_version",
    "ssl_min_protocol_version", "sslcertmode", "sslcompression", "sslmode", "sslnegotiation", "sslpassword", "sslsni",
    "target_session_attrs", "user",
  ]
  /// `none` includes logins by certificate.
  private static let loginMethods: [String] = ["none", "password", "md5", "scram-sha-256"]

  /// Checks what a connection URL sets.
  static func check(_ parameters: StringMap<String>) throws(PostgreSQLError) {
    for (keyword, value) in parameters where !value.isEmpty && !permits(keyword, value) {
      throw refusal(of: "this value of \(keyword) in the connection URL")
    }
  }

  private static func permits(_ keyword: String, _ value: String) -> Bool {
    switch keyword {
    case "sslrootcert": value == "system"
    case "gssencmode": value == "disable"
    case "require_auth":
      value.split(separator: ",", omittingEmptySubsequences: false).allSatisfy { loginMethods.contains(String($0)) }
    default: freeKeywords.contains(keyword) || socketOptions.contains(keyword)
    }
  }

  /// The permitted servers. Each has its IP address, so libpq looks nothing up.
  static func servers(in settings: ConnectionSettings) throws(PostgreSQLError) -> [PostgreSQLAddress] {
    let all = PostgreSQLAddress.list(in: settings)
    let host = settings["host"] ?? ""
    if all.isEmpty && !host.isEmpty {
      throw PostgreSQLError(.connection, "could not translate host name \"\(host)\" to address")
    }
    if all.allSatisfy(\.address.isEmpty) { throw refusal(of: "Unix sockets") }
    let permitted = all.filter { settings.access.permits($0.address) }
    if permitted.isEmpty { throw PostgreSQLError(.connection, OutboundAccess.addressRefusal) }
    if (settings["user"] ?? "").isEmpty { throw refusal(of: "the server's username: set one") }
    return permitted
  }

  /// `key=value` pairs that replace the defaults of this machine. Only in this form does libpq accept an empty value
  /// instead of looking for a variable.
  static func defaults() throws(PostgreSQLError) -> String {
    // Older versions present the process's Kerberos ticket to any server that asks.
    guard PQlibVersion() >= 160_000 else { throw refusal(of: "a libpq before version 16") }
    var values = try overriddenDefaults()
    // An empty path means a file in the home directory. A file that does not exist is ignored.
    for keyword in ["passfile", "sslcert", "sslkey", "sslrootcert", "sslcrl"] { values[keyword] = "/dev/null/none" }
    values["password"] = ""
    values["sslcertmode"] = "allow"
    values["gssencmode"] = "disable"
    values["require_auth"] = loginMethods.joined(separator: ",")
    return values.map { "\($0.key)='\($0.value)'" }.joined(separator: " ")
  }

  /// libpq's built-in values for all that variables or a service file can have set.
  private static func overriddenDefaults() throws(PostgreSQLError) -> StringMap<String> {
    guard let options = PQconndefaults() else {
      throw PostgreSQLError(.connection, "out of memory")
    }
    defer { PQconninfoFree(options) }
    var values: StringMap<String> = [:]
    var option = options
    while let keyword = option.pointee.keyword.map({ String(cString: $0) }) {
      // libpq refuses empty values for these. A service has no effect once its settings are replaced.
      if option.pointee.val != nil, keyword != "service", !socketOptions.contains(keyword) {
        values[keyword] = option.pointee.compiled.map { String(cString: $0) } ?? ""
      }
      option += 1
    }
    return values
  }

  private static func refusal(of subject: String) -> PostgreSQLError {
    PostgreSQLError(.usage, OutboundAccess.refusal(of: subject))
  }
}
