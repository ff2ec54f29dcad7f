internal import Consensus
internal import Primitives
internal import StorageAPI

/// Does all disk work of a cluster's node on one thread, in order: the log, and the election record. So a slow disk
/// does not stop heartbeats.
final class LogWorker: Sendable {
  private enum Work {
    case action(ReplicaAction)
    case job(() -> Void)
  }

  private struct Queue {
    var work: [Work] = []
    var isStopping = false
  }

  /// What only the thread uses.
  private struct Writing {
    var backlog = LogBacklog()
    /// When to try again. Nil unless the disk is full.
    var retry: UInt64?
  }

  /// What the worker reports.
  struct Reports: Sendable {
    let saved: @Sendable () -> Void
    let stored: @Sendable (LogPosition) -> Void
    /// The entries of a message that were not in memory.
    let read: @Sendable (AppendEntries, _ receiver: NodeID) -> Void
    /// The disk cannot be used. The worker stops.
    let failed: @Sendable (StoreError) -> Void
    /// Writes wait for space, or no longer do.
    let isFull: @Sendable (Bool) -> Void
  }

  /// A message with entries from the disk has at most this size. The follower asks again for the rest.
  private static let readLimit = 4096
  private static let fullDiskDelay = TimeSpan.milliseconds(500)

  private let queue = ConditionLocked(Queue())
  private let log: OwnedLog
  private let reports: Reports
  private let thread = Locked<BackgroundThread?>(nil)

  init(_ log: OwnedLog, _ reports: Reports) throws(StoreError) {
    self.log = log
    self.reports = reports
    guard let thread = BackgroundThread({ [self] in run() }) else {
      throw .unavailable("the system cannot start a thread for the log")
    }
    self.thread.withLock { $0 = thread }
  }

  /// The number of actions and jobs that the thread has not taken yet.
  var waitingCount: Int { queue.withLock { $0.work.count } }

  func add(_ action: ReplicaAction) { queue.update { $0.work.append(.action(action)) } }

  /// Keeps the action's place in the order, but may leave it undone until `wake`.
  func hold(_ action: ReplicaAction) { queue.withLock { $0.work.append(.action(action)) } }

  func wake() { queue.update { _ in } }

  /// Runs `body` between two actions, and does not wait for it.
  func add(job body: @escaping @Sendable () -> Void) { queue.update { $0.work.append(.job(body)) } }

  /// Runs `body` between two actions. Nil if the worker has stopped.
  func exclusively<R: Sendable>(_ body: @escaping @Sendable (SegmentLog) -> R) -> R? {
    let result = Locked<R?>(nil)
    let done = Latch()
    let isAccepted = queue.update { queue -> Bool in
      if queue.isStopping { return false }
      queue.work.append(
        .job { [log] in
          let value = body(log.segments)
          result.withLock { $0 = value }
          done.open()
        })
      return true
    }
    if isAccepted { done.wait() }
    return result.withLock { $0 }
  }

  /// Returns when the thread has ended. It does the waiting work before.
  func stop() {
    queue.update { $0.isStopping = true }
    let thread = thread.withLock { thread -> BackgroundThread? in
      defer { thread = nil }
      return thread
    }
    thread?.join()
  }

  private func run() {
    var writing = Writing()
    while true {
      let work = queue.wait(atMost: writing.retry == nil ? nil : Self.fullDiskDelay) { queue -> [Work]? in
        if queue.work.isEmpty { return queue.isStopping ? [] : nil }
        defer { queue.work = [] }
        return queue.work
      }
      if work?.isEmpty == true { return }
      var undone = (work ?? [])[...]
      do throws(StoreError) { try perform(&undone, &writing) } catch {
        reports.failed(error)
        // Callers of `exclusively` still wait for their jobs.
        undone += queue.update { queue -> [Work] in
          queue.isStopping = true
          defer { queue.work = [] }
          return queue.work
        }
        for case .job(let body) in undone { body() }
        return
      }
    }
  }

  /// - Parameter work: after an error, the rest.
  private func perform(_ work: inout ArraySlice<Work>, _ writing: inout Writing) throws(StoreError) {
    while let item = work.first {
      if case .action(.append(let entries)) = item { writing.backlog.add(entries) } else { try write(&writing) }
      work.removeFirst()
      switch item {
      case .job(let body): body()
      case .action(.save(let record)):
        writing.backlog.record = record
        if try writing.backlog.writeRecord(to: log.election) { reports.saved() }
      case .action(.sendStored(var message, let count, let receiver)):
        message.entries = try log.segments.read(
          from: message.previous.index + 1, atMost: min(count, Self.readLimit), bytes: 4 << 20)
        if message.entries.first?.index == message.previous.index + 1 { reports.read(message, receiver) }
      case .action: break
      }
    }
    try write(&writing)
  }

  /// If the disk is full, the other work goes on. Removing old segments is part of it.
  private func write(_ writing: inout Writing) throws(StoreError) {
    guard !writing.backlog.isEmpty || writing.retry != nil, WallClock.monotonicNanoseconds() >= writing.retry ?? 0
    else { return }
    if let last = try writing.backlog.writeEntries(to: log.segments) { reports.stored(last) }
    if try writing.backlog.writeRecord(to: log.election) { reports.saved() }
    let isFull = !writing.backlog.isEmpty
    if isFull != (writing.retry != nil) { reports.isFull(isFull) }
    writing.retry = isFull ? WallClock.monotonicNanoseconds() + UInt64(Self.fullDiskDelay.nanoseconds) : nil
  }
}
