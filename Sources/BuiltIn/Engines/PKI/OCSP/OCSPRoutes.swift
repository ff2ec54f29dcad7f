internal import Cryptography
internal import EngineAPI
internal import Primitives
internal import X509

extension PKIMount {
  static let ocspRoutes: [Route<PKIMount>] = [
    Route(
      "ocsp", traits: [.unauthenticated, .rawBody], summary: "The state of certificates (OCSP)",
      help: "The body is an OCSP request in DER (RFC 6960, appendix A).",
      [.update: { engine, call in try engine.respondToOCSP(call.rawBody, now: call.now) }]),
    Route(
      "ocsp/{request...}", traits: [.unauthenticated, .dataInPath], summary: "The state of certificates (OCSP)",
      help: "The path ends with an OCSP request in base64.",
      [
        .read: { engine, call in
          try engine.respondToOCSP((try? Base64.decode(call.capture("request"))) ?? [], now: call.now)
        }
      ]),
  ]

  /// The size of a body that is parsed for a client without a token.
  static let maxAnonymousBytes = 64 << 10

  func respondToOCSP(_ request: [UInt8], now: Timestamp) throws -> Reply {
    guard request.count <= Self.maxAnonymousBytes, let query = try? OCSPQuery(der: request) else {
      return Self.failure(.malformedRequest, status: 400)
    }
    let settings = try crlConfig()
    let issuers = try authorities().issuers
    // One issuer signs the response, so it knows only its own certificates.
    guard !settings.isOCSPDisabled,
      let issuer = issuers.first(where: { issuer in
        issuer.usage.contains(.ocspSigning) && !issuer.keyID.isEmpty
          && query.items.contains { $0.isIssued(by: issuer.certificate) }
      })
    else { return Self.failure(.unauthorized, status: 401) }
    let folders = AuthorityFolder.all(issuer.certificate)
    var statuses: [(item: OCSPQuery.Item, status: OCSPResponseBuilder.Status)] = []
    for item in query.items {
      guard item.isIssued(by: issuer.certificate) else {
        statuses.append((item, .unknown))
        continue
      }
      let revocation =
        try folders.compactMap { try furtherRevocation(of: item.serial, in: $0).get() }.first
        ?? revocation(of: item.serial)
      // Another authority of this mount may have used the same number.
      let isRevoked = revocation.map { found in folders.contains { $0 == found.folder } } ?? false
      statuses.append((item, revocation.flatMap { isRevoked ? .revoked(at: $0.time) : nil } ?? .good))
    }
    let response = try OCSPResponseBuilder.signed(
      statuses, at: now, lifetime: settings.ocspExpiry.value, issuer: issuer.certificate,
      key: try signingKey(of: issuer), try issuer.signatureAlgorithm())
    return Reply(.raw(contentType: OCSPResponse.contentType, response))
  }

  private static func failure(_ failure: OCSPResponseBuilder.Failure, status: Int) -> Reply {
    Reply(.raw(contentType: OCSPResponse.contentType, OCSPResponseBuilder.failure(failure)), status: status)
  }
}
