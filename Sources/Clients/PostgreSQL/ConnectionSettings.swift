internal import CPostgreSQL
internal import Glibc
internal import MemoryFiles
package import Primitives
package import SecretMemory

/// The address of a server and the login: libpq's keywords with their values (PostgreSQL documentation, section
/// 34.1.2).
package struct ConnectionSettings: Sendable {
  /// All parameters except the password.
  package private(set) var parameters: StringMap<String> = [:]
  package var password: SecretBytes?
  package private(set) var sessionParameters: [SessionParameter] = []
  /// Files to which parameters refer. They exist as long as these settings.
  private var files: [MemoryFile] = []
  let access: OutboundAccess

  /// Parses a URI (`postgresql://…`) or `key=value` pairs. Query parameters that libpq does not know become session
  /// parameters.
  /// - Throws: `.usage`. The message does not contain the text, which may include a password.
  package init(text: String, access: OutboundAccess) throws(PostgreSQLError) {
    self.access = access
    let query = try SessionQuery(uri: ConnectionURL.normalized(text))
    guard let parsed = Self.parse(query.uri) else { throw PostgreSQLError(.usage, "cannot parse the connection URL") }
    for (keyword, value) in parsed { if let value { self[keyword] = value } }
    sessionParameters = query.parameters
    try ConnectionURL.check(self)
    if access.isTenant { try TenantRules.check(parameters) }
  }

  /// All keywords that libpq supports, with their values in the text. Nil if the text is invalid.
  static func parse(_ text: String) -> StringMap<String?>? {
    var message: UnsafeMutablePointer<CChar>?
    guard let options = PQconninfoParse(text, &message) else {
      PQfreemem(message)
      return nil
    }
    defer { PQconninfoFree(options) }
    var parsed: StringMap<String?> = [:]
    var option = options
    while let keyword = option.pointee.keyword {
      parsed[String(cString: keyword)] = .some(option.pointee.val.map { String(cString: $0) })
      option += 1
    }
    return parsed
  }

  /// Accesses a parameter by its keyword. `password` can be set but not read.
  package subscript(keyword: String) -> String? {
    get { parameters[keyword] }
    set {
      if keyword == "password" {
        password = newValue.map { SecretBytes(copying: $0.utf8) }
      } else {
        parameters[keyword] = newValue
      }
    }
  }

  /// Stores the contents in a memory file and sets the parameter to its path.
  package mutating func setFile(_ keyword: String, contents: SecretBytes) throws(PostgreSQLError) {
    guard let file = MemoryFile(contents) else {
      throw PostgreSQLError(.usage, "cannot create a file in memory for a certificate")
    }
    files.append(file)
    parameters[keyword] = file.path
  }

  /// Uses the system's certificate authorities if the server must be verified and no authorities are set. libpq's own
  /// default is a file in the user's home directory, which has priority.
  package mutating func trustSystemAuthorities() {
    let requested = parameters["sslrootcert"] ?? ""
    // Anyone can get a certificate from a public authority, so the host name must be verified, too.
    if requested == "system" { parameters["sslmode"] = "verify-full" }
    let isVerified = ["verify-ca", "verify-full"].contains(parameters["sslmode"] ?? "")
    let usesHome = !access.isTenant && Self.hasOwnAuthorities
    guard requested == "system" || (requested.isEmpty && isVerified && !usesHome) else { return }
    if PQlibVersion() >= 160_000 && parameters["sslmode"] == "verify-full" {
      parameters["sslrootcert"] = "system"
    } else if let bundle = Self.bundles.first(where: { Glibc.access($0, R_OK) == 0 }) {
      parameters["sslrootcert"] = bundle
    }
  }

  private static var hasOwnAuthorities: Bool {
    getenv("HOME").map { Glibc.access(String(cString: $0) + "/.postgresql/root.crt", R_OK) == 0 } ?? false
  }

  /// The files in which distributions store the trusted authorities.
  private static let bundles = [
    "/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem",
    "/etc/ssl/cert.pem",
  ]

  /// Calls `body` with the settings as libpq expects them: two lists that end with nil.
  /// - Parameter defaults: `key=value` pairs that come first, as a `dbname` for libpq to expand.
  func withLists<R>(
    after defaults: String?,
    _ body: (UnsafePointer<UnsafePointer<CChar>?>, UnsafePointer<UnsafePointer<CChar>?>) -> R
  ) -> R {
    var keywords: [UnsafeMutablePointer<CChar>] = []
    var values: [UnsafeMutableBufferPointer<CChar>] = []
    func append(_ keyword: String, _ value: UnsafeRawBufferPointer) {
      let copy = UnsafeMutableBufferPointer<CChar>.allocate(capacity: value.count + 1)
      for (index, byte) in value.enumerated() { copy[index] = CChar(bitPattern: byte) }
      copy[value.count] = 0
      values.append(copy)
      let name = UnsafeMutablePointer<CChar>.allocate(capacity: keyword.utf8.count + 1)
      for (index, byte) in keyword.utf8.enumerated() { name[index] = CChar(bitPattern: byte) }
      name[keyword.utf8.count] = 0
      keywords.append(name)
    }
    if var defaults { defaults.withUTF8 { append("dbname", UnsafeRawBufferPointer($0)) } }
    for (keyword, value) in parameters {
      var value = value
      value.withUTF8 { append(keyword, UnsafeRawBufferPointer($0)) }
    }
    password?.withBytes { append("password", $0) }
    defer {
      for keyword in keywords { keyword.deallocate() }
      for value in values {
        zero(UnsafeMutableRawBufferPointer(value))
        value.deallocate()
      }
    }
    let names = keywords.map { UnsafePointer($0) } + [nil]
    let texts = values.map { UnsafePointer($0.baseAddress) } + [nil]
    return names.withUnsafeBufferPointer { names in
      texts.withUnsafeBufferPointer { texts in
        guard let first = names.baseAddress, let second = texts.baseAddress else {
          fatalError("the lists contain at least the final nil")
        }
        return body(first, second)
      }
    }
  }
}
