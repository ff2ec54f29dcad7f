internal import HTTPClientAPI
internal import Primitives

/// A request's fields, checked, in libcurl's form (see `EasyHandle.set(headerLines:)`).
enum HeaderLines {
  /// - Parameter host: for the `Host` field, where it is not the URL's.
  static func make(_ request: OutboundRequest, host: String?) throws(HTTPClientError) -> [String] {
    var lines: [String] = []
    var names: StringSet = []
    for (name, value) in request.headers {
      guard HeaderField.isName(name) else {
        throw HTTPClientError(.invalidRequest, "net/http: invalid header field name")
      }
      guard HeaderField.isValue(value) else {
        throw HTTPClientError(.invalidRequest, "net/http: invalid header field value for \"\(name)\"")
      }
      if HeaderField.isFraming(name) {
        throw HTTPClientError(.invalidRequest, "the header field \"\(name)\" cannot be set")
      }
      names.insert(name.lowercased())
      let value = value.trimmingWhitespace()
      lines.append(value.isEmpty ? "\(name);" : "\(name): \(value)")
    }
    if let host, !names.contains("host") { lines.append("Host: \(host)") }
    if !names.contains("content-type") { lines.append("Content-Type:") }
    // libcurl would wait up to a second for servers that do not respond with 100 Continue.
    lines.append("Expect:")
    return lines
  }
}
