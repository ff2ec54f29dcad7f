internal import Cryptography
internal import Primitives
internal import SecretMemory

/// The parameters of an encryption or decryption besides the text.
struct EncryptionOptions {
  var context: [UInt8] = []
  /// Only for keys with convergence version 1.
  var nonce: [UInt8] = []
  var version: Int64 = 0
  var associatedData: [UInt8] = []
  var padding = AsymmetricKey.EncryptionPadding.oaep(.sha256)
}

extension LoadedKey {
  /// The key version to use for the requested one; 0 is the latest.
  func version(toUse requested: Int64, for purpose: String) throws(OperationError) -> Int64 {
    if requested == 0 { return record.latest }
    if requested < 0 { throw OperationError("requested version for \(purpose) is negative") }
    if requested > record.latest {
      throw OperationError("requested version for \(purpose) is higher than the latest key version")
    }
    if requested < record.minEncryption || requested < record.minDecryption {
      throw OperationError("requested version for \(purpose) is less than the minimum encryption key version")
    }
    return requested
  }

  func encrypt(
    _ plaintext: [UInt8], _ options: EncryptionOptions, random: RandomSource
  ) throws(OperationError) -> (ciphertext: String, version: Int64) {
    guard type.supportsEncryption else {
      throw OperationError("message encryption not supported for key type \(type.name)")
    }
    let number = try version(toUse: options.version, for: "encryption")
    let sealed: [UInt8]
    if type.isRSA {
      sealed = try encryptRSA(plaintext, number, options.padding)
    } else if type.isMLKEM {
      sealed = try encapsulate(plaintext, number, options)
    } else {
      sealed = try seal(plaintext, number, options, random: random)
    }
    return (VersionedText(version: number, body: Base64.encode(sealed)).text, number)
  }

  func decrypt(_ ciphertext: String, _ options: EncryptionOptions) throws(OperationError) -> [UInt8] {
    guard type.supportsEncryption else {
      throw OperationError("message decryption not supported for key type \(type.name)")
    }
    let parsed = try VersionedText(ciphertext, "invalid ciphertext")
    if parsed.version > record.latest { throw OperationError("invalid ciphertext: version is too new") }
    if parsed.version < record.minDecryption { throw OperationError.tooOld }
    guard let sealed = try? Base64.decode(parsed.body) else {
      throw OperationError("invalid ciphertext: could not decode base64")
    }
    if type.isRSA { return try decryptRSA(sealed, parsed.version, options.padding) }
    if type.isMLKEM { return try decapsulate(sealed, parsed.version, options) }
    return try open(sealed, parsed.version, options)
  }

  // MARK: ML-KEM

  /// The result is the encapsulation of a secret (FIPS 203), followed by the text, encrypted with a key derived from
  /// that secret (RFC 5869). Each text has its own secret.
  private func encapsulate(
    _ plaintext: [UInt8], _ number: Int64, _ options: EncryptionOptions
  ) throws(OperationError) -> [UInt8] {
    if !options.nonce.isEmpty { throw OperationError("provided nonce not allowed for this key") }
    let pair = try pair(number)
    do throws(CryptographyError) {
      let (secret, encapsulation) = try pair.encapsulate()
      return try Self.encapsulatedCipher(secret).seal(
        plaintext, after: encapsulation, nonce: Self.zeroNonce, associatedData: options.associatedData)
    } catch { throw OperationError("the text cannot be encrypted", isInternal: true) }
  }

  private func decapsulate(
    _ sealed: [UInt8], _ number: Int64, _ options: EncryptionOptions
  ) throws(OperationError) -> [UInt8] {
    let pair = try pair(number)
    guard case .mlKEM(let parameters) = pair.kind else { throw OperationError.unusableKey }
    if !pair.hasPrivatePart { throw OperationError("requested version for decryption does not contain a private part") }
    guard sealed.count >= parameters.encapsulationBytes else { throw OperationError("invalid ciphertext length") }
    do throws(CryptographyError) {
      let secret = try pair.decapsulate(sealed[..<parameters.encapsulationBytes])
      return try Self.encapsulatedCipher(secret).open(
        sealed[parameters.encapsulationBytes...], nonce: Self.zeroNonce, associatedData: options.associatedData)
    } catch { throw OperationError.notAuthentic }
  }

  private static func encapsulatedCipher(_ secret: SecretBytes) throws(CryptographyError) -> AuthenticatedCipher {
    try AuthenticatedCipher(.aesGCM, key: HKDF.derive(from: secret, info: "transit ml-kem aes256-gcm", count: 32))
  }

  private static let zeroNonce = [UInt8](repeating: 0, count: AuthenticatedCipher.nonceBytes)

  // MARK: RSA

  private func encryptRSA(
    _ plaintext: [UInt8], _ number: Int64, _ padding: AsymmetricKey.EncryptionPadding
  ) throws(OperationError) -> [UInt8] {
    let pair = try pair(number)
    do { return try pair.encrypt(SecretBytes(copying: plaintext), padding) } catch {
      if error == .messageLength {
        throw OperationError(
          "failed to RSA encrypt the plaintext: crypto/rsa: message too long for RSA key size", isInternal: true)
      }
      throw OperationError.unusableKey
    }
  }

  private func decryptRSA(
    _ sealed: [UInt8], _ number: Int64, _ padding: AsymmetricKey.EncryptionPadding
  ) throws(OperationError) -> [UInt8] {
    let pair = try pair(number)
    do throws(CryptographyError) {
      let plaintext = try pair.decrypt(sealed, padding)
      // About one OAEP ciphertext in 400 also has a valid padding of PKCS #1 v1.5, and would give random bytes.
      if padding == .pkcs1, (try? pair.decrypt(sealed, .oaep(.sha256))) != nil { throw .notAuthentic }
      return plaintext.withBytes { Array($0) }
    } catch {
      switch error {
      case .unsuitableKey: throw OperationError("requested version for decryption does not contain a private part")
      default:
        throw OperationError("failed to RSA decrypt the ciphertext: crypto/rsa: decryption error", isInternal: true)
      }
    }
  }

  // MARK: Ciphers

  /// Convergence version 1: the client sends the nonce, and the ciphertext does not contain it.
  private static let nonceFromClient: Int64 = 1
  /// Convergence version 2: the nonce is derived from context and plaintext.
  private static let nonceFromContext: Int64 = 2

  private func convergence(_ number: Int64) throws(OperationError) -> Int64 {
    if record.convergence > 0 { return record.convergence }
    let stored = try version(number).convergence
    return stored > 0 ? stored : record.convergence < 0 ? 3 : Self.nonceFromClient
  }

  private func seal(
    _ plaintext: [UInt8], _ number: Int64, _ options: EncryptionOptions, random: RandomSource
  ) throws(OperationError) -> [UInt8] {
    let keys = try keys(number, context: options.context)
    let nonce: [UInt8]
    var includesNonce = true
    if record.isConvergent {
      let convergenceVersion = try convergence(number)
      if convergenceVersion == Self.nonceFromClient {
        guard options.nonce.count == AuthenticatedCipher.nonceBytes else {
          throw OperationError("nonce must be 12 bytes long when using this key")
        }
        nonce = options.nonce
        includesNonce = false
      } else {
        if !options.nonce.isEmpty { throw OperationError("provided nonce not allowed for this key") }
        let secret = convergenceVersion == Self.nonceFromContext ? SecretBytes(copying: options.context) : keys.nonceKey
        guard let secret else { throw OperationError.unusableKey }
        nonce = Self.convergentNonce(plaintext, options.associatedData, secret)
      }
    } else {
      if !options.nonce.isEmpty { throw OperationError("provided nonce not allowed for this key") }
      nonce = random.bytes(AuthenticatedCipher.nonceBytes)
    }
    do {
      return try keys.cipher.seal(
        plaintext, after: includesNonce ? nonce : [], nonce: nonce, associatedData: options.associatedData)
    } catch { throw OperationError("the text cannot be encrypted", isInternal: true) }
  }

  /// The same message gets the same nonce. A different text or different associated data is a different message, and
  /// must have a different nonce, or the cipher would be insecure. The ciphertext contains the nonce, so Vault can
  /// decrypt it, too.
  private static func convergentNonce(
    _ plaintext: [UInt8], _ associatedData: [UInt8], _ secret: SecretBytes
  ) -> [UInt8] {
    let code: [UInt8]
    if associatedData.isEmpty {
      code = HMACKey(secret).authenticate(plaintext)
    } else {
      let nonceKey = HMACKey(HKDF.derive(from: secret, info: "nonces with associated data", count: 32))
      let length = withUnsafeBytes(of: UInt64(associatedData.count).bigEndian) { Array($0) }
      code = nonceKey.authenticate(length + associatedData + plaintext)
    }
    return Array(code[..<AuthenticatedCipher.nonceBytes])
  }

  private func open(_ sealed: [UInt8], _ number: Int64, _ options: EncryptionOptions) throws(OperationError) -> [UInt8]
  {
    let keys = try keys(number, context: options.context)
    var nonce: [UInt8]
    var body = sealed[...]
    if record.isConvergent, try convergence(number) == Self.nonceFromClient {
      guard options.nonce.count == AuthenticatedCipher.nonceBytes else {
        throw OperationError("invalid convergent nonce supplied")
      }
      nonce = options.nonce
    } else {
      guard sealed.count >= AuthenticatedCipher.nonceBytes else { throw OperationError("invalid ciphertext length") }
      nonce = Array(sealed[..<AuthenticatedCipher.nonceBytes])
      body = sealed[AuthenticatedCipher.nonceBytes...]
    }
    do { return try keys.cipher.open(body, nonce: nonce, associatedData: options.associatedData) } catch {
      if record.isDerived, record.derivation == .counterMode,
        let text = try? self.keys(number, context: options.context, counter: 1).cipher.open(
          body, nonce: nonce, associatedData: options.associatedData)
      {
        return text
      }
      throw OperationError.notAuthentic
    }
  }

  private struct CipherKeys {
    var cipher: AuthenticatedCipher
    /// The key that derives convergent nonces.
    var nonceKey: SecretBytes?
  }

  /// The cipher of a version. If the key is derived, it is the cipher for the context.
  private func keys(_ number: Int64, context: [UInt8], counter: UInt8 = 0) throws(OperationError) -> CipherKeys {
    if !record.isDerived { return CipherKeys(cipher: try cipher(number), nonceKey: nil) }
    guard case .cipher(let algorithm, let count) = type.family, case .secret(let key) = try version(number).material
    else { throw OperationError.unusableKey }
    var makesNonces = false
    if record.isConvergent { makesNonces = try convergence(number) > Self.nonceFromContext }
    let derived = try derive(from: key, context: context, count: makesNonces ? count + 32 : count, counter: counter)
    let parts = derived.withBytes { bytes in
      (
        SecretBytes(copying: bytes[..<count]),
        makesNonces ? SecretBytes(copying: bytes[count...]) : nil
      )
    }
    do {
      return CipherKeys(cipher: try AuthenticatedCipher(algorithm, key: parts.0), nonceKey: parts.1)
    } catch { throw OperationError.unusableKey }
  }
}

/// `vault:v1:…`: the key version and the encoded result. Ciphertexts, signatures and HMACs have this format.
struct VersionedText {
  let version: Int64
  let body: String

  static let prefix = "vault:v"

  init(version: Int64, body: String) {
    self.version = version
    self.body = body
  }

  /// - Parameters:
  ///   - kind: the start of error messages.
  ///   - noPrefix: their start if the prefix is missing; nil for `kind`.
  init(_ text: String, _ kind: String, noPrefix: String? = nil) throws(OperationError) {
    guard text.utf8.starts(with: Self.prefix.utf8) else { throw OperationError("\(noPrefix ?? kind): no prefix") }
    let rest = text.utf8.dropFirst(Self.prefix.utf8.count)
    guard let colon = rest.firstIndex(of: UInt8(ascii: ":")) else {
      throw OperationError("\(kind): wrong number of fields")
    }
    guard let number = Int64(String(decoding: rest[..<colon], as: UTF8.self)) else {
      throw OperationError("\(kind): version number could not be decoded")
    }
    // Old servers wrote version 0 for the first version.
    version = number == 0 ? 1 : number
    body = String(decoding: rest[rest.index(after: colon)...], as: UTF8.self)
  }

  var text: String { "\(Self.prefix)\(version):\(body)" }
}

extension OperationError {
  static let notAuthentic: OperationError = OperationError("cipher: message authentication failed")
  static let tooOld = OperationError("ciphertext or signature version is disallowed by policy (too old)")
}
