internal import CSystem
internal import Glibc
package import Primitives
package import SocketStream

/// Either end of a connection that has left HTTP for another protocol. It closes with the last reference.
///
/// Any thread can send, and none waits for the other side. One thread must keep calling `receive`, which also sends
/// what the socket did not take at once.
package final class UpgradedConnection: @unchecked Sendable {
  // Unchecked because only the receiving thread uses `input` and `mayHaveInput`.

  private struct Queue {
    var bytes: [UInt8] = []
    /// A thread is writing, or has left that to the receiving one. It also takes the bytes that are added meanwhile.
    var isWriting: Bool = false
    var lastUse: UInt64 = WallClock.monotonicNanoseconds()
  }

  private struct Socket {
    var transport: Transport
    var unsent: ArraySlice<UInt8> = []
    var records: Int = 0

    /// Writes one TLS record.
    mutating func write() -> Transport.Transfer {
      let bytes = unsent
      let result = bytes.withUnsafeBytes { transport.write($0) }
      guard case .bytes(let count) = result else { return result }
      unsent = count < bytes.count ? bytes.dropFirst(count) : []
      records += 1
      if records.isMultiple(of: recordsPerKey) { transport.updateKey() }
      return result
    }
  }

  /// Keeps a sender from working long for others, and the two directions from starving each other.
  private static let recordsPerPass: Int = 16
  /// AES-GCM allows 2^24.5 (RFC 8446, section 5.5), and OpenSSL does not count them.
  private static let recordsPerKey: Int = 1 << 16

  private let descriptor: Int32
  private let epoll: Int32 = epoll_create1(Int32(EPOLL_CLOEXEC))
  private let queue: Locked<Queue> = Locked(Queue())
  private let socket: Locked<Socket>
  private let input: UnsafeMutableRawBufferPointer = .allocate(byteCount: 16 << 10, alignment: 16)
  /// epoll does not know what OpenSSL has read ahead.
  private var mayHaveInput: Bool = true

  init(_ transport: Transport) {
    descriptor = transport.descriptor
    socket = Locked(Socket(transport: transport))
    transport.prepareForMessages()
    watch(EPOLL_CTL_ADD, writable: false)
  }

  /// The client's end. The stream is unusable afterwards.
  package convenience init(taking stream: SocketStream) {
    let (descriptor, tls): (Int32, OpaquePointer?) = stream.release()
    self.init(Transport(descriptor: descriptor, tls: tls))
  }

  deinit {
    socket.withLock { socket in
      socket.transport.dropTLS()
      socket.transport.close()
    }
    if epoll >= 0 { close(epoll) }
    input.deallocate()
  }

  /// Ends the connection, and with it a call of `receive`.
  package func disconnect() { shutdown(descriptor, Int32(SHUT_RDWR)) }

  private func watch(_ operation: Int32, writable: Bool) {
    let events = EPOLLIN.rawValue | (writable ? EPOLLOUT.rawValue : 0)
    var event = epoll_event(events: events, data: epoll_data_t(u64: 0))
    if epoll_ctl(epoll, operation, descriptor, &event) != 0 { disconnect() }
  }

  // MARK: Sending

  /// The time since the last `enqueue`.
  package var idleTime: TimeSpan { WallClock.elapsed(since: queue.withLock { $0.lastUse }) }

  /// Keeps the bytes for `flush`. Drops all of them if more than `limit` would be waiting.
  package func enqueue(_ bytes: [UInt8], limit: Int) {
    let now = WallClock.monotonicNanoseconds()
    queue.withLock { queue in
      queue.lastUse = now
      guard queue.bytes.count + bytes.count <= limit else { return }
      if queue.bytes.isEmpty { queue.bytes = bytes } else { queue.bytes += bytes }
    }
  }

  package func flush() {
    let mustWrite = queue.withLock { queue in
      if queue.isWriting || queue.bytes.isEmpty { return false }
      queue.isWriting = true
      return true
    }
    if mustWrite { write() }
  }

  private func write() {
    for _ in 0..<Self.recordsPerPass {
      let result = socket.withLock { socket in
        if socket.unsent.isEmpty { socket.unsent = takeQueued()[...] }
        return socket.unsent.isEmpty ? nil : socket.write()
      }
      guard let result else { return }
      if result == .blocked { break }
      guard case .bytes = result else { return disconnect() }
    }
    watch(EPOLL_CTL_MOD, writable: true)
  }

  private func takeQueued() -> [UInt8] {
    queue.withLock { queue in
      defer { queue.bytes = [] }
      queue.isWriting = !queue.bytes.isEmpty
      return queue.bytes
    }
  }

  // MARK: Receiving

  /// Blocks the thread until something happens, and passes on what has arrived.
  /// - Returns: the number of bytes, which can be zero. Nil when the connection has ended.
  package func receive(waitingAtMost limit: TimeSpan, _ consume: (UnsafeRawBufferPointer) -> Void) -> Int? {
    var event = epoll_event()
    let milliseconds = mayHaveInput ? 0 : Int32(clamping: max(0, limit.nanoseconds) / 1_000_000 + 1)
    if epoll_wait(epoll, &event, 1, milliseconds) == 1, event.events & EPOLLOUT.rawValue != 0 {
      watch(EPOLL_CTL_MOD, writable: false)
      write()
    }
    var total = 0
    for _ in 0..<Self.recordsPerPass {
      let (result, hasMore): (Transport.Transfer, Bool) = socket.withLock {
        ($0.transport.read(into: input), $0.transport.hasBufferedInput)
      }
      mayHaveInput = hasMore && result != .blocked
      guard case .bytes(let count) = result else { return result == .blocked ? total : nil }
      consume(UnsafeRawBufferPointer(rebasing: input[..<count]))
      total += count
      if !hasMore { break }
    }
    return total
  }
}
