internal import Primitives

/// A name of an entry, such as `cn=Ops,ou=groups,dc=example,dc=com` (RFC 4514).
package struct EntryName: Sendable, Equatable {
  package struct Attribute: Sendable, Equatable {
    package let type: String
    /// Without escapes.
    package let value: String
  }

  /// The attributes of all components. The entry's own come first.
  package let attributes: [Attribute]

  /// Nil if the text is not a name.
  package init?(_ text: String) {
    var parser = NameParser(text)
    guard let attributes = parser.attributes() else { return nil }
    self.attributes = attributes
  }

  /// The same for spellings that differ in case, blanks or escapes.
  package var normalized: String {
    attributes.map { "\($0.type.lowercased())=\(Self.escape($0.value.lowercased()))" }.joined(separator: ",")
  }

  /// Escapes a value for use in a name. Everything that can have a meaning there is escaped, also where it has none.
  package static func escape(_ value: String) -> String {
    let bytes = Array(value.utf8)
    var out: [UInt8] = []
    for (index, byte) in bytes.enumerated() {
      let isEscaped =
        switch byte {
        case 0..<0x20, 0x7F: true
        case UInt8(ascii: " "): index == 0 || index == bytes.count - 1
        default: "\"#+,;<=>\\".utf8.contains(byte)
        }
      if isEscaped {
        out.append(UInt8(ascii: "\\"))
        out += Hex.encode([byte]).utf8
      } else {
        out.append(byte)
      }
    }
    return String(decoding: out, as: UTF8.self)
  }
}

private struct NameParser {
  private var rest: ArraySlice<UInt8>

  init(_ text: String) { rest = Array(text.utf8)[...] }

  mutating func attributes() -> [EntryName.Attribute]? {
    var attributes: [EntryName.Attribute] = []
    while true {
      guard let type = type(), let value = value() else { return nil }
      attributes.append(EntryName.Attribute(type: type, value: value))
      // A separator: the end of this component, or another attribute of it.
      guard rest.popFirst() != nil else { return attributes }
    }
  }

  private mutating func type() -> String? {
    guard let end = rest.firstIndex(of: UInt8(ascii: "=")) else { return nil }
    let type = String(decoding: rest[..<end], as: UTF8.self).trimmingWhitespace()
    rest = rest[(end + 1)...]
    let isType = type.utf8.allSatisfy { byte in
      byte.isASCIIAlphanumeric || "-.".utf8.contains(byte)
    }
    return isType && !type.isEmpty ? type : nil
  }

  /// Up to the next separator, which remains.
  private mutating func value() -> String? {
    while rest.first == UInt8(ascii: " ") { rest.removeFirst() }
    var out: [UInt8] = []
    /// The length of `out` without the blanks that follow the value.
    var length = 0
    while let byte = rest.first, !",;+".utf8.contains(byte) {
      rest.removeFirst()
      if byte == UInt8(ascii: "\\") {
        guard let escaped = escaped() else { return nil }
        out.append(escaped)
        length = out.count
      } else if byte == 0 || byte == UInt8(ascii: "\"") {
        return nil
      } else {
        out.append(byte)
        if byte != UInt8(ascii: " ") { length = out.count }
      }
    }
    return out.withUnsafeBufferPointer { String(utf8Bytes: UnsafeBufferPointer(rebasing: $0[..<length])) }
  }

  private mutating func escaped() -> UInt8? {
    guard let first = rest.popFirst() else { return nil }
    guard let high = Hex.value(first) else { return first }
    guard let second = rest.popFirst(), let low = Hex.value(second) else { return nil }
    return high << 4 | low
  }
}
