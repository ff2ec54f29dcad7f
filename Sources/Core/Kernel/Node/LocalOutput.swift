internal import Barrier
package import JSONText
internal import Primitives
internal import StorageAPI

/// A file or folder of the server's machine that an audit device or a snapshot schedule writes.
package enum LocalOutput: Sendable, Equatable {
  case auditFile(String, chainKeyFile: String?)
  case snapshotFolder(String)

  package init?(_ device: AuditTableEntry) {
    let path = (device.options["file_path"] ?? device.options["path"] ?? "").trimmingWhitespace()
    guard device.type == "file", !["", "stdout", "discard"].contains(path.lowercased()) else { return nil }
    self = .auditFile(path, chainKeyFile: device.options["chain_key_file"])
  }

  package init?(schedule settings: JSONObject) {
    guard settings["storage_type"] == "local", let folder = settings["path_prefix"]?.stringValue else { return nil }
    self = .snapshotFolder(folder)
  }
}

extension Node {
  /// Those of the stored devices and schedules, even while the node is still becoming active. Empty on other nodes.
  package func localOutputs() throws -> [LocalOutput] {
    guard let barrier = lifecycle.activeBarrier.withLock({ $0 }) else { return [] }
    func records(_ prefix: String) throws -> [[UInt8]] {
      try barrier.list(prefix, after: nil, limit: .max).compactMap { try barrier.get(prefix + $0)?.bytes }
    }
    let devices = try records(StoragePaths.auditDevices).compactMap { AuditRecord($0)?.entry }
    let schedules = try records(StoragePaths.snapshotSchedules).compactMap { bytes in
      (try? JSONParser.parse(bytes).objectValue).flatMap(LocalOutput.init(schedule:))
    }
    return devices.compactMap(LocalOutput.init) + schedules
  }
}
