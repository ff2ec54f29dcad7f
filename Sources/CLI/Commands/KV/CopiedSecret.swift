package import Client
package import FieldCopies
package import JSONText
package import Primitives

/// The newest version of a KV secret that is the source or the target of a field copy: a field that `config apply`
/// keeps equal to another KV field.
package struct CopiedSecret {
  /// How long to wait for `config apply -watch` to update the KV fields that copy a changed field. The watch needs at
  /// most five seconds, plus a new login if its token was revoked.
  private static let secondsToWait: Int = 15

  package let path: KVPath
  /// The secret's data. Nil if the secret has no version, or if its newest version is deleted.
  package let fields: JSONObject?
  package let version: Int64
  package let incoming: [FieldCopy]
  package let outgoing: [FieldCopy]

  /// Reads the newest version of a KV secret, with its marks: the custom metadata entries that record which of its
  /// fields are copied to or from other secrets.
  /// - Parameter area: the KV endpoint to read. `subkeys` returns no values, and `metadata` only the marks.
  package init(_ address: String, area: String = "data", _ client: APIClient) throws(APIError) {
    path = try Self.locate(address, client)
    let data: JSONValue? = try client.withUntrustedPaths.stored(path.api(area))?.data.map { .object($0) }
    let metadata = area == "metadata" ? data : data?["metadata"]
    fields = data?[area]?.objectValue
    version = metadata?["version"]?.int64Value ?? 0
    incoming = FieldCopy.into(address, metadata: metadata)
    outgoing = FieldCopy.from(address, metadata: metadata)
  }

  /// Whether the secret at one end of a copy has the matching mark. Whoever may write a secret's metadata can forge its
  /// marks, so a mark counts only if the other end agrees.
  /// - Throws: if that is unknown.
  package static func confirms(_ copy: FieldCopy, at end: FieldAddress, area: String, _ client: APIClient)
    throws(APIError) -> Bool
  {
    let client = client.withUntrustedPaths
    do throws(APIError) {
      guard try client.mount(of: end.secret)?.isVersioned == true else { return false }
    } catch {
      guard error.status == 403 else { throw error }
      // The lookup answers a path without an engine like a forbidden one. A read tells them apart, and reaches no
      // engine.
      do throws(APIError) { _ = try client.stored(end.secret) } catch {
        if error.status == 404, error.isFromServer { return false }
      }
      throw error
    }
    let secret = try CopiedSecret(end.secret, area: area, client)
    return (end == copy.source ? secret.outgoing : secret.incoming).contains(copy)
  }

  package static func locate(_ address: String, _ client: APIClient) throws(APIError) -> KVPath {
    guard let mount = try client.withUntrustedPaths.mount(of: address), mount.isVersioned,
      let key = address.after(prefix: mount.path)
    else { throw .malformed("\(address) is not in a KV engine of version 2") }
    let path = KVPath(mount: mount.path.trimming("/"), isVersioned: true, key: String(key))
    guard try path.inOwnNamespace(client).path.mount == path.mount else {
      throw .malformed("\(address) is in another namespace")
    }
    return path
  }

  /// For a short time, polls the KV fields that copy other fields, so that a running `config apply -watch` can update
  /// them.
  /// - Returns: the copies that are still outdated, or cannot be read.
  package static func lagging(
    _ copies: [FieldCopy], _ client: APIClient, sleep: (TimeSpan) -> Void, isOutdated: (FieldCopy, CopiedSecret) -> Bool
  ) -> [FieldCopy] {
    var left = copies
    for second in 0...secondsToWait where !left.isEmpty {
      if second > 0 { sleep(.seconds(1)) }
      left = left.filter { copy in (try? CopiedSecret(copy.target.secret, client)).map { isOutdated(copy, $0) } ?? true
      }
    }
    return left
  }
}
