internal import Primitives

package enum TLSVersion: Int, Sendable, Comparable, CaseIterable {
  case tls10, tls11, tls12, tls13

  package static func < (a: TLSVersion, b: TLSVersion) -> Bool { a.rawValue < b.rawValue }
}

package struct TLSSettings: Sendable {
  /// PEM: the server's certificate, followed by the rest of its chain.
  package var certificateFile: String
  /// PEM, not encrypted.
  package var keyFile: String
  package var minVersion: TLSVersion
  package var maxVersion: TLSVersion
  /// Names of the IANA registry (`TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256`) or of OpenSSL, in order of preference. If it
  /// is empty, OpenSSL's default applies.
  package var cipherSuites: [String]
  /// PEM: the CAs of client certificates. Nil means the system's CAs. Used only with `requireClientCertificate`.
  package var clientCAFile: String?
  /// Refuses clients without a valid certificate. Otherwise, the server requests a certificate and passes it on without
  /// verifying it.
  package var requireClientCertificate: Bool
  /// Never requests a certificate from clients.
  package var disableClientCertificates: Bool
  /// Offers HTTP/2 to clients that ask (ALPN, RFC 7301).
  package var http2: Bool

  package init(
    certificateFile: String, keyFile: String, minVersion: TLSVersion = .tls12, maxVersion: TLSVersion = .tls13,
    cipherSuites: [String] = [], clientCAFile: String? = nil, requireClientCertificate: Bool = false,
    disableClientCertificates: Bool = false, http2: Bool = true
  ) {
    self.certificateFile = certificateFile
    self.keyFile = keyFile
    self.minVersion = minVersion
    self.maxVersion = maxVersion
    self.cipherSuites = cipherSuites
    self.clientCAFile = clientCAFile
    self.requireClientCertificate = requireClientCertificate
    self.disableClientCertificates = disableClientCertificates
    self.http2 = http2
  }
}
