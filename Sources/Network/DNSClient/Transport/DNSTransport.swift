package import Primitives

/// Carries a query to a name server and returns the response. Tests use one without a network.
package protocol DNSTransport: Sendable {
  /// - Parameter accepts: false for messages that are not the response. The transport waits on then, because anybody
  ///   can send datagrams.
  func exchange(
    _ query: [UInt8], with server: SocketAddress, overTCP: Bool, within limit: TimeSpan, accepts: ([UInt8]) -> Bool
  ) throws(TimedSocket.Failure) -> [UInt8]
}

/// Uses a new socket for each query, so that its port is random, too.
package struct NetworkDNSTransport: DNSTransport {
  package init() {}

  package func exchange(
    _ query: [UInt8], with server: SocketAddress, overTCP: Bool, within limit: TimeSpan, accepts: ([UInt8]) -> Bool
  ) throws(TimedSocket.Failure) -> [UInt8] {
    let socket = try TimedSocket(overTCP ? .stream : .datagram, to: server, within: limit)
    if !overTCP {
      try socket.send(query)
      while true {
        let message = try socket.receive(atMost: 4096)
        if accepts(message) { return message }
      }
    }
    // Over TCP, the length comes before each message (RFC 1035, section 4.2.2).
    let length = UInt16(truncatingIfNeeded: query.count)
    try socket.send([UInt8(length >> 8), UInt8(length & 0xFF)] + query)
    var received: [UInt8] = []
    while true {
      if received.count >= 2 {
        let expected = Int(received[0]) << 8 | Int(received[1])
        if received.count >= expected + 2 {
          let message = Array(received[2..<expected + 2])
          guard accepts(message) else { throw .unreachable }
          return message
        }
      }
      received += try socket.receive(atMost: 65_537)
    }
  }
}
