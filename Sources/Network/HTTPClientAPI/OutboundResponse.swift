package import Primitives

package struct OutboundResponse: Sendable {
  package var status: Int
  package var headers: [(name: String, value: String)]
  package var body: [UInt8]

  package init(status: Int, headers: [(name: String, value: String)] = [], body: [UInt8] = []) {
    self.status = status
    self.headers = headers
    self.body = body
  }

  /// The first field of that name, in any case.
  package subscript(header name: String) -> String? {
    let wanted = name.lowercased()
    return headers.first { $0.name.lowercased() == wanted }?.value
  }

  /// What `Retry-After` asks for, if it has seconds.
  package var retryAfter: TimeSpan? { self[header: "Retry-After"].flatMap { UInt32($0) }.map { .seconds(Int64($0)) } }
}
