package import JSONText
internal import Primitives

/// Extracts the part of a response that a workload depends on, without KV metadata or a static role's rotation times. A
/// new version with equal values therefore does not count as a change.
package enum SecretValue {
  /// The fields of a static role's response that describe its rotation, not its credential.
  package static let rotationFields: [String] = [
    "expiration", "last_vault_rotation", "rotation_period", "rotation_schedule", "rotation_window", "ttl",
  ]

  /// Returns a secret's values without the metadata that can change while they stay the same.
  /// - Parameter data: the `data` object of the server's response.
  package static func of(_ data: JSONObject) -> JSONObject {
    if let fields = data["data"]?.objectValue, data["metadata"]?["version"] != nil { return fields }
    guard data["last_vault_rotation"] != nil, data["ttl"] != nil else { return data }
    return JSONObject(members: data.members.filter { !rotationFields.contains($0.name) })
  }
}
