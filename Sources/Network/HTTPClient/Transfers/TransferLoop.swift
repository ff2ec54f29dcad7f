internal import CCurl
internal import CSystem
internal import Glibc
internal import HTTPClientAPI
internal import Primitives

/// Runs all transfers on one thread: libcurl's multi interface over epoll(7). Its cost depends on what happens, not on
/// how many transfers wait.
///
/// All transfers share one `ConnectionCache` until one of them times out. A peer or a proxy that hangs still confirms
/// the bytes that it gets, so nothing else reveals a dead connection. That cache then retires its connections to the
/// server, and later transfers to this server use the next cache. Those that have begun go on where they are.
final class TransferLoop: @unchecked Sendable {
  // Unchecked because the thread alone uses what changes, and the mail is behind a lock.

  enum Command {
    case start(Transfer)
    /// The caller has made room for more of the body.
    case resume(Transfer)
    case abandon(Transfer)
  }

  private struct Mail {
    var commands: [Command] = []
    var isStopping = false
  }

  private static let eventsAtATime = 64
  /// Nanoseconds between calls of `OutboundRequest.isObsolete` and `isStalled`.
  private static let pollInterval: UInt64 = 500_000_000

  private let epoll: Int32
  private let bell: Int32
  private let clock: MonotonicClock
  private let mail = Locked(Mail())
  private let thread = Locked<BackgroundThread?>(nil)
  /// The oldest comes first.
  private var caches: [ConnectionCache] = []
  private var lastCacheNumber: UInt32 = 0
  /// No deadline ends earlier, by `clock`.
  private var nextDeadline = UInt64.max

  /// Nil where there is no memory, no descriptor or no thread.
  init?(clock: MonotonicClock) {
    self.clock = clock
    epoll = epoll_create1(Int32(EPOLL_CLOEXEC))
    bell = eventfd(0, Int32(EFD_NONBLOCK | EFD_CLOEXEC))
    if epoll < 0 || bell < 0 || !start() {
      release()
      return nil
    }
  }

  private func start() -> Bool {
    // The event's data are zero, which belongs to no cache.
    var event = epoll_event()
    event.events = EPOLLIN.rawValue
    guard epoll_ctl(epoll, EPOLL_CTL_ADD, bell, &event) == 0 else { return false }
    let thread = BackgroundThread { [self] in run() }
    self.thread.withLock { $0 = thread }
    return thread != nil
  }

  func post(_ command: Command) { post { $0.commands.append(command) } }

  /// Ends the thread and closes all connections.
  func stop() {
    post { $0.isStopping = true }
    thread.withLock { $0 }?.join()
  }

  private func post(_ change: (inout Mail) -> Void) {
    let mustRing = mail.withLock { mail in
      defer { change(&mail) }
      return mail.commands.isEmpty
    }
    var one: UInt64 = 1
    if mustRing { _ = write(bell, &one, 8) }
  }

  // MARK: The thread

  private func run() {
    coffer_name_thread("http-client")
    // Signals are for other threads, and a closed connection must not end the process.
    var signals = sigset_t()
    sigfillset(&signals)
    for signal in [SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT, SIGTRAP] { sigdelset(&signals, signal) }
    pthread_sigmask(SIG_BLOCK, &signals, nil)

    var events = [epoll_event](repeating: epoll_event(), count: Self.eventsAtATime)
    while takeMail() {
      closeDrainedCaches()
      let count = epoll_wait(epoll, &events, Int32(events.count), pause)
      for cache in caches {
        for event in events.prefix(Int(max(0, count))) { cache.act(on: event) }
        cache.actOnTimerIfDue()
        while let (transfer, code) = cache.nextCompleted() {
          remove(transfer, from: cache, TransferFailure.error(code, transfer))
        }
      }
      let now = clock.now()
      if now >= nextDeadline { endOverdue(now) }
    }
    for cache in caches {
      for transfer in Array(cache.transfers.values) {
        remove(transfer, from: cache, HTTPClientError(.interrupted, "the HTTP client was stopped"))
      }
      cache.close()
    }
    caches = []
    release()
  }

  /// Milliseconds to wait for events.
  private var pause: Int32 {
    let timer = caches.reduce(UInt64.max) { min($0, $1.timer) }
    if timer == .max && nextDeadline == .max { return -1 }
    func milliseconds(from now: UInt64, to end: UInt64) -> Int32 {
      end <= now ? 0 : Int32(clamping: (end - now - 1) / 1_000_000 + 1)
    }
    let untilTimer = milliseconds(from: WallClock.monotonicNanoseconds(), to: timer)
    return min(untilTimer, milliseconds(from: clock.now(), to: nextDeadline))
  }

  /// False when the thread must end.
  private func takeMail() -> Bool {
    var count: UInt64 = 0
    _ = read(bell, &count, 8)
    let mail = mail.withLock { mail in
      defer { mail.commands = [] }
      return mail
    }
    for command in mail.commands {
      switch command {
      case .start(let transfer): start(transfer)
      case .resume(let transfer): if cache(of: transfer) != nil { resume(transfer) }
      case .abandon(let transfer): if let cache = cache(of: transfer) { remove(transfer, from: cache, nil) }
      }
    }
    return !mail.isStopping
  }

  private func release() { for descriptor in [epoll, bell] where descriptor >= 0 { close(descriptor) } }

  // MARK: Caches

  private func cache(of transfer: Transfer) -> ConnectionCache? { caches.first { $0.contains(transfer) } }

  /// The cache for a new transfer. Nil if one is needed and cannot be made.
  private func cache(for origin: Origin) -> ConnectionCache? {
    if let cache = caches.first(where: { $0.accepts(origin) }) { return cache }
    lastCacheNumber = max(1, lastCacheNumber &+ 1)
    guard let cache = ConnectionCache(number: lastCacheNumber, epoll: epoll) else { return nil }
    caches.append(cache)
    return cache
  }

  private func closeDrainedCaches() {
    while let index = caches.firstIndex(where: \.isDrained) { caches.remove(at: index).close() }
  }

  // MARK: Transfers

  private func start(_ transfer: Transfer) {
    let easy = transfer.handle.pointer
    let context = Unmanaged.passUnretained(transfer).toOpaque()
    _ = coffer_curl_set_pointer(easy, CURLOPT_HEADERDATA, context)
    _ = coffer_curl_set_pointer(easy, CURLOPT_WRITEDATA, context)
    _ = coffer_curl_set_receiver(easy, CURLOPT_HEADERFUNCTION) { bytes, size, count, context in
      guard let context else { return 0 }
      Transfer.at(context).receive(line: UnsafeRawBufferPointer(start: bytes, count: size * count))
      return size * count
    }
    _ = coffer_curl_set_receiver(easy, CURLOPT_WRITEFUNCTION) { bytes, size, count, context in
      guard let context else { return 0 }
      switch Transfer.at(context).receive(body: UnsafeRawBufferPointer(start: bytes, count: size * count)) {
      case .taken: return size * count
      case .full: return Int(CURL_WRITEFUNC_PAUSE)
      case .tooLarge: return Int(CURL_WRITEFUNC_ERROR)
      }
    }
    // Without this callback, a request that has arrived would count as never sent.
    let code = coffer_curl_set_before_sending(
      easy,
      { context, _, _, _, _ in
        guard let context, Transfer.at(context).beginSending() else { return CURL_PREREQFUNC_ABORT }
        return CURL_PREREQFUNC_OK
      }, context)
    guard code == CURLE_OK, cache(for: Origin(of: transfer))?.add(transfer) == true else {
      return transfer.end(HTTPClientError(.unreachable, "the request cannot be started"))
    }
    nextDeadline = min(nextDeadline, nextCheck(of: transfer, clock.now()))
  }

  private func resume(_ transfer: Transfer) {
    transfer.deadlines.isPaused = false
    transfer.deadlines.hasMoved(clock.now())
    nextDeadline = min(nextDeadline, transfer.deadlines.next)
    _ = coffer_curl_resume(transfer.handle.pointer)
  }

  private func remove(_ transfer: Transfer, from cache: ConnectionCache, _ failure: HTTPClientError?) {
    // A transfer that could not connect says nothing about the connections that exist.
    if failure?.kind == .timeout, transfer.deadlines.isConnected { cache.retireConnections(to: Origin(of: transfer)) }
    cache.remove(transfer)
    transfer.end(failure)
  }

  private func endOverdue(_ now: UInt64) {
    var next = UInt64.max
    for cache in caches {
      for transfer in Array(cache.transfers.values) {
        transfer.lookAtProgress(now)
        if let failure = reasonToEnd(transfer, now) {
          remove(transfer, from: cache, failure)
        } else {
          next = min(next, nextCheck(of: transfer, now))
        }
      }
    }
    nextDeadline = next
  }

  private func reasonToEnd(_ transfer: Transfer, _ now: UInt64) -> HTTPClientError? {
    if let expired = transfer.deadlines.expired(now) { return TransferFailure.timeout(expired, transfer) }
    if transfer.request.isStalled?() == true { return HTTPClientError(.timeout, "the response has stalled") }
    guard transfer.request.isObsolete?() == true else { return nil }
    return HTTPClientError(.interrupted, "the response is no longer needed")
  }

  private func nextCheck(of transfer: Transfer, _ now: UInt64) -> UInt64 {
    let isPolled = transfer.request.isObsolete != nil || transfer.request.isStalled != nil
    return min(transfer.deadlines.next, isPolled ? now + Self.pollInterval : .max)
  }
}

extension Transfer {
  fileprivate static func at(_ context: UnsafeMutableRawPointer) -> Transfer {
    Unmanaged<Transfer>.fromOpaque(context).takeUnretainedValue()
  }
}
