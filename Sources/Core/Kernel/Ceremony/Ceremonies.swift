internal import Primitives

/// The key operations in progress. Sealing the node cancels them. They share one lock, because a new key ends
/// operations of other kinds. Hold it only briefly, never while using the storage or a seal.
struct Ceremonies: Sendable {
  var rootGeneration: RootGeneration?
  var rekeys: [RekeyTarget: Rekey] = [:]
  var unsealKeyChange: UnsealKeyChange?

  /// Operations that started with the old key cannot continue.
  mutating func end(_ target: RekeyTarget) {
    rekeys[target] = nil
    rootGeneration = nil
  }
}
