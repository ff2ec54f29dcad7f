package import EngineAPI
package import JSONText
internal import Primitives
package import SecretMemory

/// What a plugin can be used for.
package enum PluginType: String, Sendable, CaseIterable {
  case auth, database, secret

  package init(_ mountClass: MountClass) { self = mountClass == .auth ? .auth : .secret }
}

/// A program in the catalog of plugins. Type, name and version identify it.
package struct PluginEntry: Sendable, Equatable {
  package let type: PluginType
  package let name: String
  /// Nil for an entry without a version.
  package var version: PluginVersion?
  /// The name of a file in the folder of plugins.
  package let command: String
  package let arguments: [String]
  /// Each is `NAME=value`.
  package let variables: [SecretBytes]
  package let sha256: [UInt8]

  package init(
    type: PluginType, name: String, version: PluginVersion?, command: String, arguments: [String],
    variables: [String], sha256: [UInt8]
  ) {
    self.type = type
    self.name = name
    self.version = version
    self.command = command
    self.arguments = arguments
    self.variables = variables.map { SecretBytes(copying: $0.utf8) }
    self.sha256 = sha256
  }

  /// The version as mounts and responses have it: empty for none.
  package var versionText: String { version?.description ?? "" }

  /// The entry for a mount that names no version: the one without a version, or else the highest.
  package static func preferred(among entries: [PluginEntry]) -> PluginEntry? {
    entries.first { $0.version == nil } ?? entries.max(by: hasLowerVersion)
  }

  /// No version is the lowest.
  package static func hasLowerVersion(_ a: PluginEntry, than b: PluginEntry) -> Bool {
    b.version.map { higher in a.version.map { $0 < higher } ?? true } ?? false
  }

  /// The variables in plain text, for the program's environment and for the storage.
  package var environment: [String] { variables.map { $0.withBytes { String(decoding: $0, as: UTF8.self) } } }
}

extension PluginEntry {
  package var stored: JSONValue {
    [
      "type": .string(type.rawValue), "name": .string(name), "version": .string(versionText),
      "command": .string(command), "args": .strings(arguments), "env": .strings(environment),
      "sha256": .string(Hex.encode(sha256)),
    ]
  }

  /// Nil if the record is damaged.
  package init?(stored record: JSONValue) {
    func texts(_ name: String) -> [String] { record[name]?.arrayValue?.compactMap(\.stringValue) ?? [] }
    guard let type = record["type"]?.stringValue.flatMap(PluginType.init), let name = record["name"]?.stringValue,
      let command = record["command"]?.stringValue, let sha256 = record["sha256"]?.stringValue.flatMap(Hex.decode)
    else { return nil }
    self.init(
      type: type, name: name, version: try? PluginVersion(record["version"]?.stringValue ?? ""), command: command,
      arguments: texts("args"), variables: texts("env"), sha256: sha256)
  }
}
