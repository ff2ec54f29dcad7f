internal import Primitives
package import SealAPI
package import SecretMemory

/// A seal with its name in the configuration. Wrapped root keys are stored with this name.
package struct NamedSeal: Sendable {
  package var name: String
  package var seal: any Seal

  package init(name: String, seal: any Seal) {
    self.name = name
    self.seal = seal
  }
}

/// The seals in the configuration.
package struct ConfiguredSeals: Sendable {
  /// The type of the seal whose key is split into shares.
  package static let sharesType = "shamir"

  /// Creates the seal for an unseal key that was combined from its shares.
  package var shares: @Sendable (_ unsealKey: SecretBytes) -> any Seal
  /// The seals that unseal the node automatically, in the order of their use. Empty if people unseal with shares.
  package var automatic: [NamedSeal]
  /// Seals that the node migrates away from. They are only used to unwrap the root key during a migration.
  package var disabled: [NamedSeal]

  package init(
    shares: @escaping @Sendable (_ unsealKey: SecretBytes) -> any Seal, automatic: [NamedSeal] = [],
    disabled: [NamedSeal] = []
  ) {
    self.shares = shares
    self.automatic = automatic
    self.disabled = disabled
  }

  package var isAutomatic: Bool { !automatic.isEmpty }
  package var type: String { automatic.first?.seal.type ?? Self.sharesType }

  /// Adds a timeout to all calls of the automatic and disabled seals.
  mutating func limitCalls() {
    automatic = automatic.map { NamedSeal(name: $0.name, seal: TimedSeal($0.seal)) }
    disabled = disabled.map { NamedSeal(name: $0.name, seal: TimedSeal($0.seal)) }
  }

  /// Ends all current and future waits for seals.
  func abandonCalls() {
    for named in automatic + disabled { (named.seal as? TimedSeal)?.abandonCalls() }
  }

  /// The root key, wrapped by each automatic seal.
  func wrap(_ rootKey: SecretBytes) throws(SealError) -> [SealedRootKey] {
    var wrapped: [SealedRootKey] = []
    for named in automatic {
      wrapped.append(SealedRootKey(name: named.name, type: named.seal.type, key: try named.seal.wrap(rootKey)))
    }
    return wrapped
  }

  /// The wrapped root keys that can be used now, in the order of the configuration.
  /// - Parameter old: also those of disabled seals.
  func usable(_ wrapped: [SealedRootKey], old: Bool) -> [(seal: NamedSeal, key: SealedRootKey)] {
    let order = (automatic + disabled).map(\.name)
    return wrapped.compactMap { key in
      guard let (named, isDisabled) = owner(of: key), old || !isDisabled else { return nil }
      return (named, key)
    }.sorted { a, b in
      (order.firstIndex { $0 == a.seal.name } ?? 0) < (order.firstIndex { $0 == b.seal.name } ?? 0)
    }
  }

  /// True if none of these seals can unseal the node as it is stored. Then people must approve a migration with their
  /// shares.
  func differ(from stored: SealConfiguration) -> Bool {
    if automatic.isEmpty { return !stored.seals.isEmpty }
    return !stored.seals.contains { owner(of: $0)?.isDisabled == false }
  }

  /// The configured seal that wrapped this key. Its name may have changed, and its key may have been replaced.
  func owner(of wrapped: SealedRootKey) -> (seal: NamedSeal, isDisabled: Bool)? {
    let all: [(seal: NamedSeal, isDisabled: Bool)] =
      automatic.map { ($0, false) } + disabled.map { ($0, true) }
    let candidates = all.filter { $0.seal.seal.type == wrapped.type }
    let recognizing = candidates.filter { $0.seal.seal.recognizes(wrapped.key) }
    // If a seal has the right name but does not recognise the key, return it, so that operators see its error.
    return recognizing.first { $0.seal.name == wrapped.name } ?? recognizing.first
      ?? candidates.first { $0.seal.name == wrapped.name }
  }
}
