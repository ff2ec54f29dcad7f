internal import Primitives
package import SecretMemory

extension CopyCheck {
  /// Where a copy has its keyring.
  package static var keyringKey: String { BarrierKey.keyring }

  /// A check of a copy with the keyring that it contains. Nil if that is damaged, or belongs to another root key.
  package init?(sealedKeyring: [UInt8], rootKey: SecretBytes) {
    guard let keyring = try? Keyring(sealed: sealedKeyring, root: rootKey) else { return nil }
    self.init(keyring: keyring, rootKey: rootKey)
  }
}
