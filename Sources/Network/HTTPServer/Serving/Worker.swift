internal import CSystem
internal import Glibc
internal import Primitives

/// Serves connections on one fiber, with its own buffers.
final class Worker: FiberWorker {
  let reactor: Reactor
  let input: UnsafeMutableRawBufferPointer
  /// The length of the part of `input` that contains bytes of requests.
  var usedInput: Int = 0
  /// Responses that are not sent yet. Empty between events.
  var output: [UInt8] = []
  var date: DateLine
  let call = HandlerCalls.Slot()

  init(_ reactor: Reactor) {
    self.reactor = reactor
    input = .allocate(byteCount: 64 << 10, alignment: 16)
    output.reserveCapacity(32 << 10)
    date = DateLine(clock: reactor.clock)
    reactor.handlerCalls.add(call)
  }

  deinit {
    reactor.handlerCalls.remove(call)
    input.deallocate()
  }

  /// Empties `output`, and zeroes it, because responses contain keys.
  func clearOutput() {
    output.withUnsafeMutableBytes { coffer_zero($0.baseAddress, $0.count) }
    output.removeAll(keepingCapacity: true)
  }

  /// A connection, a job or a listener is ready.
  func serve(_ event: CarrierEvent) {
    // Requests contain keys, and an idle worker would keep them.
    defer {
      coffer_zero(input.baseAddress, usedInput)
      usedInput = 0
    }
    if event.token == Reactor.jobToken {
      switch reactor.jobs.pop() {
      case .resume(let token)?:
        if let connection = reactor.registry.claim(token, events: Reactor.wake) {
          reactor.serve(connection, events: 0, self)
        }
      case .respond(let job)?: reactor.respond(job, self)
      case nil: break
      }
    } else if event.token == Reactor.handshakeToken {
      if let token = reactor.handshakes.pop(),
        let connection = reactor.registry.claim(token, events: Reactor.handshakeEvent)
      {
        reactor.serve(connection, events: Reactor.handshakeEvent, self)
      }
    } else if event.token >> 32 == Reactor.listenerMark {
      reactor.acceptWaiting(listener: Int(event.token & 0xFFFF_FFFF), self)
    } else if let connection = reactor.registry.claim(event.token, events: event.flags) {
      reactor.serve(connection, events: event.flags, self)
    }
  }
}

extension Reactor {
  /// With more, an HTTP/2 client sends its next requests too late, and the server is idle meanwhile.
  private static let responsesPerWrite: Int = 8

  /// Starts the carriers. False if the system cannot start a thread.
  func startCarriers() -> Bool {
    let count = max(1, limits.carriers)
    let outbound = OutboundLimit(limit: limits.maxOutboundRequests)
    for _ in 0..<count {
      let carrier = Carrier(
        epoll: epoll, limit: limits.maxWorkers / count, outbound: outbound, helpers: helpers
      ) { [self] in Worker(self) }
      liveThreads.update { $0 += 1 }
      let hasStarted = ServingThread.start("http-carrier") { [self] in
        carrier.run()
        liveThreads.update { $0 -= 1 }
      }
      guard hasStarted else {
        liveThreads.update { $0 -= 1 }
        return false
      }
      carriers.withLock { $0.append(carrier) }
    }
    return true
  }

  /// Call it after all connections are closed. Does not wait for handlers that still run.
  func stopCarriers() {
    let carriers = carriers.withLock { carriers in
      defer { carriers = [] }
      return carriers
    }
    for carrier in carriers { carrier.stop() }
    helpers.close()
  }

  /// Accepts the connections that wait together. With one in each round, busy connections would starve new ones, and in
  /// the system's backlog a probe could not pass the others.
  func acceptWaiting(listener index: Int, _ worker: Worker) {
    accept(listener: index, worker)
    guard listeners.indices.contains(index) else { return }
    var listener = pollfd(fd: listeners[index].socket.descriptor, events: Int16(POLLIN), revents: 0)
    for _ in 0..<64 {
      guard !isStopping, pausedListeners.withLock({ $0.isEmpty }), poll(&listener, 1, 0) == 1 else { return }
      accept(listener: index, worker)
    }
  }

  /// Processes the connection until it is parked, closed, or owned by another thread.
  func serve(_ first: HTTPConnection, events firstEvents: UInt32, _ worker: Worker) {
    var connection = first
    var outcome = connection.process(events: firstEvents, worker)
    var rounds = 0
    var isRefused = false
    while true {
      switch outcome {
      case .transferred: return
      case .close:
        close(connection)
        return
      case .wait, .yield: break
      }
      updateInterest(connection)
      var ready = connection.takeReadyRequests()
      let parking = connection.parking(now: now)
      let token = connection.token
      let counts = connection.takeCounts()
      switch registry.release(token, parking, served: counts.served, failed: counts.failed) {
      case .parked:
        if case .yield = outcome { jobs.push(.resume(token: token)) }
        rounds += 1
        // Runs the last request here, because its data is in the processor's cache. After 64 rounds, other connections
        // run first.
        guard rounds < 64, let last = ready.popLast() else {
          for job in ready { jobs.push(.respond(job)) }
          return
        }
        for job in ready { jobs.push(.respond(job)) }
        guard let again = run(last, worker) else { return }
        connection = again
        outcome = connection.process(events: 0, worker)
      case .events(let events):
        for job in ready { jobs.push(.respond(job)) }
        outcome = connection.process(events: events, worker)
      case .stopping:
        for job in ready { jobs.push(.respond(job)) }
        outcome = connection.process(events: 0, worker)
      case .overBudget:
        for job in ready { jobs.push(.respond(job)) }
        // The bytes are unread responses, not a request that could be refused.
        outcome = isRefused ? .close : connection.refuse(.overloaded, worker)
        isRefused = true
      }
    }
  }

  func respond(_ job: HTTP2Job, _ worker: Worker) {
    if let connection = run(job, worker) { serve(connection, events: 0, worker) }
  }

  /// Calls the handler. Returns the connection, claimed, if this worker is to send the response.
  private func run(_ job: HTTP2Job, _ worker: Worker) -> HTTPConnection? {
    let response = respond(to: job.request, for: .http2(job), worker)
    // Responses that are ready together share one TLS record and one system call. No handler is waited for.
    switch job.session.deliver(.response(job.stream, response)) {
    case 1: if job.hasSiblings { Fiber.yield() }
    case ..<Self.responsesPerWrite: return nil
    default: break
    }
    return registry.claim(job.token, events: Self.wake)
  }
}
