internal import COpenSSL
package import Cryptography
internal import Primitives

/// Asks a responder for the status of one certificate (RFC 6960). Without a nonce, so that responders can respond from
/// their cache (RFC 5019).
package struct OCSPRequest: Sendable {
  package static let contentType = "application/ocsp-request"

  package let der: [UInt8]

  package init(for certificate: Certificate, issuer: Certificate) throws(CryptographyError) {
    defer { ERR_clear_error() }
    guard let request = OCSP_REQUEST_new() else { throw .library }
    defer { OCSP_REQUEST_free(request) }
    // The only hash that all responders know. It identifies the certificate, and protects nothing.
    guard let id = OCSP_cert_to_id(EVP_sha1(), certificate.pointer, issuer.pointer) else { throw .library }
    guard OCSP_request_add0_id(request, id) != nil else {
      OCSP_CERTID_free(id)
      throw .library
    }
    guard let der = DER.encode({ i2d_OCSP_REQUEST(request, $0) }) else { throw .library }
    self.der = der
  }
}
