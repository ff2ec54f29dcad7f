internal import COpenSSL
internal import Primitives

extension AsymmetricKey {
  /// The salt of an RSA-PSS signature.
  package enum SaltLength: Sendable, Equatable {
    /// Signing uses the maximum length, and verification detects the length.
    case automatic
    case hash
    case bytes(Int)
  }

  package enum SignatureScheme: Sendable, Equatable {
    /// Ed25519 over the message.
    case ed25519
    /// ML-DSA (FIPS 204, algorithm 2) over the message, with an empty context.
    case mlDSA
    /// ECDSA over a digest of any length. The signature is in DER.
    case ecdsa
    /// RSASSA-PKCS1-v1_5 (RFC 8017, section 8.2) over a digest, or over the input itself if the hash function is nil.
    case pkcs1(HashFunction?)
    /// RSASSA-PSS (RFC 8017, section 8.1) over a digest. MGF1 uses the same hash function.
    case pss(HashFunction, SaltLength)
  }

  /// Signs a message (Ed25519, ML-DSA) or a digest (all others).
  /// - Throws: `.unsuitableKey` if the key does not support the scheme or has no private part, `.digestLength` if the
  ///   digest or the salt has the wrong length.
  package func sign(_ message: [UInt8], _ scheme: SignatureScheme) throws(CryptographyError) -> [UInt8] {
    guard hasPrivatePart else { throw .unsuitableKey }
    if scheme.signsMessage { return try signMessage(message, scheme) }
    guard case .rsa = kind else { return try signDigest(message, scheme) }
    return try runPrivateKeyOperation { () throws(CryptographyError) in try signDigest(message, scheme) }
  }

  private func signDigest(_ message: [UInt8], _ scheme: SignatureScheme) throws(CryptographyError) -> [UInt8] {
    let context = try prepared(scheme, digest: message, signing: true)
    defer { EVP_PKEY_CTX_free(context) }
    var count = Int(EVP_PKEY_get_size(handle.pointer))
    let capacity = count
    var done: Int32 = 0
    let signature = [UInt8](unsafeUninitializedCapacity: capacity) { out, filled in
      done = EVP_PKEY_sign(context, out.baseAddress, &count, message, message.count)
      filled = done == 1 ? min(count, capacity) : 0
    }
    guard done == 1 else {
      ERR_clear_error()
      throw .digestLength
    }
    return signature
  }

  /// Returns whether the signature is valid for the message or digest.
  package func verify(
    _ signature: [UInt8], of message: [UInt8], _ scheme: SignatureScheme
  ) throws(CryptographyError) -> Bool {
    defer { ERR_clear_error() }
    if scheme.signsMessage { return try verifyMessage(signature, of: message, scheme) }
    let context: OpaquePointer
    do { context = try prepared(scheme, digest: message, signing: false) } catch {
      if error == .digestLength { return false }
      throw error
    }
    defer { EVP_PKEY_CTX_free(context) }
    return EVP_PKEY_verify(context, signature, signature.count, message, message.count) == 1
  }

  /// The maximum salt length of a PSS signature with this key; negative if the key is too short for the hash.
  package func maxSaltLength(_ hash: HashFunction) -> Int {
    guard case .rsa(let bits) = kind else { return -1 }
    return (bits - 1 + 7) / 8 - hash.outputBytes - 2
  }

  private func prepared(
    _ scheme: SignatureScheme, digest: [UInt8], signing: Bool
  ) throws(CryptographyError) -> OpaquePointer {
    guard let context = EVP_PKEY_CTX_new_from_pkey(nil, handle.pointer, nil) else { throw .library }
    do throws(CryptographyError) {
      let initialized = signing ? EVP_PKEY_sign_init(context) : EVP_PKEY_verify_init(context)
      guard initialized == 1 else { throw .library }
      try configure(context, scheme, digest: digest, signing: signing)
    } catch {
      EVP_PKEY_CTX_free(context)
      throw error
    }
    return context
  }

  private func configure(
    _ context: OpaquePointer, _ scheme: SignatureScheme, digest: [UInt8], signing: Bool
  ) throws(CryptographyError) {
    switch (scheme, kind) {
    case (.ecdsa, .ecdsa): break
    case (.pkcs1(let hash), .rsa):
      guard EVP_PKEY_CTX_set_rsa_padding(context, RSA_PKCS1_PADDING) == 1 else { throw .library }
      guard let hash else { return }
      guard digest.count == hash.outputBytes else { throw .digestLength }
      guard EVP_PKEY_CTX_set_signature_md(context, hash.algorithm) == 1 else { throw .library }
    case (.pss(let hash, let salt), .rsa):
      guard digest.count == hash.outputBytes else { throw .digestLength }
      let maxSalt = maxSaltLength(hash)
      let count: Int
      switch salt {
      case .automatic: count = signing ? maxSalt : Int(RSA_PSS_SALTLEN_AUTO)
      case .hash: count = hash.outputBytes
      case .bytes(let bytes):
        guard bytes >= 0 else { throw .digestLength }
        count = bytes
      }
      guard maxSalt >= 0, count <= maxSalt else { throw .digestLength }
      guard EVP_PKEY_CTX_set_rsa_padding(context, RSA_PKCS1_PSS_PADDING) == 1,
        EVP_PKEY_CTX_set_signature_md(context, hash.algorithm) == 1,
        EVP_PKEY_CTX_set_rsa_mgf1_md(context, hash.algorithm) == 1,
        EVP_PKEY_CTX_set_rsa_pss_saltlen(context, Int32(count)) == 1
      else { throw .library }
    default: throw .unsuitableKey
    }
  }

  private func signMessage(_ message: [UInt8], _ scheme: SignatureScheme) throws(CryptographyError) -> [UInt8] {
    guard kind.messageScheme == scheme else { throw .unsuitableKey }
    guard let context = EVP_MD_CTX_new() else { throw .library }
    defer { EVP_MD_CTX_free(context) }
    guard EVP_DigestSignInit_ex(context, nil, nil, nil, nil, handle.pointer, nil) == 1 else { throw .library }
    let capacity = Int(EVP_PKEY_get_size(handle.pointer))
    var count = capacity
    var done: Int32 = 0
    let signature = [UInt8](unsafeUninitializedCapacity: capacity) { out, filled in
      done = EVP_DigestSign(context, out.baseAddress, &count, message, message.count)
      filled = done == 1 ? min(count, capacity) : 0
    }
    guard done == 1 else {
      ERR_clear_error()
      throw .library
    }
    return signature
  }

  private func verifyMessage(
    _ signature: [UInt8], of message: [UInt8], _ scheme: SignatureScheme
  ) throws(CryptographyError) -> Bool {
    guard kind.messageScheme == scheme else { throw .unsuitableKey }
    guard let context = EVP_MD_CTX_new() else { throw .library }
    defer { EVP_MD_CTX_free(context) }
    guard EVP_DigestVerifyInit_ex(context, nil, nil, nil, nil, handle.pointer, nil) == 1 else { throw .library }
    return EVP_DigestVerify(context, signature, signature.count, message, message.count) == 1
  }
}

extension AsymmetricKey.SignatureScheme {
  fileprivate var signsMessage: Bool { self == .ed25519 || self == .mlDSA }
}

extension AsymmetricKey.Kind {
  fileprivate var messageScheme: AsymmetricKey.SignatureScheme? {
    switch self {
    case .ed25519: .ed25519
    case .mlDSA: .mlDSA
    case .ecdsa, .rsa, .mlKEM: nil
    }
  }
}

/// Converts ECDSA signatures between DER (RFC 3279, section 2.2.3) and the IEEE P1363 format: r and s, each with the
/// length of the curve's field (RFC 7518, section 3.4).
package enum ECDSASignature {
  package enum Malformed: Error, Equatable {
    case structure
    /// Other bytes follow the signature.
    case extraData
  }

  /// Throws if the bytes are not a signature in DER. Does not verify the signature.
  package static func check(der: [UInt8]) throws(Malformed) { _ = try numbers(der) }

  /// Nil if r or s is too long for the curve.
  package static func p1363(der: [UInt8], curve: AsymmetricKey.Curve) throws(Malformed) -> [UInt8]? {
    let signature = try numbers(der)
    let width = curve.fieldBytes
    var succeeded = false
    let bytes = [UInt8](unsafeUninitializedCapacity: 2 * width) { out, filled in
      guard let base = out.baseAddress else { return }
      succeeded =
        BN_bn2binpad(ECDSA_SIG_get0_r(signature.pointer), base, Int32(width)) == Int32(width)
        && BN_bn2binpad(ECDSA_SIG_get0_s(signature.pointer), base + width, Int32(width)) == Int32(width)
      filled = succeeded ? 2 * width : 0
    }
    return succeeded ? bytes : nil
  }

  /// The first half is r and the second is s, of any length. Nil if memory runs out.
  package static func der(p1363 bytes: [UInt8]) -> [UInt8]? {
    guard bytes.count <= 1024, let pointer = ECDSA_SIG_new() else { return nil }
    let signature = Signature(pointer)
    let half = bytes.count / 2
    let r = Array(bytes[..<half])
    let s = Array(bytes[half...])
    guard let first = BN_bin2bn(r, Int32(r.count), nil) else { return nil }
    guard let second = BN_bin2bn(s, Int32(s.count), nil) else {
      BN_free(first)
      return nil
    }
    guard ECDSA_SIG_set0(signature.pointer, first, second) == 1 else {
      BN_free(first)
      BN_free(second)
      return nil
    }
    return DER.encode { i2d_ECDSA_SIG(signature.pointer, $0) }
  }

  private final class Signature {
    let pointer: OpaquePointer
    init(_ pointer: OpaquePointer) { self.pointer = pointer }
    deinit { ECDSA_SIG_free(pointer) }
  }

  private static func numbers(_ der: [UInt8]) throws(Malformed) -> Signature {
    var read = 0
    let pointer = der.withUnsafeBufferPointer { der in
      var position = der.baseAddress
      let start = position
      let signature = d2i_ECDSA_SIG(nil, &position, der.count)
      if let position, let start { read = position - start }
      return signature
    }
    guard let pointer else {
      ERR_clear_error()
      throw .structure
    }
    let signature = Signature(pointer)
    if read != der.count { throw .extraData }
    return signature
  }
}
