internal import Cryptography
internal import Primitives
internal import SecretMemory
internal import StorageAPI

/// A key as stored by one commit, with its initialized ciphers and key pairs.
final class LoadedKey: Sendable {
  let name: String
  let record: KeyRecord
  /// The commit that wrote it; 0 if the key was not read from the store.
  let index: CommitIndex

  private struct MACIdentifier: Hashable {
    var version: Int64
    var hash: HashFunction
  }
  private struct Initialized {
    var ciphers: [Int64: AuthenticatedCipher] = [:]
    var pairs: [Int64: AsymmetricKey] = [:]
    var macs: [MACIdentifier: HMACKey] = [:]
    var cmacs: [Int64: CMACKey] = [:]
  }
  private let initialized = Locked(Initialized())

  init(name: String, record: KeyRecord, index: CommitIndex = 0) {
    self.name = name
    self.record = record
    self.index = index
  }

  var type: KeyType { record.type }

  func version(_ number: Int64) throws(OperationError) -> KeyVersion {
    guard let version = record.versions[number] else { throw OperationError("no such key version") }
    return version
  }

  /// The cipher of a version that is not derived.
  func cipher(_ number: Int64) throws(OperationError) -> AuthenticatedCipher {
    if let cipher = initialized.withLock({ $0.ciphers[number] }) { return cipher }
    guard case .cipher(let algorithm, _) = type.family, case .secret(let key) = try version(number).material else {
      throw OperationError.unusableKey
    }
    let cipher: AuthenticatedCipher
    do { cipher = try AuthenticatedCipher(algorithm, key: key) } catch { throw OperationError.unusableKey }
    initialized.withLock { $0.ciphers[number] = cipher }
    return cipher
  }

  /// The key pair of a version that is not derived.
  func pair(_ number: Int64) throws(OperationError) -> AsymmetricKey {
    if let pair = initialized.withLock({ $0.pairs[number] }) { return pair }
    let material = try version(number).material
    let pair: AsymmetricKey?
    do { pair = try material.asymmetricKey() } catch { throw OperationError.unusableKey }
    guard let pair else { throw OperationError.unusableKey }
    initialized.withLock { $0.pairs[number] = pair }
    return pair
  }

  func mac(_ number: Int64, _ hash: HashFunction) throws(OperationError) -> HMACKey {
    let name = MACIdentifier(version: number, hash: hash)
    if let mac = initialized.withLock({ $0.macs[name] }) { return mac }
    let version = try version(number)
    let mac: HMACKey
    if type == .hmac, case .secret(let key) = version.material {
      mac = HMACKey(key, hash: hash)
    } else {
      guard version.hasHMACKey else { throw OperationError("no HMAC key exists for that key version") }
      mac = HMACKey(version.hmacKey, hash: hash)
    }
    initialized.withLock { $0.macs[name] = mac }
    return mac
  }

  func cmacKey(_ number: Int64) throws(OperationError) -> CMACKey {
    if let key = initialized.withLock({ $0.cmacs[number] }) { return key }
    guard case .secret(let secret) = try version(number).material, let key = try? CMACKey(secret) else {
      throw OperationError.unusableKey
    }
    initialized.withLock { $0.cmacs[number] = key }
    return key
  }

  // MARK: Derived keys

  /// Derives `count` bytes for the context.
  /// - Parameter counter: Vault counts from 0. Ciphertexts whose key was derived with 1 must open, too.
  func derive(from key: SecretBytes, context: [UInt8], count: Int, counter: UInt8) throws(OperationError) -> SecretBytes
  {
    guard !context.isEmpty else { throw OperationError.missingContext }
    switch record.derivation {
    case .hkdf: return HKDF.derive(from: key, salt: [], info: context, count: count)
    case .counterMode:
      let block = HMACKey(key).authenticate([0, 0, 0, counter] + context + [0, 0, 1, 0])
      guard count <= block.count else { throw OperationError.unusableKey }
      return SecretBytes(copying: block[..<count])
    }
  }

  /// The Ed25519 key pair of the version. If the key is derived, it is the one for the context.
  func ed25519(_ number: Int64, context: [UInt8]) throws(OperationError) -> AsymmetricKey {
    if !record.isDerived { return try pair(number) }
    guard case .ed25519(let seed, let publicKey) = try version(number).material else {
      throw OperationError.unusableKey
    }
    guard let seed else { throw OperationError("requested version for signing does not contain a private part") }
    let privateKey = KeyMaterial.ed25519PrivateKey(seed: seed, publicKey: publicKey)
    // Vault cannot sign with the counter mode, so only Coffer's public keys exist.
    let derived = try derive(from: privateKey, context: context, count: 32, counter: 1)
    do { return try AsymmetricKey(ed25519Seed: derived) } catch { throw OperationError.unusableKey }
  }
}

/// Why an operation with a key failed, for a single request or one item of a batch.
struct OperationError: Error, Sendable, Equatable {
  let text: String
  /// Whether a batch gets status 500 if all its failures are of this kind, as in Vault.
  var isInternal = false
  /// Whether the failure of an item changes the status of the batch. Otherwise, the status stays 200.
  var failsBatch = true

  init(_ text: String, isInternal: Bool = false, failsBatch: Bool = true) {
    self.text = text
    self.isInternal = isInternal
    self.failsBatch = failsBatch
  }

  static let missingContext = OperationError(
    "missing 'context' for key derivation; the key was created using a derived key, which means additional, "
      + "per-request information must be included in order to perform operations with the key")
  static let unusableKey = OperationError("the key version cannot be used", isInternal: true)
}
