internal import Client
internal import ConfigurationAsCode
internal import FieldCopies
internal import Primitives

/// What a comparison has read from the KV secrets of one namespace. After writes of secrets, a watch reads only those
/// again that may be among them.
struct ComparedSecrets {
  private let namespace: String
  private let secrets: [ApplicationSecret]
  private let stored: StringMap<StoredSecretKeys>
  private let versionStore: VersionStore?
  private let versions: StringMap<Int64>

  init(_ comparison: NamespaceComparison) {
    namespace = comparison.declared.namespace
    secrets = comparison.declared.secrets
    stored = comparison.state.secrets
    versionStore = comparison.declared.versionStore
    versions = comparison.state.secretVersions
  }

  /// Whether the secrets in these `SecretBucket`s are the same for a comparison, which ignores their values.
  func areUnchanged(in buckets: Set<Int>, _ client: APIClient) throws(APIError) -> Bool {
    if let versionStore, buckets.contains(SecretBucket.of(versionStore.path)),
      try ServerReader(client.entering(namespace), namespace: namespace).secretVersions(versionStore) != versions
    {
      return false
    }
    // A version expires without a write.
    let written = secrets.filter { buckets.contains(SecretBucket.of($0.path)) || stored[$0.title]?.expires == true }
    let current = try ApplicationSecretStore(client.entering(namespace)).read(written)
    return written.allSatisfy { secret in
      let before = stored[secret.title]
      let now = current[secret.title]
      return before?.keys == now?.keys && before?.isDeleted == now?.isDeleted && before?.copies == now?.copies
        && before?.expires == now?.expires
    }
  }
}
