internal import CCurl
internal import CSystem
internal import Glibc
internal import HTTPClientAPI
internal import Primitives

/// Runs all transfers on one thread: libcurl's multi interface over epoll(7). Its cost depends on what happens, not on
/// how many transfers wait.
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

  /// Idle connections that are kept.
  private static let keptConnections = 256
  private static let eventsAtATime = 64
  /// Nanoseconds between calls of `OutboundRequest.isObsolete`.
  private static let pollInterval: UInt64 = 500_000_000

  private let multi: UnsafeMutableRawPointer
  private let epoll: Int32
  private let bell: Int32
  private let clock: MonotonicClock
  private let mail = Locked(Mail())
  private let thread = Locked<BackgroundThread?>(nil)
  private var transfers: [UnsafeMutableRawPointer: Transfer] = [:]
  /// When libcurl wants to be called (nanoseconds of the system's monotonic clock, which it reads itself).
  private var timer = UInt64.max
  /// No deadline ends earlier, by `clock`.
  private var nextDeadline = UInt64.max

  /// Nil where there is no memory, no descriptor or no thread.
  init?(clock: MonotonicClock) {
    guard let multi = coffer_curl_multi_make() else { return nil }
    self.multi = multi
    self.clock = clock
    epoll = epoll_create1(Int32(EPOLL_CLOEXEC))
    bell = eventfd(0, Int32(EFD_NONBLOCK | EFD_CLOEXEC))
    if epoll < 0 || bell < 0 || !start() {
      release()
      return nil
    }
  }

  private func start() -> Bool {
    coffer_curl_multi_set_callbacks(
      multi,
      { _, socket, interest, context, _ in
        if let context { TransferLoop.at(context).watch(socket, interest) }
        return 0
      },
      { _, milliseconds, context in
        if let context { TransferLoop.at(context).setTimer(milliseconds) }
        return 0
      }, Unmanaged.passUnretained(self).toOpaque())
    _ = coffer_curl_multi_set_number(multi, CURLMOPT_MAXCONNECTS, Self.keptConnections)
    watch(bell, CURL_POLL_IN)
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
      let count = epoll_wait(epoll, &events, Int32(events.count), pause)
      for event in events.prefix(Int(max(0, count))) where event.data.fd != bell {
        // libcurl looks itself at what the socket is ready for.
        _ = coffer_curl_multi_act(multi, event.data.fd, 0)
      }
      if WallClock.monotonicNanoseconds() >= timer {
        timer = .max
        _ = coffer_curl_multi_act(multi, CURL_SOCKET_BAD, 0)
      }
      endCompleted()
      let now = clock.now()
      if now >= nextDeadline { endOverdue(now) }
    }
    for transfer in Array(transfers.values) {
      remove(transfer, HTTPClientError(.interrupted, "the HTTP client was stopped"))
    }
    release()
  }

  /// Milliseconds to wait for events.
  private var pause: Int32 {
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
      case .resume(let transfer): if transfers[transfer.handle.pointer] === transfer { resume(transfer) }
      case .abandon(let transfer):
        if transfers[transfer.handle.pointer] === transfer { remove(transfer, nil) }
      }
    }
    return !mail.isStopping
  }

  private func release() {
    coffer_curl_multi_free(multi)
    for descriptor in [epoll, bell] where descriptor >= 0 { close(descriptor) }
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
    transfers[easy] = transfer
    nextDeadline = min(nextDeadline, nextCheck(of: transfer, clock.now()))
    if code != CURLE_OK || coffer_curl_multi_add(multi, easy) != CURLM_OK {
      remove(transfer, HTTPClientError(.unreachable, "the request cannot be started"))
    }
  }

  private func resume(_ transfer: Transfer) {
    transfer.deadlines.isPaused = false
    transfer.deadlines.hasMoved(clock.now())
    nextDeadline = min(nextDeadline, transfer.deadlines.next)
    _ = coffer_curl_resume(transfer.handle.pointer)
  }

  private func remove(_ transfer: Transfer, _ failure: HTTPClientError?) {
    transfers[transfer.handle.pointer] = nil
    _ = coffer_curl_multi_remove(multi, transfer.handle.pointer)
    transfer.end(failure)
  }

  private func endCompleted() {
    var code = CURLE_OK
    while let easy = coffer_curl_multi_ended(multi, &code) {
      if let transfer = transfers[easy] { remove(transfer, TransferFailure.error(code, transfer)) }
    }
  }

  private func endOverdue(_ now: UInt64) {
    var next = UInt64.max
    for transfer in Array(transfers.values) {
      transfer.lookAtProgress(now)
      if let expired = transfer.deadlines.expired(now) {
        remove(transfer, TransferFailure.timeout(expired, transfer))
      } else if transfer.request.isObsolete?() == true {
        remove(transfer, HTTPClientError(.interrupted, "the response is no longer needed"))
      } else {
        next = min(next, nextCheck(of: transfer, now))
      }
    }
    nextDeadline = next
  }

  private func nextCheck(of transfer: Transfer, _ now: UInt64) -> UInt64 {
    min(transfer.deadlines.next, transfer.request.isObsolete == nil ? .max : now + Self.pollInterval)
  }

  // MARK: libcurl's callbacks

  private static func at(_ context: UnsafeMutableRawPointer) -> TransferLoop {
    Unmanaged<TransferLoop>.fromOpaque(context).takeUnretainedValue()
  }

  private func setTimer(_ milliseconds: Int) {
    timer =
      milliseconds < 0 ? .max : WallClock.monotonicNanoseconds() &+ UInt64(clamping: milliseconds) &* 1_000_000
  }

  private func watch(_ descriptor: Int32, _ interest: Int32) {
    var event = epoll_event()
    event.data.fd = descriptor
    if interest == CURL_POLL_IN || interest == CURL_POLL_INOUT { event.events |= EPOLLIN.rawValue }
    if interest == CURL_POLL_OUT || interest == CURL_POLL_INOUT { event.events |= EPOLLOUT.rawValue }
    if event.events == 0 {
      // epoll would go on to report that the peer has closed the connection.
      epoll_ctl(epoll, EPOLL_CTL_DEL, descriptor, &event)
    } else if epoll_ctl(epoll, EPOLL_CTL_MOD, descriptor, &event) != 0 {
      epoll_ctl(epoll, EPOLL_CTL_ADD, descriptor, &event)
    }
  }
}

extension Transfer {
  fileprivate static func at(_ context: UnsafeMutableRawPointer) -> Transfer {
    Unmanaged<Transfer>.fromOpaque(context).takeUnretainedValue()
  }
}
