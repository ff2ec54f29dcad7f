internal import EngineAPI
internal import Primitives

/// Events about changes of secrets.
extension VersionedSecrets {
  /// A change that clients see when they read the secret.
  /// - Parameter folder: the first part of the request's path.
  static func event(_ change: String, _ folder: String, _ key: String) -> ChangeEvent {
    ChangeEvent("kv-v2/" + change, path: folder + "/" + key, dataPath: "data/" + key)
  }

  /// A change of a secret's versions. `vault proxy` needs their numbers to drop them from its cache.
  /// - Parameter named: the versions of the request, with the name of the field that lists them.
  static func event(
    _ change: String, _ folder: String, _ key: String, _ metadata: KeyMetadata,
    named: (field: String, versions: [Int64])? = nil
  ) -> ChangeEvent {
    var details: StringMap<String> = [
      "current_version": String(metadata.current), "oldest_version": String(metadata.oldest),
    ]
    if let named { details[named.field] = "[" + named.versions.map { String($0) }.joined(separator: ",") + "]" }
    return ChangeEvent("kv-v2/" + change, path: folder + "/" + key, dataPath: "data/" + key, metadata: details)
  }

  /// A change of a secret's settings or custom metadata.
  static func metadataEvent(_ change: String, _ key: String) -> ChangeEvent {
    ChangeEvent("kv-v2/" + change, path: "metadata/" + key, alsoChanges: "data/" + key)
  }
}
