internal import Primitives
package import StorageAPI

/// Why initializing or unsealing the barrier failed. Messages contain no keys or values.
package enum BarrierError: Error, Sendable, Equatable, CustomStringConvertible {
  /// The root key does not match the keyring.
  case wrongKey
  /// The store has no keyring.
  case notInitialized
  /// The store already has a keyring.
  case alreadyInitialized
  /// The root key matches, but the keyring is damaged.
  case damaged(String)
  case store(StoreError)

  package var description: String {
    switch self {
    case .wrongKey: "the root key does not match the encrypted data"
    case .notInitialized: "the storage is not initialised"
    case .alreadyInitialized: "the storage is already initialised"
    case .damaged(let text): text
    case .store(let error): "\(error)"
    }
  }
}
