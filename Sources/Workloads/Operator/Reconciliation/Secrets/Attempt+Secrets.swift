internal import JSONText
package import KubernetesClient
package import Primitives

extension Attempt {
  /// Creates or replaces a Secret. A write can report a failure although it took effect, so after an ambiguous error
  /// the Secret is read back, and the write counts as a success if the Secret matches.
  package func writeSecret(_ secret: KubernetesObject, isNew: Bool) throws(Interruption) -> KubernetesObject {
    do throws(Interruption) { return try isNew ? create(.secret, secret) : replace(.secret, secret) } catch {
      // A conflict is ambiguous, too: the HTTP client repeats a write after a broken connection, and the repetition
      // conflicts with the first write.
      guard case .kubernetes(let failure) = error, !failure.wasNotSent,
        failure.status == 0 || failure.status == 409 || failure.status >= 500
      else { throw error }
      let live: KubernetesObject?
      do throws(Interruption) { live = try get(.secret, secret.name) } catch {
        keepCredentials()
        throw error
      }
      guard let live, (live["data"]?.objectValue ?? [:]).sorted == (secret["data"]?.objectValue ?? [:]).sorted,
        live["type"] == secret["type"], live.labels == secret.labels, live.annotations == secret.annotations
      else { throw error }
      return live
    }
  }
}

extension KubernetesObject {
  /// The data of a Secret.
  package var decodedData: StringMap<[UInt8]> {
    let members = self["data"]?.objectValue?.members ?? []
    return StringMap(
      members.map { ($0.name, $0.value.stringValue.flatMap { try? Base64.decode($0) } ?? []) },
      uniquingKeysWith: { $1 })
  }
}
