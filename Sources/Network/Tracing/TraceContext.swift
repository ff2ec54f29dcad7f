internal import Primitives

/// The trace to which a request belongs, as the header `traceparent` says (W3C Trace Context).
package struct TraceContext: Sendable, Equatable {
  /// 16 bytes in lower-case hexadecimal, as are all identifiers here.
  package let trace: String
  /// The caller's span: 8 bytes.
  package let parent: String
  /// Whether the caller records its span.
  package let isSampled: Bool

  /// Nil if the header is not valid. The request then begins a new trace.
  package init?(_ header: String) {
    let parts = header.utf8.split(separator: UInt8(ascii: "-"), maxSplits: 4, omittingEmptySubsequences: false)
    // Later versions may append fields.
    guard parts.count >= 4, let version = Self.hex(parts[0], bytes: 1), version != "ff",
      version != "00" || parts.count == 4, let trace = Self.hex(parts[1], bytes: 16),
      let parent = Self.hex(parts[2], bytes: 8), let flags = Self.hex(parts[3], bytes: 1),
      trace.utf8.contains(where: { $0 != UInt8(ascii: "0") }), parent.utf8.contains(where: { $0 != UInt8(ascii: "0") })
    else { return nil }
    self.trace = trace
    self.parent = parent
    isSampled = (Hex.decode(flags)?.first ?? 0) & 1 == 1
  }

  private static func hex(_ digits: Substring.UTF8View, bytes: Int) -> String? {
    func isDigit(_ byte: UInt8) -> Bool {
      UInt8(ascii: "0")...UInt8(ascii: "9") ~= byte || UInt8(ascii: "a")...UInt8(ascii: "f") ~= byte
    }
    return digits.count == 2 * bytes && digits.allSatisfy(isDigit) ? String(Substring(digits)) : nil
  }
}
