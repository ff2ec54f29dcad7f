import Glibc
import Primitives

/// A server on a free port of the loopback interface. Without `respond` it accepts connections and sends nothing.
public final class LoopbackServer: Sendable {
  private let descriptor: Int32
  private let hasThread: Bool
  public let port: UInt16

  /// - Parameters:
  ///   - greeting: what the server sends first.
  ///   - respond: the response to the received bytes. An empty one ends the connection.
  public init(greeting: [UInt8] = [], respond: (@Sendable ([UInt8]) -> [UInt8])? = nil) throws {
    let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
    self.descriptor = descriptor
    hasThread = respond != nil
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
    var length = socklen_t(MemoryLayout<sockaddr_in>.size)
    let isListening = withUnsafeMutablePointer(to: &address) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { address in
        bind(descriptor, address, length) == 0 && listen(descriptor, 16) == 0
          && getsockname(descriptor, address, &length) == 0
      }
    }
    port = UInt16(bigEndian: address.sin_port)
    struct NoPort: Error {}
    guard isListening else { throw NoPort() }
    guard let respond else { return }
    BackgroundThread { Self.serve(descriptor, greeting, respond) }?.detach()
  }

  deinit {
    // Ends the thread, which closes the socket. If it were closed here, the thread could accept connections of another
    // server whose socket has the same number.
    shutdown(descriptor, Int32(SHUT_RDWR))
    if !hasThread { close(descriptor) }
  }

  private static func serve(_ descriptor: Int32, _ greeting: [UInt8], _ respond: ([UInt8]) -> [UInt8]) {
    defer { close(descriptor) }
    while true {
      let connection = accept(descriptor, nil, nil)
      if connection < 0 { return }
      defer { close(connection) }
      var response = greeting
      while true {
        if send(connection, response, response.count, Int32(MSG_NOSIGNAL)) < 0 { break }
        var buffer = [UInt8](repeating: 0, count: 4096)
        let count = recv(connection, &buffer, buffer.count, 0)
        if count <= 0 { break }
        response = respond(Array(buffer.prefix(count)))
        if response.isEmpty { break }
      }
    }
  }
}
