internal import Client
internal import Cryptography
internal import Glibc
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import X509

/// A certificate with its key that a template wrote earlier. It is used again after a restart, so that restarts don't
/// issue new certificates.
enum CertificateFile {
  /// The part of its life, in per cent, after which a certificate is replaced.
  private static let usedPart: Int64 = 85

  /// Nil if the file has no certificate for the names of the query, or one that ends soon.
  static func secret(in path: String, for query: SecretQuery, at now: Timestamp) -> Secret? {
    // Never from a link: the key would be copied into the file that replaces it.
    guard let file = try? FilePlace(path, followsLink: false).read(), file.status.st_nlink == 1,
      file.bytes.count <= 1 << 20, let blocks = PEM.all(in: String(decoding: file.bytes, as: UTF8.self)),
      let key = blocks.first(where: { $0.label.hasSuffix("PRIVATE KEY") })
    else { return nil }
    let certificates = blocks.filter { $0.label == "CERTIFICATE" }.compactMap { try? Certificate(der: $0.bytes) }
    guard let certificate = certificates.first, isUsable(certificate, at: now), hasName(certificate, query) else {
      return nil
    }
    var secret = Secret()
    let authorities = certificates.dropFirst().map(\.pem)
    secret.data = [
      "certificate": .string(certificate.pem), "private_key": .string(PEM.encode(key.label, key.bytes)),
      "issuing_ca": .string(authorities.first ?? ""), "ca_chain": .strings(Array(authorities)),
    ]
    return secret
  }

  private static func isUsable(_ certificate: Certificate, at now: Timestamp) -> Bool {
    let life = certificate.notAfter - certificate.notBefore
    let end = certificate.notBefore + TimeSpan(nanoseconds: life.nanoseconds / 100 &* usedPart)
    return certificate.notBefore <= now && now < end
  }

  private static func hasName(_ certificate: Certificate, _ query: SecretQuery) -> Bool {
    guard let argument = query.arguments.first(where: { $0.hasPrefix("common_name=") }) else { return true }
    let name = String(argument.dropFirst("common_name=".utf8.count))
    return certificate.subject.commonName == name || certificate.alternativeNames.dnsNames.contains(name)
  }
}
