package import EngineAPI
package import JSONText
internal import Primitives

/// The response of the API, before the gateway converts it to HTTP.
package struct WireResponse: Sendable {
  package enum Body: Sendable {
    case bytes([UInt8])
    case stream(@Sendable (_ send: ([UInt8]) throws -> Void) throws -> Void)
    case messages(any MessageStream)
  }
  /// Carries warnings where the body has no place for them.
  package static let warningHeader: String = Reply.warningHeader

  package var status: Int
  /// Empty for a response without a body.
  package var contentType: String
  package var headers: [(name: String, value: String)]
  package var body: Body

  package init(status: Int, contentType: String, headers: [(name: String, value: String)] = [], body: Body) {
    self.status = status
    self.contentType = contentType
    self.headers = headers
    self.body = body
  }

  package static func json(_ status: Int, _ bytes: [UInt8]) -> WireResponse {
    WireResponse(status: status, contentType: "application/json", body: .bytes(bytes))
  }

  /// `{"errors": […]}` in one line, with a member `data` for the few routes that have one.
  package static func errors(_ status: Int, _ messages: [String], data: JSONText? = nil, reason: String? = nil)
    -> WireResponse
  {
    var writer = JSONWriter()
    writer.beginObject()
    writer.name("errors")
    writer.strings(messages)
    if let reason {
      writer.name("reason")
      writer.string(reason)
    }
    if let data {
      writer.name("data")
      writer.text(data)
    }
    writer.endObject()
    writer.endLine()
    return .json(status, writer.bytes)
  }
}
