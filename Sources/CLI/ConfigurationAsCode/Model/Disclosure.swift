internal import JSONText
internal import Primitives

/// Whether an export, which is meant for Git, may contain a text that the server returns. The table of kinds declares
/// it for each field. What the table does not name is `private`.
enum Disclosure: String, Sendable {
  case `public`
  /// A URL or host. Public unless it has a login, or a parameter that could be a token.
  case address
  /// The address of a database. Public only if it has placeholders for the login, because each driver has its own way
  /// to write a password.
  case connection
  case `private`
  /// A member of a map that the server never returns.
  case unreadable

  func admits(_ value: JSONValue) -> Bool {
    switch value {
    case .null, .bool: true
    case .number: ![.private, .unreadable].contains(self)
    case .string(let text): admits(text)
    case .array(let values): values.allSatisfy(admits)
    case .object(let object): object.members.allSatisfy { admits($0.value) }
    }
  }

  private func admits(_ text: String) -> Bool {
    if ["", "true", "false"].contains(text) { return true }
    // A certificate is often pasted together with its key.
    if BlockReader.containsPassword(url: text) || text.contains("PRIVATE KEY-----") { return false }
    return switch self {
    case .public: true
    case .address: text.split(separator: ",").allSatisfy { Self.isPlain(address: String($0)) }
    case .connection: text.contains("{{") && Self.isPlain(address: text)
    case .private, .unreadable: false
    }
  }

  /// The parameters of the drivers for PostgreSQL, MySQL and MongoDB that hold no credentials, in lower case.
  private static let publicParameters: StringSet = [
    "application_name", "appname", "authmechanism", "authsource", "channel_binding", "charset", "collation",
    "connect_timeout", "connecttimeoutms", "database", "dbname", "directconnection", "host", "hostaddr", "loc",
    "parsetime", "port", "readpreference", "readtimeout", "replicaset", "retrywrites", "search_path", "ssl", "sslcert",
    "sslkey", "sslmode", "sslrootcert", "target_session_attrs", "timeout", "tls", "user", "w", "writetimeout",
  ]

  private static func isPlain(address: String) -> Bool {
    if let at = address.lastIndex(of: "@") {
      let login = address[..<at]
      guard login.hasSuffix("{{password}}") || login.hasSuffix("//{{username}}") else { return false }
    }
    let parts = address.utf8.split { "?&;# ".utf8.contains($0) }.map { String(Substring($0)).cut(at: "=") }
    return parts.enumerated().allSatisfy { index, part in
      let (name, value) = part
      guard let value else { return index == 0 }
      let isPlaceholder = ["{{username}}", "{{password}}"].contains(String(value).trimming("'"))
      return isPlaceholder || publicParameters.contains(name.lowercased())
    }
  }
}

extension ConfigurationObject {
  /// The part of a field for which an export has references.
  enum HiddenPart: Equatable {
    case nothing
    case members([String])
    case everything
  }

  func hiddenPart(of field: ObjectField) -> HiddenPart {
    let disclosure = kind.disclosures[field.name] ?? .private
    switch field.type {
    case .secret: return .everything
    case .number, .flag, .duration: return .nothing
    case .text, .list, .statements: return disclosure.admits(canonical(field)) ? .nothing : .everything
    case .map:
      let hidden = (canonical(field).objectValue?.members ?? []).filter {
        !(kind.disclosures["\(field.name).\($0.name)"] ?? disclosure).admits($0.value)
      }
      return hidden.isEmpty ? .nothing : .members(hidden.map(\.name))
    }
  }
}
