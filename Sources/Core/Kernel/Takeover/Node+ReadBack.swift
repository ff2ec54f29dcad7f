internal import Barrier
internal import EngineAPI
internal import Primitives
internal import SecretMemory
internal import StorageAPI

extension Node {
  /// Decrypts all stored values with the keys of a takeover, to prove that a server can.
  /// - Returns: the number of values.
  package func readBack(_ keys: Takeover.Keys) throws -> Int {
    guard let configuration = try sealConfiguration()?.value else {
      throw EngineError.invalid("the result is not initialised")
    }
    return try readBack(keys, configuration)
  }

  func readBack(_ keys: Takeover.Keys, _ configuration: SealConfiguration) throws -> Int {
    let rootKey =
      switch keys {
      case .shares(let key, _):
        try configuration.keySets.first?.unwrap(with: key, composition.seals)
      case .seals: try askSeals(configuration)
      }
    guard let rootKey else { throw EngineError.invalid("the result has no unseal keys") }
    let barrier = try sealedBarrier.unseal(rootKey: rootKey)
    defer { barrier.seal() }
    return try countReadableValues(barrier)
  }

  /// - Throws: if a value cannot be decrypted.
  func countReadableValues(_ barrier: Barrier) throws -> Int {
    var count = 0
    try composition.store.snapshot().forEach { key, _ in
      if try barrier.get(String(decoding: key, as: UTF8.self)) != nil { count += 1 }
    }
    return count
  }
}
