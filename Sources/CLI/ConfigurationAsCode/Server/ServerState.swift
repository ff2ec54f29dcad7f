package import Primitives

/// What a server has.
package struct ServerState: Sendable {
  package var objects: [ConfigurationObject]
  /// The types of the mounts by their API paths, such as `sys/auth/kubernetes`.
  package var mountTypes: StringMap<String> = [:]
  /// The version of the secrets that were sent last, by the object's path. Objects without an entry have version 1.
  package var secretVersions: StringMap<Int64> = [:]
  /// The secrets of applications by their titles.
  package var secrets: StringMap<StoredSecretKeys> = [:]

  package var catalog = OfferedTypes()

  package init(objects: [ConfigurationObject]) { self.objects = objects }
}
