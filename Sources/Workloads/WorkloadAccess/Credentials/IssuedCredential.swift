package import Client
internal import Cryptography
package import JSONText
package import Primitives
internal import X509

/// A secret that a request has made. Operator, agent, proxy and `exec` read it from a response in the same way, and ask
/// in the same way whether it still works.
package struct IssuedCredential: Sendable, Equatable {
  /// What ends a credential by itself. A lease and a token also end with the token of their request.
  package enum Limit: Sendable, Equatable {
    case lease(ttl: TimeSpan, isRenewable: Bool)
    case token(ttl: TimeSpan, isRenewable: Bool)
    /// A certificate that the response has issued.
    case certificate(end: Timestamp)
    /// A SecretID of AppRole.
    case lifetime(TimeSpan)
  }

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
  /// Empty unless it is a certificate.
  package let serial: String
  /// Nil if the response names no end, or if the credential was not read from one.
  package private(set) var limit: Limit?
  /// Where the server says whether the certificate is revoked.
  package let certificatePath: String?
  private var certificate: IssuedLeaf?

  /// For a credential that the holder has stored.
  /// - Parameter path: of the request that has made it.
  package init(lease: String = "", serial: String = "", issuedAt path: String = "") {
    self.lease = lease.isEmpty ? nil : lease
    self.serial = serial
    certificatePath = CredentialPaths.certificate(serial: serial, issuedAt: path)
  }

  /// - Parameter path: of the request.
  package init(_ response: Secret, issuedAt path: String = "") {
    let data = response.data ?? [:]
    let text = data["certificate"]?.stringValue
    self.init(
      lease: response.leaseID, serial: text == nil ? "" : data["serial_number"]?.stringValue ?? "", issuedAt: path)
    if certificatePath != nil, let text { certificate = IssuedLeaf(in: text, serial: serial) }
    if lease != nil, response.leaseDuration > 0 {
      limit = .lease(ttl: .seconds(response.leaseDuration), isRenewable: response.renewable)
    } else if let auth = response.auth, !auth.clientToken.isEmpty, auth.leaseDuration > 0 {
      limit = .token(ttl: .seconds(auth.leaseDuration), isRenewable: auth.renewable)
    } else if let text, data["private_key"] != nil || !serial.isEmpty {
      // Other certificates, such as those of a chain, were not issued for this holder.
      let end =
        data["expiration"]?.int64Value.map { Timestamp(seconds: $0) } ?? Self.firstCertificate(in: text)?.notAfter
      limit = end.map { .certificate(end: $0) }
    } else if data["secret_id"] != nil, let ttl = data["secret_id_ttl"]?.int64Value, ttl > 0 {
      limit = .lifetime(.seconds(ttl))
    }
  }

  /// Whether `state` has anything to ask the server.
  package var isRevocable: Bool { lease != nil || certificatePath != nil }

  /// - Parameters:
  ///   - now: nil to ignore when a certificate begins.
  ///   - findCertificate: is asked only if the server has no record of the certificate, and the response had none.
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
    guard let first = data?["certificate"]?.stringValue.flatMap(firstCertificate(in:)) else { return false }
    return first.notBefore > now + longestSkew
  }

  /// Reads the formats `pem`, `pem_bundle` and `der`.
  private static func firstCertificate(in text: String) -> Certificate? {
    let der = PEM.all(in: text)?.first { $0.label == "CERTIFICATE" }?.bytes ?? (try? Base64.decode(text))
    return der.flatMap { try? Certificate(der: $0) }
  }
}
