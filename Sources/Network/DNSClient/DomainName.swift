internal import Primitives

/// A domain name in lower case, as a list of labels (RFC 1035, section 3.1).
package struct DomainName: Sendable, Hashable, CustomStringConvertible {
  package let labels: [[UInt8]]

  private static let maxLabelBytes = 63
  /// With a length byte before each label and a zero at the end.
  private static let maxBytes = 255

  /// Nil if the text has an empty or too long label, or characters outside of ASCII. A dot at the end is allowed.
  package init?(_ text: String) {
    let text = text.utf8.last == UInt8(ascii: ".") ? String(text.dropLast()) : text
    guard !text.isEmpty, text.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F }) else { return nil }
    self.init(labels: text.utf8.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false).map(Array.init))
  }

  private init?(labels: [[UInt8]]) {
    guard labels.allSatisfy({ (1...Self.maxLabelBytes).contains($0.count) }),
      labels.reduce(1, { $0 + $1.count + 1 }) <= Self.maxBytes
    else { return nil }
    self.labels = labels.map { $0.map(Self.lowercased) }
  }

  package var description: String {
    labels.map { String(decoding: $0, as: UTF8.self) }.joined(separator: ".")
  }

  private static func lowercased(_ byte: UInt8) -> UInt8 {
    (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains(byte) ? byte | 0x20 : byte
  }
}
