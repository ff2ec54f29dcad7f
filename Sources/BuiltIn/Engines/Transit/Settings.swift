internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

extension TransitMount {
  private enum Fields {
    static let size = Field.int("size", "The maximum number of cached keys; 0 for no limit, otherwise at least 10.")
    static let disableUpsert = Field.bool("disable_upsert", "Whether encrypting with a missing key fails.")
  }

  private static let cacheSizeKey = "config/cache"
  private static let upsertKey = "config/keys"

  static let settingsRoutes: [Route<TransitMount>] = [
    Route(
      "cache-config", fields: [Fields.size.description], summary: "The size of the key cache",
      help: "The cache contains keys that were used since the mount was started. A change takes effect at once.",
      [
        .read: { mount, _ in .data(["size": .int(try cacheSize(mount.storage))]) },
        .update: { mount, call in try mount.writeCacheSize(call) },
      ]),
    Route(
      "config/keys", fields: [Fields.disableUpsert.description], summary: "Settings for all keys of this mount",
      [
        .read: { mount, _ in .data(["disable_upsert": .bool(try mount.upsertIsDisabled())]) },
        .update: { mount, call in try mount.writeKeySettings(call) },
      ]),
  ]

  static func cacheSize(_ storage: StorageView) throws -> Int64 {
    guard let stored = try storage.get(cacheSizeKey) else { return 0 }
    return Int64(String(decoding: stored.bytes, as: UTF8.self)) ?? 0
  }

  private func writeCacheSize(_ call: Call) throws -> Reply {
    let size = try call[Fields.size] ?? 0
    guard size == 0 || size >= 10 else {
      throw EngineError.invalid("size must be 0 or a value greater or equal to 10")
    }
    try storage.put(Self.cacheSizeKey, Array(String(size).utf8))
    cache.withLock { $0.setLimit(Int(clamping: size)) }
    return .data(["size": .int(size)])
  }

  func upsertIsDisabled() throws -> Bool { try storage.get(Self.upsertKey)?.bytes == [1] }

  private func writeKeySettings(_ call: Call) throws -> Reply {
    // An absent field sets the default.
    try storage.put(Self.upsertKey, [try call[Fields.disableUpsert] ?? false ? 1 : 0])
    return .data(["disable_upsert": .bool(try upsertIsDisabled())])
  }
}
