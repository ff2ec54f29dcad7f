import Glibc
import Primitives

/// A listener on loopback whose connections are served as a test says, each on a thread. For what no real server does.
final class SocketServer: Sendable {
  /// One connection, closed when the closure returns.
  struct Peer {
    let descriptor: Int32

    /// Up to the empty line; nil at the end of the stream.
    func head() -> String? {
      var bytes: [UInt8] = []
      var byte: UInt8 = 0
      while bytes.suffix(4) != [13, 10, 13, 10] {
        if read(descriptor, &byte, 1) != 1 { return nil }
        bytes.append(byte)
      }
      return String(decoding: bytes, as: UTF8.self)
    }

    func send(_ text: String) {
      let bytes = Array(text.utf8)
      _ = Glibc.send(descriptor, bytes, bytes.count, Int32(MSG_NOSIGNAL))
    }

    /// Returns when the client has closed the connection.
    func waitForEnd() {
      var buffer = [UInt8](repeating: 0, count: 4096)
      while read(descriptor, &buffer, buffer.count) > 0 {}
    }

    /// Passes bytes on in both directions until one side closes.
    /// - Parameter isLost: asked for each piece, which is dropped if it returns true.
    func relay(toPort port: Int, isLost: () -> Bool = { false }) {
      let other = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
      defer { close(other) }
      var place = SocketServer.loopback(port)
      let size = socklen_t(MemoryLayout<sockaddr_in>.size)
      let code = withUnsafePointer(to: &place) { pointer in
        pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { connect(other, $0, size) }
      }
      var buffer = [UInt8](repeating: 0, count: 64 << 10)
      var sides = [descriptor, other].map { pollfd(fd: $0, events: Int16(POLLIN), revents: 0) }
      while code == 0, poll(&sides, 2, 120_000) > 0 {
        for (place, side) in sides.enumerated() where side.revents != 0 {
          let count = read(side.fd, &buffer, buffer.count)
          if count <= 0 { return }
          if isLost() { continue }
          _ = Glibc.send(sides[1 - place].fd, buffer, count, Int32(MSG_NOSIGNAL))
        }
      }
    }
  }

  struct NoSocket: Error {}

  let port: Int
  private let descriptor: Int32
  private let hasThread: Bool
  private let isOpen = Locked(true)

  /// - Parameter serve: nil accepts nobody: connections are made, and nothing ever responds.
  init(_ serve: (@Sendable (Peer) -> Void)?) throws {
    descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
    hasThread = serve != nil
    var place = Self.loopback(0)
    var size = socklen_t(MemoryLayout<sockaddr_in>.size)
    let (end, count) = (descriptor, Int32(1024))
    let isBound = withUnsafeMutablePointer(to: &place) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        bind(end, $0, size) == 0 && getsockname(end, $0, &size) == 0 && listen(end, count) == 0
      }
    }
    if !isBound { throw NoSocket() }
    port = Int(UInt16(bigEndian: place.sin_port))
    guard let serve else { return }
    BackgroundThread {
      defer { close(end) }
      while true {
        let peer = accept(end, nil, nil)
        if peer < 0 { return }
        BackgroundThread {
          serve(Peer(descriptor: peer))
          close(peer)
        }?.detach()
      }
    }?.detach()
  }

  deinit { stop() }

  /// Resets connections that nobody has accepted.
  func stop() {
    let wasOpen = isOpen.withLock { isOpen in
      defer { isOpen = false }
      return isOpen
    }
    if !wasOpen { return }
    // Ends the thread, which closes the socket. If it were closed here, the thread could accept connections of another
    // server whose socket has the same number.
    shutdown(descriptor, Int32(SHUT_RDWR))
    if !hasThread { close(descriptor) }
  }

  private static func loopback(_ port: Int) -> sockaddr_in {
    var place = sockaddr_in()
    place.sin_family = sa_family_t(AF_INET)
    place.sin_port = UInt16(truncatingIfNeeded: port).bigEndian
    place.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
    return place
  }
}

/// Runs the body so many times, all at once, and returns what it returned.
func inParallel<R: Sendable>(_ count: Int, _ body: @escaping @Sendable (Int) -> R) -> [R] {
  let results = Locked<[R]>([])
  let threads = (0..<count).compactMap { number in
    BackgroundThread {
      let result = body(number)
      results.withLock { $0.append(result) }
    }
  }
  for thread in threads { thread.join() }
  return results.withLock { $0 }
}
