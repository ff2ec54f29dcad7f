internal import CCurl
internal import COpenSSL
internal import HTTPClientAPI
internal import Primitives

/// Says why a TLS connection failed, in the words of `TransferFailure`.
enum TLSFailure {
  static func error(_ code: CURLcode, _ transfer: Transfer) -> HTTPClientError {
    switch code {
    case CURLE_SSL_CACERT_BADFILE: return HTTPClientError(.invalidRequest, unusableAuthorities(transfer.request.tls))
    case CURLE_SSL_CERTPROBLEM:
      return HTTPClientError(.invalidRequest, "cannot load client certificate and key: not valid, or not a pair")
    case CURLE_PEER_FAILED_VERIFICATION:
      return HTTPClientError(.tls, "tls: failed to verify certificate: x509: \(refusal(transfer))")
    default:
      let reason = opensslReason(transfer.handle.failureText)
      if ["wrong version number", "packet length too long", "http request"].contains(where: { $0 == reason }) {
        return HTTPClientError(.tls, "http: server gave HTTP response to HTTPS client")
      }
      return HTTPClientError(.tls, reason.isEmpty ? "tls: handshake failure: EOF" : "remote error: tls: \(reason)")
    }
  }

  /// The end of `error:0A000410:SSL routines::ssl/tls alert handshake failure, errno 0`.
  static func opensslReason(_ text: String) -> String {
    guard let routine = text.suffix(after: "error:") else { return "" }
    return String((routine.split(separator: ":").last ?? "").prefix { $0 != "," }).trimmingWhitespace()
  }

  private static func unusableAuthorities(_ tls: OutboundTLS) -> String {
    if !tls.authorityFile.isEmpty, let fault = PEMFile.fault(tls.authorityFile) {
      return "Error loading CA File: \(tls.authorityFile): \(fault)"
    }
    return "Error loading CA certificate: no certificate found"
  }

  /// Why the server's certificate is not accepted. Scripts search for Vault's message about unknown authorities, for
  /// which OpenSSL has several.
  private static func refusal(_ transfer: Transfer) -> String {
    switch Int32(clamping: coffer_curl_number(transfer.handle.pointer, CURLINFO_SSL_VERIFYRESULT)) {
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT, X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY,
      X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE, X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT,
      X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
      return "certificate signed by unknown authority"
    default: break
    }
    if let reason = transfer.handle.failureText.suffix(after: "SSL certificate problem: ") { return reason }
    let tls = transfer.request.tls
    let name = tls.serverName.isEmpty ? transfer.url.host : tls.serverName
    let names = alternativeNames(transfer.handle)
    return "hostname mismatch: the certificate is \(names.isEmpty ? "" : "for \(names), ")not for \(name)"
  }

  /// Those of the server's certificate, as OpenSSL prints them: `DNS:localhost, IP Address:127.0.0.1`.
  private static func alternativeNames(_ handle: EasyHandle) -> String {
    guard let certificates = coffer_curl_certificates(handle.pointer), certificates.pointee.num_of_certs > 0 else {
      return ""
    }
    var line = certificates.pointee.certinfo?.pointee
    while let entry = line?.pointee {
      if let text = entry.data.map({ String(cString: $0) }),
        let names = text.suffix(after: "X509v3 Subject Alternative Name:")
      {
        return names
      }
      line = entry.next
    }
    return ""
  }
}
