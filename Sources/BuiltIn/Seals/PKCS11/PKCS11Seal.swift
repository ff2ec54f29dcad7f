internal import CPKCS11
package import Primitives
package import SealAPI
internal import SealEnvelope
package import SecretMemory

/// Wraps the root key with a key in a hardware security module (HSM).
package struct PKCS11Seal: Seal {
  package struct Configuration: Sendable {
    /// The path of the vendor's PKCS #11 library.
    package var library: String
    /// The token, by its slot or by its label.
    package var slot: UInt?
    package var tokenLabel = ""
    package var pin: SecretBytes
    /// The key, by its label, its ID or both.
    package var keyLabel = ""
    package var keyID: [UInt8] = []
    /// Nil for AES-GCM, or AES-CBC if the HSM has no AES-GCM.
    package var mechanism: HSMMechanism?
    package var oaepHash = OAEPHash.sha256
    /// Creates an AES key if there is none.
    package var generatesKey = false

    package init(library: String, pin: SecretBytes) {
      self.library = library
      self.pin = pin
    }

    /// Identifies the key in stored data and messages.
    var keyName: String { [keyLabel, Hex.encode(keyID)].filter { !$0.isEmpty }.joined(separator: "/") }
  }

  private let configuration: Configuration
  private let envelope: SealEnvelope
  private let random: RandomSource
  /// Set after the HSM has refused the PIN. The server tries its seals again and again, and would lock the PIN.
  private let pinRefusal = FiberMutex<SealError?>(nil)

  package init(_ configuration: Configuration, random: RandomSource) {
    self.configuration = configuration
    self.random = random
    envelope = SealEnvelope(type: "pkcs11", random: random)
  }

  /// Why this build of the program cannot use an HSM. Nil if it can.
  package static var refusal: SealError? {
    guard let advice = coffer_pkcs11_refusal() else { return nil }
    return .refused("cannot load a PKCS #11 library; \(String(cString: advice))")
  }

  package var type: String { "pkcs11" }

  package func wrap(_ key: SecretBytes) throws(SealError) -> SealedKey {
    try envelope.wrap(key) { (dataKey) throws(SealError) in
      SealEnvelope.EncryptedDataKey(text: try encrypt(dataKey), keyID: configuration.keyName)
    }
  }

  package func unwrap(_ sealed: SealedKey) throws(SealError) -> SecretBytes {
    do throws(SealError) { return try envelope.unwrap(sealed) { (text) throws(SealError) in try decrypt(text) } } catch
    {
      guard case .refused(let reason) = error, !recognizes(sealed) else { throw error }
      throw .refused(
        "\(reason). The key \"\(sealed.keyID)\" has wrapped the root key, and only a seal migration changes that")
    }
  }

  /// The PIN can be wrong, and the key can lack a right, so this encrypts and decrypts something.
  package func check() throws(SealError) {
    let key = SecretBytes(count: SealEnvelope.dataKeyBytes, fill: random.fill)
    guard try decrypt(try encrypt(key)) == key else { throw .refused("the HSM did not decrypt what it encrypted") }
  }

  package func recognizes(_ sealed: SealedKey) -> Bool { sealed.keyID == configuration.keyName }

  private func session() throws(SealError) -> HSMSession {
    try pinRefusal.withLock { refusal throws(SealError) in
      if let refusal { throw refusal }
      do throws(SealError) { return try HSMSession(configuration) } catch {
        if error == HSMLibrary.wrongPIN { refusal = error }
        throw error
      }
    }
  }

  // MARK: Data keys

  /// Returns `MECHANISM:NONCE:CIPHERTEXT`, the last two in base64.
  private func encrypt(_ dataKey: SecretBytes) throws(SealError) -> String {
    let session = try session()
    let mechanism = configuration.mechanism ?? (session.supports(CKM_AES_GCM) ? .aesGCM : .aesCBC)
    let key = try key(mechanism.encryptionKeyClass, in: session, mayGenerate: mechanism != .rsaOAEP)
    let functions = session.functions
    var ciphertext = [UInt8](repeating: 0, count: Self.maximumBytes)
    var count = CK_ULONG(ciphertext.count)
    var result = CKR_OK
    /// Returns the result of `C_EncryptInit`.
    func attempt(_ nonce: inout [UInt8]) -> CK_RV {
      mechanism.with(nonce: &nonce, hash: configuration.oaepHash) { parameters -> CK_RV in
        let started = functions.C_EncryptInit(session.handle, parameters, key)
        guard started == CKR_OK else { return started }
        result = dataKey.withBytes { bytes in
          // The HSM only reads the data key.
          let input = UnsafeMutableRawBufferPointer(mutating: bytes).assumingMemoryBound(to: UInt8.self)
          return functions.C_Encrypt(session.handle, input.baseAddress, CK_ULONG(input.count), &ciphertext, &count)
        }
        return started
      }
    }
    var nonce = random.bytes(mechanism.nonceBytes)
    var started = attempt(&nonce)
    if started != CKR_OK && mechanism == .aesGCM {
      // AWS CloudHSM accepts only zeros, and writes its own nonce over them. If they stay, the result is not safe.
      nonce = [UInt8](repeating: 0, count: mechanism.nonceBytes)
      if attempt(&nonce) == CKR_OK, nonce.contains(where: { $0 != 0 }) { started = CKR_OK }
    }
    try HSMLibrary.check(started, "C_EncryptInit")
    try HSMLibrary.check(result, "C_Encrypt")
    let encoded = Base64.encode(Array(ciphertext.prefix(Int(min(count, CK_ULONG(ciphertext.count))))))
    return "\(mechanism.rawValue):\(Base64.encode(nonce)):\(encoded)"
  }

  private func decrypt(_ text: String) throws(SealError) -> SecretBytes {
    let parts = text.split(separator: ":", omittingEmptySubsequences: false).map(String.init)
    guard parts.count == 3, let mechanism = UInt(parts[0]).flatMap(HSMMechanism.init(rawValue:)),
      let nonce = try? Base64.decode(parts[1]), let ciphertext = try? Base64.decode(parts[2])
    else { throw .damaged }
    return try decrypt(ciphertext, nonce: nonce, mechanism: mechanism, in: try session())
  }

  /// Decrypts what another server has encrypted with the key by AES-GCM or RSA-OAEP. The kind of the key decides which.
  /// - Parameter nonce: empty for RSA-OAEP, or if the ciphertext begins with it.
  package func decrypt(_ ciphertext: [UInt8], nonce: [UInt8]) throws(SealError) -> SecretBytes {
    let session = try session()
    guard configuration.mechanism != .rsaOAEP, try session.key(CKO_SECRET_KEY, configuration) != nil else {
      return try decrypt(ciphertext, nonce: [], mechanism: .rsaOAEP, in: session)
    }
    let all = nonce + ciphertext
    let count = nonce.isEmpty ? HSMMechanism.aesGCM.nonceBytes : nonce.count
    guard all.count > count else { throw .damaged }
    return try decrypt(Array(all[count...]), nonce: Array(all[..<count]), mechanism: .aesGCM, in: session)
  }

  private func decrypt(
    _ ciphertext: [UInt8], nonce: [UInt8], mechanism: HSMMechanism, in session: HSMSession
  ) throws(SealError) -> SecretBytes {
    var ciphertext = ciphertext
    var nonce = nonce
    let capacity = max(Self.maximumBytes, ciphertext.count)
    let key = try key(mechanism.decryptionKeyClass, in: session, mayGenerate: false)
    let functions = session.functions
    let started = mechanism.with(nonce: &nonce, hash: configuration.oaepHash) {
      functions.C_DecryptInit(session.handle, $0, key)
    }
    try HSMLibrary.check(started, "C_DecryptInit")
    var count = CK_ULONG(capacity)
    var result = CKR_OK
    let plaintext = SecretBytes(count: capacity) { buffer in
      let output = buffer.assumingMemoryBound(to: UInt8.self).baseAddress
      result = functions.C_Decrypt(session.handle, &ciphertext, CK_ULONG(ciphertext.count), output, &count)
    }
    // Modules report a wrong AES-GCM tag with different errors.
    if result == CKR_GENERAL_ERROR && mechanism == .aesGCM { result = CKR_ENCRYPTED_DATA_INVALID }
    try HSMLibrary.check(result, "C_Decrypt")
    return plaintext.withBytes { SecretBytes(copying: $0.prefix(Int(min(count, CK_ULONG(capacity))))) }
  }

  /// Enough for a data key with any mechanism, also with an RSA key of 8192 bits.
  private static let maximumBytes = 1024

  private func key(
    _ keyClass: CK_OBJECT_CLASS, in session: HSMSession, mayGenerate: Bool
  ) throws(SealError) -> CK_OBJECT_HANDLE {
    if let key = try session.key(keyClass, configuration) { return key }
    guard mayGenerate && configuration.generatesKey else {
      throw .refused("the HSM has no key \"\(configuration.keyName)\" of the kind that the mechanism needs")
    }
    return try session.generateKey(configuration)
  }
}
