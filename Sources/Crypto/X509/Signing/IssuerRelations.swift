internal import COpenSSL
internal import Cryptography
internal import Primitives

extension Certificate {
  /// Whether the subject and the issuer have the same name.
  package var isSelfIssued: Bool { subject.der == issuer.der }

  /// Whether the authority's key has signed this certificate. Does not look at names or times.
  package func hasSignature(of authority: Certificate) -> Bool {
    defer { ERR_clear_error() }
    guard let key = X509_get0_pubkey(authority.pointer) else { return false }
    return X509_verify(pointer, key) == 1
  }

  /// The number of authorities that may follow this one; nil for any number.
  package var pathLength: Int? {
    let length = X509_get_pathlen(pointer)
    return length < 0 ? nil : length
  }

  /// The SHA-1 hash of the public key's bits, the usual subject key identifier (RFC 5280, section 4.2.1.2).
  package static func keyID(ofPublicKey der: [UInt8]) -> [UInt8] {
    // `d2i_X509_PUBKEY` would also decode the key, which takes almost as long as a signature.
    let parts = der.withUnsafeBufferPointer { der -> OpaquePointer? in
      var position = der.baseAddress
      return d2i_ASN1_SEQUENCE_ANY(nil, &position, der.count)
    }
    defer {
      OPENSSL_sk_pop_free(parts) { ASN1_TYPE_free($0?.assumingMemoryBound(to: ASN1_TYPE.self)) }
      ERR_clear_error()
    }
    guard let key = OPENSSL_sk_value(parts, 1)?.load(as: ASN1_TYPE.self), key.type == V_ASN1_BIT_STRING,
      let bits = key.value.bit_string
    else { return [] }
    return HashFunction.sha1.digest(of: ASN1.bytes(bits))
  }
}
