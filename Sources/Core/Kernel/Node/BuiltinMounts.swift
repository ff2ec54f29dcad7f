package import EngineAPI
package import Primitives
import StorageAPI

/// The mounts that every namespace has.
package enum BuiltinMounts {
  static let system = "system"
  /// Their types begin with this below the root.
  static let tenantPrefix: String = "ns_"
  /// Paths at which clients cannot mount, move or disable anything.
  package static let reserved = ["audit/", "auth/", "sys/", "cubbyhole/", "identity/"]

  /// Paths whose TTLs and switches cannot be tuned.
  package static let untunable = ["audit/", "sys/", "cubbyhole/"]

  static func isOfTenant(_ entry: MountEntry) -> Bool { entry.type.hasPrefix(tenantPrefix) }

  static func create(in store: any LogicalStore, extra: [MountEntry], random: RandomSource) throws {
    var batch = WriteBatch()
    for entry in entries(isRoot: true, random: random) + extra { batch.put(entry.storageKey, entry.encoded) }
    _ = try store.commit(batch)
  }

  static func entries(isRoot: Bool, random: RandomSource) -> [MountEntry] {
    let prefix = isRoot ? "" : tenantPrefix
    return [
      entry(.secret, "sys/", prefix + system, "system endpoints used for control, policy and debugging", random: random)
      {
        $0.sealWrap = true
        $0.configuration.passthroughRequestHeaders = ["Accept"]
      },
      entry(.secret, "cubbyhole/", prefix + "cubbyhole", "per-token private secret storage", random: random) {
        $0.local = true
      },
      entry(.secret, "identity/", prefix + "identity", "identity store", random: random) {
        $0.configuration.passthroughRequestHeaders = ["Authorization"]
        $0.configuration.allowedResponseHeaders = ["Location"]
      },
      entry(.auth, "token/", prefix + "token", "token based credentials", random: random) {
        $0.configuration.tokenType = "default-service"
      },
    ]
  }

  /// A new entry with its own accessor and UUID.
  package static func entry(
    _ mountClass: MountClass, _ path: String, _ type: String, _ description: String, random: RandomSource,
    _ edit: (inout MountEntry) -> Void = { _ in }
  ) -> MountEntry {
    let accessor = (mountClass == .auth ? "auth_" : "") + type + "_" + Hex.encode(random.bytes(4))
    var entry = MountEntry(
      mountClass: mountClass, path: path, type: type, description: description, accessor: accessor,
      uuid: random.uuid())
    edit(&entry)
    return entry
  }
}

extension MountEntry {
  /// The type as the root calls it: `token` for `ns_token`.
  package var engineName: String {
    type.hasPrefix(BuiltinMounts.tenantPrefix) ? String(type.dropFirst(BuiltinMounts.tenantPrefix.count)) : type
  }
}
