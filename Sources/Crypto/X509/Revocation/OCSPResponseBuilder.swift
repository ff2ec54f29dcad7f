package import Cryptography
package import Primitives

/// Builds the response of an OCSP responder (RFC 6960, section 4.2).
package enum OCSPResponseBuilder {
  package enum Status: Sendable, Equatable {
    case good
    case revoked(at: Timestamp)
    case unknown
  }

  /// Why there is no status. Raw values are those of `OCSPResponseStatus`.
  package enum Failure: UInt8, Sendable {
    case malformedRequest = 1
    case internalError = 2
    case unauthorized = 6
  }

  /// Responses with an error are not signed.
  package static func failure(_ failure: Failure) -> [UInt8] {
    DER.sequence(DER.value(.enumerated, [failure.rawValue]))
  }

  /// - Parameters:
  ///   - lifetime: how long clients may use the response; zero if newer information is always available.
  ///   - issuer: signs the response itself. Its key identifies the responder.
  package static func signed(
    _ items: [(item: OCSPQuery.Item, status: Status)], at now: Timestamp, lifetime: TimeSpan, issuer: Certificate,
    key: AsymmetricKey, _ algorithm: SignatureAlgorithm
  ) throws(CryptographyError) -> [UInt8] {
    let next = lifetime > .zero ? DER.explicit(0, generalizedTime(now + lifetime)) : []
    var responses: [UInt8] = []
    for (item, status) in items {
      responses += DER.sequence(item.id, encode(status), generalizedTime(now), next)
    }
    let responder = DER.explicit(2, DER.octets(HashFunction.sha1.digest(of: issuer.publicKeyBits)))
    let contents = DER.sequence(responder, generalizedTime(now), DER.value(.sequence, responses))
    let basic = try key.signed(contents, algorithm)
    return DER.sequence(
      DER.value(.enumerated, [0]), DER.explicit(0, DER.sequence(basicResponse, DER.octets(basic))))
  }

  private static func encode(_ status: Status) -> [UInt8] {
    switch status {
    case .good: DER.implicit(0, [])
    case .revoked(let time): DER.implicit(1, generalizedTime(time), isConstructed: true)
    case .unknown: DER.implicit(2, [])
    }
  }

  private static let basicResponse = DER.objectIdentifier("1.3.6.1.5.5.7.48.1.1") ?? []

  private static func generalizedTime(_ time: Timestamp) -> [UInt8] {
    DER.value(.generalizedTime, time.rfc3339.utf8.prefix(19).filter { !"-:T".utf8.contains($0) } + [UInt8(ascii: "Z")])
  }
}
