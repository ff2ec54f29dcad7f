internal import CSystem
internal import Glibc
internal import Primitives

/// The open connections and their owners. A connection is either parked or claimed by exactly one thread.
///
/// Events of a claimed connection are stored. Its owner gets them when it parks the connection, so epoll needs no call
/// for each request. The slot of a connection is its file descriptor. A generation distinguishes successive connections
/// with the same descriptor.
final class Registry: @unchecked Sendable {
  // Unchecked because the mutex guards all state. This type has its own mutex instead of `Locked`, because every
  // request uses it.

  enum Release {
    case parked
    /// Still owned: these events arrived in the meantime.
    case events(UInt32)
    /// Still owned: all connections together exceed the limit of buffered bytes, and this one has many.
    case overBudget
    /// Still owned: the server stops and the connection is idle.
    case stopping
  }

  struct Parking {
    /// In monotonic nanoseconds.
    var deadline: UInt64
    /// Between requests, so the server may close the connection.
    var isIdle: Bool
    var bufferedBytes: Int
  }

  private struct Slot {
    var connection: HTTPConnection?
    var generation: UInt32 = 0
    var isOwned = false
    var pendingEvents: UInt32 = 0
    var parking = Parking(deadline: .max, isIdle: false, bufferedBytes: 0)
  }

  private let mutex: UnsafeMutablePointer<pthread_mutex_t>
  private var slots: [Slot] = []
  private var statistics = ServerStatistics()
  private var isStopping = false
  private let maxBufferedBytes: Int
  private let maxStreams: Int
  /// True after the server has stopped and the last connection is closed.
  private let emptied = ConditionLocked(false)

  init(limits: ServerLimits) {
    maxBufferedBytes = limits.maxBufferedBytes
    maxStreams = limits.maxStreams
    mutex = .allocate(capacity: 1)
    mutex.initialize(to: pthread_mutex_t())
    pthread_mutex_init(mutex, nil)
  }

  deinit {
    pthread_mutex_destroy(mutex)
    mutex.deallocate()
  }

  private func locked<R>(_ body: () -> R) -> R {
    pthread_mutex_lock(mutex)
    defer { pthread_mutex_unlock(mutex) }
    return body()
  }

  // MARK: Connections

  /// Assigns a token to a new connection and adds it. The caller owns the connection.
  func add(descriptor: Int32, _ make: (_ token: UInt64) -> HTTPConnection?) -> HTTPConnection? {
    let index = Int(descriptor)
    let token = locked { () -> UInt64 in
      while slots.count <= index { slots.append(Slot()) }
      // The two highest generations are reserved for tokens of listeners and jobs.
      slots[index].generation = (slots[index].generation &+ 1) & 0x7FFF_FFFF
      return UInt64(slots[index].generation) << 32 | UInt64(UInt32(bitPattern: descriptor))
    }
    guard let connection = make(token) else { return nil }
    locked {
      slots[index].connection = connection
      slots[index].isOwned = true
      slots[index].pendingEvents = 0
      slots[index].parking = Parking(deadline: .max, isIdle: false, bufferedBytes: 0)
      statistics.openConnections += 1
      statistics.acceptedConnections += 1
    }
    return connection
  }

  /// Returns the connection if it was parked. Otherwise, stores the events for its owner.
  func claim(_ token: UInt64, events: UInt32) -> HTTPConnection? {
    locked {
      guard let index = index(of: token) else { return nil }
      if slots[index].isOwned {
        slots[index].pendingEvents |= events
        return nil
      }
      slots[index].isOwned = true
      return slots[index].connection
    }
  }

  func release(_ token: UInt64, _ parking: Parking, served: Int, failed: Int) -> Release {
    locked {
      statistics.requests &+= UInt64(served)
      statistics.failures &+= UInt64(failed)
      guard let index = index(of: token) else { return .parked }
      statistics.bufferedBytes += parking.bufferedBytes - slots[index].parking.bufferedBytes
      slots[index].parking = parking
      let pendingEvents = slots[index].pendingEvents
      if pendingEvents != 0 {
        slots[index].pendingEvents = 0
        return .events(pendingEvents)
      }
      if statistics.bufferedBytes > maxBufferedBytes, parking.bufferedBytes > 64 << 10 { return .overBudget }
      if isStopping, parking.isIdle { return .stopping }
      slots[index].isOwned = false
      return .parked
    }
  }

  /// Parks the connection even if there are events. The caller must make sure that it is claimed again soon.
  func unclaim(_ token: UInt64) {
    locked {
      guard let index = index(of: token) else { return }
      slots[index].isOwned = false
      slots[index].parking.deadline = .max
      slots[index].parking.isIdle = false
    }
  }

  /// The stored events, for an owner that keeps the connection for long.
  func pendingEvents(of token: UInt64) -> UInt32 {
    locked { index(of: token).map { slots[$0].pendingEvents } ?? UInt32.max }
  }

  func remove(_ token: UInt64, served: Int, failed: Int) {
    let isLast = locked { () -> Bool in
      statistics.requests &+= UInt64(served)
      statistics.failures &+= UInt64(failed)
      guard let index = index(of: token) else { return false }
      statistics.bufferedBytes -= slots[index].parking.bufferedBytes
      slots[index].connection = nil
      slots[index].isOwned = false
      slots[index].parking.bufferedBytes = 0
      statistics.openConnections -= 1
      return isStopping && statistics.openConnections == 0
    }
    if isLast { emptied.update { $0 = true } }
  }

  /// Claims the parked connections whose deadline has passed.
  func claimExpired(now: UInt64) -> [HTTPConnection] {
    claimParked { $0.deadline <= now }
  }

  /// Claims every parked connection.
  func claimAll() -> [HTTPConnection] { claimParked { _ in true } }

  private func claimParked(where condition: (Parking) -> Bool) -> [HTTPConnection] {
    locked {
      var claimed: [HTTPConnection] = []
      for index in slots.indices where !slots[index].isOwned && condition(slots[index].parking) {
        guard let connection = slots[index].connection else { continue }
        slots[index].isOwned = true
        claimed.append(connection)
      }
      return claimed
    }
  }

  enum Admission {
    case accepted
    /// Claimed. The caller must close it, so that the new connection can replace it.
    case replacing(HTTPConnection)
    case full
  }

  func admit(limit: Int) -> Admission {
    locked {
      guard statistics.openConnections >= limit else { return .accepted }
      var oldest: Int?
      for index in slots.indices
      where slots[index].connection != nil && !slots[index].isOwned && slots[index].parking.isIdle {
        guard let other = oldest, slots[other].parking.deadline <= slots[index].parking.deadline else {
          oldest = index
          continue
        }
      }
      guard let oldest, let connection = slots[oldest].connection else {
        statistics.refusedConnections += 1
        return .full
      }
      slots[oldest].isOwned = true
      return .replacing(connection)
    }
  }

  /// Disconnects the sockets of all connections, also of claimed ones, so that no thread waits for a client.
  func disconnectAll() {
    locked {
      for index in slots.indices where slots[index].connection != nil { shutdown(Int32(index), Int32(SHUT_RDWR)) }
    }
  }

  func stop() {
    let empty = locked { () -> Bool in
      isStopping = true
      return statistics.openConnections == 0
    }
    if empty { emptied.update { $0 = true } }
  }

  /// Waits until the last connection is closed. False after the timeout.
  func waitUntilEmpty(atMost timeout: TimeSpan) -> Bool {
    emptied.wait(atMost: timeout) { $0 ? true : nil } ?? false
  }

  private func index(of token: UInt64) -> Int? {
    let index = Int(token & 0xFFFF_FFFF)
    guard index < slots.count, UInt64(slots[index].generation) == token >> 32, slots[index].connection != nil
    else { return nil }
    return index
  }

  // MARK: Streams

  var snapshot: ServerStatistics { locked { statistics } }

  func beginStream() -> Bool {
    locked {
      guard statistics.streams < maxStreams else { return false }
      statistics.streams += 1
      return true
    }
  }

  func endStream() { locked { statistics.streams -= 1 } }
}
