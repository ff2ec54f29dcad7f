internal import Primitives
internal import Reconciliation

/// A path below `/v1/` that means the same to the HTTP client, to proxies and to the server. Resources choose parts of
/// most paths, and `ServerClient` takes them only in this form.
struct SessionPath: Sendable {
  private static let maxBytes = 8192
  /// Each proxy on the way can decode once.
  private static let maxDecodings = 4

  /// `?`, `#` and `%` are encoded, so they are parts of names.
  let encoded: String

  init(_ text: String) throws(ServerError) {
    guard Self.isPlain(text) else {
      throw .configuration("the path \"\(text.prefix(200))\" is too long, or has . or .. as a folder")
    }
    encoded = PercentEncoding.encode(text, keeping: "/$&+,:;=@")
  }

  /// Whether no decoding of the text has a dot segment.
  static func isPlain(_ text: String) -> Bool {
    var bytes = Array(text.utf8)
    guard bytes.count <= maxBytes else { return false }
    for _ in 0...maxDecodings {
      // Some proxies take a backslash for a slash, and drop what follows a semicolon.
      let segments = bytes.split { $0 == UInt8(ascii: "/") || $0 == UInt8(ascii: "\\") }
      for segment in segments {
        let name = segment.prefix { !";?#\0".utf8.contains($0) }
        if name.elementsEqual(".".utf8) || name.elementsEqual("..".utf8) { return false }
      }
      let next = decoded(bytes)
      if next.count == bytes.count { return true }
      bytes = next
    }
    return false
  }

  /// A `%` without two digits stays, so that it hides no other escape.
  private static func decoded(_ bytes: [UInt8]) -> [UInt8] {
    var result: [UInt8] = []
    var rest = bytes[...]
    while let byte = rest.first {
      let escape = byte == UInt8(ascii: "%") && rest.count >= 3 ? PercentEncoding.decodeBytes(rest.prefix(3)) : nil
      result += escape ?? [byte]
      rest = rest.dropFirst(escape == nil ? 1 : 3)
    }
    return result
  }
}
