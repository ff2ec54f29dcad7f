internal import Glibc
internal import Primitives

/// HTTP/2: moves bytes between the socket and the session.
extension HTTPConnection {
  func serveHTTP2(_ worker: Worker) -> Outcome {
    guard let session else { return .close }
    session.collectDeliveries()
    if reactor.isStopping { session.goAway() }
    // A sender counts as slow only after a read has found nothing.
    if session.mayReceiveBodies { isInputDrained = false }
    var received = 0
    while true {
      session.admitBodies(isDrained: isInputDrained)
      switch sendFrames(session, worker) {
      case .bytes: break
      case .blocked: return addCounts(session, .wait)
      case .ended, .failed: return addCounts(session, .close)
      }
      if session.isFinished { return addCounts(session, finishSession(worker)) }
      if isInputDrained { return addCounts(session, .wait) }
      if received >= Self.maxBytesPerPass { return addCounts(session, .yield) }
      switch receive(worker, last: &isInputDrained) {
      case .bytes(let count):
        _ = session.receive(UnsafeRawBufferPointer(start: worker.input.baseAddress, count: count))
        received += count
      case .blocked: break
      case .ended, .failed: return addCounts(session, .close)
      }
    }
  }

  private func addCounts(_ session: HTTP2Session, _ outcome: Outcome) -> Outcome {
    served += session.served
    failed += session.failed
    session.served = 0
    session.failed = 0
    return outcome
  }

  /// Returns `bytes` if the session has nothing more to send.
  private func sendFrames(_ session: HTTP2Session, _ worker: Worker) -> Transport.Transfer {
    while true {
      let result = flush()
      guard case .bytes = result else { return result }
      guard session.send(to: &worker.output) else {
        worker.clearOutput()
        return .failed
      }
      if worker.output.isEmpty { return .bytes(0) }
      let sent = send(worker)
      guard case .bytes = sent else { return sent }
    }
  }

  private func finishSession(_ worker: Worker) -> Outcome {
    lingersAfterOutput = true
    return finishOutput(worker)
  }

  func expireHTTP2(_ worker: Worker) -> Outcome {
    guard let session else { return .close }
    // A worker sends the frames, because sources of messages may need the store.
    if session.expire(now: reactor.now) { return .yield }
    session.goAway()
    _ = sendFrames(session, worker)
    return .close
  }

  func refuseHTTP2(_ failure: HTTPFailure, _ worker: Worker) -> Outcome {
    guard let session else { return .close }
    session.refuseUnfinished(failure)
    return serveHTTP2(worker)
  }
}
