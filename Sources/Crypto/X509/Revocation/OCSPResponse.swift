internal import COpenSSL
internal import Cryptography
package import Primitives

/// What a responder says about one certificate (RFC 6960), after its signature was verified.
package struct OCSPResponse: Sendable, Equatable {
  package enum Status: Sendable, Equatable { case good, revoked, unknown }

  package static let contentType = "application/ocsp-response"

  package let status: Status
  package let thisUpdate: Timestamp
  /// When newer information is available at the latest; nil if the responder always has it.
  package let nextUpdate: Timestamp?

  /// How far the responder's clock may be ahead.
  private static let clockSkew = TimeSpan.seconds(300)

  /// - Parameters:
  ///   - responders: certificates that may sign responses, or issue certificates of responders, beside the issuer.
  /// - Throws: unless the response is about the certificate, valid now, and signed by somebody who may.
  package init(
    der: [UInt8], for certificate: Certificate, issuer: Certificate, responders: [Certificate] = [], at now: Timestamp
  ) throws(MalformedStructure) {
    defer { ERR_clear_error() }
    let response = der.withUnsafeBufferPointer { der -> OpaquePointer? in
      var position = der.baseAddress
      return d2i_OCSP_RESPONSE(nil, &position, der.count)
    }
    guard let response else { throw MalformedStructure("the OCSP response is malformed") }
    defer { OCSP_RESPONSE_free(response) }
    let outcome = OCSP_response_status(response)
    guard outcome == OCSP_RESPONSE_STATUS_SUCCESSFUL else {
      throw MalformedStructure(
        "the OCSP responder answered \"\(String(cString: OCSP_response_status_str(Int(outcome))))\"")
    }
    guard let basic = OCSP_response_get1_basic(response) else {
      throw MalformedStructure("the OCSP response is of an unknown type")
    }
    defer { OCSP_BASICRESP_free(basic) }
    try Self.verifySignature(basic, issuer: issuer, responders: responders, at: now)

    guard let id = OCSP_cert_to_id(EVP_sha1(), certificate.pointer, issuer.pointer) else {
      throw MalformedStructure("no memory to check the OCSP response")
    }
    defer { OCSP_CERTID_free(id) }
    var status: Int32 = 0
    var this: UnsafeMutablePointer<ASN1_GENERALIZEDTIME>?
    var next: UnsafeMutablePointer<ASN1_GENERALIZEDTIME>?
    guard OCSP_resp_find_status(basic, id, &status, nil, nil, &this, &next) == 1 else {
      throw MalformedStructure("the OCSP response is about another certificate")
    }
    thisUpdate = try ASN1.time(this)
    nextUpdate = try next.map { next throws(MalformedStructure) in try ASN1.time(next) }
    guard thisUpdate <= now + Self.clockSkew else { throw MalformedStructure("the OCSP response is not valid yet") }
    if let nextUpdate, nextUpdate < now - Self.clockSkew { throw MalformedStructure("the OCSP response has expired") }
    switch status {
    case V_OCSP_CERTSTATUS_GOOD: self.status = .good
    case V_OCSP_CERTSTATUS_REVOKED: self.status = .revoked
    default: self.status = .unknown
    }
  }

  private static func verifySignature(
    _ response: OpaquePointer, issuer: Certificate, responders: [Certificate], at now: Timestamp
  ) throws(MalformedStructure) {
    guard let candidates = coffer_certificates_new() else {
      throw MalformedStructure("no memory to check the OCSP response")
    }
    defer { coffer_certificates_free(candidates) }
    for certificate in [issuer] + responders {
      guard coffer_certificates_push(candidates, certificate.pointer) == 1 else {
        throw MalformedStructure("no memory to check the OCSP response")
      }
    }
    // The library checks the signature itself. Who may sign is decided below, for the given time.
    let flags = UInt(OCSP_NOVERIFY)
    var signer: OpaquePointer?
    guard OCSP_basic_verify(response, candidates, nil, flags) == 1,
      OCSP_resp_get0_signer(response, &signer, candidates) == 1, let signer
    else { throw MalformedStructure("the signature of the OCSP response is invalid") }
    if ([issuer] + responders).contains(where: { $0.pointer == signer }) { return }
    guard let der = DER.encode({ i2d_X509(signer, $0) }) else {
      throw MalformedStructure("the certificate of the OCSP responder is malformed")
    }
    let responder = try Certificate(der: der)
    // Without this purpose, any certificate of the issuer could sign responses (RFC 6960, section 4.2.2.2).
    guard responder.extendedKeyUsage?.contains(where: { $0 == ExtendedKeyUsage.ocspSigning }) == true,
      (try? responder.verify(
        authorities: [issuer] + responders.filter(\.isAuthority), intermediates: [], at: now,
        purpose: ExtendedKeyUsage.ocspSigning)) != nil
    else { throw MalformedStructure("the OCSP responder is not authorised by the issuer") }
  }
}
