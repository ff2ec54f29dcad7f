internal import Cryptography
internal import JSONText
package import Primitives
package import SealAPI
package import SecretMemory

/// Wraps the root key with a new data key, which another system encrypts. So the root key never leaves the server, and
/// the other system cannot decrypt a stolen snapshot on its own.
package struct SealEnvelope: Sendable {
  /// A data key as the other system encrypted it.
  package struct EncryptedDataKey: Sendable {
    package var text: String
    /// Identifies the key that encrypted it.
    package var keyID: String

    package init(text: String, keyID: String) {
      self.text = text
      self.keyID = keyID
    }
  }

  /// Data keys have this size.
  package static let dataKeyBytes = 32

  /// The root key is authenticated together with this text.
  private let purpose: String
  private let random: RandomSource

  /// - Parameter type: of the seal.
  package init(type: String, random: RandomSource) {
    purpose = "seal/" + type
    self.random = random
  }

  package func wrap(
    _ key: SecretBytes, encrypt: (SecretBytes) throws(SealError) -> EncryptedDataKey
  ) throws(SealError) -> SealedKey {
    let dataKey = SecretBytes(count: Self.dataKeyBytes, fill: random.fill)
    let encrypted = try encrypt(dataKey)
    let wrapped: [UInt8]
    do throws(CryptographyError) {
      wrapped = try WrappingKey(dataKey).wrap(key, purpose: purpose, random: random)
    } catch {
      throw .unavailable("the cryptographic library could not encrypt the key")
    }
    let record: JSONObject = ["data_key": .string(encrypted.text), "key": .string(Base64.encode(wrapped))]
    return SealedKey(ciphertext: JSONText(record).bytes, keyID: encrypted.keyID)
  }

  package func unwrap(
    _ sealed: SealedKey, decrypt: (String) throws(SealError) -> SecretBytes
  ) throws(SealError) -> SecretBytes {
    guard let record = try? JSONParser.parse(sealed.ciphertext), let dataKey = record["data_key"]?.stringValue,
      let wrapped = record["key"]?.stringValue.flatMap({ try? Base64.decode($0) })
    else { throw .damaged }
    let decrypted = try decrypt(dataKey)
    do throws(CryptographyError) { return try WrappingKey(decrypted).unwrap(wrapped, purpose: purpose) } catch {
      throw .refused("the decrypted data key is not the one that wrapped the root key")
    }
  }
}
