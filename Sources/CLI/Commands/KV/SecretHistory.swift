package import JSONText
internal import Primitives

/// The versions and settings of a secret in version 2 of the KV engine, as the API shows them.
package struct SecretHistory {
  package enum Version: Equatable {
    case readable(JSONObject)
    case deleted
    case destroyed
  }

  /// The number of the newest version, or 0.
  package let current: Int64
  /// Without the oldest ones that the server has removed.
  package let versions: [Int64: Version]
  package var settings: JSONObject

  /// Nil if the secret does not exist.
  /// - Parameter get: returns the data of the response to a read.
  package static func read<Failure: Error>(
    _ key: String, in root: KVPath, get: (_ path: String, _ version: Int64?) throws(Failure) -> JSONObject?
  ) throws(Failure) -> SecretHistory? {
    guard let metadata = try get(root.api("metadata", key), nil) else { return nil }
    var versions: [Int64: Version] = [:]
    for member in metadata["versions"]?.objectValue?.members ?? [] {
      guard let number = Int64(member.name) else { continue }
      if member.value["destroyed"] == true {
        versions[number] = .destroyed
      } else {
        let value = try get(root.api("data", key), number)?["data"]?.objectValue
        versions[number] = value.map { Version.readable($0) } ?? .deleted
      }
    }
    var settings = JSONObject(members: metadata.members.filter { kvSettings.contains($0.name) })
    // A write with null would keep the custom metadata of the target.
    settings["custom_metadata"] = .object(metadata["custom_metadata"]?.objectValue ?? [:])
    return SecretHistory(current: metadata["current_version"]?.int64Value ?? 0, versions: versions, settings: settings)
  }

  package var numbers: [Int64] { versions.keys.sorted() }

  package func isReadable(_ number: Int64) -> Bool { if case .readable = versions[number] { true } else { false } }
}
