package import AuditAPI
import AuditTrail
import Barrier
import EngineAPI
import JSONText
package import Primitives
internal import SecretMemory
internal import ServerLogging
internal import ServerProblems
import StorageAPI

/// The enabled audit devices, in storage and in operation.
package final class AuditTable: Sendable {
  private let store: any LogicalStore
  private let states: AuditDeviceStates
  private let random: RandomSource
  private let entries = Locked<[AuditTableEntry]>([])
  private let refusedStanzas: Locked<[ServerProblem]> = Locked([])
  private let changing = FiberMutex(())
  private let headers: StoredObject
  let broker: AuditBroker
  private let log: Logger

  init(store: Barrier, context: NodeContext) throws {
    self.store = store
    random = context.composition.random
    log = context.composition.log.logger("audit")
    states = AuditDeviceStates(barrier: store, cluster: context.composition.cluster, random: random, log: log)
    headers = try StoredObject(StoragePaths.auditedHeaders, in: store)
    broker = AuditBroker(
      types: context.composition.auditDeviceTypes, clock: context.composition.clock, random: random,
      log: log, metrics: context.composition.metrics,
      waitLimit: WaitLimit(bound: context.settings.auditTimeout), allowsPrefix: context.settings.allowsAuditPrefix)
  }

  package var isEnabled: Bool { broker.isEnabled }
  package var all: [AuditTableEntry] { entries.withLock { $0 } }

  func load() throws {
    applyHeaders()
    var loaded: [AuditTableEntry] = []
    for name in try store.list(StoragePaths.auditDevices, after: nil, limit: .max) {
      guard let stored = try store.get(StoragePaths.auditDevices + name) else { continue }
      guard let record = AuditRecord(stored.bytes) else {
        throw StoreError.damaged("the audit table is damaged; restore a snapshot")
      }
      let entry = record.entry
      do {
        try broker.restore(
          path: entry.path, type: entry.type, options: entry.options, salt: record.salt, isDeclared: entry.isDeclared,
          memory: states.state(record.memoryID))
      } catch {
        // A server that cannot write its audit log must not process requests.
        throw EngineError(status: 500, messages: ["the audit device \(entry.path) cannot be enabled: \(error.message)"])
      }
      loaded.append(entry)
    }
    entries.withLock { $0 = loaded.sorted { $0.path < $1.path } }
  }

  /// Opens a device and stores it. The device then receives all new entries.
  package func enable(_ entry: AuditTableEntry) throws {
    try changing.withLock { (_) throws in try enableLocked(entry) }
  }

  private func enableLocked(_ entry: AuditTableEntry) throws {
    let record = AuditRecord(entry: entry, random: random)
    do {
      let device = try broker.prepare(
        path: entry.path, type: entry.type, options: entry.options, salt: record.salt, isDeclared: entry.isDeclared,
        memory: states.state(record.memoryID))
      do { try save(record) } catch {
        broker.abandon(device)
        throw error
      }
      try broker.add(device)
    } catch let error as AuditConfigurationError {
      throw EngineError.invalid(error.message)
    }
    entries.withLock { $0 = ($0 + [entry]).sorted { $0.path < $1.path } }
  }

  /// Does nothing if there is no device at this path.
  package func disable(_ path: String) throws {
    try changing.withLock { (_) throws in
      guard let entry = all.first(where: { $0.path == path }) else { return }
      if entry.isDeclared, try record(of: entry)?.awaitsStanza != true {
        throw EngineError.invalid(
          "the audit device \(path) is declared in the server's configuration: remove its stanza there and reload")
      }
      try disableLocked(entry)
    }
  }

  private func record(of entry: AuditTableEntry) throws -> AuditRecord? {
    try store.get(entry.storageKey).flatMap { AuditRecord($0.bytes) }
  }

  private func disableLocked(_ entry: AuditTableEntry) throws {
    let record = try record(of: entry)
    var batch = WriteBatch()
    batch.delete(entry.storageKey)
    _ = try store.commit(batch)
    broker.remove(entry.path)
    entries.withLock { $0.removeAll { $0.path == entry.path } }
    guard let id = record?.memoryID, !id.isEmpty else { return }
    // Delete this last, because the device saves its state when it closes. If this fails, only a few bytes remain.
    states.remove(id)
  }

  // MARK: Devices in the configuration

  /// The stanzas that the last `apply` could not put into effect.
  var stanzaProblems: [ServerProblem] { refusedStanzas.withLock { $0 } }

  /// Enables, changes and disables devices to match the configuration. A device that cannot be changed stays as it is.
  /// - Parameter isReload: a failed change is an error only then, because it must not keep a server sealed.
  /// - Throws: if a device cannot be enabled. The others are processed nevertheless.
  package func apply(_ stanzas: [AuditTableEntry], isReload: Bool = false) throws {
    try changing.withLock { (_) throws in
      let isNewServer = try store.get(StoragePaths.firstAuditDevices) != nil
      let declared = stanzas.compactMap { device(of: $0, isNewServer: isNewServer) }
      try disableUndeclared(declared)
      var failure: (any Error)?
      var problems: [ServerProblem] = []
      // Another device may have to give up being the fallback first.
      for entry in declared.filter({ !$0.isFallback }) + declared.filter(\.isFallback) {
        let existing = all.first { $0.path == entry.path }
        do { try apply(entry, to: existing) } catch {
          let fate = existing == nil ? "cannot be enabled by its stanza" : "stays as it is, unlike its stanza"
          let reason = Failures.message(error)
          log.error("audit device \(fate)", [("path", entry.path), ("error", reason)])
          problems.append(
            ServerProblem(.auditStanzaRefused, "the audit device \(entry.path) \(fate): \(reason)", of: entry.path))
          if existing == nil || isReload { failure = failure ?? error }
        }
      }
      refusedStanzas.withLock { [problems] in $0 = problems }
      if let failure { throw failure }
      guard isNewServer else { return }
      var batch = WriteBatch()
      batch.delete(StoragePaths.firstAuditDevices)
      _ = try store.commit(batch)
    }
  }

  /// Nil if the stanza is not for this server.
  private func device(of stanza: AuditTableEntry, isNewServer: Bool) -> AuditTableEntry? {
    let isEnabled = all.contains { $0.path == stanza.path && $0.isDeclared }
    guard !stanza.isOnlyForNewServers || isNewServer || isEnabled else { return nil }
    var device = stanza
    device.isOnlyForNewServers = false
    return device
  }

  private func disableUndeclared(_ declared: [AuditTableEntry]) throws {
    for entry in all where entry.isDeclared {
      let hasStanza = declared.contains { $0.path == entry.path }
      if var converted = try record(of: entry), converted.awaitsStanza {
        guard hasStanza else { continue }
        converted.awaitsStanza = false
        try save(converted)
      } else if !hasStanza {
        try disableLocked(entry)
        log.info("audit device disabled: it was removed from the configuration", [("path", entry.path)])
      }
    }
  }

  private func apply(_ entry: AuditTableEntry, to existing: AuditTableEntry?) throws {
    if let existing, !existing.isDeclared {
      if existing.worksLike(entry) { return }
      throw EngineError.invalid(
        "it was already enabled through the API, with other options: disable it, or give the stanza another path")
    }
    guard entry != existing else { return }
    let reasons = entry.ineffectiveOptions(replacing: existing)
    guard reasons.isEmpty else { throw EngineError.invalid(reasons.joined(separator: "; ")) }
    if let stored = try existing.flatMap(record(of:)) {
      try change(stored, to: entry)
      log.info("audit device changed by its stanza", [("path", entry.path)])
    } else {
      try enableLocked(entry)
      log.info("audit device enabled by its stanza", [("path", entry.path)])
    }
  }

  /// The device keeps its key, so that its old and new entries can be compared.
  private func change(_ stored: AuditRecord, to entry: AuditTableEntry) throws {
    let record = AuditRecord(stored, changedTo: entry, random: random)
    if entry.worksLike(stored.entry) {
      try save(record)
    } else {
      do {
        try broker.replace(
          path: entry.path, type: entry.type, options: entry.options, salt: record.salt,
          memory: states.state(record.memoryID), keepsFile: entry.sharesFile(with: stored.entry)
        ) { try save(record) }
      } catch let error as AuditConfigurationError {
        throw EngineError.invalid(error.message)
      }
    }
    entries.withLock { $0 = $0.map { $0.path == entry.path ? entry : $0 } }
  }

  private func save(_ record: AuditRecord) throws {
    _ = try store.commit(WriteBatch(writes: [.put(key: record.entry.storageKey, value: record.encoded)]))
  }

  /// The newest entry of a device that chains its entries; nil for other devices.
  package func chainHead(_ path: String) -> AuditChainHead? { broker.chainHead(path: path) }

  /// The hash of `input` in the device's entries; nil if the device does not exist.
  package func hash(_ path: String, input: String) -> String? { broker.hash(path: path, input: input) }

  package func reopen() { broker.reopen() }
  func maintain() { broker.maintain() }
  func close() { broker.removeAll() }

  // MARK: Request headers

  /// The recorded headers by their lower-case names. The value says whether the header is hashed.
  package var auditedHeaders: StringMap<Bool> { broker.headers }

  package func auditHeader(_ name: String, isHashed: Bool) throws {
    try headers.change { $0[name.lowercased()] = .bool(isHashed) }
    applyHeaders()
  }

  package func stopAuditingHeader(_ name: String) throws {
    try headers.change { stored in
      let name = name.lowercased()
      // The default headers are recorded without a setting, so store their removal.
      stored[name] = AuditBroker.defaultHeaders[name] == nil ? nil : .null
    }
    applyHeaders()
  }

  private func applyHeaders() {
    var merged = AuditBroker.defaultHeaders
    for member in headers.value.members { merged[member.name] = member.value.boolValue }
    broker.setHeaders(merged)
  }
}
