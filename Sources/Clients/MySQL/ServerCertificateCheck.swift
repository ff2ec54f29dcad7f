internal import CMariaDB
internal import Cryptography
internal import Primitives
internal import SocketStream

/// Verifies a server's certificate before libmariadb connects, which then accepts only verified ones.
///
/// libmariadb cannot look for another name than the host's, and its versions differ in what they verify. Some accept a
/// certificate without a known authority.
enum ServerCertificateCheck {
  // Flags of the protocol (MySQL documentation, "Capabilities Flags").
  private static let longPassword: UInt32 = 1 << 0
  private static let protocol41: UInt32 = 1 << 9
  private static let startsTLS: UInt32 = 1 << 11
  private static let secureConnection: UInt32 = 1 << 15
  private static let pluginAuthentication: UInt32 = 1 << 19

  /// The hash of the verified certificate in the form that libmariadb compares.
  static func fingerprint(
    of server: MySQLServer, _ settings: TLSClientSettings, until end: Deadline
  ) throws(MySQLError) -> String {
    guard case .tcp(let host, let port) = server.address else {
      throw MySQLError(.usage, "TLS is not supported for Unix sockets")
    }
    do throws(SocketError) {
      let context = try TLSClientContext(settings)
      let stream = try SocketStream(host: host, port: port, access: server.access, until: end)
      let greeting = try packet(from: stream, until: end)
      guard let capabilities = try capabilities(in: greeting), capabilities & startsTLS != 0 else {
        throw SocketError(.tls, "TLS is required, but the server does not support it")
      }
      try stream.write(tlsRequest, until: end)
      try stream.startTLS(context, until: end)
      let hash = coffer_mariadb_has_sha256_fingerprints() == 1 ? HashFunction.sha256 : .sha1
      return Hex.encode(hash.digest(of: stream.serverCertificate))
    } catch {
      throw MySQLError(error.kind == .usage ? .usage : .connection, "\(host):\(port): \(error.description)")
    }
  }

  /// Reads the payload of the server's first packet: after three bytes with its length, and one with its number.
  private static func packet(from stream: SocketStream, until end: Deadline) throws(SocketError) -> [UInt8] {
    var bytes: [UInt8] = []
    while true {
      if bytes.count >= 4 {
        let count = Int(bytes[0]) | Int(bytes[1]) << 8 | Int(bytes[2]) << 16
        if count > 4096 { throw notMySQL }
        if bytes.count >= 4 + count { return Array(bytes[4..<(4 + count)]) }
      }
      bytes += try stream.read(atMost: 4096, until: end)
    }
  }

  private static var notMySQL: SocketError { SocketError(.closed, "the server does not speak MySQL's protocol") }

  /// The lower half of the server's capabilities, which contains TLS. Nil if the greeting is too short.
  static func capabilities(in greeting: [UInt8]) throws(SocketError) -> UInt32? {
    // An error instead of a greeting: its number, and its text.
    if greeting.first == 0xFF { throw SocketError(.closed, String(decoding: greeting.dropFirst(3), as: UTF8.self)) }
    guard greeting.first == 10 else { throw notMySQL }
    // The version ends with a zero byte. 13 bytes follow before the capabilities.
    guard let version = greeting.firstIndex(of: 0), greeting.count >= version + 16 else { return nil }
    return UInt32(greeting[version + 14]) | UInt32(greeting[version + 15]) << 8
  }

  /// The packet that asks for TLS: capabilities, the maximum size of a packet, the charset, and 23 zero bytes.
  private static var tlsRequest: [UInt8] {
    func bytes(_ number: UInt32) -> [UInt8] { (0..<4).map { UInt8(truncatingIfNeeded: number >> ($0 * 8)) } }
    let capabilities = longPassword | protocol41 | startsTLS | secureConnection | pluginAuthentication
    let utf8: UInt8 = 45
    let parts: [[UInt8]] = [
      [32, 0, 0, 1], bytes(capabilities), bytes(1 << 24), [utf8], Array(repeating: 0, count: 23),
    ]
    return parts.flatMap { $0 }
  }
}
