internal import HCL
internal import JSONText
internal import Primitives

/// Writes the fields of objects as the attributes of one resource, and collects what follows from them.
struct OpenTofuAttributes {
  private let resource: OpenTofuResource
  private let label: String
  private var lines: [String] = []
  private var ignored: [String]
  /// The blocks that declare the variables for secrets.
  private(set) var variables: [[String]] = []
  /// The fields that are set, but that the resource does not have.
  private(set) var omitted: [String] = []

  /// - Parameter label: unique in the module. The names of variables begin with it.
  init(_ resource: OpenTofuResource, label: String) {
    self.resource = resource
    self.label = label
    ignored = resource.ignored
  }

  var body: [String] {
    if resource.updateDamagesSecrets, !variables.isEmpty {
      let remark = "# An update would delete the secret on the server, or replace it with an old one."
      return lines + OpenTofuText.block("lifecycle", [remark, "ignore_changes = all"])
    }
    if ignored.isEmpty { return lines }
    return lines + OpenTofuText.block("lifecycle", ["ignore_changes = [\(ignored.joined(separator: ", "))]"])
  }

  mutating func add(_ name: String, expression: String) { lines.append("\(name) = \(expression)") }

  /// Mount and name.
  mutating func addIdentity(of object: ConfigurationObject) {
    if object.kind.name == "plugin" {
      add("type", expression: OpenTofuText.quoted(object.pluginIdentity.type))
      return add("name", expression: OpenTofuText.quoted(object.pluginIdentity.name))
    }
    if object.kind.hasMount { add(resource.mount, expression: OpenTofuText.quoted(object.mount)) }
    if object.kind.hasName { add(resource.name, expression: OpenTofuText.quoted(object.name)) }
  }

  mutating func addFields(of object: ConfigurationObject, except others: [String] = []) {
    let fields = object.kind.fields.filter { !others.contains($0.name) }
    for field in fields {
      if field.isOptional && !resource.optional.contains(field.name) || resource.unsupported.contains(field.name) {
        omit(field, object)
      } else if let spelling = resource.spellings[field.name], object.hiddenPart(of: field) != .everything {
        guard isWritten(field, object) else { continue }
        guard object.hiddenPart(of: field) == .nothing else {
          omit(field, object)
          continue
        }
        lines += spelling.lines(
          resource.renamed[field.name] ?? field.name, stored: object.fields[field.name] ?? .null,
          canonical: object.canonical(field))
      } else if let line = attribute(field, object) {
        lines.append(line)
      }
    }
  }

  // MARK: Nested blocks

  private static let tunedFields = [
    "default_lease_ttl", "max_lease_ttl", "listing_visibility", "audit_non_hmac_request_keys",
    "audit_non_hmac_response_keys", "passthrough_request_headers", "allowed_response_headers", "token_type",
  ]

  /// Settings of a configuration that the provider refuses beside these tuned fields.
  private static let rivals: StringMap<String> = [
    "default_lease_ttl": "token_ttl", "max_lease_ttl": "token_max_ttl", "token_type": "token_type",
  ]

  /// The settings of an auth method itself.
  mutating func addMethod(_ method: ConfigurationObject, with configuration: ConfigurationObject? = nil) {
    let unsupported = OpenTofuResources.authMethod.unsupported
    // The type of the resource can imply that of the method.
    let implied = resource.unsupported.filter { $0 == "type" }
    addFields(of: method, except: Self.tunedFields + unsupported + implied)
    for field in unsupported.compactMap(method.kind.field) { omit(field, method) }
    var tune: [String] = []
    // An import reads the values that are in effect, also those that the method does not set.
    var inherited = ["default_lease_ttl", "max_lease_ttl", "listing_visibility", "token_type"]
    for field in Self.tunedFields.compactMap(method.kind.field) where Self.isSet(field, method) {
      if let configuration, let rival = Self.rivals[field.name].flatMap(configuration.kind.field),
        Self.isSet(rival, configuration)
      {
        omit(field, method)
        continue
      }
      var value = Self.exactValue(field, method)
      if field.type == .duration, let seconds = value.int64Value { value = .string(HCLText.duration(seconds: seconds)) }
      tune.append("\(field.name) = \(OpenTofuText.text(value))")
      inherited.removeAll { $0 == field.name }
    }
    if tune.isEmpty { return }
    lines += OpenTofuText.block("tune", tune)
    ignored += inherited.map { "tune[0].\($0)" }
  }

  /// The settings of a secrets engine itself. The type of the resource implies that of the engine.
  mutating func addEngine(_ mount: ConfigurationObject) {
    var engine = OpenTofuAttributes(OpenTofuResources.mount, label: label)
    engine.addFields(of: mount, except: ["type"])
    lines += engine.lines
    variables += engine.variables
  }

  mutating func addConnection(_ connection: ConfigurationObject, _ database: OpenTofuDatabase) {
    var details: [String] = []
    for field in connection.allFields() {
      if OpenTofuDatabase.commonFields.contains(field.name) {
        if let line = attribute(field, connection) { lines.append(line) }
      } else if !database.fields.contains(field.name) {
        omit(field, connection)
      } else if let line = attribute(field, connection, in: "\(database.block)[0].") {
        details.append(line)
      }
    }
    // The provider has defaults of its own for these.
    for (name, empty) in [("max_open_connections", "0"), ("password_authentication", "\"\""), ("ca_cert", "\"\"")]
    where database.fields.contains(name) && !details.contains(where: { $0.hasPrefix("\(name) = ") }) {
      details.append("\(name) = \(empty)")
    }
    lines += OpenTofuText.block(database.block, details)
  }

  // MARK: Single fields

  private mutating func omit(_ field: ObjectField, _ object: ConfigurationObject) {
    if Self.isSet(field, object) { omitted.append("\(field.name) of \(object.title)") }
  }

  /// Nil if the field needs no attribute.
  /// - Parameter block: the address of the block that has the attribute, with a dot. Empty for the resource itself.
  private mutating func attribute(_ field: ObjectField, _ object: ConfigurationObject, in block: String = "") -> String?
  {
    guard isWritten(field, object) else { return nil }
    let name = resource.renamed[field.name] ?? field.name
    let value = Self.exactValue(field, object)
    // Only a new object gets the secret, unless updates would delete it. An old password must not replace a rotated
    // one.
    let isIgnored = !object.kind.updateClearsSecrets || resource.updateDamagesSecrets
    switch object.hiddenPart(of: field) {
    case .nothing: return "\(name) = \(OpenTofuText.text(value))"
    case .members(let members):
      var expressions: StringMap<String> = [:]
      for member in members {
        if isIgnored { ignored.append("\(block)\(name)[\(OpenTofuText.quoted(member))]") }
        expressions[member] = variable("\(name)_\(member)", type: "string", isRequired: true)
      }
      return "\(name) = \(OpenTofuText.text(value, expressions: expressions))"
    case .everything:
      if isIgnored { ignored.append(block + name) }
      // The provider refuses null for the attributes that it requires.
      let isRequired = !isIgnored || !field.isSecret || resource.requiresSecret || block.hasPrefix("redis")
      let type = [.list, .statements].contains(field.type) ? "list(string)" : "string"
      return "\(name) = \(variable(name, type: type, isRequired: isRequired))"
    }
  }

  /// Declares a sensitive variable, and returns the expression for it.
  private mutating func variable(_ name: String, type: String, isRequired: Bool) -> String {
    func header(_ name: String) -> String { "variable \"\(name)\"" }
    var name = "\(label)_\(OpenTofuText.identifier(name))"
    while variables.contains(where: { $0.first == header(name) + " {" }) { name += "_" }
    let declaration = ["type = \(type)", "sensitive = true"] + (isRequired ? [] : ["default = null"])
    variables.append(OpenTofuText.block(header(name), declaration))
    return "var.\(name)"
  }

  private func isWritten(_ field: ObjectField, _ object: ConfigurationObject) -> Bool {
    Self.isSet(field, object) || resource.explicit.contains(field.name)
  }

  private static func isSet(_ field: ObjectField, _ object: ConfigurationObject) -> Bool {
    if case .secret(let mark) = field.type { return object.hasSecret(markedBy: mark) }
    return field.canonical(object.fields[field.name]) != field.defaultValue
  }

  /// The provider compares white space and the order of most lists, so they have to be as on the server.
  private static func exactValue(_ field: ObjectField, _ object: ConfigurationObject) -> JSONValue {
    let value = object.fields[field.name] ?? .null
    let isExact =
      switch field.type {
      case .text: value.stringValue != nil
      case .list, .statements: value.arrayValue != nil
      case .map: value.objectValue != nil
      default: false
      }
    return isExact ? value : object.canonical(field)
  }
}
