internal import Gateway
internal import HTTPClientAPI
internal import HTTPServer
internal import Kernel
internal import Primitives

/// Passes requests to the node of this process. They are authorised and audited like all others, but need no listener,
/// and their token never reaches a socket.
struct InProcessClient: HTTPClient {
  static let address = "http://in-process"

  private let gateway: HTTPGateway
  private let remoteAddress: String
  private let isStopped: @Sendable () -> Bool

  init(_ node: Node, remoteAddress: String = "", sendsProbes: Bool = false, isStopped: @escaping @Sendable () -> Bool) {
    var behaviour = ListenerBehaviour()
    behaviour.sendsProbes = sendsProbes
    gateway = HTTPGateway(node: node, listeners: [behaviour])
    self.remoteAddress = remoteAddress
    self.isStopped = isStopped
  }

  func send(_ request: OutboundRequest) throws(HTTPClientError) -> OutboundResponse {
    if isStopped() { throw HTTPClientError(.unreachable, "the server stops") }
    guard request.url.hasPrefix(Self.address + "/") else {
      throw HTTPClientError(.invalidRequest, "the request is not for this server")
    }
    let target = request.url.utf8.dropFirst(Self.address.utf8.count)
    let path = target.prefix { $0 != UInt8(ascii: "?") }
    let response = gateway.handle(
      HTTPRequest(
        method: request.method, path: String(decoding: path, as: UTF8.self),
        query: String(decoding: target.dropFirst(path.count + 1), as: UTF8.self),
        headers: HTTPHeaders(request.headers), body: request.body ?? [], remoteAddress: remoteAddress))
    guard case .bytes(let body) = response.body else { throw HTTPClientError(.tooLarge, "the response is a stream") }
    return OutboundResponse(status: response.status, headers: response.headers, body: body)
  }

  func stream(
    _ request: OutboundRequest, receive: (ArraySlice<UInt8>) -> Bool
  ) throws(HTTPClientError) -> OutboundResponse {
    throw HTTPClientError(.invalidRequest, "requests within the process have no streams")
  }
}
