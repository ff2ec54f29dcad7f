internal import COpenSSL
internal import Files
internal import Primitives
internal import SecretMemory

/// Tells whether the files of a TLS configuration have changed. Their times are not enough: Kubernetes replaces links,
/// and copying a file can keep its time.
struct CertificateFingerprint: Equatable, Sendable {
  /// SHA-256 of each file. Nil if it cannot be read.
  private let digests: [[UInt8]?]

  init(_ settings: TLSSettings) {
    digests = [settings.certificateFile, settings.keyFile, settings.clientCAFile].compactMap { $0 }.map(Self.digest)
  }

  private static func digest(of path: String) -> [UInt8]? {
    guard let file = try? OpenFile.reading(path) else { return nil }
    guard let context = EVP_MD_CTX_new() else { return nil }
    defer { EVP_MD_CTX_free(context) }
    guard EVP_DigestInit_ex(context, EVP_sha256(), nil) == 1 else { return nil }
    while true {
      // One of the files contains the private key.
      guard let piece = try? file.readSecret(upTo: 16 << 10) else { return nil }
      if piece.count == 0 { break }
      guard piece.withBytes({ EVP_DigestUpdate(context, $0.baseAddress, $0.count) }) == 1 else { return nil }
    }
    var digest = [UInt8](repeating: 0, count: 32)
    return EVP_DigestFinal_ex(context, &digest, nil) == 1 ? digest : nil
  }
}
