internal import Cryptography
import Primitives
internal import SealAPI
import SecretMemory

/// A key pair that allows the server to wrap a new root key for a set of unseal keys without its shares. Wrapping needs
/// only the public key. Unwrapping needs the private key, which is wrapped by the key of the set.
///
/// It uses ML-KEM, because snapshots may still exist when quantum computers can break other methods.
struct UnsealKeyPair: Sendable {
  private static let kind = AsymmetricKey.Kind.mlKEM(.mlKEM1024)
  private static let keyID = "ML-KEM-1024"
  private static let encapsulationBytes = AsymmetricKey.MLKEMParameters.mlKEM1024.encapsulationBytes
  private static let privatePurpose = "unseal-keys/private"
  private static let rootPurpose = "unseal-keys/root"

  /// The barrier must encrypt this: a person who can replace it would get the next root key.
  let publicKey: [UInt8]
  /// Wrapped by the key of the set.
  let privateKey: [UInt8]

  static var isAvailable: Bool { kind.isAvailable }

  init(for setKey: SecretBytes, random: RandomSource) throws(CryptographyError) {
    let pair = try AsymmetricKey.generate(Self.kind)
    publicKey = try pair.subjectPublicKeyInfo()
    privateKey = try WrappingKey(setKey).wrap(try pair.pkcs8(), purpose: Self.privatePurpose, random: random)
  }

  static func wrap(
    _ rootKey: SecretBytes, publicKey: [UInt8], random: RandomSource
  ) throws(CryptographyError) -> SealedKey {
    let (secret, encapsulation) = try AsymmetricKey(subjectPublicKeyInfo: publicKey).encapsulate()
    let wrapped = try WrappingKey(secret).wrap(rootKey, purpose: rootPurpose, random: random)
    return SealedKey(ciphertext: encapsulation + wrapped, keyID: keyID)
  }

  static func unwrap(
    _ sealed: SealedKey, privateKey: [UInt8], setKey: SecretBytes
  ) throws(CryptographyError) -> SecretBytes {
    guard sealed.keyID == keyID, sealed.ciphertext.count > encapsulationBytes else { throw .notAuthentic }
    let pair = try AsymmetricKey(pkcs8: try WrappingKey(setKey).unwrap(privateKey, purpose: privatePurpose))
    let secret = try pair.decapsulate(sealed.ciphertext.prefix(encapsulationBytes))
    return try WrappingKey(secret).unwrap(Array(sealed.ciphertext.dropFirst(encapsulationBytes)), purpose: rootPurpose)
  }
}
