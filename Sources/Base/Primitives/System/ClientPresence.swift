internal import Glibc
internal import Synchronization

/// Tells the handler of a request whether its client still waits for the response.
package final class ClientPresence: Sendable {
  private let hasEnded: Atomic<Bool> = Atomic(false)
  private let socket: Int32?
  /// POLLRDHUP, which the C library declares only for GNU programs.
  private static let peerHasClosed: Int16 = 0x2000

  /// - Parameter socket: the client's connection, if nobody reads it while the handler runs.
  package init(socket: Int32? = nil) { self.socket = socket }

  /// Call this before the socket is closed.
  package func end() { hasEnded.store(true, ordering: .sequentiallyConsistent) }

  package var hasLeft: Bool {
    var entry = pollfd(fd: socket ?? -1, events: Self.peerHasClosed, revents: 0)
    // The flag comes last, because the number of a closed socket may already belong to another one.
    return poll(&entry, 1, 0) > 0 || hasEnded.load(ordering: .sequentiallyConsistent)
  }
}
