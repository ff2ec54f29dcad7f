package import Primitives
package import SealAPI
package import SecretMemory

/// A seal whose key could not be read at the start, while another seal can unseal the node. Each call tries to read the
/// key again until that succeeds, because its file may appear later.
package struct UnreadySeal: Seal {
  package let type: String
  /// The reason, for the operator.
  package let reason: SealError
  private let make: @Sendable () throws(SealError) -> any Seal
  private let ready: Locked<(any Seal)?> = Locked(nil)

  package init(type: String, reason: SealError, make: @escaping @Sendable () throws(SealError) -> any Seal) {
    self.type = type
    self.reason = reason
    self.make = make
  }

  package func wrap(_ key: SecretBytes) throws(SealError) -> SealedKey { try seal().wrap(key) }
  package func unwrap(_ sealed: SealedKey) throws(SealError) -> SecretBytes { try seal().unwrap(sealed) }
  package func check() throws(SealError) { try seal().check() }

  package func maintain() { made?.maintain() }
  package var credentialsEnd: Timestamp? { made?.credentialsEnd }
  package var previousKeyID: String? { made?.previousKeyID }
  package var keyFingerprint: [UInt8]? { made?.keyFingerprint }
  package func isRewrapDue(_ sealed: SealedKey) -> Bool { made?.isRewrapDue(sealed) ?? false }

  /// Without the key, the seal is only found by its name.
  package func recognizes(_ sealed: SealedKey) -> Bool { made?.recognizes(sealed) ?? false }

  private var made: (any Seal)? { ready.withLock { $0 } }

  private func seal() throws(SealError) -> any Seal {
    if let made { return made }
    let seal = try make()
    ready.withLock { $0 = seal }
    return seal
  }
}
