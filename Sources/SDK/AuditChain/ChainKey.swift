package import Cryptography
internal import Primitives
package import SecretMemory

/// Calculates the hashes of a chain: SHA-256, or HMAC-SHA-256 if there is a key. Everybody can check the former, but
/// also create it.
package enum ChainKey: Sendable {
  case plain
  case keyed(HMACKey)

  /// Shorter keys could be guessed.
  package static let minimumBytes = 32

  /// Nil if the key is too short.
  package init?(_ key: SecretBytes) {
    if key.count < Self.minimumBytes { return nil }
    self = .keyed(HMACKey(key))
  }

  package var isKeyed: Bool { if case .keyed = self { true } else { false } }

  func hash(_ bytes: some Collection<UInt8>) -> [UInt8] {
    switch self {
    case .plain: HashFunction.sha256.digest(of: bytes)
    case .keyed(let key): key.authenticate(Array(bytes))
    }
  }
}
