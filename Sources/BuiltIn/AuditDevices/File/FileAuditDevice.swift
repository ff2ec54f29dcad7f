package import AuditAPI
internal import AuditChain
internal import Glibc
package import Primitives

/// Writes entries to a file or to standard output, or discards them (`discard`).
package final class FileAuditDevice: AuditDevice {
  /// Options: `file_path` (a path, `stdout` or `discard`), `mode` (octal, default `0600`; `0000` keeps the mode of an
  /// existing file), `chain` (links each entry to the previous one, to detect changes) and `chain_key_file` (the key
  /// for the chain's hashes).
  package static let type = type(files: AuditFileSettings())

  /// - Parameter ofDevices: the settings of the declared devices that have their own, by their paths.
  package static func type(
    files settings: AuditFileSettings, ofDevices: StringMap<AuditFileSettings> = [:], clock: WallClock = .system
  ) -> AuditDeviceType {
    AuditDeviceType(name: "file", target: fileName) { context throws(AuditDeviceError) in
      let own = context.isDeclared ? ofDevices[context.path] : nil
      return try FileAuditDevice(
        options: context.options, memory: context.memory, files: own ?? settings, clock: clock, warn: context.warn)
    }
  }

  private static func fileName(in options: StringMap<String>) throws(AuditDeviceError) -> String {
    let name = (options["file_path"] ?? options["path"] ?? "").trimmingWhitespace()
    if name.isEmpty { throw .configuration("\"file_path\" is required") }
    return name
  }

  private enum Target {
    case discard
    case stdout
    case path(String, mode: mode_t)
  }

  private let target: Target
  private let file: Locked<AppendedFile?>
  private let chain: EntryChain?
  private let settings: AuditFileSettings
  private let clock: WallClock
  private let warn: @Sendable (String) -> Void
  /// Nil if the target is not a regular file.
  private let maintenance: LogMaintenance?
  /// Nil if there is none.
  private let reserve: LogReserve?
  /// After a failed rotation. The old file stays in use until then.
  private let nextRotation = Locked(Timestamp(nanoseconds: .min))
  package let isPrompt: Bool
  package var chainHead: AuditChainHead? { chain?.head }

  package init(
    options: StringMap<String>, memory: AuditDeviceState? = nil, random: RandomSource = .system,
    files settings: AuditFileSettings = AuditFileSettings(), clock: WallClock = .system,
    warn: @escaping @Sendable (String) -> Void = { _ in }
  ) throws(AuditDeviceError) {
    let name = try Self.fileName(in: options)
    let mode = try Self.mode(options["mode"] ?? "")
    let chainKey = try ChainOptions.key(options)
    let opened: AppendedFile?
    switch name.lowercased() {
    case "discard":
      target = .discard
      opened = nil
    case "stdout":
      target = .stdout
      opened = AppendedFile(descriptor: 1, closesDescriptor: false, warn: warn)
    default:
      target = .path(name, mode: mode)
      opened = try AppendedFile(path: name, mode: mode, isReadable: chainKey != nil, warn: warn)
    }
    if chainKey != nil, opened?.isRegular != true || name.lowercased() == "stdout" {
      throw .configuration("\"chain\" needs a regular file")
    }
    chain = chainKey.map { EntryChain(key: $0, memory: memory, random: random, path: name) }
    file = Locked(opened)
    isPrompt = opened?.isOnLocalDisk ?? true
    self.settings = settings
    self.clock = clock
    self.warn = warn
    if case .path = target, let opened, opened.isRegular {
      let retention = LogRetention(series: RotationSeries(log: name), settings: settings, isChained: chainKey != nil)
      let maintenance = LogMaintenance(of: opened, retention: retention, clock: clock)
      // Without room for its reserve, the device would take no entry.
      let reserveBytes = min(settings.reserveBytes, maintenance.budget?.fileBytes ?? .max)
      self.maintenance = maintenance
      reserve = reserveBytes > 0 && isPrompt ? LogReserve(log: name, bytes: reserveBytes, clock: clock) : nil
    } else {
      maintenance = nil
      reserve = nil
    }
  }

  package func write(_ entries: [UInt8]) throws(AuditDeviceError) {
    if case .discard = target { return }
    try reserve?.checkSpace()
    var current = try openFile()
    if case .path(let path, _) = target, current.isRegular {
      let status = current.status
      if status.isUnlinked {
        // Nobody can read a deleted file, and its content is lost when it closes.
        try reopen()
        current = try openFile()
      } else if isRotationDue(current, status.bytes) {
        rotate(current, path)
        current = try openFile()
      }
    }
    try append(entries, to: current)
  }

  package func writeToReserve(_ entries: [UInt8]) throws(AuditDeviceError) {
    guard let reserve, case .path(let path, _) = target else { throw AuditDeviceError("the device has no reserve") }
    if reserve.current == .available {
      let rotated = RotationSeries(log: path).newPath(at: clock.now())
      let isRenamed = rename(path, rotated) == 0
      guard reserve.becomeLog(path) else {
        if isRenamed { rename(rotated, path) }
        throw AuditDeviceError("the reserve cannot be used")
      }
      try reopen()
    }
    try append(entries, to: try openFile())
  }

  private func openFile() throws(AuditDeviceError) -> AppendedFile {
    guard let current = file.withLock({ $0 }) else { throw AuditDeviceError("the file is closed") }
    return current
  }

  private func append(_ entries: [UInt8], to file: AppendedFile) throws(AuditDeviceError) {
    if let chain { try chain.append(entries, to: file) } else { try file.append(entries) }
  }

  // MARK: Files

  package func maintain() -> AuditDeviceCondition? {
    guard let maintenance, let current = file.withLock({ $0 }) else { return nil }
    return maintenance.condition(of: current)
  }

  package var freeBytes: Int64? { maintenance == nil ? nil : file.withLock { $0 }?.freeBytes }

  package func removeReserve() { reserve?.remove() }

  private func isRotationDue(_ file: AppendedFile, _ bytes: Int64) -> Bool {
    let isFull = settings.maxSpacePercent > 0 && bytes >= maintenance?.budget?.fileBytes ?? .max
    if !isFull && settings.rotationBytes == 0 && settings.rotationAge == .zero { return false }
    let now = clock.now()
    let age = file.created.map { now - $0 } ?? .zero
    return (isFull || settings.isRotationDue(bytes: bytes, age: age)) && nextRotation.withLock { now >= $0 }
  }

  /// If this fails, the old file stays in use.
  private func rotate(_ current: AppendedFile, _ path: String) {
    let now = clock.now()
    let rotated = RotationSeries(log: path).newPath(at: now)
    let isRenamed = current.isAt(path) && rename(path, rotated) == 0
    do throws(AuditDeviceError) { try reopen() } catch {
      if isRenamed { rename(rotated, path) }
      nextRotation.withLock { $0 = now + .minutes(1) }
    }
    if let opened = file.withLock({ $0 }) { maintenance?.hasRotated(to: opened) }
  }

  package func reopen() throws(AuditDeviceError) {
    guard case .path(let path, let mode) = target else { return }
    let opened = try AppendedFile(path: path, mode: mode, isReadable: chain != nil, warn: warn)
    // A running write keeps the old file open until it ends.
    let old = file.withLock { file in
      defer { if file != nil { file = opened } }
      return file
    }
    old?.syncs.retire()
  }

  package func close() {
    guard let last = file.withLock({ $0.take() }) else { return }
    last.syncs.retire()
    // The process may end next, and the thread with it.
    last.syncs.waitUntilDone(atMost: .seconds(2))
    chain?.close()
  }

  private static func mode(_ text: String) throws(AuditDeviceError) -> mode_t {
    let text = text.trimmingWhitespace()
    if text.isEmpty { return 0o600 }
    guard let mode = mode_t(text, radix: 8), mode <= 0o7777 else { throw AuditDeviceError("invalid mode: \(text)") }
    if mode & 0o111 != 0 { throw AuditDeviceError("file mode may not be executable: \(text)") }
    if mode & 0o7000 != 0 { throw AuditDeviceError("invalid mode: \(text)") }
    return mode
  }
}
