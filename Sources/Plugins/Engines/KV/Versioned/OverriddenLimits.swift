internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

extension KeyMetadata {
  /// The limits of this secret that the mount's configuration overrides.
  func contradictions(with mount: MountConfiguration) -> [Contradiction] {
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

extension VersionedSecrets {
  /// The secrets with limits that this configuration overrides. Most configurations override none, and read no secret.
  func secrets(overriddenBy mount: MountConfiguration) throws -> [String] {
    guard mount.maxVersions > 1 || mount.deleteVersionAfter < .zero else { return [] }
    var walk = try FolderWalk(storage.view(Self.metadataKey("")), filters: [])
    var keys: [String] = []
    while let key = try walk.next() {
      if try !contradictions(of: key, with: mount).isEmpty { keys.append(key) }
    }
    return keys
  }

  func contradictions(of key: String, with mount: MountConfiguration) throws -> [Contradiction] {
    try storage.get(Self.metadataKey(key)).flatMap { try? Self.metadata($0.bytes) }?.contradictions(with: mount) ?? []
  }

  /// Refuses a new configuration that would begin to override the limit of a secret.
  func refuseOverriding(by new: MountConfiguration, replacing old: MountConfiguration, _ call: Call) throws {
    var stricter = MountConfiguration()
    if new.maxVersions > old.maxVersions { stricter.maxVersions = new.maxVersions }
    if old.deleteVersionAfter >= .zero { stricter.deleteVersionAfter = new.deleteVersionAfter }
    guard let key = try secrets(overriddenBy: stricter).first else { return }
    do throws(EngineError) { try call.refuse((try? contradictions(of: key, with: stricter)) ?? []) } catch {
      let mayKnow = try call.origin.grants(.read, call.mountPoint + "metadata/" + key)
      throw mayKnow ? EngineError.invalid("\(error) (the secret \(key))") : error
    }
  }
}
