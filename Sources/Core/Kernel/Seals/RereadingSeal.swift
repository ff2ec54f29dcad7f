internal import Primitives
package import SealAPI
package import SecretMemory

/// A seal that reads its files again for each call, so that a check notices if one was deleted or replaced.
package struct RereadingSeal: Seal {
  package let type: String
  private let make: @Sendable () throws(SealError) -> any Seal

  package init(type: String, make: @escaping @Sendable () throws(SealError) -> any Seal) {
    self.type = type
    self.make = make
  }

  package func wrap(_ key: SecretBytes) throws(SealError) -> SealedKey { try make().wrap(key) }
  package func unwrap(_ sealed: SealedKey) throws(SealError) -> SecretBytes { try make().unwrap(sealed) }
}
