package import JSONText
package import Primitives
internal import X509

/// A secret that a request has made, and that the server can revoke. Operator, agent, proxy and `exec` ask in the same
/// way whether it still works.
package struct IssuedCredential: Sendable, Equatable {
  package enum State: Sendable, Equatable {
    /// `remaining` is the TTL of its lease, if it has one.
    case valid(remaining: TimeSpan?)
    case leaseEnded, certificateRevoked, certificateNotYetValid, issuerDeleted
  }

  /// How a holder asks its server.
  package struct Questions<Failure: Error> {
    /// Returns the `data` at a path, or nil if nothing is there. A folder ends with `/`.
    let read: (_ path: String) throws(Failure) -> JSONObject?
    /// Returns the `data` of a lease's lookup, or nil if its end is known already.
    let lookUp: (_ lease: String) throws(Failure) -> JSONObject?
    /// Whether the server itself has responded with the status 400.
    let isInvalidRequest: (Failure) -> Bool

    package init(
      read: @escaping (_ path: String) throws(Failure) -> JSONObject?,
      lookUp: @escaping (_ lease: String) throws(Failure) -> JSONObject?, isInvalidRequest: @escaping (Failure) -> Bool
    ) {
      self.read = read
      self.lookUp = lookUp
      self.isInvalidRequest = isInvalidRequest
    }

    /// The server calls a request invalid if the lease has ended, or the engine has no default issuer.
    fileprivate func unlessInvalid(_ ask: () throws(Failure) -> JSONObject?) throws(Failure) -> JSONObject? {
      do throws(Failure) { return try ask() } catch {
        guard isInvalidRequest(error) else { throw error }
        return nil
      }
    }
  }

  /// How far in the future a certificate's validity may begin, because the clocks of server and holder can differ.
  private static let longestSkew: TimeSpan = .minutes(5)

  package var lease: String?
  /// Where the server says whether the certificate is revoked.
  package let certificatePath: String?
  private let certificate: IssuedLeaf?

  /// - Parameters:
  ///   - path: of the request that has made it.
  ///   - pem: a text with the certificate, if the holder has one at hand.
  package init(lease: String = "", serial: String = "", issuedAt path: String = "", pem: String = "") {
    self.lease = lease.isEmpty ? nil : lease
    certificatePath = CredentialPaths.certificate(serial: serial, issuedAt: path)
    certificate = certificatePath == nil ? nil : IssuedLeaf(in: pem, serial: serial)
  }

  /// - Parameters:
  ///   - now: nil to ignore when a certificate begins.
  ///   - findCertificate: is asked only if the server has no record of the certificate, and `pem` had none.
  package func state<Failure>(
    asking server: Questions<Failure>, now: Timestamp?, findCertificate: () throws(Failure) -> IssuedLeaf?
  ) throws(Failure) -> State {
    func read(_ path: String) throws(Failure) -> JSONObject? {
      try server.unlessInvalid { () throws(Failure) in try server.read(path) }
    }
    if let path = certificatePath {
      if let record = try read(path) {
        if record["revocation_time"]?.int64Value ?? 0 > 0 { return .certificateRevoked }
        if let now, Self.certificate(in: record, beginsAfter: now) { return .certificateNotYetValid }
      } else {
        let leaf: IssuedLeaf? = if let certificate { certificate } else { try findCertificate() }
        if try leaf?.hasIssuer(recordedAt: path, read: read) == false { return .issuerDeleted }
      }
    }
    guard let lease else { return .valid(remaining: nil) }
    let found = try server.unlessInvalid { () throws(Failure) in try server.lookUp(lease) }
    return found.map { .valid(remaining: $0["ttl"]?.int64Value.map { .seconds($0) }) } ?? .leaseEnded
  }

  /// - Parameter data: of a response.
  package static func certificate(in data: JSONObject?, beginsAfter now: Timestamp) -> Bool {
    guard let text = data?["certificate"]?.stringValue, let first = try? Certificate.all(pem: text).first
    else { return false }
    return first.notBefore > now + longestSkew
  }
}
