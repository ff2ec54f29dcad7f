package import Primitives

/// Timeouts for clients. Zero means no limit.
package struct ClientTimeouts: Sendable {
  /// From the first byte of a request, or from the start of the connection, to the end of the header fields. Also for
  /// TLS handshakes.
  package var header = TimeSpan.seconds(10)
  /// From the first byte of a request to the last.
  package var request = TimeSpan.seconds(30)
  /// For each 64 KiB of a response.
  package var write = TimeSpan.seconds(30)
  /// Between two requests.
  package var idle = TimeSpan.minutes(5)

  package init() {}

  var all: [TimeSpan] { [header, request, write, idle] }
}
