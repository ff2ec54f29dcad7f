internal import CSystem
internal import Glibc
internal import Primitives
internal import Synchronization

/// The shared state of the server's threads: one epoll instance, the connections, the listeners and the jobs.
final class Reactor: @unchecked Sendable {
  // Unchecked because of the descriptor, which never changes. Everything else is Sendable.

  static let listenerMark: UInt64 = 0xFFFF_FFFF
  static let jobToken: UInt64 = 0xFFFF_FFFE << 32
  static let handshakeToken: UInt64 = 0xFFFF_FFFE << 32 | 1
  /// An event that does not come from epoll. It asks the connection to check its own state.
  static let wake: UInt32 = 1 << 27
  /// Another such event: the connection may begin its TLS handshake.
  static let handshakeEvent: UInt32 = 1 << 26

  final class Listener: Sendable {
    let settings: ListenerSettings
    let socket: ListeningSocket
    let tls: Locked<TLSContext?>
    /// Changed certificate files that could not be used. They are not tried again.
    let refused = Locked<CertificateFingerprint?>(nil)

    init(_ settings: ListenerSettings) throws(HTTPServerError) {
      let context = try settings.tls.map { tls throws(HTTPServerError) in try TLSContext(tls) }
      self.settings = settings
      tls = Locked(context)
      socket = try ListeningSocket.open(settings.address)
    }
  }

  let epoll: Int32
  let listeners: [Listener]
  let limits: ServerLimits
  let handler: any HTTPHandler
  let clock: WallClock
  private let timeoutClock: MonotonicClock
  let log: HTTPServerLog?
  let registry: Registry
  let jobs: JobQueue
  let handlerCalls = HandlerCalls()
  let handshakes: HandshakeQueue
  let supervisorWakeup: EventNotifier
  /// The number of running carriers and stream threads, plus the supervisor.
  let liveThreads = ConditionLocked(0)
  let carriers = Locked<[Carrier]>([])
  let helpers = ThreadPool { AvailableMemory.allowsThread && ServingThread.start("http-helper", $0) }
  private let stopping = Atomic(false)
  private let stopped = Atomic(false)
  /// Listeners that could not accept because descriptors or memory ran out. The supervisor resumes them.
  let pausedListeners = Locked<[Int]>([])

  init(
    listeners: [Listener], limits: ServerLimits, handler: any HTTPHandler, log: HTTPServerLog?, clock: WallClock,
    timeoutClock: MonotonicClock
  ) throws(HTTPServerError) {
    epoll = epoll_create1(Int32(EPOLL_CLOEXEC))
    guard epoll >= 0, let jobs = JobQueue(), let handshakes = HandshakeQueue(), let supervisorWakeup = EventNotifier()
    else {
      throw HTTPServerError("no descriptors for the server: \(lastError())")
    }
    self.listeners = listeners
    self.limits = limits
    self.handler = handler
    self.log = log
    self.clock = clock
    self.timeoutClock = timeoutClock
    self.jobs = jobs
    self.handshakes = handshakes
    self.supervisorWakeup = supervisorWakeup
    registry = Registry(limits: limits)
    watch(jobs.descriptor, EPOLLIN.rawValue, token: Self.jobToken)
    watch(handshakes.descriptor, EPOLLIN.rawValue, token: Self.handshakeToken)
  }

  deinit { if epoll >= 0 { Glibc.close(epoll) } }

  /// The time by which connections and handlers time out, in monotonic nanoseconds.
  var now: UInt64 { timeoutClock.now() }

  var isStopping: Bool { stopping.load(ordering: .acquiring) }

  func markStopping() { stopping.store(true, ordering: .releasing) }

  /// All connections are closed.
  var isStopped: Bool { stopped.load(ordering: .acquiring) }

  func markStopped() { stopped.store(true, ordering: .releasing) }

  func log(_ level: String, _ message: @autoclosure () -> String) {
    if let log { log(level, message()) }
  }

  // MARK: Epoll events

  private static let baseEvents = EPOLLIN.rawValue | EPOLLRDHUP.rawValue | EPOLLET.rawValue

  @discardableResult
  private func watch(_ descriptor: Int32, _ events: UInt32, token: UInt64) -> Bool {
    var event = epoll_event(events: events, data: epoll_data_t(u64: token))
    return epoll_ctl(epoll, EPOLL_CTL_ADD, descriptor, &event) == 0
  }

  /// Reports writability only while there is output. Unix sockets would report it after every read of the peer.
  func updateInterest(_ connection: HTTPConnection) {
    let needsWritable = connection.needsWritable
    guard needsWritable != connection.watchesWritable else { return }
    connection.watchesWritable = needsWritable
    let events = Self.baseEvents | (needsWritable ? EPOLLOUT.rawValue : 0)
    var event = epoll_event(events: events, data: epoll_data_t(u64: connection.token))
    epoll_ctl(epoll, EPOLL_CTL_MOD, connection.descriptor, &event)
  }

  // MARK: Listeners

  func watchListeners() {
    for index in listeners.indices {
      let token = Self.listenerMark << 32 | UInt64(index)
      watch(listeners[index].socket.descriptor, EPOLLIN.rawValue | EPOLLONESHOT.rawValue, token: token)
    }
  }

  func rearm(listener index: Int) {
    guard !isStopping else { return }
    let token = Self.listenerMark << 32 | UInt64(index)
    var event = epoll_event(events: EPOLLIN.rawValue | EPOLLONESHOT.rawValue, data: epoll_data_t(u64: token))
    epoll_ctl(epoll, EPOLL_CTL_MOD, listeners[index].socket.descriptor, &event)
  }

  /// Accepts one connection and serves it. Other workers can accept the next one meanwhile.
  func accept(listener index: Int, _ worker: Worker) {
    guard listeners.indices.contains(index), !isStopping else { return }
    let listener = listeners[index]
    var address = sockaddr_storage()
    var descriptor: Int32 = -1
    guard coffer_accept(listener.socket.descriptor, &address, &descriptor) >= 0 else {
      let code = errno
      if [EMFILE, ENFILE, ENOMEM, ENOBUFS].contains(code) {
        log("error", "cannot accept connections, trying again soon: \(SystemError.goText(code))")
        pausedListeners.withLock { $0.append(index) }
        supervisorWakeup.signal()
      } else {
        rearm(listener: index)
      }
      return
    }
    rearm(listener: index)
    if listener.settings.refusesProcess?(Self.peerProcess(of: descriptor)) == true {
      log("debug", "refused the process that connected to \(listener.settings.address)")
      Glibc.close(descriptor)
      return
    }
    switch registry.admit(limit: limits.maxConnections) {
    case .accepted: break
    case .replacing(let idle): close(idle)
    case .full:
      Glibc.close(descriptor)
      return
    }
    let context = listener.tls.withLock { $0 }
    let tls = context?.connection(over: descriptor)
    if context != nil, tls == nil {
      Glibc.close(descriptor)
      return
    }
    let transport = Transport(descriptor: descriptor, tls: tls)
    let connection = registry.add(descriptor: descriptor) { token in
      HTTPConnection(
        token: token, transport: transport, listener: index, settings: listener.settings, peer: PeerAddress(address),
        reactor: self)
    }
    guard let connection else { return }
    guard watch(descriptor, Self.baseEvents, token: connection.token) else {
      close(connection)
      return
    }
    serve(connection, events: 0, worker)
  }

  private static func peerProcess(of socket: Int32) -> Int32? {
    var credentials: (process: pid_t, user: uid_t, group: gid_t) = (0, 0, 0)
    var size = socklen_t(MemoryLayout.size(ofValue: credentials))
    return getsockopt(socket, SOL_SOCKET, SO_PEERCRED, &credentials, &size) == 0 ? credentials.process : nil
  }

  /// Only the thread that owns the connection may call it.
  func close(_ connection: HTTPConnection) {
    let counts = connection.takeCounts()
    registry.remove(connection.token, served: counts.served, failed: counts.failed)
    connection.close()
  }
}

/// Wakes the thread that polls its descriptor.
final class EventNotifier: Sendable {
  let descriptor: Int32

  init?() {
    descriptor = eventfd(0, Int32(EFD_NONBLOCK | EFD_CLOEXEC))
    if descriptor < 0 { return nil }
  }

  deinit { if descriptor >= 0 { close(descriptor) } }

  func signal() {
    var one: UInt64 = 1
    _ = write(descriptor, &one, 8)
  }

  func reset() {
    var count: UInt64 = 0
    _ = read(descriptor, &count, 8)
  }
}
