internal import EngineAPI
internal import MySQL
internal import Primitives

/// The parts of a `connection_url` for MySQL: `user:password@protocol(address)/database?name=value`.
///
/// It is not a URL. The last `/` begins the database's name, and the last `@` before it ends the password.
struct MySQLAddress: Equatable {
  /// Can contain `{{username}}`.
  var username = ""
  /// Can contain `{{password}}`.
  var password = ""
  var server: MySQLServer.Address
  var database: String
  var parameters: [Parameter]

  struct Parameter: Equatable {
    var name: String
    var value: String
  }

  private static let format = "connection_url must have the form user:password@tcp(host:port)/database"

  /// - Throws: errors that contain no part of the text, because it can include a password.
  init(_ text: String) throws(DatabaseError) {
    let text = text.trimmingWhitespace()
    guard let slash = Self.slash(in: text) else { throw DatabaseError(Self.format) }
    var server = text[..<slash]
    if let at = server.lastIndex(of: "@") {
      let login = server[..<at]
      server = server[text.utf8.index(after: at)...]
      let colon = login.firstIndex(of: ":")
      username = String(login[..<(colon ?? login.endIndex)])
      password = colon.map { String(login[text.utf8.index(after: $0)...]) } ?? ""
    }
    self.server = try Self.address(server)
    let rest = text[text.utf8.index(after: slash)...]
    let question = rest.firstIndex(of: "?")
    guard let name = PercentEncoding.decode(rest[..<(question ?? rest.endIndex)].utf8) else {
      throw DatabaseError("connection_url contains an invalid escape in the database's name")
    }
    database = name
    parameters =
      try question.map { (mark) throws(DatabaseError) in
        try Self.parameters(rest[text.utf8.index(after: mark)...])
      } ?? []
  }

  private static func slash(in text: String) -> String.Index? { text[...].lastIndex(of: "/") }

  private static func address(_ text: Substring) throws(DatabaseError) -> MySQLServer.Address {
    let open = text.firstIndex(of: "(") ?? text.endIndex
    var address = text[open...]
    if !address.isEmpty {
      guard address.hasSuffix(")") else { throw DatabaseError(format) }
      address = address.dropFirst().dropLast()
    }
    switch String(text[..<open]) {
    case "unix": return .unix(address.isEmpty ? "/run/mysqld/mysqld.sock" : String(address))
    case "tcp", "": return try tcp(address)
    default: throw DatabaseError(format)
    }
  }

  private static func tcp(_ text: Substring) throws(DatabaseError) -> MySQLServer.Address {
    var host = text
    var port = "3306"
    let isBracketed = text.hasPrefix("[")
    // An address of IPv6 contains colons, too.
    let end = isBracketed ? text.firstIndex(of: "]").map { text.utf8.index(after: $0) } : text.lastIndex(of: ":")
    if let end, end < text.endIndex {
      guard text[end...].hasPrefix(":") else { throw DatabaseError(format) }
      host = text[..<end]
      port = String(text[text.utf8.index(after: end)...])
    }
    if isBracketed { host = host.dropFirst().dropLast() }
    guard let port = UInt16(port), port > 0 else { throw DatabaseError("connection_url contains an invalid port") }
    return .tcp(host: host.isEmpty ? "127.0.0.1" : String(host), port: port)
  }

  private static func parameters(_ text: Substring) throws(DatabaseError) -> [Parameter] {
    try text.split(separator: "&").map { (pair) throws(DatabaseError) in
      let equals = pair.firstIndex(of: "=") ?? pair.endIndex
      let value = pair[equals...].dropFirst()
      guard let value = PercentEncoding.decode(value.utf8, plusIsSpace: true) else {
        throw DatabaseError("connection_url contains an invalid escape")
      }
      return Parameter(name: String(pair[..<equals]), value: value)
    }
  }

  /// The text without a plain password.
  static func masked(_ text: String) -> String {
    let end = slash(in: text) ?? text.endIndex
    guard let at = text[..<end].lastIndex(of: "@"), let colon = text[..<at].firstIndex(of: ":") else { return text }
    let password = text[text.utf8.index(after: colon)..<at]
    if password.isEmpty || password == "{{password}}" { return text }
    return String(text[...colon]) + MaskedURL.mask + String(text[at...])
  }
}
