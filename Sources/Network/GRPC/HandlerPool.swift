internal import Primitives

/// The threads on which a server's handlers run. The thread that became idle last gets the next job, so the others
/// stay asleep and end.
final class HandlerPool: Sendable {
  typealias Job = @Sendable () -> Void
  /// Where an idle thread waits. It is woken without a job when the pool closes.
  private typealias Mailbox = ConditionLocked<(isWoken: Bool, job: Job?)>

  private struct State {
    var idle: [Mailbox] = []
    var waiting: [Job] = []
    var threads: Int = 0
    var isClosed: Bool = false
  }

  private let state: Locked<State> = Locked(State())
  private let limits: GRPCLimits

  init(limits: GRPCLimits) { self.limits = limits }

  var threadCount: Int { state.withLock { $0.threads } }

  /// False if the job will not run, because too many are waiting or the system has no thread for it.
  func run(_ job: @escaping Job) -> Bool {
    var needsThread = false
    let isAccepted = state.withLock { state in
      if state.isClosed { return false }
      if let mailbox = state.idle.popLast() {
        mailbox.update { $0 = (true, job) }
      } else if state.threads < limits.maxRunningHandlers {
        state.threads += 1
        needsThread = true
      } else {
        guard state.waiting.count < limits.maxCalls else { return false }
        state.waiting.append(job)
      }
      return true
    }
    guard needsThread else { return isAccepted }
    // The thread's closure would keep the first job, and so its request, until the thread ends.
    let mailbox = Mailbox((true, job))
    if (try? GRPCThread.start("grpc-handler") { self.work(mailbox) }) != nil { return true }
    state.withLock { $0.threads -= 1 }
    return false
  }

  /// Drops the waiting jobs. Threads end after their current one.
  func close() {
    let (idle, _) = state.withLock { state in
      defer { state = State(threads: state.threads, isClosed: true) }
      return (state.idle, state.waiting)
    }
    for mailbox in idle { mailbox.update { $0.isWoken = true } }
  }

  private func work(_ mailbox: Mailbox) {
    var job = mailbox.withLock(Self.take)
    while job != nil {
      job.take()?()
      job = nextJob(mailbox)
    }
  }

  /// Nil if the thread must end.
  private func nextJob(_ mailbox: Mailbox) -> Job? {
    let waiting = state.withLock { state -> Job? in
      if !state.waiting.isEmpty { return state.waiting.removeFirst() }
      if state.isClosed { mailbox.withLock { $0.isWoken = true } } else { state.idle.append(mailbox) }
      return nil
    }
    if let waiting { return waiting }
    _ = mailbox.wait(atMost: limits.idleThreadTimeout) { $0.isWoken ? true : nil }
    if let job = mailbox.withLock(Self.take) { return job }
    return state.withLock { state in
      // A job can have arrived since the timeout.
      if let job = mailbox.withLock(Self.take) { return job }
      state.idle.removeAll { $0 === mailbox }
      state.threads -= 1
      return nil
    }
  }

  private static func take(_ content: inout (isWoken: Bool, job: Job?)) -> Job? {
    content.isWoken = false
    return content.job.take()
  }
}
