internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

extension KeyMetadata {
  /// The limits of this secret that the mount's configuration overrides.
  func contradictions(with mount: VersionedConfiguration) -> [Contradiction] {
    var found: [Contradiction] = []
    if maxVersions > 0, maxVersions < mount.maxVersions {
      found.append(
        Contradiction(
          "max_versions", "for a secret while max_versions in the mount's config keeps more (\(mount.maxVersions))",
          cure: "lower the mount's, or set the secret's to 0", values: [.int(maxVersions)]))
    }
    if deleteVersionAfter > .zero, mount.deleteVersionAfter < .zero {
      found.append(
        Contradiction(
          "delete_version_after", "for a secret while delete_version_after in the mount's config is negative",
          cure: "set one of them to 0s", values: [.int(deleteVersionAfter.seconds)]))
    }
    return found
  }
}

/// A change of the mount's configuration is never refused: it can only keep more versions, and may have to stop their
/// loss at once. The secrets whose limits it overrides become problems.
extension Route<VersionedSecrets> {
  var reportingOverriddenLimits: Route {
    reporting(
      in: { try $0.secretsToExamine() }, under: { try $0.storage.get(VersionedSecrets.configurationKey)?.bytes },
      contradictions: { engine, key in
        guard let stored = try engine.storage.get(VersionedSecrets.metadataKey(key)) else { return [] }
        return try VersionedSecrets.metadata(stored.bytes).contradictions(with: engine.configuration())
      })
  }
}

extension VersionedSecrets {
  /// Those with an overridden limit. Most configurations can override none, and read no secret.
  fileprivate func secretsToExamine() throws -> [String] {
    let mount = try configuration()
    guard mount.maxVersions > 1 || mount.deleteVersionAfter < .zero else { return [] }
    let folder = storage.view(Self.metadataKey(""))
    var walk = try FolderWalk(folder, filters: [])
    var keys: [String] = []
    while let key = try walk.next() {
      let metadata = try folder.get(key).flatMap { try? Self.metadata($0.bytes) }
      if metadata?.contradictions(with: mount).isEmpty == false { keys.append(key) }
    }
    return keys
  }
}
