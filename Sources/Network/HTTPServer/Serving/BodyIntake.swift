internal import Primitives

/// Decides whether the server reads more of a request's body, which depends on the handler's budget for bodies.
///
/// Small bodies need no reservation, so large ones never delay them. A large body asks for one only after its beginning
/// has arrived, so a header alone reserves nothing. While others wait for its memory, a body must keep arriving.
/// A body for a file needs no reservation, and each piece of it starts the read timeout again.
struct BodyIntake {
  enum Step { case read, wait, refuse }

  /// The size up to which a body needs no reservation. It is also the initial window of an HTTP/2 stream.
  static let smallBytes: Int = 65_535
  private static let askingBytes: Int = 32 << 10
  /// A sender is slow if it takes `slowTime` nanoseconds for less than `slowBytes`.
  private static let slowBytes: Int = 256 << 10
  private static let slowTime: UInt64 = 2_000_000_000
  private static let pollInterval: UInt64 = 1_000_000_000
  private static let progressBytes: Int = 64 << 10

  private(set) var reservation: (any HTTPBodyReservation)?
  /// Covers what has arrived while the reservation that replaces it waits.
  private var outgrown: (any HTTPBodyReservation)?
  /// Whether the body may be read on.
  private(set) var isAdmitted: Bool = false
  private var waitStart: UInt64?
  private var waitedTime: UInt64 = 0
  /// When the server last began to wait for the sender, and how many bytes it had then.
  private var pace: (start: UInt64, received: Int)?
  /// For a body that goes to a file: when its last piece was complete, and how many bytes it had then.
  private(set) var progress: (time: UInt64, received: Int)?

  /// Returns what to do with an unfinished body. Times are monotonic nanoseconds.
  /// - Parameters:
  ///   - length: the declared length, if there is one.
  ///   - isSpooled: whether the handler has chosen a folder for the body.
  ///   - isDrained: whether the server has read everything that has arrived.
  ///   - reserve: asks the handler, at most once. Nil means that the handler has no budget.
  mutating func step(
    received: Int, of length: Int?, isSpooled: Bool = false, isDrained: Bool, now: UInt64,
    reserve: () -> (any HTTPBodyReservation)?
  ) -> Step {
    if isSpooled {
      isAdmitted = true
      if progress.map({ received - $0.received >= Self.progressBytes }) ?? true { progress = (now, received) }
      return .read
    }
    if isAdmitted, let larger = reservation?.outgrown(by: received) {
      outgrown = reservation
      reservation = larger
      isAdmitted = false
      waitStart = now
      pace = nil
    }
    if !isAdmitted {
      if received < Self.askingBytes { return .read }
      if waitStart == nil, (length ?? .max) > Self.smallBytes { reservation = reserve() }
      let start = waitStart ?? now
      waitStart = start
      guard let isGranted = reservation == nil ? true : reservation?.isGranted else { return .wait }
      guard isGranted else { return .refuse }
      outgrown = nil
      waitedTime += now - start
      isAdmitted = true
      return .read
    }
    guard isDrained, let reservation else { return .read }
    guard let pace, received - pace.received < Self.slowBytes else {
      pace = (now, received)
      return .read
    }
    return now - pace.start >= Self.slowTime && reservation.isContended ? .refuse : .read
  }

  /// Returns the time by which the body must be complete. Waiting for the reservation does not count.
  func timeout(_ original: UInt64) -> UInt64 {
    if waitStart != nil, !isAdmitted { return .max }
    return original > .max - waitedTime ? .max : original + waitedTime
  }

  /// Returns when `step` is due again, even if nothing arrives.
  func nextStep(after now: UInt64) -> UInt64 { reservation == nil ? .max : now + Self.pollInterval }
}

extension Reactor {
  /// Asks the handler for the memory of a body. The connection is resumed when the handler has decided.
  func reserveBody(of head: HTTPRequest, length: Int?, token: UInt64) -> (any HTTPBodyReservation)? {
    handler.reserveBody(of: head, length: length) { [jobs] in jobs.push(.resume(token: token)) }
  }
}
