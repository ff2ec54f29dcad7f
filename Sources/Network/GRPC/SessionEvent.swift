internal import Primitives

/// What a session leaves to its connection, because it must happen outside the lock.
enum SessionEvent {
  case request(ServedRequest)
  case message([UInt8], receive: @Sendable ([UInt8]) -> Void)
  case ended(GRPCCallState.Outcome, Result<[UInt8], GRPCError>)
}

/// A complete request that a server has received.
struct ServedRequest: Sendable {
  let id: Int32
  let method: String
  let message: Message
}
