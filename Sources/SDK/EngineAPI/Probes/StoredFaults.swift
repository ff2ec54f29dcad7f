internal import Primitives
internal import StorageAPI

/// The last error of each system of a mount whose probe fails. It is stored, so that a restart or a failover ends no
/// problem.
struct StoredFaults: Sendable {
  typealias Fault = ProbeSchedule.Fault

  let storage: StorageView

  /// The folder says which fault a record has.
  private static func folder(_ fault: Fault) -> String {
    switch fault {
    case .confirmed: "connection-failures/"
    case .unconfirmed: "probe-failures/"
    }
  }

  /// Confirmed faults come first.
  func all() throws -> [(system: String, fault: Fault)] {
    try Fault.allCases.flatMap { fault in try storage.list(Self.folder(fault)).map { ($0, fault) } }
  }

  func reason(for fault: Fault, of system: String) throws -> String? {
    try storage.get(Self.folder(fault) + system).map { String(decoding: $0.bytes, as: UTF8.self) }
  }

  /// Replaces the system's fault.
  func put(_ fault: Fault, of system: String, reason: String) throws {
    let bytes = Array(reason.utf8.prefix(1000))
    if try storage.get(Self.folder(fault) + system)?.bytes == bytes { return }
    var batch = WriteBatch()
    for other in Fault.allCases where other != fault { batch.delete(Self.folder(other) + system) }
    batch.put(Self.folder(fault) + system, bytes)
    _ = try storage.commit(batch)
  }

  /// - Returns: false if the system had no such fault.
  func delete(_ fault: Fault, of system: String) throws -> Bool {
    guard try storage.get(Self.folder(fault) + system) != nil else { return false }
    try storage.delete(Self.folder(fault) + system)
    return true
  }
}
