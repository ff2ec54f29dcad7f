internal import Cryptography
internal import Primitives
internal import SecretMemory

/// The algorithm and the encoding of a signature.
struct SignatureOptions {
  enum Marshaling: String { case asn1, jws }

  /// Nil for `none`, which only RSA with PKCS #1 v1.5 supports.
  var hash: HashFunction? = .sha256
  var padding = "pss"
  var marshaling = Marshaling.asn1
  var salt = AsymmetricKey.SaltLength.automatic
  var isPrehashed = false
  var hasSignatureContext = false
}

extension LoadedKey {
  func sign(
    _ input: [UInt8], version requested: Int64, context: [UInt8], _ options: SignatureOptions
  ) throws(OperationError) -> (signature: String, version: Int64, publicKey: [UInt8]?) {
    try checkVariant(options)
    let number = try version(toUse: requested, for: "signing")
    guard try version(number).material.hasPrivatePart else {
      throw OperationError("requested version for signing does not contain a private part")
    }
    let pair = try pair(number, context: context)
    let scheme = try scheme(options, pair)
    var signature: [UInt8]
    do { signature = try pair.sign(message(input, options), scheme) } catch {
      if error != .digestLength { throw OperationError.unusableKey }
      throw OperationError(
        options.hash == nil
          ? "crypto/rsa: message too long for RSA key size" : "crypto/rsa: input must be hashed with given hash")
    }
    if options.marshaling == .jws, case .ecdsa(let curve) = pair.kind {
      guard let flat = try? ECDSASignature.p1363(der: signature, curve: curve) else {
        throw OperationError.unusableKey
      }
      signature = flat
    }
    let body =
      options.marshaling == .jws
      ? Base64.encode(signature, alphabet: .url, padded: false) : Base64.encode(signature)
    let publicKey = record.isDerived ? try? pair.rawPublicKey() : nil
    return (VersionedText(version: number, body: body).text, number, publicKey)
  }

  func verify(
    _ signature: String, of input: [UInt8], context: [UInt8], _ options: SignatureOptions
  ) throws(OperationError) -> Bool {
    do { try checkVariant(options) } catch { throw OperationError("failed to parse item: " + error.text) }
    let parsed = try VersionedText(signature, "invalid signature")
    if parsed.version > record.latest { throw OperationError("invalid signature: version is too new") }
    if parsed.version < record.minDecryption { throw OperationError.tooOld }
    let decoded =
      options.marshaling == .jws
      ? try? Base64.decode(parsed.body, alphabet: .url, padded: false) : try? Base64.decode(parsed.body)
    guard var bytes = decoded else { throw OperationError("invalid base64 signature value") }
    let pair = try pair(parsed.version, context: context)
    let scheme = try scheme(options, pair)
    if case .ecdsa(let curve) = pair.kind {
      if options.marshaling == .jws {
        guard let der = ECDSASignature.der(p1363: bytes) else {
          throw OperationError("supplied signature is invalid")
        }
        if bytes.count != 2 * curve.fieldBytes { return false }
        bytes = der
      }
      do { try ECDSASignature.check(der: bytes) } catch {
        throw OperationError(
          error == .extraData ? "supplied signature contains extra data" : "supplied signature is invalid")
      }
    }
    do { return try pair.verify(bytes, of: message(input, options), scheme) } catch { throw OperationError.unusableKey }
  }

  private func pair(_ number: Int64, context: [UInt8]) throws(OperationError) -> AsymmetricKey {
    guard type == .ed25519 else { return try pair(number) }
    if record.isDerived && context.isEmpty {
      throw OperationError("error deriving key: " + OperationError.missingContext.text)
    }
    return try ed25519(number, context: context)
  }

  /// Ed25519 and ML-DSA hash the message themselves. Only their pure variants are supported.
  private func checkVariant(_ options: SignatureOptions) throws(OperationError) {
    if type.isMLDSA {
      if options.isPrehashed {
        throw OperationError("keys of type ml-dsa sign the message itself: prehashed must be false")
      }
      if options.hash != .sha256 {
        throw OperationError("keys of type ml-dsa sign the message itself: hash_algorithm should not be set")
      }
      if options.hasSignatureContext { throw OperationError("signature_context must be empty for keys of type ml-dsa") }
    }
    guard type == .ed25519 else { return }
    let prefix = "failed to parse batch item: only Pure Ed25519 signatures supported, "
    if options.isPrehashed { throw OperationError(prefix + "prehashed must be false") }
    // SHA-512 would select Ed25519ph, and other hashes are ignored.
    // Vault's message misspells the field, and clients match it.
    if options.hash == .sha512 { throw OperationError(prefix + "hash_alogithm should not be set") }
    if options.hasSignatureContext { throw OperationError(prefix + "signature_context must be empty") }
  }

  private func message(_ input: [UInt8], _ options: SignatureOptions) -> [UInt8] {
    guard type != .ed25519, !type.isMLDSA, !options.isPrehashed, let hash = options.hash else { return input }
    return hash.digest(of: input)
  }

  private func scheme(
    _ options: SignatureOptions, _ pair: AsymmetricKey
  ) throws(OperationError) -> AsymmetricKey.SignatureScheme {
    switch pair.kind {
    case .ed25519: return .ed25519
    case .ecdsa: return .ecdsa
    case .mlDSA: return .mlDSA
    case .mlKEM: throw OperationError.unusableKey
    case .rsa:
      switch options.padding {
      case "pkcs1v15": return .pkcs1(options.hash)
      case "pss", "":
        guard let hash = options.hash else { throw OperationError("unsupported hash algorithm for pss") }
        if case .bytes(let count) = options.salt, !(0...max(0, pair.maxSaltLength(hash))).contains(count) {
          throw OperationError("requested salt length \(count) is invalid")
        }
        return .pss(hash, options.salt)
      default: throw OperationError("unsupported rsa signature algorithm \(options.padding)")
      }
    }
  }
}

extension LoadedKey {
  func authenticate(_ input: [UInt8], version requested: Int64, _ hash: HashFunction) throws(OperationError) -> String {
    let number = requested == 0 ? record.latest : requested
    if number > record.latest {
      throw OperationError("key version does not exist; latest key version is \(record.latest)")
    }
    if number < 0 { throw OperationError("key version does not exist") }
    if number < record.minEncryption || number < record.minDecryption {
      throw OperationError("cannot generate HMAC: version is too old (disallowed by policy)")
    }
    return VersionedText(version: number, body: Base64.encode(try mac(number, hash).authenticate(input))).text
  }

  func verify(hmac: String, of input: [UInt8], _ hash: HashFunction) throws(OperationError) -> Bool {
    let parsed = try VersionedText(hmac, "invalid HMAC", noPrefix: "invalid HMAC to verify")
    let code = try Base64Input.decode(parsed.body, "unable to decode verification HMAC as base64: ")
    if parsed.version > record.latest { throw OperationError("invalid HMAC: version is too new") }
    if parsed.version < record.minDecryption {
      throw OperationError("cannot verify HMAC: version is too old (disallowed by policy)")
    }
    let expected = try mac(parsed.version, hash).authenticate(input)
    return expected.withUnsafeBytes { expected in code.withUnsafeBytes { constantTimeEqual(expected, $0) } }
  }
}
