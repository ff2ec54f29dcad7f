internal import AuditAPI
internal import Kernel
internal import MemoryStore
internal import Primitives

extension ServerPlan {
  /// Makes the server a restore drill. Otherwise the copy would act on the real systems: it would revoke leases, change
  /// passwords of databases, and delete snapshots.
  mutating func beDrill() {
    settings.isDrill = true
    dataFolder = nil
    snapshotStorages = []
    nodeSocket = nil
    plugins = nil
    settings.auditDevices = []
    settings.warnings.append("this server is a restore drill: it works on a copy in memory")
    openStorage = { _, _, _ in OpenedStorage(store: MemoryStore()) }
    podLabels = nil
    joinTargets = []
    restorePeers = nil
    spool = nil
    initialization = nil
    settings.initializesItself = false
  }
}

/// Takes the place of all audit devices in a restore drill.
struct DiscardingAuditDevice: AuditDevice {
  static let types = ["file", "http", "socket", "syslog"].map { name in
    AuditDeviceType(name: name) { _ throws(AuditDeviceError) in DiscardingAuditDevice() }
  }

  let isPrompt = true
  func write(_ entries: [UInt8]) throws(AuditDeviceError) {}
  func reopen() throws(AuditDeviceError) {}
  func close() {}
}
