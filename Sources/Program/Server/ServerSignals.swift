internal import CommandFramework
internal import Glibc
internal import Primitives
internal import ServerLogging

/// Receives a server's signals on a thread of its own, so that SIGTERM ends the process even if the main thread hangs
/// in the start, a reload or the shutdown. Every acknowledged write is durable, so a forced exit loses nothing.
final class ServerSignals: Sendable {
  /// The time for sealing and closing the storage, after the shutdown timeout has ended the clients' requests.
  private static let closingTime: TimeSpan = .seconds(10)

  private let requests: ConditionLocked<Set<Signals.SignalRequest>> = ConditionLocked([])

  init(_ signals: Signals, shutdownTimeout: TimeSpan, log: Logger) throws {
    let thread = BackgroundThread { [requests] in
      while signals.next() == .reload { requests.update { _ = $0.insert(.reload) } }
      requests.update { _ = $0.insert(.stop) }
      WallClock.blockThread(for: shutdownTimeout)
      WallClock.blockThread(for: Self.closingTime)
      // Writing the log can hang, too.
      BackgroundThread { log.error("the shutdown has not finished in time; exiting without it") }?.detach()
      WallClock.blockThread(for: .milliseconds(200))
      _exit(1)
    }
    guard let thread else { throw CommandFailure.local("The system cannot start a thread for signals.") }
    thread.detach()
  }

  /// Waits for the next signal. A stop goes before a reload.
  func next() -> Signals.SignalRequest {
    requests.wait { $0.contains(.stop) ? .stop : $0.remove(.reload) } ?? .stop
  }
}
