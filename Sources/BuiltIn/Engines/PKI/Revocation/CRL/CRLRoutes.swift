internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

extension PKIMount {
  /// Clients fetch CRLs without a token. Not `pureReads`, because a CRL may have to be built first.
  static let crlRoutes: [Route<PKIMount>] = [
    crl("crl", "The revocation list of the default issuer in DER", .der),
    crl("crl/pem", "The revocation list of the default issuer in PEM", .pem),
    crl("crl/delta", "What has changed since the last complete revocation list, in DER", .der, isDelta: true),
    crl("crl/delta/pem", "What has changed since the last complete revocation list, in PEM", .pem, isDelta: true),
    crl("cert/crl", "The revocation list of the default issuer", .certificate),
    crl("cert/delta-crl", "What has changed since the last complete revocation list", .certificate, isDelta: true),
    crl("issuer/{issuer_ref}/crl", "The revocation list of an issuer", .json),
    crl("issuer/{issuer_ref}/crl/der", "The revocation list of an issuer in DER", .der),
    crl("issuer/{issuer_ref}/crl/pem", "The revocation list of an issuer in PEM", .pem),
    crl("issuer/{issuer_ref}/crl/delta", "The recent revocations of an issuer", .json, isDelta: true),
    crl("issuer/{issuer_ref}/crl/delta/der", "The recent revocations of an issuer in DER", .der, isDelta: true),
    crl("issuer/{issuer_ref}/crl/delta/pem", "The recent revocations of an issuer in PEM", .pem, isDelta: true),
    Route(
      "crl/rotate", summary: "Build all revocation lists again",
      [.read: { engine, _ in engine.rotateCRLs() }, .update: { engine, _ in engine.rotateCRLs() }]),
    Route(
      "crl/rotate-delta", summary: "Build the lists of recent revocations again",
      [.read: { engine, _ in try engine.rotateDeltas() }, .update: { engine, _ in try engine.rotateDeltas() }]),
  ]

  private enum Format {
    case der, pem
    /// The member `crl` of the data.
    case json
    /// In the form of `cert/SERIAL`.
    case certificate
  }

  private static func crl(
    _ pattern: RoutePattern, _ summary: String, _ format: Format, isDelta: Bool = false
  ) -> Route<PKIMount> {
    Route(
      pattern, traits: .unauthenticated, summary: summary,
      [.read: { engine, call in try engine.crl(call, format, isDelta: isDelta) }])
  }

  private func crl(_ call: Call, _ format: Format, isDelta: Bool) throws -> Reply {
    let reference = call.capture("issuer_ref")
    let authorities = try authorities()
    // Before the first issuer, there is no CRL.
    if reference.isEmpty, authorities.defaultIssuer.isEmpty { return Reply(.none, status: 204) }
    let issuer = try authorities.issuer(reference.isEmpty ? "default" : reference)
    guard let crl = try crl(of: issuer, isDelta: isDelta, now: call.now) else {
      return Reply(.none, status: 204)
    }
    if call.hasCopy(since: crl.thisUpdate) { return .notModified }
    let pem = PEM.encode("X509 CRL", crl.der)
    switch format {
    case .der: return Reply(.raw(contentType: "application/pkix-crl", crl.der))
    case .pem: return Reply(.raw(contentType: "application/x-pem-file", Array(pem.utf8)))
    case .json: return .data(["crl": .string(pem)])
    case .certificate:
      return .data([
        "certificate": .string(String(pem.dropLast())), "revocation_time": 0, "revocation_time_rfc3339": "",
      ])
    }
  }

  private func rotateCRLs() -> Reply {
    crlCache.rotate()
    return .data(["success": true])
  }

  private func rotateDeltas() throws -> Reply {
    crlCache.rotateDeltas()
    let warning = "requested rebuild of delta CRL when delta CRL is not enabled; this is a no-op"
    return .data(["success": true], warnings: try crlConfig().hasDeltas ? [] : [warning])
  }
}
