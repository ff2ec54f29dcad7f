internal import EngineAPI
internal import Primitives
internal import Protobuf
internal import VaultRecords

/// Opens the batch tokens of the Vault from which the data of this node comes. They are encrypted with the keys that
/// Vault's barrier had when they were issued.
struct VaultBatchTokens: Sendable {
  private let keys: VaultKeyList

  /// Nil if the stored keys are damaged.
  init?(_ stored: [UInt8]) {
    guard let keys = VaultKeyList(stored) else { return nil }
    self.keys = keys
  }

  /// - Parameter key: the storage key of a token.
  func open(_ token: [UInt8], key: (String) -> String) -> TokenEntry? {
    guard let record = keys.open(token), let message = try? ProtobufMessage(record),
      let metadata = try? message.map(6), message.int(18) == 2,
      let namespaceID = message.text(16).isEmpty ? .root : NamespaceID(message.text(16))
    else { return nil }
    var entry = TokenEntry(
      type: .batch, path: message.text(5), policies: message.texts(4).sorted(),
      creationTime: Timestamp(seconds: message.int(9)))
    entry.namespaceID = namespaceID
    entry.metadata = metadata.isEmpty ? nil : metadata
    entry.displayName = message.text(7)
    entry.ttl = TimeSpan(nanoseconds: message.int(10))
    entry.creationTTL = entry.ttl
    if entry.ttl > .zero { entry.expireTime = entry.creationTime + entry.ttl }
    entry.explicitMaxTTL = TimeSpan(nanoseconds: message.int(11))
    entry.role = message.text(12)
    // A token that must not get the policies of its entity loses the entity.
    entry.entityID = message.bool(21) ? "" : message.text(14)
    entry.boundCIDRs = message.texts(15)
    let parent = message.text(3)
    if !parent.isEmpty { entry.parent = TokenEntry.Parent(key: key(parent), accessor: "") }
    return entry
  }
}
