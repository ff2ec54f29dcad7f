internal import Cryptography
internal import Primitives
package import StorageAPI

extension Barrier {
  /// Authenticates a message for all servers that have a copy of this cluster's data, however old.
  ///
  /// The key is derived from the keyring's first term. That is the only one that all copies share, because each of them
  /// adds its own terms later, and may replace its root key.
  package func clusterMAC(of message: [UInt8], purpose: String) throws(StoreError) -> [UInt8] {
    let keyring = try current().keyring
    let first = keyring.terms.values.min { $0.number < $1.number } ?? keyring.active
    return HMACKey(HKDF.derive(from: first.key, info: purpose, count: Keyring.keyBytes)).authenticate(message)
  }
}
