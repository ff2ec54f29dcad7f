internal import Client
internal import HCL
package import JSONText
internal import Primitives

/// An object of a server's configuration, as files declare it or as a server has it.
package struct ConfigurationObject: Sendable {
  package let kind: ObjectKind
  /// The mount that has the object, without slashes around it. Empty for objects of the server.
  package let mount: String
  /// Empty if there is only one object.
  package let name: String
  /// Without secrets. A missing field has its default.
  package var fields: JSONObject
  /// Fields whose values are somewhere else. A member of a map has a name such as `options.headers`.
  package var references: [(field: String, reference: SecretReference)] = []
  /// A higher number than at the last time sends the values of `references` again.
  package var version: Int64 = 1
  package var position: FilePosition?
  /// The application from whose declaration the object comes; empty for others.
  package var app = ""
  /// Whether the files tell only that it exists. It is neither changed nor deleted.
  package var isOutline: Bool = false
  /// Below the namespace of the command, such as `a/b/`. Empty for that one itself.
  package var namespace: String = ""
  /// The IDs that the server has given to a group and to its alias. Empty for other objects.
  var id = ""
  var aliasID = ""
  /// Nil unless this is the server's form of a plugin's mount.
  var running: RunningPlugin?
  /// For the server's form of a plugin: the mounts and database connections that use this entry.
  var pluginMounts: [ConfigurationObject] = []

  package init(_ kind: ObjectKind, mount: String = "", name: String = "", fields: JSONObject) {
    self.kind = kind
    self.mount = mount
    self.name = name
    self.fields = fields
  }

  /// The object's path in the API, which identifies it in its namespace.
  package var path: String {
    kind.path(mount: mount, name: name) + (entryVersion.isEmpty ? "" : "?version=\(entryVersion)")
  }

  /// The path in the API as the namespace of the command has it.
  package var completePath: String { namespace + path }

  /// False if `path` would lead elsewhere. Groups can have such names, because a request's body can name them.
  var isAddressable: Bool { !kind.hasName || Self.isPath(name) }

  static func isPath(_ text: String) -> Bool {
    !text.containsByte { $0 < 0x20 || $0 == 0x7F }
      && !text.split(separator: "/", omittingEmptySubsequences: false).contains { ["", ".", ".."].contains($0) }
  }

  package var title: String {
    heading + (entryVersion.isEmpty ? "" : " \(entryVersion)") + (namespace.isEmpty ? "" : " in \(namespace)")
  }

  /// The object as a file declares it, such as `kubernetes_role "kubernetes" "billing"`.
  var heading: String {
    var title = kind.name
    if kind.hasMount { title += " " + HCLText.literal(mount) }
    if kind.hasName { title += " " + HCLText.literal(name) }
    return title
  }

  /// The path of the mount that the object needs; nil for objects of the server.
  package var ownerPath: String? {
    switch kind.owner {
    case .server: nil
    case .secretsEngine: "sys/mounts/\(mount)"
    case .authMethod: "sys/auth/\(mount)"
    }
  }

  static let versionedKV = "kv-v2"

  /// The type of a mount. Version 2 of the KV engine counts as a type of its own.
  var type: String {
    let type = fields["type"]?.stringValue ?? ""
    let version = fields["options"]?["version"]
    let isVersioned = version?.stringValue == "2" || version?.int64Value == 2
    return type == "kv" && isVersioned ? Self.versionedKV : type
  }

  /// Whether the server has a secret, as far as another field shows it. Without such a field, it always has one.
  func hasSecret(markedBy field: String?) -> Bool {
    guard let field else { return true }
    let mark = fields[field]
    return mark?.boolValue ?? (mark?.stringValue?.isEmpty == false)
  }

  /// Whether any field differs from its default, or shows that a secret is set.
  var hasSettings: Bool {
    kind.fields.contains { field in
      guard case .secret(let mark) = field.type else { return canonical(field) != field.defaultValue }
      return mark != nil && hasSecret(markedBy: mark)
    }
  }

  package func canonical(_ field: ObjectField) -> JSONValue {
    // A quota without a path always applies to all namespaces, so `inheritable` is not one of its settings.
    if field.name == "inheritable", canonical("path") == "" { return field.defaultValue }
    return StoredForm.of(field.canonical(fields[field.name]), field, kind)
  }

  func canonical(_ field: String) -> JSONValue? { kind.field(field).map(canonical) }

  /// The members of a map whose values are somewhere else.
  func referencedMembers(of field: ObjectField) -> [String] {
    references.compactMap { kind.member($0.field) }.filter { $0.field.name == field.name }.map(\.name)
  }

  /// The fields of the kind, and others that this object has.
  func allFields(with other: ConfigurationObject? = nil) -> [ObjectField] {
    guard kind.hasOtherFields else { return kind.fields }
    var names = StringSet(fields.names)
    if let other { names.formUnion(other.fields.names) }
    var all = kind.fields
    for name in names.sorted() where kind.field(name) == nil { all.append(ObjectField(name, .text)) }
    return all
  }
}

/// A place in a file.
package struct FilePosition: Sendable, Hashable, CustomStringConvertible {
  package let file: String
  package let line: Int

  package init(file: String, line: Int) {
    self.file = file
    self.line = line
  }

  package var description: String { line > 0 ? "\(file):\(line)" : file }
}

/// Why files cannot be used. Contains no values of fields.
package struct ConfigurationFileError: Error, Sendable, Equatable, CustomStringConvertible {
  package let description: String
  /// Without the position.
  let message: String

  package init(_ message: String, at position: FilePosition? = nil) {
    self.message = message
    description = position.map { "\($0): \(message)" } ?? message
  }
}
