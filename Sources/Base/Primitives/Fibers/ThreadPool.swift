/// Threads for work that blocks. The thread that became idle last gets the next job, so the others stay asleep and end.
package final class ThreadPool: Sendable {
  package typealias Job = @Sendable () -> Void
  /// Where an idle thread waits. It is woken without a job when the pool closes.
  private typealias Mailbox = ConditionLocked<(isWoken: Bool, job: Job?)>

  private struct State {
    var idle: [Mailbox] = []
    var waiting: [Job] = []
    var threads = 0
    var isClosed = false
  }

  private let state = Locked(State())
  private let maxThreads: Int
  private let maxWaiting: Int
  private let idleTimeout: TimeSpan
  private let startThread: @Sendable (@escaping Job) -> Bool

  /// - Parameters:
  ///   - maxWaiting: how many jobs may wait for a thread that is busy.
  ///   - startThread: returns false if the system cannot start another thread.
  package init(
    maxThreads: Int = .max, maxWaiting: Int = 0, idleTimeout: TimeSpan = .seconds(10),
    startThread: @escaping @Sendable (@escaping Job) -> Bool
  ) {
    self.maxThreads = maxThreads
    self.maxWaiting = maxWaiting
    self.idleTimeout = idleTimeout
    self.startThread = startThread
  }

  package var threadCount: Int { state.withLock { $0.threads } }

  /// False if the job will not run: the pool is closed, or it has no thread for the job, and the job cannot wait.
  package func run(_ job: @escaping Job) -> Bool {
    var needsThread = false
    let isAccepted = state.withLock { state in
      needsThread = !state.isClosed && state.idle.isEmpty && state.threads < maxThreads
      guard needsThread else { return assign(job, &state) }
      state.threads += 1
      return true
    }
    guard needsThread else { return isAccepted }
    // The thread's closure would keep the first job, and so its request, until the thread ends.
    let mailbox = Mailbox((true, job))
    if startThread({ self.work(mailbox) }) { return true }
    return state.withLock { state in
      state.threads -= 1
      return assign(job, &state)
    }
  }

  /// Drops the waiting jobs. Threads end after their current one.
  package func close() {
    let (idle, _) = state.withLock { state in
      defer { state = State(threads: state.threads, isClosed: true) }
      return (state.idle, state.waiting)
    }
    for mailbox in idle { mailbox.update { $0.isWoken = true } }
  }

  /// Leaves the job to the threads that exist.
  private func assign(_ job: @escaping Job, _ state: inout State) -> Bool {
    if let mailbox = state.idle.popLast() {
      mailbox.update { $0 = (true, job) }
      return true
    }
    guard !state.isClosed, state.threads > 0, state.waiting.count < maxWaiting else { return false }
    state.waiting.append(job)
    return true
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
    _ = mailbox.wait(atMost: idleTimeout) { $0.isWoken ? true : nil }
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
