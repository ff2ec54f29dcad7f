internal import FieldCopies
internal import HCL
internal import JSONText
internal import Primitives

/// Reads `app` and `app_defaults` blocks.
struct ApplicationReader {
  static let nameRule: String = "has lower-case letters, digits, \"-\" and \"_\", and begins with a letter"
  private static let blockNames: String =
    "certificate, copy, generate, rotation, secret, share, static_role, transit_key and value"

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
    var name = labels[0]
    guard Self.isName(name) else {
      throw ConfigurationFileError("the name of an application \(Self.nameRule)", at: position)
    }
    if let repeated = body.duplicateAttribute {
      throw ConfigurationFileError(
        "\"\(repeated.key)\" is repeated", at: FilePosition(file: position.file, line: repeated.line))
    }
    for item in body.items where item.key == "slug" {
      try located(item, position) { () throws(ConfigurationFileError) in
        name = try text(try blocks.json(item))
        guard Self.isName(name) else { throw ConfigurationFileError("\"slug\" \(Self.nameRule)") }
      }
    }
    var app = Application(name, label: labels[0], at: position)
    for item in body.items where item.key != "slug" {
      if item.key == "rotation" {
        app.rotations.append(try rotation(item, app: name, at: FilePosition(file: position.file, line: item.line)))
        continue
      }
      try located(item, position) { () throws(ConfigurationFileError) in try add(item, to: &app) }
    }
    app.resolveLabels([app.label: app.name])
    for index in app.staticRoles.indices where app.staticRoles[index].database.isEmpty {
      app.staticRoles[index].database = app.database
    }
    if let validationError = app.validationError { throw ConfigurationFileError(validationError, at: position) }
    return app
  }

  private func add(_ item: HCLItem, to app: inout Application) throws(ConfigurationFileError) {
    if case .block(let labels, let body) = item.content {
      switch item.key {
      case "secret": app.secrets.append(try secret(labels, body))
      case "share":
        let settings = try settings(item, known: ["with"])
        app.shares.append((try name(of: item), try texts(settings["with"] ?? .null)))
      case "generate", "value", "copy": try addValue(item, to: &app.values)
      case "certificate": app.certificates.append(try certificate(item))
      case "static_role": app.staticRoles.append(try staticRole(item))
      case "transit_key": app.transitKeys.append(try transitKey(item))
      default: throw ConfigurationFileError("an application has no block \"\(item.key)\". It has \(Self.blockNames)")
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
    case "database_ttl": app.databaseTTL = try duration(value, of: item.key)
    case "database_max_ttl": app.databaseMaxTTL = try duration(value, of: item.key)
    case "policies": app.policies = try policyNames(value)
    case "grants": app.grants = try texts(value)
    case "create_role": app.createsRole = try flag(value)
    case "share_role_with": app.sharesRoleWith = try texts(value)
    case "reads": app.reads = try texts(value)
    case "folders": app.folders = try texts(value).map(folder)
    default:
      throw ConfigurationFileError(
        "an application has no field \"\(item.key)\". It has branch, create_role, database, database_max_ttl, "
          + "database_ttl, environment, folders, grants, namespaces, policies, reads, repository, service_accounts, "
          + "share_role_with and slug, and the blocks \(Self.blockNames)"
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
    switch item.key {
    case "generate":
      let settings = try settings(item, known: ["format", "length"])
      let text = settings["format"]?.stringValue ?? "password"
      guard let format = GeneratedValue.Format(rawValue: text) else {
        throw ConfigurationFileError("\"format\" must be password, hex, base64 or uuid")
      }
      let length = FieldValue.canonical(settings["length"] ?? 32, .number).int64Value ?? 0
      guard (16...1024).contains(length) else { throw ConfigurationFileError("\"length\" must be from 16 to 1024") }
      values.generated.append(GeneratedValue(key: try name(of: item), format: format, length: Int(length)))
    case "value":
      let settings = try settings(item, known: ["description", "kind"])
      guard let kind = EnteredValue.Kind(rawValue: settings["kind"]?.stringValue ?? "text") else {
        throw ConfigurationFileError(
          "\"kind\" must be text, number, port, url, email, hostname, boolean or json")
      }
      values.entered.append(
        EnteredValue(key: try name(of: item), description: settings["description"]?.stringValue ?? "", kind: kind))
    case "copy":
      let settings = try settings(item, known: ["from"])
      guard let source = settings["from"]?.stringValue.flatMap({ FieldAddress($0) }),
        !source.secret.containsByte(where: { "*+".utf8.contains($0) })
      else { throw ConfigurationFileError("\"from\" must be PATH#FIELD, such as secret/shared/smtp#password") }
      values.copies.append((try name(of: item), source))
    default: throw ConfigurationFileError("a secret has no \"\(item.key)\". It has the blocks copy, generate and value")
    }
  }

  func settings(_ item: HCLItem, known: [String]) throws(ConfigurationFileError) -> JSONObject {
    guard case .block(_, let body) = item.content else { return [:] }
    if let repeated = body.duplicateAttribute { throw ConfigurationFileError("\"\(repeated.key)\" is repeated") }
    var settings = JSONObject()
    for item in body.items {
      guard known.contains(item.key) else {
        throw ConfigurationFileError("there is no field \"\(item.key)\" here, only \(known.joined(separator: ", "))")
      }
      settings[item.key] = try blocks.json(item)
    }
    return settings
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
