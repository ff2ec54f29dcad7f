internal import HTTPClientAPI
internal import Primitives

extension HTTPClient {
  /// Like `stream`, but the envelope of a pending request becomes the body of the response. The headers arrive here
  /// only at the end, so whatever begins like an envelope waits until then, or until it is too long for one.
  func streamUnlessPending(
    _ request: OutboundRequest, receive: (ArraySlice<UInt8>) -> Bool
  ) throws(HTTPClientError) -> OutboundResponse {
    let envelope: [UInt8] = Array(#"{"request_id":"#.utf8)
    var start: [UInt8]? = []
    let response = try stream(request) { piece in
      guard let bytes = start.map({ $0 + piece }) else { return receive(piece) }
      let mayBeEnvelope = bytes.count < 64 << 10 && (bytes.starts(with: envelope) || envelope.starts(with: bytes))
      start = mayBeEnvelope ? bytes : nil
      return mayBeEnvelope || receive(bytes[...])
    }
    guard let start, !start.isEmpty else { return response }
    if response[header: "x-coffer-approval"] != nil {
      return OutboundResponse(status: response.status, headers: response.headers, body: start)
    }
    _ = receive(start[...])
    return response
  }
}
