internal import Primitives

/// The state of one call, on either side. Only its `GRPCSession` uses it.
final class GRPCCallState {
  /// Where a client's thread waits. Each call has its own, so that a reply wakes no other thread.
  typealias Outcome = ConditionLocked<Result<[UInt8], GRPCError>?>

  enum Kind {
    case unary(Outcome)
    case stream(receive: @Sendable ([UInt8]) -> Void)
    /// A call that a server has received.
    case served
  }

  private static let maxMethodBytes: Int = 1024

  let kind: Kind
  var outgoing: MessageEncoder = .init()
  /// Whether no message follows those in `outgoing`.
  var isFinished: Bool = false
  /// Nil once the other side has ended its half, or has been refused.
  private(set) var decoder: MessageDecoder?
  private(set) var method: String = ""
  private var message: Message?
  private var status: Int?
  private var statusMessage: String = ""
  private var headerAllowance: Int

  init(_ kind: Kind, limits: GRPCLimits, budget: ByteBudget) {
    self.kind = kind
    decoder = MessageDecoder(maxBytes: limits.maxMessageBytes, budget: budget)
    headerAllowance = limits.maxHeaderBytes
  }

  func receiveHeader(_ name: UnsafeBufferPointer<UInt8>, _ value: UnsafeBufferPointer<UInt8>) throws(GRPCError) {
    headerAllowance -= name.count + value.count + 32
    guard headerAllowance >= 0 else { throw .connection("the other side has sent too many headers") }
    switch (String(decoding: name, as: UTF8.self), kind) {
    case (":path", .served):
      guard value.count <= Self.maxMethodBytes else { throw .connection("the name of the method is too long") }
      method = String(decoding: value, as: UTF8.self)
    case (_, .served): break
    case ("grpc-status", _): status = Int(String(decoding: value, as: UTF8.self))
    case ("grpc-message", _):
      statusMessage = String(decoding: PercentEncoding.decodeBytes(value) ?? Array(value), as: UTF8.self)
    default: break
    }
  }

  /// Keeps the only message of a unary call. Those of a stream become events.
  func receiveData(_ data: UnsafeRawBufferPointer, events: inout [SessionEvent]) throws(GRPCError) {
    var rest = data
    while let next = try decoder?.next(from: &rest) {
      if case .stream(let receive) = kind {
        events.append(.message(next.bytes, receive: receive))
      } else {
        guard message == nil else { throw .connection("the other side has sent more than one message") }
        message = next
      }
    }
  }

  /// The request or the reply, once the other side has ended its half.
  func takeMessage() throws(GRPCError) -> Message {
    defer { stopReceiving() }
    if case .unary = kind {
      guard let status else { throw .connection("the reply has no gRPC status") }
      guard status == 0 else { throw .status(GRPCStatus(.init(rawValue: status), statusMessage)) }
    }
    guard let message, decoder?.isInsideMessage == false else {
      throw .connection("the other side has ended the call without a whole message")
    }
    return message
  }

  func stopReceiving() {
    decoder = nil
    message = nil
  }
}
