internal import AccessPolicy
internal import HCL
internal import JSONText
internal import Primitives

/// Reads the blocks of files as configuration objects, and checks their names and fields.
struct BlockReader {
  let variables: Variables

  /// A file that is a policy itself.
  func policy(_ file: SourceFile) throws(ConfigurationFileError) -> ConfigurationObject {
    let position = FilePosition(file: file.path, line: 0)
    guard let kind = ObjectKinds.named("policy") else { throw ConfigurationFileError("policies are unknown") }
    let text = try located(position) { () throws(ConfigurationFileError) in
      try variables.forPolicy.expand(file.text, keepsOthers: true)
    }
    var object = ConfigurationObject(kind, name: file.stem, fields: ["policy": .string(text)])
    object.position = position
    try check(object)
    return object
  }

  func object(_ item: HCLItem, at position: FilePosition) throws(ConfigurationFileError) -> ConfigurationObject {
    guard let kind = ObjectKinds.named(item.key) else {
      let others = ["app", "app_defaults", "app_permissions", "rotation", "secret_versions"]
      throw ConfigurationFileError(
        "unknown block \"\(item.key)\". Known are \(Self.list(ObjectKinds.all.map(\.name) + others))", at: position)
    }
    guard case .block(let labels, let body) = item.content else {
      throw ConfigurationFileError("\"\(item.key)\" must be a block", at: position)
    }
    var form = kind.name
    if kind.hasMount { form += " \"MOUNT\"" }
    if kind.hasName { form += " \"NAME\"" }
    guard labels.count == (kind.hasMount ? 1 : 0) + (kind.hasName ? 1 : 0) else {
      throw ConfigurationFileError("expected \(form) { … }", at: position)
    }
    var names: [String] = []
    for label in labels {
      names.append(try located(position) { () throws(ConfigurationFileError) in try path(label) })
    }
    var object = ConfigurationObject(
      kind, mount: kind.hasMount ? names[0] : "", name: kind.hasName ? names[names.count - 1] : "", fields: [:])
    object.position = position
    if let repeated = body.duplicateAttribute {
      throw ConfigurationFileError(
        "\"\(repeated.key)\" is repeated", at: FilePosition(file: position.file, line: repeated.line))
    }
    if labels.last?.contains("${var.") == true, kind.builtinNames.contains(object.name.lowercased()) {
      throw ConfigurationFileError("a variable cannot name the built-in \(object.title)", at: position)
    }
    let reader = kind.name == "policy" ? BlockReader(variables: variables.forPolicy) : self
    for item in body.items { try reader.add(item, to: &object) }
    if kind.name == "mount" { object.fields = MountFields.normalized(object.fields) }
    if kind.name == "plugin" { try PluginFields.complete(&object) }
    // The server takes an empty version for none that was given.
    if object.canonical("plugin_version") == "" { object.fields["plugin_version"] = nil }
    try check(object)
    return object
  }

  func versionStore(_ item: HCLItem, at position: FilePosition) throws(ConfigurationFileError) -> VersionStore {
    guard case .block(let labels, let body) = item.content, labels.isEmpty,
      body.unknownKeys(known: ["mount", "path"]).isEmpty,
      let mount = try? body.string("mount"), let path = try? body.string("path")
    else {
      throw ConfigurationFileError("expected secret_versions { mount = \"KV-MOUNT\" path = \"PATH\" }", at: position)
    }
    return try located(position) { () throws(ConfigurationFileError) in
      let store = VersionStore(mount: try self.path(mount), path: try self.path(path))
      for path in [store.mount, store.path] { try Self.checkPath(path) }
      return store
    }
  }

  // MARK: Fields

  private func add(_ item: HCLItem, to object: inout ConfigurationObject) throws(ConfigurationFileError) {
    let position = FilePosition(file: object.position?.file ?? "", line: item.line)
    if let reference = try located(position, { () throws(ConfigurationFileError) in try self.reference(item) }) {
      try checkField(item.key, object.kind, at: position)
      object.references.append((item.key, reference))
      return
    }
    let value = try located(position) { () throws(ConfigurationFileError) in
      if let members = try map(item, of: &object) { members } else { try json(item) }
    }
    if item.key == object.kind.secretVersionField {
      guard let version = FieldValue.canonical(value, .number).int64Value, version > 0 else {
        throw ConfigurationFileError("\"\(item.key)\" must be a positive number", at: position)
      }
      object.version = version
      return
    }
    try checkField(item.key, object.kind, at: position)
    let field = object.kind.field(item.key)
    guard field?.isSecret != true else {
      throw ConfigurationFileError(
        "\"\(item.key)\" is a secret, which does not belong in a file. Use a reference: \"${env.NAME}\", "
          + "\"${file.PATH}\" or \"${kv.PATH#KEY}\"", at: position)
    }
    if let field, let expected = Self.mismatch(value, field) {
      throw ConfigurationFileError("\"\(item.key)\" must be \(expected)", at: position)
    }
    if field?.type == .list, case .attribute(.string(let text)) = item.content, Self.addsElements(text, value) {
      throw ConfigurationFileError("a comma in a variable would add an element to \"\(item.key)\"", at: position)
    }
    if case .string(let text) = value, Self.containsPassword(url: text) {
      throw ConfigurationFileError(
        "\"\(item.key)\" contains a password. Use {{password}} in its place, or a reference to the whole text",
        at: position)
    }
    object.fields[item.key] = value
  }

  /// The members of a map that are values. The others become references of the object. Nil if the item is no map.
  private func map(_ item: HCLItem, of object: inout ConfigurationObject) throws(ConfigurationFileError) -> JSONValue? {
    guard object.kind.field(item.key)?.type == .map else { return nil }
    switch item.content {
    case .attribute(.object(let body)), .block([], let body):
      let reader = BlockReader(variables: variables.forField(item.key))
      var members = JSONObject()
      for member in body.items {
        let name = try reader.variables.expand(member.key)
        if let reference = try reader.reference(member) {
          object.references.append(("\(item.key).\(name)", reference))
        } else {
          members[name] = try reader.json(member)
        }
      }
      return .object(members)
    default: return nil
    }
  }

  /// Whether a variable that is only a part of an element has brought a comma.
  private static func addsElements(_ text: String, _ expanded: JSONValue) -> Bool {
    let parts = text.split(separator: ",", omittingEmptySubsequences: false).map { $0.trimmingWhitespace() }
    let hasPartialVariable = parts.contains { part in
      part.contains("${var.") && !(part.hasPrefix("${var.") && part.utf8.drop { $0 != UInt8(ascii: "}") }.count == 1)
    }
    return hasPartialVariable && (expanded.stringValue ?? "").utf8.count { $0 == UInt8(ascii: ",") } >= parts.count
  }

  /// A reference can contain variables, but their values cannot make a text a reference.
  func reference(_ item: HCLItem) throws(ConfigurationFileError) -> SecretReference? {
    guard case .attribute(.string(let text)) = item.content, text.hasPrefix("${"), !text.hasPrefix("${var.") else {
      return nil
    }
    // A variable at the start chooses the place. One further on must stay in the folder before it.
    let startsWithVariable = ["${file.${var.", "${kv.${var."].contains(where: text.hasPrefix)
    let rest = startsWithVariable ? String(Substring(text.utf8.drop { $0 != UInt8(ascii: "}") })) : text
    if Self.unnamedSegments(in: try variables.expand(rest, keepsOthers: true)) > Self.unnamedSegments(in: rest) {
      throw ConfigurationFileError("a variable would lead the reference of \"\(item.key)\" to another folder")
    }
    return SecretReference(try variables.expand(text, keepsOthers: true))
  }

  /// The number of segments that are empty, `.` or `..`.
  private static func unnamedSegments(in reference: String) -> Int {
    reference.utf8.dropLast().split(omittingEmptySubsequences: false) { "/#".utf8.contains($0) }.count {
      $0.count <= 2 && $0.allSatisfy { $0 == UInt8(ascii: ".") }
    }
  }

  private func checkField(
    _ name: String, _ kind: ObjectKind, at position: FilePosition
  ) throws(ConfigurationFileError) {
    if kind.field(name) != nil || kind.hasOtherFields { return }
    throw ConfigurationFileError(
      "\(kind.name) has no field \"\(name)\". It has \(Self.list(kind.fields.map(\.name)))", at: position)
  }

  /// What the value should be, if it has another type.
  private static func mismatch(_ value: JSONValue, _ field: ObjectField) -> String? {
    let canonical = field.canonical(value)
    switch field.type {
    case .text, .secret:
      if case .array = value { return "a text" }
      return value.objectValue == nil ? nil : "a text"
    case .number: return canonical.stringValue == nil ? nil : "a number"
    case .flag: return canonical.boolValue == nil ? "true or false" : nil
    case .duration: return canonical.stringValue == nil ? nil : "a duration such as 1h30m"
    case .list, .statements: return value.objectValue == nil ? nil : "a list of texts"
    case .map: return value.objectValue == nil && !value.isNull ? "an object" : nil
    }
  }

  /// Whether a URL has a password other than a template's.
  static func containsPassword(url: String) -> Bool {
    guard let scheme = url.firstRange(of: "://") else { return false }
    let authority = url[scheme.upperBound...].utf8.prefix { $0 != UInt8(ascii: "/") }
    guard let at = authority.lastIndex(of: UInt8(ascii: "@")),
      let colon = authority[..<at].firstIndex(of: UInt8(ascii: ":"))
    else { return false }
    let password = String(Substring(authority[authority.index(after: colon)..<at]))
    return !password.isEmpty && !password.hasPrefix("{{")
  }

  func json(_ item: HCLItem) throws(ConfigurationFileError) -> JSONValue {
    let reader = BlockReader(variables: variables.forField(item.key))
    switch item.content {
    case .attribute(let value): return try reader.json(value)
    case .block(let labels, let body):
      var value = try reader.json(.object(body))
      for label in labels.reversed() { value = .object([label: value]) }
      return value
    }
  }

  private func json(_ value: HCLValue) throws(ConfigurationFileError) -> JSONValue {
    switch value {
    case .null: return .null
    case .bool(let bool): return .bool(bool)
    case .number(let number): return .number(JSONNumber(text: number.jsonText))
    case .string(let text): return .string(try variables.expand(text))
    case .list(let values):
      var array: [JSONValue] = []
      for value in values { array.append(try json(value)) }
      return .array(array)
    case .object(let body):
      var object = JSONObject()
      for item in body.items {
        let name = try variables.expand(item.key)
        object[name] = try json(item)
      }
      return .object(object)
    }
  }

  private static func list(_ names: [String]) -> String { names.sorted().joined(separator: ", ") }

  // MARK: Names

  func check(_ secret: ApplicationSecret) throws(ConfigurationFileError) {
    try located(secret.position) { () throws(ConfigurationFileError) in
      for path in [secret.mount, secret.path] {
        try Self.checkPath(path)
        // Policies would read these as wildcards.
        if path.containsByte(where: { $0 == UInt8(ascii: "*") || $0 == UInt8(ascii: "+") }) {
          throw ConfigurationFileError("\(HCLText.quoted(path)) cannot be the path of a secret")
        }
      }
    }
  }

  func check(_ object: ConfigurationObject) throws(ConfigurationFileError) {
    try located(object.position) { () throws(ConfigurationFileError) in
      if object.kind.hasMount { try Self.checkPath(object.mount) }
      if object.kind.hasName { try Self.checkPath(object.name) }
      // The server trims some names, so this one could replace another object.
      if object.name != object.name.trimmingWhitespace() {
        throw ConfigurationFileError("the name \(HCLText.quoted(object.name)) cannot begin or end with a blank")
      }
      if object.kind.name == "policy" {
        if object.name.lowercased() == "root" {
          throw ConfigurationFileError("the policy \"root\" cannot be changed")
        }
        do throws(PolicyError) {
          _ = try Policy(new: object.name, text: object.fields["policy"]?.stringValue ?? "")
        } catch { throw ConfigurationFileError("the policy \"\(object.name)\" is not valid: \(error)") }
      }
    }
  }

  /// A path with its variables, and without slashes around it. If a shell variable is not set, `${var.env}/kv` must not
  /// become the mount `kv`.
  func path(_ text: String) throws(ConfigurationFileError) -> String {
    let path = try variables.expand(text)
    for segment in text.utf8.split(separator: UInt8(ascii: "/")) {
      if try variables.expand(String(Substring(segment))).isEmpty {
        throw ConfigurationFileError("an empty variable cannot be a part of the path \(HCLText.quoted(path))")
      }
    }
    return path.trimming("/")
  }

  /// Refuses names that would lead to another path.
  private static func checkPath(_ path: String) throws(ConfigurationFileError) {
    if !ConfigurationObject.isPath(path) { throw ConfigurationFileError("\(HCLText.quoted(path)) cannot be a name") }
  }

  /// Adds the position to errors that have none.
  private func located<R>(
    _ position: FilePosition?, _ body: () throws(ConfigurationFileError) -> R
  ) throws(ConfigurationFileError) -> R {
    do throws(ConfigurationFileError) { return try body() } catch {
      throw ConfigurationFileError(error.description, at: position)
    }
  }
}
