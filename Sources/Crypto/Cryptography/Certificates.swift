internal import COpenSSL
internal import Primitives

/// Certificate requests (PKCS #10, RFC 2986).
package enum CertificateRequest {
  /// Creates a request for this key, in DER. Subject and attributes come from the template, whose key is ignored.
  /// Without a template the subject is empty. The hash of the signature depends on the key's size.
  /// - Throws: `.malformedKey` if the template is not a request, `.unsuitableKey` without the private key.
  package static func make(template: [UInt8]?, key: AsymmetricKey) throws(CryptographyError) -> [UInt8] {
    guard key.hasPrivatePart else { throw .unsuitableKey }
    let request: OpaquePointer
    if let template {
      request = try parse(template)
    } else {
      guard let empty = X509_REQ_new() else { throw .library }
      request = empty
    }
    defer { X509_REQ_free(request) }
    let hash: HashFunction? =
      switch key.kind {
      case .ed25519, .mlDSA, .mlKEM: nil
      case .ecdsa(.p224), .ecdsa(.p256), .rsa: .sha256
      case .ecdsa(.p384): .sha384
      case .ecdsa(.p521): .sha512
      }
    guard X509_REQ_set_version(request, 0) == 1, X509_REQ_set_pubkey(request, key.handle.pointer) == 1,
      X509_REQ_sign(request, key.handle.pointer, hash?.algorithm) > 0
    else {
      ERR_clear_error()
      throw .library
    }
    guard let der = DER.encode({ i2d_X509_REQ(request, $0) }) else { throw .library }
    return der
  }

  /// Throws if the bytes are not a certificate request.
  package static func check(_ der: [UInt8]) throws(CryptographyError) { X509_REQ_free(try parse(der)) }

  private static func parse(_ der: [UInt8]) throws(CryptographyError) -> OpaquePointer {
    let request = der.withUnsafeBufferPointer { der -> OpaquePointer? in
      var position = der.baseAddress
      return d2i_X509_REQ(nil, &position, der.count)
    }
    guard let request else {
      ERR_clear_error()
      throw .malformedKey
    }
    return request
  }
}

/// A certificate (RFC 5280).
///
/// Unchecked because it never changes.
final class OpenSSLCertificate: @unchecked Sendable {
  let pointer: OpaquePointer

  /// Nil if the bytes do not start with a certificate.
  init?(der: [UInt8]) {
    let parsed = der.withUnsafeBufferPointer { der -> OpaquePointer? in
      var position = der.baseAddress
      return d2i_X509(nil, &position, der.count)
    }
    guard let parsed else { return nil }
    pointer = parsed
  }

  deinit { X509_free(pointer) }
}

/// The key and the constraints of a certificate (RFC 5280).
package struct CertificateInfo: Sendable {
  package enum Algorithm: String, Sendable {
    case ecdsa = "ECDSA"
    case rsa = "RSA"
    case ed25519 = "Ed25519"
    case mlDSA = "ML-DSA"
    case other = "unknown"
  }

  package let algorithm: Algorithm
  /// Nil for unsupported kinds.
  package let publicKey: AsymmetricKey?
  /// Whether the basic constraints allow it to sign certificates (RFC 5280, section 4.2.1.9).
  package let isAuthority: Bool
  /// Whether the basic constraints forbid that. Both are false for a certificate without basic constraints.
  package let isLeaf: Bool

  /// - Throws: `.malformedKey` if the bytes are not a certificate.
  package init(der: [UInt8]) throws(CryptographyError) {
    defer { ERR_clear_error() }
    guard let certificate = OpenSSLCertificate(der: der), let key = X509_get_pubkey(certificate.pointer) else {
      throw .malformedKey
    }
    let flags = X509_get_extension_flags(certificate.pointer)
    let hasBasicConstraints = flags & UInt32(EXFLAG_BCONS) != 0
    isAuthority = hasBasicConstraints && flags & UInt32(EXFLAG_CA) != 0
    isLeaf = hasBasicConstraints && !isAuthority
    if EVP_PKEY_is_a(key, "EC") == 1 {
      algorithm = .ecdsa
    } else if EVP_PKEY_is_a(key, "RSA") == 1 {
      algorithm = .rsa
    } else {
      let isMLDSA = AsymmetricKey.MLDSAParameters.allCases.contains { EVP_PKEY_is_a(key, $0.rawValue) == 1 }
      algorithm = isMLDSA ? .mlDSA : EVP_PKEY_is_a(key, "ED25519") == 1 ? .ed25519 : .other
    }
    publicKey = try? AsymmetricKey(owning: key, hasPrivatePart: false)
  }
}
