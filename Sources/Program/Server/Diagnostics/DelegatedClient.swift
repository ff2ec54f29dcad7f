internal import EngineAPI
internal import HTTPClientAPI
internal import JSONText
internal import Kernel
internal import Primitives

/// Sends requests to this node on behalf of a caller, from the caller's address. It does not send what their policies
/// forbid, so that they cause no refusals which they never asked for. The pipeline still authorises the rest.
final class DelegatedClient: HTTPClient {
  private let session: Session
  private let node: InProcessClient
  private let forbidden: Locked<StringSet> = Locked([])
  private let throttled: Locked<Bool> = Locked(false)

  init(_ session: Session, until deadline: Deadline) {
    self.session = session
    node = InProcessClient(session.node, remoteAddress: session.inbound.remoteAddress, sendsProbes: true) {
      deadline.hasPassed
    }
  }

  var forbiddenPaths: [String] { forbidden.withLock { $0.sorted() } }
  var wasThrottled: Bool { throttled.withLock { $0 } }

  func send(_ request: OutboundRequest) throws(HTTPClientError) -> OutboundResponse {
    let target: Substring.UTF8View = request.url.utf8.dropFirst((InProcessClient.address + "/v1/").utf8.count)
    let path = PercentEncoding.decode(target.prefix { $0 != UInt8(ascii: "?") }) ?? ""
    let operation: Operation = request.method != "GET" ? .update : request.url.hasSuffix("?list=true") ? .list : .read
    let response =
      (try? session.wouldAllow(operation, path: path)) == false
      ? OutboundResponse(status: 403, body: Array(#"{"errors":["permission denied"]}"#.utf8)) : try node.send(request)
    if response.status == 403 { forbidden.withLock { _ = $0.insert(path) } }
    if response.status == 429 { throttled.withLock { $0 = true } }
    return response
  }

  func stream(
    _ request: OutboundRequest, receive: (ArraySlice<UInt8>) -> Bool
  ) throws(HTTPClientError) -> OutboundResponse {
    try node.stream(request, receive: receive)
  }
}
