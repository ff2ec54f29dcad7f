internal import EngineAPI
internal import Primitives

extension PKIMount {
  static let issuerRevocationRoutes: [Route<PKIMount>] = [
    Route(
      "issuer/{issuer_ref}/revoke", fields: [IssuerFields.issuer.description], summary: "Revoke an issuer",
      help: """
        It signs no more certificates, but still revocation lists. If another issuer of this mount has signed its \
        certificate, that one's revocation list names it.
        """,
      [.update: { engine, call in try engine.revokeIssuer(call) }])
  ]

  private func revokeIssuer(_ call: Call) throws -> Reply {
    let revoked = try changeAuthorities { authorities, _ in
      let id = try authorities.issuer(call.capture("issuer_ref")).id
      for index in authorities.issuers.indices where authorities.issuers[index].id == id {
        authorities.issuers[index].revoked = authorities.issuers[index].revoked ?? call.now
        authorities.issuers[index].usage.remove(.issuingCertificates)
        return authorities.issuers[index]
      }
      throw EngineError.notFound
    }
    let certificate = revoked.certificate
    // Nobody can revoke a root by a CRL that the root itself signs.
    if !certificate.isSelfIssued, let parent = try authorities().issuer(of: certificate, verifies: true) {
      _ = try revoke(certificate, issuer: parent, now: call.now)
    }
    return .data(try authorities().members(of: revoked))
  }
}
