internal import Glibc
internal import Primitives

/// Limits how long a socket's user waits for the other side. After the limit it shuts the socket down, which ends all
/// calls that wait for it. libldap itself has limits only for some waits.
final class SocketDeadline: Sendable {
  private struct State {
    /// Nil while nobody waits.
    var end: Deadline?
    var hasPassed = false
    var isOver = false
  }

  private let state = ConditionLocked(State())

  /// Nil if the system lacks a thread or a descriptor.
  init?(_ socket: Int32) {
    // Its own descriptor, because the number of a closed one can already belong to another file.
    let descriptor = fcntl(socket, F_DUPFD_CLOEXEC, 0)
    if descriptor < 0 { return nil }
    let state = state
    let thread = BackgroundThread {
      Self.watch(state) { _ = shutdown(descriptor, Int32(SHUT_RDWR)) }
      close(descriptor)
    }
    guard let thread else {
      close(descriptor)
      return nil
    }
    thread.detach()
  }

  deinit { state.update { $0.isOver = true } }

  var hasPassed: Bool { state.withLock { $0.hasPassed } }

  /// Runs `body`, during which the socket is shut down at `end`.
  func limit<R>(until end: Deadline, _ body: () -> R) -> R {
    state.update { $0.end = end }
    // The thread finds this change when it wakes up by itself.
    defer { state.withLock { $0.end = nil } }
    return body()
  }

  private static func watch(_ state: ConditionLocked<State>, _ shutDown: () -> Void) {
    while true {
      let end = state.withLock { $0.hasPassed ? nil : $0.end }
      let isOver = state.wait(atMost: end?.remaining) { state -> Bool? in
        if state.isOver { return true }
        return !state.hasPassed && state.end != end ? false : nil
      }
      if isOver == true { return }
      // Nil means that the time has passed without a change.
      let isLate = state.withLock { state in
        guard isOver == nil, let end, state.end == end else { return false }
        state.hasPassed = true
        return true
      }
      if isLate { shutDown() }
    }
  }
}
