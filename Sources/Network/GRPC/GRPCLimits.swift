internal import Primitives

/// What the other side, an untrusted program, can make a client or a server spend.
struct GRPCLimits: Sendable {
  /// The largest request of the API, and room for what a plugin's protocol adds to it.
  var maxMessageBytes: Int = 33 << 20
  /// For all messages of a client, or of all connections of a server.
  var maxBufferedBytes: Int = 128 << 20
  /// For the headers and trailers of a call, counted as in RFC 9113, section 6.5.2.
  var maxHeaderBytes: Int = 64 << 10
  /// For the calls of a connection, and for those that wait for a handler of a server.
  var maxCalls: Int = 1024
  /// grpc-go needs one, and a second one while it replaces the first.
  var maxConnections: Int = 4
  var maxRunningHandlers: Int = 64
  /// From accepting a connection until the client's settings have arrived.
  var handshakeTimeout: TimeSpan = .seconds(10)
  /// How long the other side may accept nothing of what waits for it.
  var writeTimeout: TimeSpan = .seconds(30)
  var idleThreadTimeout: TimeSpan = .seconds(10)
}
