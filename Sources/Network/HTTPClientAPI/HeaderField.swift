internal import Primitives

/// What the fields of a request may contain (RFC 9110, section 5).
package enum HeaderField {
  /// They say where the body ends, so a wrong one would let the server take the rest for another request.
  private static let framing: StringSet = ["content-length", "transfer-encoding", "connection"]

  /// The name is a token.
  package static func isName(_ name: String) -> Bool {
    !name.isEmpty && name.utf8.allSatisfy { $0.isASCIIGraphic && !"()<>@,;:\\\"/[]?={}".utf8.contains($0) }
  }

  package static func isValue(_ value: String) -> Bool {
    value.utf8.allSatisfy { $0 >= 0x20 && $0 != 0x7F || $0 == 0x09 }
  }

  /// Only the HTTP client itself sets these fields.
  package static func isFraming(_ name: String) -> Bool { framing.contains(name.lowercased()) }
}
