internal import Primitives

/// Limits the memory of messages. It refuses instead of waiting, so that no call delays another one.
struct ByteBudget: Sendable {
  /// Gives its bytes back with the last reference, however the call ends.
  final class Reservation: Sendable {
    private let available: Locked<Int>
    private let count: Int

    fileprivate init(_ count: Int, of available: Locked<Int>) {
      self.count = count
      self.available = available
    }

    deinit { available.withLock { $0 += count } }
  }

  private let available: Locked<Int>

  init(_ count: Int) { available = Locked(count) }

  func reserve(_ count: Int) -> Reservation? {
    let fits = available.withLock { available in
      guard count <= available else { return false }
      available -= count
      return true
    }
    return fits ? Reservation(count, of: available) : nil
  }
}
