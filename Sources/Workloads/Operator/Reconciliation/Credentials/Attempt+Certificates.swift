internal import JSONText
package import KubernetesClient
internal import Primitives
package import WorkloadAccess

/// Finds the certificates that workloads have.
extension Attempt {
  /// The certificate in a Secret. Nil if a template has left it out or encoded it.
  /// - Parameters:
  ///   - serial: empty if it is not known.
  ///   - delivery: changes with the certificate, so that the Secret is read only once for each.
  package func certificate(in secret: ObjectName, serial: String = "", delivery: String) throws(Interruption)
    -> IssuedLeaf?
  {
    if let known = memory.certificates[delivery] { return known }
    let members = try get(.secret, secret)?["data"]?.objectValue?.sorted.members ?? []
    let texts = members.compactMap { $0.value.stringValue.flatMap { try? Base64.decode($0) } }.map { bytes in
      // `_raw` is JSON.
      (try? JSONParser.parse(bytes))?["certificate"]?.stringValue ?? String(decoding: bytes, as: UTF8.self)
    }
    let leaf = texts.lazy.compactMap { IssuedLeaf(in: $0, serial: serial) }.first
    if memory.certificates.count > 32 { memory.certificates = [:] }
    memory.certificates[delivery] = .some(leaf)
    return leaf
  }
}
