package import Primitives
package import SecretMemory
package import SocketStream

/// A connection to a Redis or Valkey server. Every call has a time limit. After a timeout, the connection is unusable.
package final class RedisConnection: @unchecked Sendable {
  // Unchecked, because only one thread at a time uses a connection, but not always the same one.
  private let stream: SocketStream

  /// False after an error of the connection or a timeout.
  package private(set) var isUsable = true
  package var isClosedByServer: Bool { stream.isClosedByServer }

  /// Connects and logs in.
  /// - Parameter tls: nil for a connection without TLS.
  package init(
    host: String, port: UInt16, tls: TLSClientContext?, username: String, password: SecretBytes,
    access: OutboundAccess, timeout: TimeSpan
  ) throws(RedisError) {
    let end = Deadline(after: timeout)
    do throws(SocketError) {
      stream = try SocketStream(host: host, port: port, access: access, until: end)
      if let tls { try stream.startTLS(tls, until: end) }
    } catch { throw RedisError(.connection, "\(host):\(port): \(error.description)") }
    try send([.text("AUTH"), .text(username), .secret(password)], until: end)
  }

  @discardableResult
  package func send(_ command: [String], timeout: TimeSpan) throws(RedisError) -> RedisReply {
    try send(command.map { .text($0) }, until: Deadline(after: timeout))
  }

  private enum Argument {
    case text(String)
    case secret(SecretBytes)

    var bytes: SecretBytes {
      switch self {
      case .text(let text): SecretBytes(copying: text.utf8)
      case .secret(let secret): secret
      }
    }
  }

  /// Sends a command and returns the reply.
  /// - Throws: also if the reply is an error.
  @discardableResult
  private func send(_ command: [Argument], until end: Deadline) throws(RedisError) -> RedisReply {
    let reply: RedisReply
    do {
      try write(command, until: end)
      reply = try receive(until: end)
    } catch {
      isUsable = false
      throw (error as? RedisError) ?? RedisError(.connection, "\(error)")
    }
    if case .error(let message) = reply { throw RedisError(.server, message) }
    return reply
  }

  /// A command is a list of texts, each after its length.
  private func write(_ command: [Argument], until end: Deadline) throws(SocketError) {
    let arguments = command.map(\.bytes)
    var message: [UInt8] = []
    defer { message.withUnsafeMutableBytes { zero($0) } }
    // If the array grew, it would leave a copy of the password in freed memory.
    message.reserveCapacity(arguments.reduce(32) { $0 + $1.count + 32 })
    message += "*\(arguments.count)\r\n".utf8
    for argument in arguments {
      message += "$\(argument.count)\r\n".utf8
      argument.withBytes { message += $0 }
      message += "\r\n".utf8
    }
    try stream.write(message, until: end)
  }

  private func receive(until end: Deadline) throws -> RedisReply {
    var bytes: [UInt8] = []
    while true {
      bytes += try stream.read(atMost: 4096, until: end)
      if let reply = try RedisReply.parse(bytes) { return reply }
      if bytes.count > RedisReply.maxBytes { throw RedisError.invalidReply }
    }
  }
}
