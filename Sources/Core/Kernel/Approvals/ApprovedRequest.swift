package import EngineAPI
internal import JSONText
internal import Primitives
internal import Tokens

/// A pending request on its second way through the pipeline, which checks and records it like a new one.
final class ApprovedRequest: Sendable {
  /// Its wrapping token.
  let token: TokenEntry
  let request: ApprovalRequest
  let call: PendingCall

  fileprivate init(token: TokenEntry, request: ApprovalRequest, call: PendingCall) {
    self.token = token
    self.request = request
    self.call = call
  }
}

extension Session {
  /// Performs the pending request that a wrapping token stands for.
  /// - Returns: nil for any other token.
  package func performPendingRequest(_ text: String) throws -> Reply? {
    guard let state, let namespace,
      let pending = try NamespaceTokens(state.tokens, in: namespace.id).lookup(text, now: inbound.received),
      pending.purpose == .approval
    else { return nil }
    let store = ApprovalStore(state: state, namespace: namespace)
    guard let tally = try store.read(pending)?.tally else { throw Wrapping.invalidToken }
    try tally.requireApproval()
    guard let call = try store.call(of: pending),
      let operation = Operation(rawValue: tally.request.operation)
    else { throw Wrapping.invalidToken }
    let request = call.request(operation, id: state.random.uuid(), in: namespace.path, by: inbound)
    let exchange = Exchange(node: node, state: state, request: request)
    exchange.approved = ApprovedRequest(token: pending, request: tally.request, call: call)
    return Reply(exchange.run())
  }
}

extension Reply {
  fileprivate init(_ response: WireResponse) {
    let content: Content =
      switch response.body {
      case .bytes where response.status == 204: .none
      case .bytes(let bytes) where response.contentType == "application/json": .envelope(JSONText(trusted: bytes))
      case .bytes(let bytes): .raw(contentType: response.contentType, bytes)
      case .stream(let body): .stream(contentType: response.contentType, body)
      case .messages(let stream): .messages(stream)
      }
    self.init(content, status: response.status)
    headers = response.headers
    // Errors are never wrapped.
    isWrapped = response.status >= 400
  }
}
