internal import Primitives

/// The calls of the handler that have a time limit.
///
/// A handler cannot be interrupted: it may wait for a write that is committed later, and must then finish its work. So
/// the supervisor responds in its place, and the handler's late response is dropped.
final class HandlerCalls: Sendable {
  /// Where the response goes.
  enum Client: Sendable {
    /// `unsent` has the responses to earlier requests of a pipeline.
    case http1(HTTPConnection, unsent: [UInt8])
    case http2(HTTP2Job)
  }

  /// The current call of one worker. Each has its own lock, so that requests share none.
  final class Slot: Sendable {
    private let call = Locked<(deadline: UInt64, client: Client)?>(nil)

    func begin(for client: Client, until deadline: UInt64) { call.withLock { $0 = (deadline, client) } }

    /// False if the supervisor has taken the call.
    func end() -> Bool { call.withLock { $0.take() != nil } }

    fileprivate func takeIfOverdue(now: UInt64) -> Client? {
      call.withLock { $0.map { $0.deadline <= now } == true ? $0.take()?.client : nil }
    }
  }

  private let slots = Locked<[ObjectIdentifier: Slot]>([:])

  func add(_ slot: Slot) { slots.withLock { $0[ObjectIdentifier(slot)] = slot } }
  func remove(_ slot: Slot) { slots.withLock { $0[ObjectIdentifier(slot)] = nil } }

  /// The caller must respond to these clients. It owns their HTTP/1 connections.
  func takeOverdue(now: UInt64) -> [Client] {
    slots.withLock { Array($0.values) }.compactMap { $0.takeIfOverdue(now: now) }
  }
}

extension Reactor {
  /// Calls the handler. Nil if it took too long, and the supervisor has responded.
  func respond(to request: HTTPRequest, for client: HandlerCalls.Client, _ worker: Worker) -> HTTPResponse? {
    var limit = listeners[request.listener].settings.handlerTimeout
    if let file = request.spooledBody, limit > .zero { limit = SpoolFolder.timeLimit(limit, forBytes: file.count) }
    worker.call.begin(for: client, until: HTTPConnection.deadline(request.arrived, limit))
    let response = respond(to: request)
    return worker.call.end() ? response : nil
  }

  /// On the supervisor's thread.
  func respondToOverdueCalls(_ worker: Worker) {
    for client in handlerCalls.takeOverdue(now: now) {
      switch client {
      case .http1(let connection, let unsent):
        worker.output += unsent
        finish(connection, connection.refuseHTTP1(.tooSlow, worker), worker)
      case .http2(let job):
        job.session.deliver(.overdue(job.stream, handler.failure(.tooSlow, listener: job.request.listener)))
        jobs.push(.resume(token: job.token))
      }
    }
  }
}
