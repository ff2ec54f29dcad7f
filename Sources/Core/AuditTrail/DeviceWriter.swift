internal import AuditAPI
internal import Primitives
internal import Synchronization

/// Writes the entries of all requests to one device. It combines entries that arrive at the same time into one write. A
/// device that hangs delays a request by the wait limit at most.
///
/// For a prompt device, the requests' threads write themselves: if no write is running, the thread writes its own
/// entry, and then those that arrived meanwhile. Fibers let others go first, so one write contains the entries of all
/// current requests of a carrier. Every other device has its own thread, because a write that never returns blocks its
/// thread forever.
final class DeviceWriter: Sendable {
  /// The entries of one write. Unchecked because the queue's lock guards everything except for the outcome, which never
  /// changes after it is set.
  final class Batch: @unchecked Sendable {
    /// The writer joins them, so that nobody copies bytes under the lock.
    fileprivate var lines: [[UInt8]] = []
    fileprivate var byteCount: Int = 0
    /// Of the entries with more than `smallEntryBytes`.
    fileprivate var large: (count: Int, bytes: Int) = (0, 0)
    fileprivate var entries: Int { lines.count }
    fileprivate var outcome: Result<Void, AuditDeviceError>?
    /// Whether there is an outcome. It can be read without the lock.
    fileprivate let isDone = Atomic(false)
  }

  /// The state of an entry.
  enum Progress {
    case finished(Result<Void, AuditDeviceError>)
    case waiting(Batch)
  }

  private struct Queue {
    var collecting = Batch()
    /// When the current write began. Nil if there is none.
    var writeStart: UInt64?
    /// How long the writes since the last successful one took to fail, in nanoseconds.
    var failingTime: UInt64 = 0
    /// The number of threads to wake after a change.
    var waiters = 0
    var isClosed = false
  }

  /// The maximum size of waiting entries. Large ones have a limit of their own, so that they cannot push out others.
  static let maxWaitingBytes = 16 << 20

  private static let smallEntryBytes: Int = 64 << 10
  /// Whatever their size. A tenant submits one at a time, so it cannot fill these places.
  private static let largePlaces: Int = 8
  static let unresponsive = AuditDeviceError("the device does not respond")
  private static let closed = AuditDeviceError("the device is disabled")

  private struct Devices {
    var current: any AuditDevice
    /// They may still be writing.
    var replaced: [any AuditDevice] = []
  }

  private let devices: Locked<Devices>
  private let waitLimit: WaitLimit
  /// Whether the device has its own thread. Otherwise, the requests' threads write.
  let hasThread: Bool
  private let queue = ConditionLocked(Queue())

  init(device: any AuditDevice, waitLimit: WaitLimit) {
    devices = Locked(Devices(current: device))
    self.waitLimit = waitLimit
    hasThread = !device.isPrompt
    // Without its thread, the device never writes. Its entries time out, and the server logs these timeouts.
    if hasThread { BackgroundThread { self.writeUntilClosed() }?.detach() }
  }

  private var device: any AuditDevice { devices.withLock { $0.current } }

  /// The next write closes the present device, and goes to this one.
  func replaceDevice(with device: any AuditDevice) {
    devices.withLock { devices in
      devices.replaced.append(devices.current)
      devices.current = device
    }
  }

  /// The device, after those that it replaces have closed and saved their state. No write may be running.
  private func soleDevice() -> any AuditDevice {
    let taken = devices.withLock { (devices: inout Devices) -> Devices in
      defer { devices.replaced = [] }
      return devices
    }
    for replaced in taken.replaced { replaced.close() }
    return taken.current
  }

  var chainHead: AuditChainHead? { device.chainHead }

  /// The number of entries that wait for the current write to end.
  var waitingCount: Int { queue.withLock { $0.collecting.entries } }

  /// True if failed writes have taken the wait limit since the last success. A device with a timeout of its own hangs
  /// in this way: none of its writes is overdue, but each would delay a request.
  var keepsTimingOut: Bool {
    hasThread && queue.withLock { $0.failingTime } >= UInt64(clamping: waitLimit.bound.nanoseconds)
  }

  func reopen() throws(AuditDeviceError) { try device.reopen() }

  func maintain() -> AuditDeviceCondition? { device.maintain() }

  var freeBytes: Int64? { device.freeBytes }

  func removeReserve() { device.removeReserve() }

  /// Writes an entry with disk space that other entries cannot use. Only prompt devices have such space.
  func writeToReserve(_ line: [UInt8]) throws(AuditDeviceError) {
    if hasThread { throw AuditDeviceError("the device has no reserve") }
    queue.withLock { $0.waiters += 1 }
    let mayWrite = queue.wait(atMost: waitLimit.adjustedWait(waitLimit.bound)) { queue -> Bool? in
      if queue.isClosed { return false }
      guard queue.writeStart == nil else { return nil }
      self.markWriting(&queue)
      return true
    }
    queue.withLock { $0.waiters -= 1 }
    guard let mayWrite else { throw Self.unresponsive }
    guard mayWrite else { throw Self.closed }
    let outcome: Result<Void, AuditDeviceError>
    do throws(AuditDeviceError) { outcome = .success(try soleDevice().writeToReserve(line)) } catch {
      outcome = .failure(error)
    }
    let isLast = queue.update { queue in
      queue.writeStart = nil
      return queue.isClosed && queue.collecting.entries == 0
    }
    if isLast { soleDevice().close() }
    try outcome.get()
  }

  /// Returns when the device has the entry.
  /// - Throws: if the write failed or exceeded the wait limit. In the latter case, the device may still write the entry
  ///   later.
  func write(_ line: [UInt8]) throws(AuditDeviceError) {
    var progress = submit(line)
    if case .waiting(let batch) = progress {
      progress = wait(for: batch, until: waitLimit.deadline(after: waitLimit.bound))
    }
    guard case .finished(let outcome) = progress else { throw Self.unresponsive }
    try outcome.get()
  }

  /// Writes the entry directly if the device is prompt and idle. Otherwise, adds it to the next write.
  func submit(_ line: [UInt8]) -> Progress {
    enum Action {
      case write
      case queued(Progress)
    }
    let canWriteDirectly = !hasThread && Fiber.current == nil
    let decide = { (queue: inout Queue) -> Action in
      if queue.isClosed { return .queued(.finished(.failure(Self.closed))) }
      if canWriteDirectly, queue.writeStart == nil, queue.collecting.entries == 0 {
        self.markWriting(&queue)
        return .write
      }
      if let since = queue.writeStart, self.isOverdue(since: since) {
        return .queued(.finished(.failure(Self.unresponsive)))
      }
      let batch = queue.collecting
      let isLarge = line.count > Self.smallEntryBytes
      let waiting = isLarge ? batch.large.bytes : batch.byteCount - batch.large.bytes
      if waiting + line.count > Self.maxWaitingBytes, !isLarge || batch.large.count >= Self.largePlaces {
        return .queued(.finished(.failure(Self.unresponsive)))
      }
      if isLarge { batch.large = (batch.large.count + 1, waiting + line.count) }
      batch.lines.append(line)
      batch.byteCount += line.count
      return .queued(.waiting(batch))
    }
    // Only the device's own thread has to be woken for a new entry.
    switch hasThread ? queue.update(decide) : queue.withLock(decide) {
    case .write: return .finished(perform([line], for: nil))
    case .queued(let progress): return progress
    }
  }

  private func isOverdue(since start: UInt64) -> Bool {
    let now = waitLimit.now()
    return now > start && now - start >= UInt64(clamping: waitLimit.bound.nanoseconds)
  }

  /// Returns `waiting` if the device has not finished by the deadline. The caller may call it again.
  func wait(for batch: Batch, until deadline: UInt64) -> Progress {
    if !hasThread { Fiber.yield() }
    while true {
      if batch.isDone.load(ordering: .acquiring), let outcome = batch.outcome { return .finished(outcome) }
      var action = queue.withLock { nextAction(&$0, batch) }
      if action == nil {
        queue.withLock { $0.waiters += 1 }
        if !hasThread { action = queue.blockThread(atMost: Self.promptWriteTime) { nextAction(&$0, batch) } }
        if action == nil { action = queue.wait(atMost: waitTime(until: deadline)) { nextAction(&$0, batch) } }
        queue.withLock { $0.waiters -= 1 }
      }
      switch action {
      case .finished(let outcome): return .finished(outcome)
      case .write((let next, let lines)): _ = perform(lines, for: next)
      case nil: return .waiting(batch)
      }
    }
  }

  /// How long a carrier sleeps while another one writes. That delays its fibers no more than a write of its own would,
  /// and costs less than spinning, or than a helper thread for each of them.
  private static let promptWriteTime: TimeSpan = .milliseconds(1)

  private func waitTime(until deadline: UInt64) -> TimeSpan {
    let remainingTime = waitLimit.remaining(until: deadline)
    return remainingTime == .zero ? .zero : waitLimit.adjustedWait(remainingTime)
  }

  private enum Action {
    case finished(Result<Void, AuditDeviceError>)
    case write((Batch, [[UInt8]]))
  }

  private func nextAction(_ queue: inout Queue, _ batch: Batch) -> Action? {
    if let outcome = batch.outcome { return .finished(outcome) }
    if hasThread || queue.writeStart != nil { return nil }
    return .write(takeBatch(&queue))
  }

  /// Refuses further entries. The device closes after the current write.
  func close() {
    let isIdle = queue.update { queue in
      if queue.isClosed { return false }
      queue.isClosed = true
      return queue.writeStart == nil && queue.collecting.entries == 0 && !hasThread
    }
    if isIdle { soleDevice().close() }
  }

  private func markWriting(_ queue: inout Queue) { queue.writeStart = waitLimit.now() }

  private func takeBatch(_ queue: inout Queue) -> (Batch, [[UInt8]]) {
    let batch = queue.collecting
    queue.collecting = Batch()
    markWriting(&queue)
    let lines = batch.lines
    batch.lines = []
    return (batch, lines)
  }

  /// Writes the lines, and then the entries that arrived meanwhile, for a few rounds. Otherwise, another thread would
  /// have to be woken for them.
  /// - Parameter batch: the batch that the lines belong to. Nil for a single entry of this thread.
  /// - Returns: the outcome of the first write.
  private func perform(_ lines: [[UInt8]], for batch: Batch?) -> Result<Void, AuditDeviceError> {
    let first = deliver(lines)
    var done = (batch: batch, outcome: first)
    for round in 0... {
      let (next, mustWake, isLast) = queue.withLock { queue -> ((Batch, [[UInt8]])?, Bool, Bool) in
        if let batch = done.batch {
          batch.outcome = done.outcome
          batch.isDone.store(true, ordering: .releasing)
        }
        if case .failure = done.outcome, let start = queue.writeStart {
          queue.failingTime &+= max(waitLimit.now(), start) - start
        } else {
          queue.failingTime = 0
        }
        queue.writeStart = nil
        let isEmpty = queue.collecting.entries == 0
        if !isEmpty, round < Self.maxRounds { return (takeBatch(&queue), queue.waiters > 0, false) }
        return (nil, queue.waiters > 0, queue.isClosed && isEmpty && !hasThread)
      }
      if mustWake { queue.update { _ in } }
      if isLast { soleDevice().close() }
      guard let next else { break }
      done = (next.0, deliver(next.1))
    }
    return first
  }

  /// How many batches of other requests a thread writes before it continues with its own request.
  private static let maxRounds = 4

  private func deliver(_ lines: [[UInt8]]) -> Result<Void, AuditDeviceError> {
    do throws(AuditDeviceError) { return .success(try soleDevice().write(Self.joined(lines))) } catch {
      return .failure(error)
    }
  }

  private static func joined(_ lines: [[UInt8]]) -> [UInt8] {
    if lines.count == 1 { return lines[0] }
    var bytes: [UInt8] = []
    bytes.reserveCapacity(lines.reduce(0) { $0 + $1.count })
    for line in lines { bytes += line }
    return bytes
  }

  private func writeUntilClosed() {
    while true {
      let next = queue.wait { queue -> (Batch, [[UInt8]])?? in
        if queue.collecting.entries > 0 { return .some(takeBatch(&queue)) }
        return queue.isClosed ? .some(nil) : nil
      }
      guard let work = next ?? nil else { return soleDevice().close() }
      _ = perform(work.1, for: work.0)
    }
  }
}
