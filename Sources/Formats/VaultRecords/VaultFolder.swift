package import JSONText
internal import Primitives

/// The decrypted entries of a Vault, by their paths. The module `VaultData` reads them from files.
package protocol VaultEntries: Sendable {
  func value(_ path: String) throws -> [UInt8]?
  func text(_ path: String) throws -> String?
  func json(_ path: String) throws -> JSONValue?
  func forEach(below folder: String, _ body: (_ name: String, _ value: [UInt8]) throws -> Void) throws
  func count(below folder: String) throws -> Int
}

/// The data of one mount of a Vault.
package struct VaultFolder: Sendable {
  private let vault: any VaultEntries
  /// For example `logical/UUID/`.
  package let path: String

  package init(_ vault: any VaultEntries, path: String) {
    self.vault = vault
    self.path = path
  }

  package func folder(_ name: String) -> VaultFolder { VaultFolder(vault, path: path + name) }
  package func value(_ name: String) throws -> [UInt8]? { try vault.value(path + name) }
  package func text(_ name: String) throws -> String? { try vault.text(path + name) }
  package func jsonValue(_ name: String) throws -> JSONValue? { try vault.json(path + name) }
  package func json(_ name: String) throws -> JSONObject? { try jsonValue(name)?.objectValue }

  /// The number of entries. It decrypts none of them.
  package func count() throws -> Int { try vault.count(below: path) }

  /// Visits all entries of the folder, with the rest of their path.
  package func forEach(_ body: (_ name: String, _ value: [UInt8]) throws -> Void) throws {
    try vault.forEach(below: path, body)
  }

  package func forEachObject(_ body: (_ name: String, _ record: JSONObject) throws -> Void) throws {
    try forEach { name, value in try body(name, try VaultJSON.parse(value, path + name).objectValue ?? [:]) }
  }
}

/// Takes what a converter has made of the data of a mount.
package final class ConvertedData {
  /// Stores a value of the mount.
  package let put: (_ key: String, _ value: [UInt8]) throws -> Void
  private let counted: (_ kind: String, _ count: Int) -> Void
  private let noted: (_ text: String) -> Void

  package init(
    put: @escaping (_ key: String, _ value: [UInt8]) throws -> Void,
    count: @escaping (_ kind: String, _ count: Int) -> Void, note: @escaping (_ text: String) -> Void
  ) {
    self.put = put
    counted = count
    noted = note
  }

  /// For the report.
  /// - Parameter kind: in the plural, such as `secrets`.
  package func count(_ kind: String, _ count: Int = 1) { counted(kind, count) }

  /// Something that people have to know, such as a setting that does not exist here.
  package func note(_ text: String) { noted(text) }
}
