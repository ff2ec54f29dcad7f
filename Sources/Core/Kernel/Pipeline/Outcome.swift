package import EngineAPI
package import JSONText
internal import Primitives
import ServerLogging
package import Tokens

/// The result of a request, from which the response and the audit entry are written.
package struct Outcome {
  package enum Body {
    case failure(any Error)
    /// No body: 204, or 404 for reads and lists.
    case none
    case envelope(ResponseEnvelope)
    /// A response without an envelope: a document, bytes or a stream.
    indirect case bare(Reply)
  }

  package var body: Body
  package var status: Int
  package var headers: [(name: String, value: String)] = []
  /// The wrapping of the response. The audit log then contains only information about the wrapping token.
  package var wrap: WrapInfo?
  /// The token that the response issues or renews.
  package var issued: IssuedToken?
  /// True if the login created an entity.
  var hasNewEntity = false
  /// The lease of the response; empty for none.
  var leaseID = ""
  /// True if the lease was created for this response.
  var hasNewLease = false

  init(failure: any Error) {
    body = .failure(failure)
    status = 500
  }

  init(_ body: Body, status: Int, headers: [(name: String, value: String)] = []) {
    self.body = body
    self.status = status
    self.headers = headers
  }

  /// Adds a warning without changing the status. A response without an envelope carries it in a header.
  mutating func warn(_ text: String) {
    guard case .envelope(let envelope) = body else { return headers.append((WireResponse.warningHeader, text)) }
    envelope.warnings.append(text)
  }

  func response(log: Logger) -> WireResponse {
    var response: WireResponse
    switch body {
    case .failure(let error): response = Failures.response(to: error, log: log)
    case .none:
      response = status == 404 ? .errors(404, []) : WireResponse(status: status, contentType: "", body: .bytes([]))
    case .envelope(let envelope): response = .json(status, envelope.bytes)
    case .bare(let reply):
      switch reply.content {
      case .plain(let text): response = .json(status, text.bytes + [UInt8(ascii: "\n")])
      case .envelope(let text): response = .json(status, text.bytes)
      case .raw(let type, let bytes): response = WireResponse(status: status, contentType: type, body: .bytes(bytes))
      case .stream(let type, let body): response = WireResponse(status: status, contentType: type, body: .stream(body))
      case .messages(let stream):
        response = WireResponse(status: status, contentType: "application/x-ndjson", body: .messages(stream))
      case .none, .data, .login, .resumed, .auth: response = .errors(500, ["internal error"])
      }
    }
    if !headers.isEmpty { response.headers += headers }
    return response
  }
}

/// The JSON object around ordinary responses. It is a class, because it has many members and is passed on several
/// times.
package final class ResponseEnvelope {
  var requestID = ""
  var leaseID = ""
  var renewable = false
  var leaseDuration: Int64 = 0
  package var data: JSONText?
  package var wrapInfo: JSONText?
  package var warnings: [String] = []
  package var auth: JSONText?
  var mountType = ""
  /// Repeats the members of `data` at the top level, for old clients.
  var repeatsData = false
  var endsWithLineFeed = true

  var bytes: [UInt8] {
    var writer = JSONWriter(reserving: 256 + (data?.bytes.count ?? 0))
    writer.beginObject()
    if repeatsData, let data, let members = try? JSONParser.rawMembers(data.bytes, limits: .unlimited) {
      for (name, value) in members where !Self.memberNames.contains(name) {
        writer.name(name)
        writer.text(value)
      }
    }
    writer.name("request_id")
    writer.string(requestID)
    writer.name("lease_id")
    writer.string(leaseID)
    writer.name("renewable")
    writer.bool(renewable)
    writer.name("lease_duration")
    writer.int(leaseDuration)
    writer.name("data")
    writer.text(data ?? .null)
    writer.name("wrap_info")
    writer.text(wrapInfo ?? .null)
    writer.name("warnings")
    if warnings.isEmpty { writer.null() } else { writer.strings(warnings) }
    writer.name("auth")
    writer.text(auth ?? .null)
    writer.name("mount_type")
    writer.string(mountType)
    writer.endObject()
    if endsWithLineFeed { writer.endLine() }
    return writer.bytes
  }

  private static let memberNames: StringSet = [
    "request_id", "lease_id", "renewable", "lease_duration", "data", "wrap_info", "warnings", "auth", "mount_type",
  ]
}
