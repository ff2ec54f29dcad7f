internal import Primitives
package import SealAPI
package import SecretMemory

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
    automatic = automatic.map(\.timed)
    disabled = disabled.map(\.timed)
  }

  /// Ends all current and future waits for seals.
  func abandonCalls() {
    let seals = (automatic + disabled).flatMap { $0.variants }.compactMap { $0 as? TimedSeal }
    for seal in seals { seal.abandonCalls() }
    for seal in seals { seal.awaitLibraryCalls() }
  }

  /// Whether calls fail only because the server is stopping.
  var areCallsAbandoned: Bool { automatic.contains { ($0.seal as? TimedSeal)?.isAbandoned == true } }

  /// The root key, wrapped by each automatic seal. Each must unwrap it again, because a key may only encrypt.
  func wrap(_ rootKey: SecretBytes) throws(SealError) -> [SealedRootKey] {
    var wrapped: [SealedRootKey] = []
    for named in automatic {
      let key = try named.seal.wrap(rootKey)
      if let error = named.unsealing.failure(toUnwrap: key, to: rootKey) { throw error }
      wrapped.append(SealedRootKey(name: named.name, type: named.seal.type, key: key))
    }
    return wrapped
  }

  /// The wrapped root keys that can be used now, in the order of the configuration.
  /// - Parameter old: also those of disabled seals.
  func usable(_ wrapped: [SealedRootKey], old: Bool) -> [(seal: NamedSeal, key: SealedRootKey)] {
    let order = (automatic + disabled).map(\.name)
    let owned = wrapped.compactMap { key -> (seal: NamedSeal, key: SealedRootKey)? in
      guard let (named, isDisabled) = owner(of: key), old || !isDisabled else { return nil }
      return (named, key)
    }.sorted { a, b in
      (order.firstIndex { $0 == a.seal.name } ?? 0) < (order.firstIndex { $0 == b.seal.name } ?? 0)
    }
    return owned.flatMap { entry in entry.seal.readings.map { (seal: $0, key: entry.key) } }
  }

  /// True if none of these seals can unseal the node as it is stored. Then people must approve a migration with their
  /// shares.
  func differ(from stored: SealConfiguration) -> Bool {
    if automatic.isEmpty { return !stored.seals.isEmpty }
    return !stored.seals.contains { owner(of: $0)?.isDisabled == false }
  }

  /// The configured seal that wrapped this key. Its name may have changed, and its key may have been replaced.
  package func owner(of wrapped: SealedRootKey) -> (seal: NamedSeal, isDisabled: Bool)? {
    let all: [(seal: NamedSeal, isDisabled: Bool)] =
      automatic.map { ($0, false) } + disabled.map { ($0, true) }
    let candidates = all.filter { $0.seal.seal.type == wrapped.type }
    let recognizing = candidates.filter { $0.seal.readings.contains { $0.seal.recognizes(wrapped.key) } }
    if let both = recognizing.first(where: { $0.seal.name == wrapped.name }) { return both }
    let namesake = candidates.first { $0.seal.name == wrapped.name }
    // A variable can have given the seal the key of another one, which then recognises both wrapped keys.
    if namesake?.seal.overridden != nil, recognizing.first?.isDisabled != true { return namesake }
    // If a seal has the right name but does not recognise the key, return it, so that operators see its error.
    return recognizing.first ?? namesake
  }
}
