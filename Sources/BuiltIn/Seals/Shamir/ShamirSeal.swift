internal import Cryptography
package import Primitives
package import SealAPI
package import SecretMemory
internal import Shamir

/// Wraps the root key with a key that is split into shares, which people hold.
///
/// The seal has the key only between `use` and `forget`. At other times, `wrap` and `unwrap` fail.
package struct ShamirSeal: Seal {
  private let key: Locked<SecretBytes?>
  private let random: RandomSource

  package init(random: RandomSource) {
    key = Locked(nil)
    self.random = random
  }

  package var type: String { "shamir" }

  /// Sets the key. `unwrap` fails if it is the wrong one.
  package func use(_ key: SecretBytes) { self.key.withLock { $0 = key } }

  /// Combines the shares and sets the resulting key.
  package func use(shares: [SecretBytes]) throws(SealError) {
    do throws(ShamirError) {
      use(try Shamir.combine(shares))
    } catch {
      switch error {
      case .noShares: throw .refused("no shares were entered")
      case .repeatedShare: throw .refused("two of the shares have the same number")
      default: throw .refused("the shares do not belong to the same key")
      }
    }
  }

  package func forget() { key.withLock { $0 = nil } }

  package func wrap(_ key: SecretBytes) throws(SealError) -> SealedKey {
    let wrappingKey = try wrappingKey
    do throws(CryptographyError) {
      return SealedKey(ciphertext: try wrappingKey.wrap(key, purpose: Self.purpose, random: random), keyID: "shamir")
    } catch {
      throw .unavailable("the cryptographic library could not encrypt the key")
    }
  }

  package func unwrap(_ sealed: SealedKey) throws(SealError) -> SecretBytes {
    guard sealed.keyID == "shamir" else { throw .damaged }
    let wrappingKey = try wrappingKey
    do throws(CryptographyError) {
      return try wrappingKey.unwrap(sealed.ciphertext, purpose: Self.purpose)
    } catch {
      throw Self.wrongKey
    }
  }

  private var wrappingKey: WrappingKey {
    get throws(SealError) {
      guard let key = key.withLock({ $0 }) else { throw .unavailable("not enough shares have been entered") }
      do throws(CryptographyError) {
        return try WrappingKey(key)
      } catch {
        throw Self.wrongKey
      }
    }
  }

  private static let purpose = "seal/shamir"
  /// Vault's message if the shares give the wrong key.
  private static let wrongKey = SealError.refused("cipher: message authentication failed")
}
