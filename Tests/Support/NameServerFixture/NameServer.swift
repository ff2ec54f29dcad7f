package import DNSClient
import Glibc
package import Primitives

/// A name server on loopback, for UDP and TCP. It ends with its last reference.
package final class NameServer: Sendable {
  /// Returns the messages to send, in their order.
  package typealias Responder = @Sendable (Query) -> [[UInt8]]

  package struct Query: Sendable {
    package let message: [UInt8]
    package let isOverTCP: Bool

    package var type: UInt8 { message[message.count - 3] }

    package var name: String {
      var labels: [String] = []
      var at = 12
      while message[at] > 0 {
        labels.append(String(decoding: message[at + 1...at + Int(message[at])], as: UTF8.self))
        at += 1 + Int(message[at])
      }
      return labels.joined(separator: ".")
    }

    /// A record without a name has that of the question.
    package func response(flags: UInt16 = 0x8180, _ records: [(type: UInt8, name: String?, data: [UInt8])]) -> [UInt8] {
      var response = message
      response.replaceSubrange(2..<4, with: [UInt8(flags >> 8), UInt8(flags & 0xFF)])
      response[7] = UInt8(records.count)
      for record in records {
        response += record.name.map(NameServer.encoded) ?? [0xC0, 12]
        response += [0, record.type, 0, 1, 0, 0, 0, 60, 0, UInt8(record.data.count)] + record.data
      }
      return response
    }
  }

  package struct Zone: Sendable {
    package var addresses: StringMap<[[UInt8]]>
    package var texts: StringMap<[String]>

    package init(addresses: StringMap<[[UInt8]]> = [:], texts: StringMap<[String]> = [:]) {
      self.addresses = addresses
      self.texts = texts
    }

    package func respond(to query: Query) -> [[UInt8]] {
      let data =
        query.type == 16
        ? (texts[query.name] ?? []).map { [UInt8($0.utf8.count)] + Array($0.utf8) }
        : (addresses[query.name] ?? []).filter { $0.count == (query.type == 1 ? 4 : 16) }
      return [query.response(data.map { (query.type, nil, $0) })]
    }
  }

  package let address: SocketAddress
  private let log = Locked<[Query]>([])
  private let streams: Int32

  package var queries: [Query] { log.withLock { $0 } }

  package init(_ respond: @escaping Responder) {
    let (streams, datagrams, port) = Self.bindBoth()
    self.streams = streams
    address = SocketAddress(address: [127, 0, 0, 1], port: port)!
    BackgroundThread { [log] in
      Self.serve(streams, datagrams) { query in
        log.withLock { $0.append(query) }
        return respond(query)
      }
    }?.detach()
  }

  deinit { shutdown(streams, Int32(SHUT_RDWR)) }

  package static func encoded(_ name: String) -> [UInt8] {
    name.utf8.split(separator: UInt8(ascii: ".")).flatMap { [UInt8($0.count)] + $0 } + [0]
  }

  /// A port that is free for TCP can be taken for UDP.
  private static func bindBoth() -> (Int32, Int32, UInt16) {
    while true {
      let streams = socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
      let datagrams = socket(AF_INET, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
      var value = sockaddr_in()
      value.sin_family = sa_family_t(AF_INET)
      value.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
      let isBound = withAddress(&value) { address, length in
        guard bind(streams, address, length) == 0, getsockname(streams, address, &length) == 0, listen(streams, 4) == 0
        else { fatalError("no port is free") }
        return bind(datagrams, address, length) == 0
      }
      if isBound { return (streams, datagrams, UInt16(bigEndian: value.sin_port)) }
      close(streams)
      close(datagrams)
    }
  }

  private static func serve(_ streams: Int32, _ datagrams: Int32, _ respond: (Query) -> [[UInt8]]) {
    defer { for socket in [streams, datagrams] { close(socket) } }
    var buffer = [UInt8](repeating: 0, count: 512)
    while true {
      var polled = [streams, datagrams].map { pollfd(fd: $0, events: Int16(POLLIN), revents: 0) }
      guard poll(&polled, 2, -1) > 0 else { continue }
      if polled[0].revents != 0 {
        let connection = accept(streams, nil, nil)
        guard connection >= 0 else { return }
        defer { close(connection) }
        recv(connection, &buffer, 2, Int32(MSG_WAITALL))
        let length = Int(buffer[1])
        guard recv(connection, &buffer, length, Int32(MSG_WAITALL)) == length else { continue }
        for message in respond(Query(message: Array(buffer[..<length]), isOverTCP: true)) {
          for piece in [[0, UInt8(message.count)], message] {
            send(connection, piece, piece.count, Int32(MSG_NOSIGNAL))
          }
        }
      } else {
        var peer = sockaddr_in()
        withAddress(&peer) { peer, length in
          let count = recvfrom(datagrams, &buffer, 512, 0, peer, &length)
          guard count > 0 else { return }
          for message in respond(Query(message: Array(buffer[..<count]), isOverTCP: false)) {
            sendto(datagrams, message, message.count, 0, peer, length)
          }
        }
      }
    }
  }

  private static func withAddress<Result>(
    _ value: inout sockaddr_in, _ body: (UnsafeMutablePointer<sockaddr>, inout socklen_t) -> Result
  ) -> Result {
    var length = socklen_t(MemoryLayout<sockaddr_in>.size)
    return withUnsafeMutablePointer(to: &value) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { body($0, &length) }
    }
  }
}
