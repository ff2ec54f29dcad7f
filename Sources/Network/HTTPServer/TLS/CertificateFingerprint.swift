internal import COpenSSL
internal import Glibc
internal import Primitives

/// Tells whether the files of a TLS configuration have changed. Their times are not enough: Kubernetes replaces links,
/// and copying a file can keep its time.
struct CertificateFingerprint: Equatable, Sendable {
  /// SHA-256 of each file. Nil if it cannot be read.
  private let digests: [[UInt8]?]

  init(_ settings: TLSSettings) {
    digests = [settings.certificateFile, settings.keyFile, settings.clientCAFile].compactMap { $0 }.map(Self.digest)
  }

  private static func digest(of path: String) -> [UInt8]? {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
    guard descriptor >= 0 else { return nil }
    defer { close(descriptor) }
    guard let context = EVP_MD_CTX_new() else { return nil }
    defer { EVP_MD_CTX_free(context) }
    guard EVP_DigestInit_ex(context, EVP_sha256(), nil) == 1 else { return nil }
    var buffer = [UInt8](repeating: 0, count: 16 << 10)
    // The buffer contains a part of the private key.
    defer { buffer.withUnsafeMutableBytes { OPENSSL_cleanse($0.baseAddress, $0.count) } }
    while true {
      let count = read(descriptor, &buffer, buffer.count)
      if count == 0 { break }
      guard count > 0, EVP_DigestUpdate(context, buffer, count) == 1 else { return nil }
    }
    var digest = [UInt8](repeating: 0, count: 32)
    return EVP_DigestFinal_ex(context, &digest, nil) == 1 ? digest : nil
  }
}
