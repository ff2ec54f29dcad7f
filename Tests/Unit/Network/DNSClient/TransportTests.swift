import Glibc
import Primitives
import Testing
import TimeFixture

@testable import DNSClient

/// A name server on loopback that responds to one query: over UDP with a truncated response, and over TCP in two parts.
private final class LoopbackServer: Sendable {
  let address: SocketAddress
  private let datagrams: Int32
  private let streams: Int32

  init() throws {
    streams = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
    datagrams = socket(AF_INET, Int32(SOCK_DGRAM.rawValue), 0)
    var value = sockaddr_in()
    value.sin_family = sa_family_t(AF_INET)
    value.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
    var length = socklen_t(MemoryLayout<sockaddr_in>.size)
    let (streams, datagrams) = (streams, datagrams)
    let isBound = withUnsafeMutablePointer(to: &value) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        bind(streams, $0, length) == 0 && getsockname(streams, $0, &length) == 0 && bind(datagrams, $0, length) == 0
          && listen(streams, 4) == 0
      }
    }
    try #require(isBound)
    address = try #require(SocketAddress(address: [127, 0, 0, 1], port: UInt16(bigEndian: value.sin_port)))
  }

  deinit {
    close(streams)
    close(datagrams)
  }

  func respond() -> BackgroundThread? {
    BackgroundThread { [self] in
      var query = [UInt8](repeating: 0, count: 512)
      var peer = sockaddr_in()
      var length = socklen_t(MemoryLayout<sockaddr_in>.size)
      withUnsafeMutablePointer(to: &peer) { pointer in
        pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { peer in
          let count = recvfrom(datagrams, &query, query.count, 0, peer, &length)
          // Somebody else's message, which the client ignores.
          sendto(datagrams, [1, 2, 3], 3, 0, peer, length)
          query[2] = 0x83
          sendto(datagrams, query, max(0, count), 0, peer, length)
        }
      }
      let connection = accept(streams, nil, nil)
      let count = recv(connection, &query, query.count, 0)
      guard count > 2 else { return }
      var message = Array(query[2..<count])
      message[2] = 0x81
      message[7] = 1
      message += asked + [0, 16, 0, 1, 0, 0, 0, 9, 0, 3, 2, 104, 105]
      let framed = [0, UInt8(message.count)] + message
      send(connection, framed, 20, 0)
      _ = framed.withUnsafeBytes { send(connection, $0.baseAddress! + 20, framed.count - 20, 0) }
      close(connection)
    }
  }
}

@Suite struct TransportTests {
  @Test func asksNameServersOnTheNetwork() throws {
    let server = try LoopbackServer()
    let thread = try #require(server.respond())
    let resolver = DNSResolver(servers: [server.address], attemptLimit: .hangLimit, attempts: 1)
    #expect(try resolver.texts(of: "example.com") == [Array("hi".utf8)])
    thread.join()
  }

  @Test func stopsWaiting() throws {
    // Nobody responds there: the socket is bound and never read.
    let server = try LoopbackServer()
    let resolver = DNSResolver(servers: [server.address], attemptLimit: .milliseconds(20), attempts: 1)
    #expect(throws: DNSFailure.timeout) { try resolver.texts(of: "example.com") }
  }

  @Test func convertsAddresses() {
    #expect(SocketAddress(host: "192.0.2.1", port: 53)?.description == "192.0.2.1:53")
    #expect(SocketAddress(host: "2001:db8::1", port: 53)?.description == "[2001:db8::1]:53")
    #expect(SocketAddress(host: "example.com", port: 53) == nil)
    #expect(SocketAddress(address: [1, 2, 3], port: 53) == nil)
  }
}
