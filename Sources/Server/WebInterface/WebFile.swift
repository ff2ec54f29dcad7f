internal import Archive
internal import Primitives

/// A file and its compressed form, which is made for the first browser that asks for it.
struct WebFile: Sendable {
  private let type: String
  private let content: [UInt8]
  private let compressed = Locked<[UInt8]?>(nil)

  init(name: String, _ content: [UInt8]) {
    self.content = content
    type = Self.types[name.split(separator: ".").last.map(String.init) ?? ""] ?? "application/octet-stream"
  }

  private static let types: StringMap<String> = [
    "html": "text/html; charset=utf-8", "css": "text/css; charset=utf-8", "js": "text/javascript; charset=utf-8",
    "svg": "image/svg+xml",
  ]
  /// Smaller files fit into one packet anyway.
  private static let minCompressed = 1024

  func response(headers: [(name: String, value: String)], acceptsGzip: Bool) -> WebResponse {
    guard content.count >= Self.minCompressed else {
      return WebResponse(status: 200, contentType: type, headers: headers, body: content)
    }
    let headers = headers + [(name: "Vary", value: "Accept-Encoding")]
    guard acceptsGzip else { return WebResponse(status: 200, contentType: type, headers: headers, body: content) }
    let body = compressed.withLock { stored in
      if let stored { return stored }
      let writer = GzipWriter()
      let new = writer.write(content) + writer.finish()
      stored = new
      return new
    }
    return WebResponse(
      status: 200, contentType: type, headers: headers + [("Content-Encoding", "gzip")], body: body)
  }
}
