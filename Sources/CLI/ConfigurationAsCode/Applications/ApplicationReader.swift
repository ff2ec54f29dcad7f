internal import FieldCopies
internal import HCL
internal import JSONText
internal import Primitives

/// Reads `app` and `app_defaults` blocks.
struct ApplicationReader {
  let blocks: BlockReader

  func defaults(
    _ item: HCLItem, _ defaults: inout ApplicationDefaults, at position: FilePosition
  ) throws(ConfigurationFileError) {
    guard case .block(let labels, let body) = item.content, labels.isEmpty else {
      throw ConfigurationFileError("expected app_defaults { … }", at: position)
    }
    for item in body.items {
      try located(item, position) { () throws(ConfigurationFileError) in
        try defaults.set(item.key, try blocks.json(item))
      }
    }
  }

  func application(_ item: HCLItem, at position: FilePosition) throws(ConfigurationFileError) -> Application {
    guard case .block(let labels, let body) = item.content, labels.count == 1 else {
      throw ConfigurationFileError("expected app \"NAME\" { … }", at: position)
    }
    let name = labels[0]
    guard Self.isName(name) else {
      throw ConfigurationFileError(
        "the name of an application has lower-case letters, digits, \"-\" and \"_\", and begins with a letter",
        at: position)
    }
    if let repeated = body.duplicateAttribute {
      throw ConfigurationFileError(
        "\"\(repeated.key)\" is repeated", at: FilePosition(file: position.file, line: repeated.line))
    }
    var app = Application(name, at: position)
    for item in body.items {
      if item.key == "rotation" {
        app.rotations.append(try rotation(item, app: name, at: FilePosition(file: position.file, line: item.line)))
        continue
      }
      try located(item, position) { () throws(ConfigurationFileError) in try add(item, to: &app) }
    }
    if let validationError = app.validationError { throw ConfigurationFileError(validationError, at: position) }
    return app
  }

  private func add(_ item: HCLItem, to app: inout Application) throws(ConfigurationFileError) {
    if case .block(let labels, let body) = item.content {
      switch item.key {
      case "secret": app.secrets.append(try secret(labels, body))
      case "share":
        let settings = try settings(item)
        try check(settings, ["with"])
        app.shares.append((try name(of: item), try texts(settings["with"] ?? .null)))
      case "generate", "value", "copy": try addValue(item, to: &app.values)
      default:
        throw ConfigurationFileError(
          "an application has no block \"\(item.key)\". It has copy, generate, rotation, secret, share and value")
      }
      return
    }
    let value = try blocks.json(item)
    switch item.key {
    case "namespace", "namespaces": app.namespaces = try texts(value)
    case "service_account", "service_accounts": app.serviceAccounts = try texts(value)
    case "repository": app.repository = try text(value)
    case "branch": app.branch = try text(value)
    case "environment": app.environment = try text(value)
    case "database": app.database = try text(value)
    case "grants": app.grants = try texts(value)
    case "create_role": app.createsRole = try flag(value)
    case "share_role_with": app.sharesRoleWith = try texts(value)
    case "reads": app.reads = try texts(value)
    case "folders": app.folders = try texts(value).map(folder)
    default:
      throw ConfigurationFileError(
        "an application has no field \"\(item.key)\". It has branch, create_role, database, environment, folders, "
          + "grants, namespaces, reads, repository, service_accounts and share_role_with, and the blocks copy, generate, "
          + "rotation, secret, share and value"
      )
    }
  }

  private func secret(_ labels: [String], _ body: HCLBody) throws(ConfigurationFileError) -> (String, SecretValues) {
    guard labels.count == 1 else { throw ConfigurationFileError("expected secret \"PATH\" { … }") }
    if labels[0].hasSuffix("*") { throw ConfigurationFileError("a secret block names one secret. Use \"folders\"") }
    var values = SecretValues()
    for item in body.items { try addValue(item, to: &values) }
    return (try blocks.path(labels[0]), values)
  }

  /// A slash at an end is refused, because `team/${var.app}` without a value would take in the whole team.
  private func folder(_ text: String) throws(ConfigurationFileError) -> String {
    let path = text.hasSuffix("/*") ? String(text.dropLast(2)) : text
    guard ConfigurationObject.isPath(path) else {
      throw ConfigurationFileError("\(HCLText.quoted(text)) is not a valid folder. Write it like \"team/shop\"")
    }
    return path
  }

  private func name(of item: HCLItem) throws(ConfigurationFileError) -> String {
    guard case .block(let labels, _) = item.content, labels.count == 1, Self.isKey(labels[0]) else {
      throw ConfigurationFileError("expected \(item.key) \"NAME\" { … }")
    }
    return labels[0]
  }

  private func addValue(_ item: HCLItem, to values: inout SecretValues) throws(ConfigurationFileError) {
    let settings = try settings(item)
    switch item.key {
    case "generate":
      try check(settings, ["format", "length"])
      let text = settings["format"]?.stringValue ?? "password"
      guard let format = GeneratedValue.Format(rawValue: text) else {
        throw ConfigurationFileError("\"format\" must be password, hex, base64 or uuid")
      }
      let length = FieldValue.canonical(settings["length"] ?? 32, .number).int64Value ?? 0
      guard (16...1024).contains(length) else { throw ConfigurationFileError("\"length\" must be from 16 to 1024") }
      values.generated.append(GeneratedValue(key: try name(of: item), format: format, length: Int(length)))
    case "value":
      try check(settings, ["description", "kind"])
      guard let kind = EnteredValue.Kind(rawValue: settings["kind"]?.stringValue ?? "text") else {
        throw ConfigurationFileError(
          "\"kind\" must be text, number, port, url, email, hostname, boolean or json")
      }
      values.entered.append(
        EnteredValue(key: try name(of: item), description: settings["description"]?.stringValue ?? "", kind: kind))
    case "copy":
      try check(settings, ["from"])
      guard let source = settings["from"]?.stringValue.flatMap({ FieldAddress($0) }),
        !source.secret.containsByte(where: { "*+".utf8.contains($0) })
      else { throw ConfigurationFileError("\"from\" must be PATH#FIELD, such as secret/shared/smtp#password") }
      values.copies.append((try name(of: item), source))
    default: throw ConfigurationFileError("a secret has no \"\(item.key)\". It has the blocks copy, generate and value")
    }
  }

  private func settings(_ item: HCLItem) throws(ConfigurationFileError) -> JSONObject {
    guard case .block(_, let body) = item.content else { return [:] }
    var settings = JSONObject()
    for item in body.items { settings[item.key] = try blocks.json(item) }
    return settings
  }

  private func check(_ settings: JSONObject, _ known: StringSet) throws(ConfigurationFileError) {
    if let unknown = settings.names.first(where: { !known.contains($0) }) {
      throw ConfigurationFileError("there is no field \"\(unknown)\" here")
    }
  }

  func text(_ value: JSONValue) throws(ConfigurationFileError) -> String {
    guard let text = value.stringValue, !text.isEmpty else { throw ConfigurationFileError("expected a text") }
    return text
  }

  private func flag(_ value: JSONValue) throws(ConfigurationFileError) -> Bool {
    guard let flag = FieldValue.canonical(value, .flag).boolValue else {
      throw ConfigurationFileError("expected true or false")
    }
    return flag
  }

  func texts(_ value: JSONValue) throws(ConfigurationFileError) -> [String] {
    if let text = value.stringValue { return [text] }
    guard let array = value.arrayValue, array.allSatisfy({ $0.stringValue?.isEmpty == false }) else {
      throw ConfigurationFileError("expected a list of texts")
    }
    return array.compactMap(\.stringValue)
  }

  func located(
    _ item: HCLItem, _ position: FilePosition, _ body: () throws(ConfigurationFileError) -> Void
  ) throws(ConfigurationFileError) {
    do throws(ConfigurationFileError) { try body() } catch {
      throw ConfigurationFileError(error.description, at: FilePosition(file: position.file, line: item.line))
    }
  }

  /// Names become parts of paths, policies and SQL statements.
  static func isName(_ text: String) -> Bool {
    guard let first = text.utf8.first, (0x61...0x7A).contains(first), text.utf8.count <= 48 else { return false }
    return !text.containsByte { byte in
      let isWord = (0x61...0x7A).contains(byte) || byte.isASCIIDigit
      return !isWord && byte != UInt8(ascii: "-") && byte != UInt8(ascii: "_")
    }
  }

  private static func isKey(_ text: String) -> Bool {
    !text.isEmpty && text.utf8.count <= 128
      && !text.containsByte { $0 <= 0x20 || $0 == 0x7F || "/\"\\*+{}".utf8.contains($0) }
  }
}
