package import Primitives
internal import SocketStream

/// Carries a query to a name server and returns the response. Tests use one without a network.
package protocol DNSTransport: Sendable {
  /// - Parameter accepts: false for messages that are not the response. The transport waits on then, because anybody
  ///   can send datagrams.
  func exchange(
    _ query: [UInt8], with server: SocketAddress, overTCP: Bool, within limit: TimeSpan, accepts: ([UInt8]) -> Bool
  ) throws(DNSFailure) -> [UInt8]
}

/// Uses a new socket for each query, so that its port is random, too.
package struct NetworkDNSTransport: DNSTransport {
  package init() {}

  package func exchange(
    _ query: [UInt8], with server: SocketAddress, overTCP: Bool, within limit: TimeSpan, accepts: ([UInt8]) -> Bool
  ) throws(DNSFailure) -> [UInt8] {
    let end = Deadline(after: limit)
    do throws(SocketError) {
      let socket = try SocketStream(overTCP ? .stream : .datagram, to: server.system, until: end)
      // Over TCP, the length comes before each message (RFC 1035, section 4.2.2).
      let length: [UInt8] = [UInt8(truncatingIfNeeded: query.count >> 8), UInt8(truncatingIfNeeded: query.count)]
      try socket.write(overTCP ? length + query : query, until: end)
      repeat {
        let message = try overTCP ? framed(from: socket, until: end) : socket.read(atMost: 4096, until: end)
        if accepts(message) { return message }
      } while !overTCP && !end.hasPassed
    } catch {
      throw error.kind == .timeout ? .timeout : .unreachable
    }
    throw overTCP ? .unreachable : .timeout
  }

  private func framed(from socket: SocketStream, until end: Deadline) throws(SocketError) -> [UInt8] {
    func read(_ count: Int) throws(SocketError) -> [UInt8] {
      var bytes: [UInt8] = []
      while bytes.count < count { bytes += try socket.read(atMost: count - bytes.count, until: end) }
      return bytes
    }
    let length = try read(2)
    return try read(Int(length[0]) << 8 | Int(length[1]))
  }
}
