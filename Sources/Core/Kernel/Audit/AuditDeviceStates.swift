internal import AuditAPI
internal import Barrier
internal import Cryptography
internal import Primitives
internal import SecretMemory
internal import ServerLogging
internal import StorageAPI

/// Stores the states of audit devices. The nodes of a cluster have different logs, and a standby cannot write to the
/// storage. So in a cluster, each node has an encrypted file for each device.
struct AuditDeviceStates: Sendable {
  let barrier: Barrier
  let cluster: (any ClusterControl)?
  let random: RandomSource
  let log: Logger

  private static let purpose = "audit/device-state"

  /// - Parameter id: empty for devices that an earlier version enabled. They have no stored state.
  func state(_ id: String) -> AuditDeviceState? {
    id.isEmpty ? nil : AuditDeviceState(load: { load(id) }, save: { save(id, $0) })
  }

  /// Deletes the state of a disabled device. The other nodes keep theirs, which have no further use.
  func remove(_ id: String) {
    var batch = WriteBatch()
    batch.delete(StoragePaths.auditMemory + id)
    _ = try? barrier.commit(batch)
    try? cluster?.writeLocalFile(Self.file(id), nil)
  }

  private func load(_ id: String) -> [UInt8]? {
    if let cluster, let file = cluster.localFile(Self.file(id)) {
      return try? WrappingKey(barrier.currentRootKey).unwrap(file, purpose: Self.purpose).withBytes { Array($0) }
    }
    // The storage can only contain the state of this node if there are no others.
    return cluster?.hasOtherNodes == true ? nil : (try? barrier.get(StoragePaths.auditMemory + id))?.bytes
  }

  private func save(_ id: String, _ state: [UInt8]) {
    do {
      if let cluster, cluster.hasOtherNodes {
        let key = try WrappingKey(barrier.currentRootKey)
        let file = try key.wrap(SecretBytes(copying: state), purpose: Self.purpose, random: random)
        return try cluster.writeLocalFile(Self.file(id), file)
      }
      var batch = WriteBatch()
      batch.put(StoragePaths.auditMemory + id, state)
      _ = try barrier.commit(batch)
      try cluster?.writeLocalFile(Self.file(id), nil)
    } catch { log.warn("cannot store the state of an audit device", [("error", "\(error)")]) }
  }

  private static func file(_ id: String) -> String { "audit-" + id }
}
