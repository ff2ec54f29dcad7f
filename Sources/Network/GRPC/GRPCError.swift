internal import Primitives

/// Why a call has no reply. The description never contains a message that was sent or received.
package enum GRPCError: Error, Sendable, Equatable, CustomStringConvertible {
  /// The server has answered with this status.
  case status(GRPCStatus)
  /// The deadline has passed. The server may have done the work.
  case timeout
  /// The connection could not be opened, has ended, or the other side has broken the protocol.
  case connection(String)
  /// The request or the reply exceeds the limit for messages.
  case tooLarge

  package var description: String {
    switch self {
    case .status(let status): status.message.isEmpty ? "gRPC status \(status.code.rawValue)" : status.message
    case .timeout: "no answer within the time limit"
    case .connection(let reason): reason
    case .tooLarge: "the message is too large"
    }
  }
}
