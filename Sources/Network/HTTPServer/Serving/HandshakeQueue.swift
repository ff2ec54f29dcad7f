internal import CSystem
internal import Glibc
internal import Primitives

/// The connections that wait for the signature of their TLS handshake, which takes milliseconds. The descriptor becomes
/// readable once for each, so handshakes take turns with all other events.
///
/// The newest and the oldest connection alternate. So a probe that comes after a burst does not wait for all of it, and
/// no connection waits forever.
final class HandshakeQueue: Sendable {
  private struct Waiting {
    var tokens: ArraySlice<UInt64> = []
    var takesNewest = false
  }

  private let waiting = Locked(Waiting())
  let descriptor: Int32

  init?() {
    descriptor = eventfd(0, Int32(EFD_SEMAPHORE | EFD_NONBLOCK | EFD_CLOEXEC))
    if descriptor < 0 { return nil }
  }

  deinit { if descriptor >= 0 { close(descriptor) } }

  func push(_ token: UInt64) {
    waiting.withLock { $0.tokens.append(token) }
    var one: UInt64 = 1
    _ = write(descriptor, &one, 8)
  }

  func pop() -> UInt64? {
    var count: UInt64 = 0
    guard read(descriptor, &count, 8) == 8 else { return nil }
    return waiting.withLock { waiting in
      waiting.takesNewest.toggle()
      return waiting.takesNewest ? waiting.tokens.popLast() : waiting.tokens.popFirst()
    }
  }
}
