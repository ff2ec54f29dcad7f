package import AuditAPI
internal import AuditConnection
internal import Glibc
package import Primitives
internal import SocketStream

/// Sends entries to a TCP, UDP or Unix socket: as lines to a stream socket, otherwise each as one message.
package final class SocketAuditDevice: AuditDevice {
  /// Options: `address` (`HOST:PORT` or the path of a Unix socket), `socket_type` (`tcp`, `udp`, `unix`, or another
  /// network name of Go's `net.Dial`; default `tcp`) and `write_timeout` (default `2s`; 0 means no timeout).
  package static let type = AuditDeviceType(name: "socket", target: address) { context throws(AuditDeviceError) in
    try SocketAuditDevice(options: context.options)
  }

  private let connection: PersistentConnection
  package let isPrompt = false

  package init(options: StringMap<String>) throws(AuditDeviceError) {
    let address = try Self.address(in: options)
    let type = options["socket_type"].flatMap { $0.isEmpty ? nil : $0.lowercased() } ?? "tcp"
    let endpoint = try Self.endpoint(type, address)
    let timeoutText = options["write_timeout"].flatMap { $0.isEmpty ? nil : $0 } ?? "2s"
    guard let writeTimeout = TimeSpan(api: timeoutText), writeTimeout >= .zero else {
      throw .configuration("unable to parse \"write_timeout\"")
    }
    let timeout = writeTimeout == .zero ? nil : writeTimeout
    connection = PersistentConnection { () throws(AuditDeviceError) in try endpoint.connect(within: timeout) }
  }

  private static func address(in options: StringMap<String>) throws(AuditDeviceError) -> String {
    guard let address = options["address"], !address.isEmpty else { throw .configuration("\"address\" is required") }
    return address
  }

  package func write(_ entries: [UInt8]) throws(AuditDeviceError) {
    if connection.isClosed { throw AuditDeviceError("the socket is closed") }
    try connection.send { connection throws(AuditDeviceError) in
      guard connection.isMessageOriented else { return try connection.send(entries[...]) }
      for entry in entries.entries { try connection.send(entry) }
    }
  }

  package func reopen() throws(AuditDeviceError) { connection.drop() }
  package func close() { connection.close() }

  private static func endpoint(_ type: String, _ address: String) throws(AuditDeviceError) -> Endpoint {
    switch type {
    case "unix": return .unix(path: address, .stream)
    case "unixgram": return .unix(path: address, .datagram)
    case "unixpacket": return .unix(path: address, .packets)
    case "tcp", "udp": return try network(type, address, AF_UNSPEC)
    case "tcp4", "udp4": return try network(type, address, AF_INET)
    case "tcp6", "udp6": return try network(type, address, AF_INET6)
    default: throw .configuration("unsupported \"socket_type\"")
    }
  }

  private static func network(_ type: String, _ address: String, _ family: Int32) throws(AuditDeviceError) -> Endpoint {
    guard let colon = address.lastIndex(of: ":") else { throw .configuration("\"address\" needs a port") }
    var host = address[..<colon]
    let port = address[address.utf8.index(after: colon)...]
    if host.hasPrefix("["), host.hasSuffix("]") { host = host.dropFirst().dropLast() }
    if host.contains("["), host.contains("]") { throw .configuration("\"address\" is invalid") }
    guard !port.isEmpty, !host.contains(":") || address.hasPrefix("[") else {
      throw .configuration("\"address\" needs a host and a port")
    }
    return .network(
      host: host.isEmpty ? "localhost" : String(host), port: String(port), type.hasPrefix("tcp") ? .stream : .datagram,
      family: family)
  }
}
