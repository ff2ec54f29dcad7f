package import Primitives
package import SecretMemory

/// Protects the root key while the server is down: it wraps the key, and unwraps it when the server starts.
///
/// `wrap` and `unwrap` may call another system over the network, and should have their own time limit. The kernel never
/// calls them while it holds a lock, and abandons calls that take too long.
package protocol Seal: Sendable {
  /// The name in the configuration and in responses: "shamir", "awskms".
  var type: String { get }

  func wrap(_ key: SecretBytes) throws(SealError) -> SealedKey
  func unwrap(_ sealed: SealedKey) throws(SealError) -> SecretBytes

  /// Fails if `wrap` or `unwrap` would certainly fail, for example because the configured key does not exist.
  func check() throws(SealError)

  /// Called every few seconds, for regular tasks such as renewing a token.
  func maintain()

  /// When its credentials end for good, if its system tells. Does not call another system.
  var credentialsEnd: Timestamp? { get }

  /// Whether this seal may have wrapped the key. Does not call another system.
  func recognizes(_ sealed: SealedKey) -> Bool

  /// Whether the key was wrapped with an older key than `wrap` uses now. The kernel then wraps and stores it again.
  func isRewrapDue(_ sealed: SealedKey) -> Bool

  /// The ID of an older key that is configured only to unwrap; nil if there is none.
  var previousKeyID: String? { get }

  /// Equal for two seals with the same key, for seals whose key IDs are chosen freely. Never store or print it.
  var keyFingerprint: [UInt8]? { get }
}

extension Seal {
  package func check() throws(SealError) {}
  package func maintain() {}
  package var credentialsEnd: Timestamp? { nil }
  package func recognizes(_ sealed: SealedKey) -> Bool { true }
  package func isRewrapDue(_ sealed: SealedKey) -> Bool { false }
  package var previousKeyID: String? { nil }
  package var keyFingerprint: [UInt8]? { nil }
}

/// Why a seal failed. Messages are for operators and contain no secrets.
package enum SealError: Error, Sendable, Equatable, CustomStringConvertible {
  /// The seal has no key yet, or the system that holds it is unreachable.
  case unavailable(String)
  /// The key or the configuration is wrong.
  case refused(String)
  /// The data was not wrapped by a seal of this type.
  case damaged

  package var description: String {
    switch self {
    case .unavailable(let text), .refused(let text): text
    case .damaged: "the wrapped key is damaged or was wrapped by another type of seal"
    }
  }
}
