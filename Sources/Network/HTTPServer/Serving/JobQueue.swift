internal import Primitives

/// Work for any worker that does not come from a socket. The descriptor is readable while there are jobs.
final class JobQueue: Sendable {
  enum Job: Sendable {
    /// Serve this connection if no other worker does.
    case resume(token: UInt64)
    case respond(HTTP2Job)
  }

  /// A queue of two arrays: new jobs, and older ones in reverse order.
  private struct Jobs {
    var incoming: [Job] = []
    var outgoing: [Job] = []

    var isEmpty: Bool { incoming.isEmpty && outgoing.isEmpty }
  }

  private let jobs = Locked(Jobs())
  private let notifier: EventNotifier

  init?() {
    guard let notifier = EventNotifier() else { return nil }
    self.notifier = notifier
  }

  var descriptor: Int32 { notifier.descriptor }

  func push(_ job: Job) {
    let wasEmpty = jobs.withLock { jobs in
      defer { jobs.incoming.append(job) }
      return jobs.isEmpty
    }
    if wasEmpty { notifier.signal() }
  }

  func pop() -> Job? {
    jobs.withLock { jobs in
      if jobs.outgoing.isEmpty {
        jobs.outgoing = jobs.incoming.reversed()
        jobs.incoming.removeAll(keepingCapacity: jobs.incoming.count < 1024)
      }
      let job = jobs.outgoing.popLast()
      // Outside the lock, this could swallow the signal of the next job.
      if jobs.isEmpty { notifier.reset() }
      return job
    }
  }
}

/// A request of an HTTP/2 stream for the handler.
struct HTTP2Job: Sendable {
  let token: UInt64
  let session: HTTP2Session
  let stream: Int32
  let request: HTTPRequest
  /// Handlers ran for other requests of the connection, too, when this one arrived.
  let hasSiblings: Bool
}
