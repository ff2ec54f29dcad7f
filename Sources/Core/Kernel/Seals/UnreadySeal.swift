internal import Primitives
package import SealAPI
package import SecretMemory

/// A seal whose key could not be read at the start, while another seal can unseal the node. Each call tries to read the
/// key again, because its file may appear later.
package struct UnreadySeal: Seal {
  package let type: String
  /// The reason, for the operator.
  package let reason: SealError
  private let make: @Sendable () throws(SealError) -> any Seal

  package init(type: String, reason: SealError, make: @escaping @Sendable () throws(SealError) -> any Seal) {
    self.type = type
    self.reason = reason
    self.make = make
  }

  package func wrap(_ key: SecretBytes) throws(SealError) -> SealedKey { try make().wrap(key) }
  package func unwrap(_ sealed: SealedKey) throws(SealError) -> SecretBytes { try make().unwrap(sealed) }

  package func check() throws(SealError) { try make().check() }

  /// Without the key, the seal is only found by its name.
  package func recognizes(_ sealed: SealedKey) -> Bool { false }
}
