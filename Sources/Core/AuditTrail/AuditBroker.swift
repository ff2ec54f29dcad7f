package import AuditAPI
internal import JSONText
package import Primitives
package import SecretMemory
package import ServerLogging
package import ServerMetrics

/// All devices refused an entry. The server must not perform the request, or must not send its response.
package struct AuditFailure: Error, Sendable, Equatable {
  /// The paths of the devices.
  package let devices: [String]

  package init(devices: [String]) { self.devices = devices }
}

/// Why a device cannot be enabled. The client gets this text with status 400.
package struct AuditConfigurationError: Error, Sendable, Equatable {
  package let message: String

  package init(_ message: String) { self.message = message }
}

/// Records requests before they are performed, and responses before they are sent, on all matching devices. If no
/// device is enabled, every request passes.
package final class AuditBroker: Sendable {
  /// Headers that are recorded by default, in lower case. The value says whether the header is hashed.
  package static let defaultHeaders: StringMap<Bool> = [
    "correlation-id": false, "user-agent": false, "x-correlation-id": false,
  ]

  /// Always hashed, whatever operators configure, because they contain secrets.
  private static let secretHeaders: StringSet = ["x-vault-mfa"]

  /// The configuration. Changes replace it as a whole, so a request needs only one reference.
  private final class EnabledDevices: Sendable {
    /// Devices with their own thread come first. The request's thread writes to the others itself.
    let devices: [AuditDeviceHandle]
    /// Sorted by name.
    let headers: [(name: String, isHashed: Bool)]
    /// Whether some devices only get some of the requests.
    private let hasFilters: Bool

    init(devices: [AuditDeviceHandle] = [], headers: [(name: String, isHashed: Bool)] = []) {
      self.devices = devices.filter(\.writer.hasThread) + devices.filter { !$0.writer.hasThread }
      self.headers = headers
      hasFilters = devices.contains { $0.options.isFallback || $0.options.filter != nil }
    }

    /// The devices whose filters match the request. If there are none, the fallback device.
    func recipients(_ request: AuditRequest) -> [AuditDeviceHandle] {
      if !hasFilters { return devices }
      let matching = devices.filter { !$0.options.isFallback && $0.options.filter?.matches(request.subject) ?? true }
      return matching.isEmpty ? devices.filter(\.options.isFallback) : matching
    }
  }

  private let types: [AuditDeviceType]
  private let clock: WallClock
  private let random: RandomSource
  private let log: Logger
  private let metrics: MetricsRegistry
  private let waitLimit: WaitLimit
  private let delivery: AuditDelivery
  private let allowsPrefix: Bool
  private let configuration = Locked(EnabledDevices())
  /// Those of replaced devices. They stay open until the next maintenance, for entries that are on their way.
  private let replacedWriters: Locked<[DeviceWriter]> = Locked([])

  /// - Parameters:
  ///   - waitLimit: how long one entry waits for all devices together.
  ///   - allowsPrefix: `allow_audit_log_prefixing` of the server's configuration.
  package init(
    types: [AuditDeviceType], clock: WallClock, random: RandomSource, log: Logger, metrics: MetricsRegistry,
    waitLimit: WaitLimit = WaitLimit(bound: .seconds(5)), allowsPrefix: Bool = false
  ) {
    self.types = types
    self.clock = clock
    self.random = random
    self.log = log
    self.metrics = metrics
    self.waitLimit = waitLimit
    self.allowsPrefix = allowsPrefix
    let entryMetrics = EntryMetrics(
      requests: metrics.summary("vault.audit.log_request"), responses: metrics.summary("vault.audit.log_response"),
      requestFailures: metrics.counter("vault.audit.log_request_failure"),
      responseFailures: metrics.counter("vault.audit.log_response_failure"))
    delivery = AuditDelivery(waitLimit: waitLimit, clock: clock, log: log, metrics: entryMetrics)
    setHeaders(Self.defaultHeaders)
  }

  /// False if no device is enabled, so callers need not prepare entries.
  package var isEnabled: Bool { configuration.withLock { !$0.devices.isEmpty } }

  /// The paths of all devices, sorted.
  package var paths: [String] { devices.map(\.path).sorted() }

  /// The recorded request headers. The value says whether the header is hashed.
  package var headers: StringMap<Bool> {
    StringMap(uniqueKeysWithValues: configuration.withLock { $0.headers }.map { ($0.name, $0.isHashed) })
  }

  package func setHeaders(_ headers: StringMap<Bool>) {
    var normalised: StringMap<Bool> = [:]
    // If a name occurs in two spellings, hashing wins.
    for (name, isHashed) in headers {
      let name = name.lowercased()
      normalised[name] = normalised[name] ?? false || isHashed || Self.secretHeaders.contains(name)
    }
    let sorted = normalised.map { (name: $0.key, isHashed: $0.value) }.sorted { $0.name < $1.name }
    configuration.withLock { $0 = EnabledDevices(devices: $0.devices, headers: sorted) }
  }

  /// Validates the options, opens the device and writes a test entry, except with `skip_test`. The device gets no other
  /// entries before `add`.
  package func prepare(
    path: String, type: String, options: StringMap<String>, salt: SecretBytes, isDeclared: Bool = false,
    memory: AuditDeviceState? = nil
  ) throws(AuditConfigurationError) -> AuditDeviceHandle {
    let path = Self.normalised(path)
    try checkFree(path)
    let (parsed, device) = try openDevice(
      path: path, type: type, options: options, isDeclared: isDeclared, memory: memory)
    return try tested(handle(path, parsed, salt, device))
  }

  private func openDevice(
    path: String, type: String, options: StringMap<String>, isDeclared: Bool, memory: AuditDeviceState?
  ) throws(AuditConfigurationError) -> (AuditOptions, any AuditDevice) {
    let (deviceType, parsed) = try check(type: type, options: options)
    let context = deviceContext(path: path, options: options, isDeclared: isDeclared, memory: memory)
    do throws(AuditDeviceError) { return (parsed, try deviceType.make(context)) } catch {
      throw Self.cannotCreate(error)
    }
  }

  private func tested(_ handle: AuditDeviceHandle) throws(AuditConfigurationError) -> AuditDeviceHandle {
    if handle.options.skipsTest { return handle }
    do throws(AuditDeviceError) {
      try handle.writer.write(testLine(handle))
    } catch {
      handle.writer.close()
      throw AuditConfigurationError("audit backend failed test message: \(error.message)")
    }
    return handle
  }

  /// Enables a prepared device.
  /// - Throws: if another device has the path now, or if there already is a fallback device.
  package func add(_ handle: AuditDeviceHandle) throws(AuditConfigurationError) {
    try configuration.withLock { state throws(AuditConfigurationError) in
      if state.devices.contains(where: { Self.overlap($0.path, handle.path) }) { throw Self.pathInUse }
      if handle.options.isFallback, state.devices.contains(where: { $0.options.isFallback }) {
        throw Self.secondFallback
      }
      state = EnabledDevices(devices: state.devices + [handle], headers: state.headers)
    }
  }

  /// Gives a declared device other settings, without a moment in which it misses entries. After an error, it goes on
  /// as before.
  /// - Parameters:
  ///   - keepsFile: whether it writes to the same file as before. Two writers would break the file's chain, so the new
  ///     device takes over the writer of the old one, and writes no test entry.
  ///   - commit: runs when the new device is open. Nothing fails after it.
  package func replace(
    path: String, type: String, options: StringMap<String>, salt: SecretBytes, memory: AuditDeviceState?,
    keepsFile: Bool, commit: () throws -> Void
  ) throws {
    guard let old = devices.first(where: { $0.path == path }) else {
      throw AuditConfigurationError("the device is not enabled")
    }
    let (parsed, device) = try openDevice(path: path, type: type, options: options, isDeclared: true, memory: memory)
    if parsed.isFallback, devices.contains(where: { $0 !== old && $0.options.isFallback }) {
      device.close()
      throw Self.secondFallback
    }
    let new: AuditDeviceHandle =
      if keepsFile {
        AuditDeviceHandle(
          path: path, options: parsed, hash: SaltedHash(salt: salt), writer: old.writer, metrics: metrics)
      } else {
        try tested(handle(path, parsed, salt, device))
      }
    do { try commit() } catch {
      if keepsFile { device.close() } else { abandon(new) }
      throw error
    }
    if keepsFile { old.writer.replaceDevice(with: device) }
    configuration.withLock { state in
      state = EnabledDevices(devices: state.devices.map { $0 === old ? new : $0 }, headers: state.headers)
    }
    if keepsFile { return }
    old.writer.removeReserve()
    removeGauges(["free_bytes", "seconds_until_full"], of: old)
    replacedWriters.withLock { $0.append(old.writer) }
  }

  private func closeReplacedWriters() {
    for writer in replacedWriters.withLock({ exchange(&$0, with: []) }) { writer.close() }
  }

  /// Closes a prepared device without enabling it.
  package func abandon(_ handle: AuditDeviceHandle) { handle.writer.close() }

  /// Enables a device again after a restart or unseal. If it cannot be opened, it refuses entries until it can.
  /// Otherwise, requests could pass without a record because a disk is missing.
  package func restore(
    path: String, type: String, options: StringMap<String>, salt: SecretBytes, isDeclared: Bool = false,
    memory: AuditDeviceState? = nil
  ) throws(AuditConfigurationError) {
    let path = Self.normalised(path)
    try checkFree(path)
    let (deviceType, parsed) = try check(type: type, options: options)
    let context = deviceContext(path: path, options: options, isDeclared: isDeclared, memory: memory)
    let device: any AuditDevice
    var failure: AuditDeviceError?
    do throws(AuditDeviceError) {
      device = try deviceType.make(context)
    } catch {
      failure = error
      log.error("cannot open an audit device", [("path", path), ("error", error.message)])
      device = ReopenedDevice(type: deviceType, context: context, failure: error, clock: clock)
    }
    let handle = self.handle(path, parsed, salt, device)
    if let failure { handle.health.withLock { $0.lastWrite = .failed(failure.message) } }
    do throws(AuditConfigurationError) {
      try add(handle)
    } catch {
      handle.writer.close()
      throw error
    }
  }

  /// False if there is no device at that path.
  @discardableResult
  package func remove(_ path: String) -> Bool {
    let path = Self.normalised(path)
    let removed = configuration.withLock { state -> AuditDeviceHandle? in
      guard let found = state.devices.first(where: { $0.path == path }) else { return nil }
      state = EnabledDevices(devices: state.devices.filter { $0 !== found }, headers: state.headers)
      return found
    }
    if let removed {
      retire(removed)
      removed.writer.removeReserve()
    }
    return removed != nil
  }

  /// For sealing the server.
  package func removeAll() {
    let removed = configuration.withLock { state in
      defer { state = EnabledDevices(headers: state.headers) }
      return state.devices
    }
    for handle in removed { retire(handle) }
    closeReplacedWriters()
  }

  /// All devices open their files again, for example after log rotation. If this fails, the old file stays in use.
  package func reopen() {
    for handle in devices {
      do throws(AuditDeviceError) {
        try handle.writer.reopen()
      } catch {
        log.error("cannot reopen an audit device", [("path", handle.path), ("error", error.message)])
      }
    }
  }

  /// Rotates, compresses and deletes files, and warns of full volumes. Call this every few seconds.
  package func maintain() {
    closeReplacedWriters()
    for handle in devices {
      guard let condition = handle.writer.maintain() else { continue }
      let label = [("device", handle.path)]
      metrics.gauge("vault.audit.device.free_bytes", label).set(Double(condition.freeBytes))
      if let time = condition.timeUntilFull {
        metrics.gauge("vault.audit.device.seconds_until_full", label).set(Double(time.seconds))
      }
      handle.health.withLock { $0.timeUntilFull = condition.isShortOfSpace ? condition.timeUntilFull : nil }
      for event in condition.events {
        log.log(event.isWarning ? .warn : .info, event.message, [("path", handle.path)])
      }
    }
  }

  /// It never waits.
  package var health: [AuditDeviceHealth] { devices.map { $0.health.withLock { $0 } } }

  /// Notes the free space of each device, and writes a test entry to those that fail.
  /// - Parameter alsoUntried: the paths of devices that failed before they were opened anew.
  package func probe(alsoUntried: StringSet) {
    for handle in devices {
      let free = handle.writer.freeBytes
      let last = handle.health.withLock { health in
        health.freeBytes = free
        return health.lastWrite
      }
      guard last == .none ? alsoUntried.contains(handle.path) : last != .succeeded else { continue }
      // The rest of a file's last block can take a test entry, but not those of requests.
      if let free, free < Self.minFreeBytes { continue }
      do throws(AuditDeviceError) {
        try handle.writer.write(testLine(handle))
        delivery.report(handle, nil)
      } catch { delivery.report(handle, error) }
    }
  }

  private static let minFreeBytes: Int64 = 64 << 10

  /// The hash of the value in the device's entries. Nil if there is no device at that path.
  package func hash(path: String, input: String) -> String? {
    let path = Self.normalised(path)
    return devices.first { $0.path == path }?.hash.text(of: input)
  }

  /// The newest entry, if the device chains its entries. Nil otherwise.
  package func chainHead(path: String) -> AuditChainHead? {
    let path = Self.normalised(path)
    return devices.first { $0.path == path }?.writer.chainHead
  }

  /// Records a request. When this returns, the server may perform it.
  /// - Parameters: - caller: nil if unknown. - error: why the request is refused, if that is known already. -
  ///   writesWithResponse: writes the entry together with that of the response. For requests without lasting effects:
  ///   the
  ///     client gets its response only after both entries are written.
  package func request(
    _ request: AuditRequest, by caller: AuditCaller?, error: String = "", writesWithResponse: Bool = false
  ) throws(AuditFailure) -> AuditReceipt {
    let state = current
    if state.devices.isEmpty { return AuditReceipt(request: request, caller: caller, parts: []) }
    let start = writesWithResponse ? nil : waitLimit.now()
    let sharedData = SharedData.of(request, state.headers)
    let time = clock.now()
    let parts = state.recipients(request).map { Self.part($0, request, caller, sharedData) }
    guard let start else {
      return AuditReceipt(
        request: request, caller: caller, parts: parts, pending: AuditReceipt.Pending(time: time, error: error))
    }
    let lines = parts.map { part in
      let entry = part.requestEntry(at: time, error: error)
      return AuditDelivery.Line(device: part.device, bytes: part.device.lines(for: [entry], about: request))
    }
    let spent = try delivery.deliver(lines, .request, since: start, mayUseReserve: request.isEssential)
    return AuditReceipt(request: request, caller: caller, parts: parts, spent: spent)
  }

  /// Records a response. When this returns, the server may send it.
  /// - Parameters:
  ///   - caller: replaces the caller of the request, for example after a login.
  ///   - error: the error that the client gets.
  package func response(
    _ receipt: AuditReceipt, _ response: AuditResponse?, by caller: AuditCaller? = nil, error: String = ""
  ) throws(AuditFailure) {
    let state = current
    if state.devices.isEmpty { return }
    let start = waitLimit.now()
    let isList = receipt.request.operation == "list" || receipt.request.operation == "scan"
    let time = clock.now()
    let lines = state.recipients(receipt.request).map { device in
      // The request has no part for this device if the device was enabled later.
      var part =
        receipt.parts.first { $0.device === device }
        ?? Self.part(device, receipt.request, receipt.caller, SharedData.of(receipt.request, state.headers))
      let first = receipt.pending.map { part.requestEntry(at: $0.time, error: $0.error) }
      if let caller { part = part.by(caller) }
      let last = DeviceEntry(
        kind: "response", time: time, error: error, part: part, response: response, isList: isList)
      let entries = first.map { [$0, last] } ?? [last]
      return AuditDelivery.Line(
        device: device, bytes: device.lines(for: entries, cachedHashes: part.hashedTexts, about: receipt.request))
    }
    let kinds: EntryMetrics.Kinds = receipt.pending == nil ? .response : .both
    try delivery.deliver(lines, kinds, since: start, spent: receipt.spent, mayUseReserve: receipt.request.isEssential)
  }

  /// Data that is the same for all devices.
  private struct SharedData {
    let data: JSONText?
    let headers: [(name: String, values: [String], isHashed: Bool)]

    static func of(_ request: AuditRequest, _ configured: [(name: String, isHashed: Bool)]) -> SharedData {
      SharedData(
        data: request.data.isEmpty ? nil : JSONText(request.data),
        headers: configured.compactMap { name, isHashed in
          let values = request.headers(name)
          return values.isEmpty ? nil : (name: name, values: values, isHashed: isHashed)
        })
    }
  }

  private var current: EnabledDevices { configuration.withLock { $0 } }
  private var devices: [AuditDeviceHandle] { current.devices }

  private static func part(
    _ device: AuditDeviceHandle, _ request: AuditRequest, _ caller: AuditCaller?, _ sharedData: SharedData
  ) -> AuditReceipt.Part {
    let auth = caller?.serialized(for: device)
    let cachedHashes = auth?.hashedTexts(token: request.clientToken, accessor: request.clientTokenAccessor) ?? []
    var writer = EntryWriter(device, cachedHashes: cachedHashes, reserving: 768 &+ (sharedData.data?.bytes.count ?? 0))
    writer.request(request, data: sharedData.data, headers: sharedData.headers)
    return AuditReceipt.Part(
      device: device, auth: auth?.json ?? [], request: writer.bytes, hashedTexts: cachedHashes,
      isUnauthenticated: request.isUnauthenticated)
  }

  private func testLine(_ handle: AuditDeviceHandle) -> [UInt8] {
    let request = AuditRequest(id: random.uuid(), operation: "update", path: "sys/audit/test")
    let part = Self.part(handle, request, nil, SharedData.of(request, []))
    return handle.lines(for: [part.requestEntry(at: clock.now(), error: "")], about: request)
  }

  private func handle(
    _ path: String, _ options: AuditOptions, _ salt: SecretBytes, _ device: any AuditDevice
  ) -> AuditDeviceHandle {
    AuditDeviceHandle(
      path: path, options: options, hash: SaltedHash(salt: salt),
      writer: DeviceWriter(device: device, waitLimit: waitLimit),
      metrics: metrics)
  }

  private func retire(_ handle: AuditDeviceHandle) {
    handle.writer.close()
    removeGauges(["queue", "failing", "free_bytes", "seconds_until_full"], of: handle)
  }

  private func removeGauges(_ names: [String], of handle: AuditDeviceHandle) {
    for name in names { metrics.removeGauge("vault.audit.device." + name, [("device", handle.path)]) }
  }

  private func deviceContext(
    path: String, options: StringMap<String>, isDeclared: Bool, memory: AuditDeviceState?
  ) -> AuditDeviceContext {
    AuditDeviceContext(path: path, options: options, isDeclared: isDeclared, memory: memory) { [log] in
      log.warn($0, [("path", path)])
    }
  }

  private func check(
    type: String, options: StringMap<String>
  ) throws(AuditConfigurationError) -> (AuditDeviceType, AuditOptions) {
    guard let deviceType = types.first(where: { $0.name == type }) else {
      throw AuditConfigurationError("unknown backend type: \"\(type)\": invalid configuration")
    }
    if !allowsPrefix, !(options["prefix"] ?? "").isEmpty {
      throw AuditConfigurationError(
        "audit prefixing is not enabled in configuration, audit prefixing may not be configured for \(type) sinks")
    }
    do throws(AuditDeviceError) {
      return (deviceType, try AuditOptions(options))
    } catch {
      throw Self.cannotCreate(error)
    }
  }

  private func checkFree(_ path: String) throws(AuditConfigurationError) {
    if devices.contains(where: { Self.overlap($0.path, path) }) { throw Self.pathInUse }
  }

  private static let pathInUse = AuditConfigurationError("path already in use: invalid configuration")

  private static let secondFallback: AuditConfigurationError = AuditConfigurationError(
    "a fallback device is enabled already: invalid configuration")

  private static func cannotCreate(_ error: AuditDeviceError) -> AuditConfigurationError {
    AuditConfigurationError("unable to create new audit backend: \(error.message)")
  }

  private static func overlap(_ a: String, _ b: String) -> Bool {
    a.utf8.starts(with: b.utf8) || b.utf8.starts(with: a.utf8)
  }

  private static func normalised(_ path: String) -> String { path.utf8.last == UInt8(ascii: "/") ? path : path + "/" }
}

extension AuditRequest {
  /// Operators need these requests to solve the problem of a full volume.
  var isEssential: Bool {
    namespacePath.isEmpty && (path == "sys/audit" || path.hasPrefix("sys/audit/") || path == "sys/unseal")
  }

  var subject: AuditField.Subject {
    AuditField.Subject(
      mountType: mount?.type ?? "", mountPoint: mount?.point ?? "", namespace: namespacePath, operation: operation,
      path: path)
  }
}
