internal import CCurl
internal import CSystem
internal import Glibc
internal import Primitives

/// One multi handle of libcurl: connections, and the transfers that share them. Only the loop's thread uses it.
///
/// libcurl cannot be told to avoid a connection, and closing one would end the healthy transfers on it. So a cache
/// *retires* all its connections to a server by taking no more transfers for that server.
final class ConnectionCache {
  /// Idle connections that are kept.
  private static let keptConnections: Int = 256
  /// Clients can choose some servers. A cache that has retired so many takes no transfers at all.
  private static let maxRetiredOrigins: Int = 64

  /// Tells in epoll's events which cache a socket belongs to. Never zero.
  let number: UInt32
  private let multi: UnsafeMutableRawPointer
  private let epoll: Int32
  private var retired: Set<Origin> = []
  private(set) var transfers: [UnsafeMutableRawPointer: Transfer] = [:]
  /// When libcurl wants to be called (nanoseconds of the system's monotonic clock, which it reads itself).
  private(set) var timer: UInt64 = .max

  /// Nil where there is no memory or no descriptor.
  init?(number: UInt32, epoll: Int32) {
    guard let multi = coffer_curl_multi_make() else { return nil }
    self.number = number
    self.multi = multi
    self.epoll = epoll
    coffer_curl_multi_set_callbacks(
      multi,
      { _, socket, interest, context, _ in
        if let context { ConnectionCache.at(context).watch(socket, interest) }
        return 0
      },
      { _, milliseconds, context in
        if let context { ConnectionCache.at(context).setTimer(milliseconds) }
        return 0
      }, Unmanaged.passUnretained(self).toOpaque())
    _ = coffer_curl_multi_set_number(multi, CURLMOPT_MAXCONNECTS, Self.keptConnections)
  }

  /// Closes all connections. Call it once, when there are no transfers. It is no `deinit`, because libcurl calls back.
  func close() { withExtendedLifetime(self) { coffer_curl_multi_free(multi) } }

  // MARK: Retired connections

  func accepts(_ origin: Origin) -> Bool { retired.count < Self.maxRetiredOrigins && !retired.contains(origin) }

  func retireConnections(to origin: Origin) { retired.insert(origin) }

  /// Whether it has retired connections, and closing them would disturb no transfer.
  var isDrained: Bool { !retired.isEmpty && transfers.isEmpty }

  // MARK: Transfers

  func contains(_ transfer: Transfer) -> Bool { transfers[transfer.handle.pointer] === transfer }

  /// Returns false if libcurl refuses the transfer.
  func add(_ transfer: Transfer) -> Bool {
    guard coffer_curl_multi_add(multi, transfer.handle.pointer) == CURLM_OK else { return false }
    transfers[transfer.handle.pointer] = transfer
    return true
  }

  func remove(_ transfer: Transfer) {
    transfers[transfer.handle.pointer] = nil
    _ = coffer_curl_multi_remove(multi, transfer.handle.pointer)
  }

  /// Does nothing if the socket belongs to another cache. libcurl looks itself at what the socket is ready for.
  func act(on event: epoll_event) {
    guard event.data.u64 >> 32 == number else { return }
    _ = coffer_curl_multi_act(multi, Int32(truncatingIfNeeded: event.data.u64), 0)
  }

  func actOnTimerIfDue() {
    guard WallClock.monotonicNanoseconds() >= timer else { return }
    timer = .max
    _ = coffer_curl_multi_act(multi, CURL_SOCKET_BAD, 0)
  }

  /// The next transfer that libcurl has finished, with its result.
  func nextCompleted() -> (transfer: Transfer, code: CURLcode)? {
    var code = CURLE_OK
    while let easy = coffer_curl_multi_ended(multi, &code) {
      if let transfer = transfers[easy] { return (transfer, code) }
    }
    return nil
  }

  // MARK: libcurl's callbacks

  private static func at(_ context: UnsafeMutableRawPointer) -> ConnectionCache {
    Unmanaged<ConnectionCache>.fromOpaque(context).takeUnretainedValue()
  }

  private func setTimer(_ milliseconds: Int) {
    timer =
      milliseconds < 0 ? .max : WallClock.monotonicNanoseconds() &+ UInt64(clamping: milliseconds) &* 1_000_000
  }

  private func watch(_ descriptor: Int32, _ interest: Int32) {
    var event = epoll_event()
    event.data.u64 = UInt64(number) << 32 | UInt64(UInt32(bitPattern: descriptor))
    if interest == CURL_POLL_IN || interest == CURL_POLL_INOUT { event.events |= EPOLLIN.rawValue }
    if interest == CURL_POLL_OUT || interest == CURL_POLL_INOUT { event.events |= EPOLLOUT.rawValue }
    if event.events == 0 {
      // epoll would go on to report that the peer has closed the connection.
      epoll_ctl(epoll, EPOLL_CTL_DEL, descriptor, &event)
    } else if epoll_ctl(epoll, EPOLL_CTL_MOD, descriptor, &event) != 0 {
      epoll_ctl(epoll, EPOLL_CTL_ADD, descriptor, &event)
    }
  }
}
