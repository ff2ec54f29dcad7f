package import Primitives
package import SealAPI
package import SecretMemory

/// A static seal whose keys are in another system. It fetches them for each use, so they may appear after the start,
/// and the regular check of the seals notices if they are deleted.
package struct FetchingStaticSeal: Seal {
  private let configuration: StaticSeal.Configuration
  private let make: @Sendable () throws(SealError) -> StaticSeal

  package init(
    _ configuration: StaticSeal.Configuration, random: RandomSource,
    environment: @escaping @Sendable (String) -> String?, fetch: @escaping StaticSeal.Fetch
  ) {
    self.configuration = configuration
    make = { () throws(SealError) in
      try StaticSeal(configuration, random: random, environment: environment, fetch: fetch)
    }
  }

  package var type: String { "static" }
  package var previousKeyID: String? { configuration.previousKeyID.isEmpty ? nil : configuration.previousKeyID }
  /// The reference to the key, because the key itself is in another system.
  package var keyFingerprint: [UInt8]? { Array(configuration.currentKey.utf8) }

  package func wrap(_ key: SecretBytes) throws(SealError) -> SealedKey { try make().wrap(key) }
  package func unwrap(_ sealed: SealedKey) throws(SealError) -> SecretBytes { try make().unwrap(sealed) }

  package func recognizes(_ sealed: SealedKey) -> Bool {
    sealed.keyID == configuration.currentKeyID || previousKeyID.map { $0 == sealed.keyID } == true
  }

  package func isRewrapDue(_ sealed: SealedKey) -> Bool { sealed.keyID != configuration.currentKeyID }
}
