package import Client
internal import FieldCopies
internal import JSONText
package import Primitives

/// The secrets of applications in KV engines. Reads only the names of their values.
package struct ApplicationSecretStore {
  private let client: APIClient

  package init(_ client: APIClient) { self.client = client }

  package func read(_ secrets: [ApplicationSecret]) throws(APIError) -> StringMap<StoredSecretKeys> {
    var stored: StringMap<StoredSecretKeys> = [:]
    for secret in secrets {
      // The engine may not exist yet. Check-and-set protects a secret that does.
      let path = "\(secret.mount)/subkeys/\(secret.path)"
      let data: JSONObject?
      do throws(APIError) { data = try client.stored(path, unknownPath: .isAbsent)?.data } catch {
        // Only the marks of former copies were of interest.
        if secret.generated.isEmpty, secret.entered.isEmpty { continue }
        throw error
      }
      guard let data else { continue }
      // Deleted versions have metadata, but no keys.
      let keys = data["subkeys"]?.objectValue
      var newest = StoredSecretKeys(
        keys: StringSet(keys?.names ?? []), version: data["metadata"]?["version"]?.int64Value ?? 0,
        isDeleted: keys == nil)
      newest.isDestroyed = data["metadata"]?["destroyed"] == true
      newest.expires = !newest.isDeleted && data["metadata"]?["deletion_time"]?.stringValue?.isEmpty == false
      if !newest.isDeleted { newest.versionsWithLostValues = try versionsWithLostValues(secret, newest) }
      newest.copies = FieldCopy.into(secret.address, metadata: data["metadata"])
      stored[secret.title] = newest
    }
    return stored
  }

  /// Looks back as far as a KV engine keeps versions by default.
  private func versionsWithLostValues(_ secret: ApplicationSecret, _ newest: StoredSecretKeys) throws(APIError)
    -> [Int64]
  {
    let missing = secret.generated.map(\.key).filter { !newest.keys.contains($0) }
    guard !missing.isEmpty, newest.version > 1 else { return [] }
    var versions: [Int64] = []
    for version in max(1, newest.version - 9)..<newest.version {
      let query = [(name: "version", value: "\(version)")]
      let keys = try client.stored("\(secret.mount)/subkeys/\(secret.path)", query: query)?.data?["subkeys"]?
        .objectValue
      if keys?.names.contains(where: { missing.contains($0) }) == true { versions.append(version) }
    }
    return versions
  }

  /// Adds values. Fails if the secret has changed since it was read.
  package func add(_ change: SecretAddition, random: RandomSource) throws(APIError) {
    let path = "\(change.secret.mount)/data/\(change.secret.path)"
    let body: JSONObject = [
      "data": .object(change.values(random)), "options": ["cas": .int(change.version)],
    ]
    var request = change.version == 0 ? APIRequest("POST", path, body: body) : .patch(path, body)
    request.intent = JSONText(["keys": .strings(change.keys), "cas": .int(change.version)] as JSONObject).bytes
    try client.sendVerified(request)
  }
}
