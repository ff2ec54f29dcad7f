internal import JSONText
package import KubernetesClient
internal import Primitives
package import WorkloadAccess

/// Checks the certificates that workloads have.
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

  /// Why a certificate must be replaced; nil if it is valid.
  /// - Parameter secret: the one that has the certificate, if there is one.
  func defect(ofCertificate serial: String, issuedBy request: ServerRequest, in secret: ObjectName?)
    throws(Interruption) -> SyncReason?
  {
    guard let path = CredentialPaths.certificate(serial: serial, issuedAt: request.path) else { return nil }
    if let record = try publicData(at: path, like: request) {
      if record["revocation_time"]?.int64Value ?? 0 > 0 { return .certificateRevoked }
      return beginsLater(record) ? .certificateNotYetValid : nil
    }
    guard let secret, let leaf = try certificate(in: secret, serial: serial, delivery: serial) else { return nil }
    let hasIssuer = try leaf.hasIssuer(recordedAt: path) { (path) throws(Interruption) in
      try publicData(at: path, like: request)
    }
    return hasIssuer ? nil : .issuerDeleted
  }

  private func publicData(at path: String, like request: ServerRequest) throws(Interruption) -> JSONObject? {
    let question = ServerRequest(request.login, path.hasSuffix("/") ? "LIST" : "GET", path)
    do throws(Interruption) { return try check(question, like: request).data } catch {
      switch error {
      // An engine without a default issuer calls the request for it invalid.
      case .server(.absent), .server(.refused(400, _)): return nil
      default: throw error
      }
    }
  }
}
