internal import Primitives

/// A domain name in lower case, as a list of labels (RFC 1035, section 3.1). The root has none.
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

  /// A name as c-ares writes it, with `\X` and `\DDD` for special bytes (RFC 1035, section 5.1).
  init?(escaped text: UnsafePointer<CChar>?) {
    guard let text else { return nil }
    var rest = ArraySlice<UInt8>(String(cString: text).utf8)
    var labels: [[UInt8]] = []
    while !rest.isEmpty {
      var label: [UInt8] = []
      while let byte = rest.popFirst(), byte != UInt8(ascii: ".") {
        if byte != UInt8(ascii: "\\") {
          label.append(byte)
        } else if let number = UInt8(String(decoding: rest.prefix(3), as: UTF8.self)) {
          label.append(number)
          rest = rest.dropFirst(3)
        } else if let literal = rest.popFirst() {
          label.append(literal)
        }
      }
      labels.append(label)
    }
    self.init(labels: labels)
  }

  init?(labels: [[UInt8]]) {
    guard labels.allSatisfy({ (1...Self.maxLabelBytes).contains($0.count) }),
      labels.reduce(1, { $0 + $1.count + 1 }) <= Self.maxBytes
    else { return nil }
    self.labels = labels.map { $0.map(Self.lowercased) }
  }

  package var description: String {
    labels.map { String(decoding: $0, as: UTF8.self) }.joined(separator: ".")
  }

  var encoded: [UInt8] { labels.flatMap { [UInt8(truncatingIfNeeded: $0.count)] + $0 } + [0] }

  private static func lowercased(_ byte: UInt8) -> UInt8 {
    (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains(byte) ? byte | 0x20 : byte
  }
}
