internal import Primitives

/// The sending half of a call that `GRPCClient.openStream` has started.
package final class GRPCStream: Sendable {
  private let id: Int32
  private let connection: GRPCSessionConnection

  init(id: Int32, connection: GRPCSessionConnection) {
    self.id = id
    self.connection = connection
  }

  /// Does not wait for the server. Fails if the call has ended, or if too much is waiting for the server.
  package func send(_ message: [UInt8]) throws(GRPCError) {
    try connection.submit { session throws(GRPCError) in try session.send(message, on: id) }
  }

  /// Tells the server that no message follows. Its messages still arrive.
  package func finish() { try? connection.submit { $0.finish(id) } }
}
