internal import Primitives

/// One secret or folder of a KV engine, split where version 2 of the engine inserts `data` or `metadata`.
package struct SecretPlace: Sendable, Equatable {
  let mount: [String]
  let path: [String]
  let version: VaultProvider.EngineVersion

  /// The path of the secret's data, without `/v1`.
  package var data: String { joined("data") }
  /// The path of its metadata, and of the folder to list.
  package var metadata: String { joined("metadata") }
  /// The path inside the engine.
  package var name: String { path.joined(separator: "/") }
  /// The path as people write it, without `data` or `metadata`.
  var nameWithMount: String { (mount + path).joined(separator: "/") }

  /// A secret or folder below this folder.
  package func appending(_ item: String) -> SecretPlace {
    SecretPlace(mount: mount, path: path + Self.segments(item), version: version)
  }

  private func joined(_ section: String) -> String {
    (mount + (version == .v2 ? [section] : []) + path).joined(separator: "/")
  }

  /// Slashes at both ends and double slashes do not count.
  static func segments(_ path: some StringProtocol) -> [String] {
    String(path).split(separator: "/").map(String.init)
  }
}
