package import Cryptography
package import Primitives

/// Encodes values in DER (X.690).
extension DER {
  /// Tags of the universal class that certificates, requests and CRLs use.
  package enum Tag: UInt8, Sendable {
    case boolean = 0x01
    case integer = 0x02
    case bitString = 0x03
    case octetString = 0x04
    case null = 0x05
    case objectIdentifier = 0x06
    case enumerated = 0x0A
    case utf8String = 0x0C
    case printableString = 0x13
    case ia5String = 0x16
    case utcTime = 0x17
    case generalizedTime = 0x18
    case sequence = 0x30
    case set = 0x31
  }

  package static func value(_ tag: Tag, _ content: [UInt8]) -> [UInt8] { value(tag.rawValue, content) }

  static func value(_ tag: UInt8, _ content: [UInt8]) -> [UInt8] {
    var out: [UInt8] = []
    out.reserveCapacity(content.count + 6)
    out.append(tag)
    if content.count < 0x80 {
      out.append(UInt8(truncatingIfNeeded: content.count))
    } else {
      let length = withUnsafeBytes(of: content.count.bigEndian) { Array($0.drop { $0 == 0 }) }
      out.append(0x80 | UInt8(truncatingIfNeeded: length.count))
      out += length
    }
    out += content
    return out
  }

  package static func sequence(_ elements: [UInt8]...) -> [UInt8] { sequence(of: elements) }
  package static func sequence(of elements: [[UInt8]]) -> [UInt8] { value(.sequence, joined(elements)) }

  /// A set whose elements are in the order that DER requires.
  package static func set(of elements: [[UInt8]]) -> [UInt8] {
    value(.set, joined(elements.sorted { $0.lexicographicallyPrecedes($1) }))
  }

  /// The standard library's `joined` copies byte by byte.
  private static func joined(_ elements: [[UInt8]]) -> [UInt8] {
    var out: [UInt8] = []
    out.reserveCapacity(elements.reduce(0) { $0 + $1.count })
    for element in elements { out += element }
    return out
  }

  /// A value with a tag of the context class around it (EXPLICIT).
  package static func explicit(_ number: UInt8, _ value: [UInt8]) -> [UInt8] { self.value(0xA0 | number, value) }

  /// A value with a tag of the context class instead of its own (IMPLICIT).
  /// - Parameter isConstructed: whether the content consists of other values.
  package static func implicit(_ number: UInt8, _ content: [UInt8], isConstructed: Bool = false) -> [UInt8] {
    value((isConstructed ? 0xA0 : 0x80) | number, content)
  }

  /// A number that is not negative, in big endian.
  package static func integer(_ magnitude: [UInt8]) -> [UInt8] {
    let digits = Array(magnitude.drop { $0 == 0 })
    guard let first = digits.first else { return value(.integer, [0]) }
    return value(.integer, (first >= 0x80 ? [0] : []) + digits)
  }

  package static func integer(_ number: UInt64) -> [UInt8] {
    integer(withUnsafeBytes(of: number.bigEndian) { Array($0) })
  }

  package static func boolean(_ value: Bool) -> [UInt8] { self.value(.boolean, [value ? 0xFF : 0]) }
  package static func octets(_ bytes: [UInt8]) -> [UInt8] { value(.octetString, bytes) }

  /// A bit string of whole bytes.
  package static func bits(_ bytes: [UInt8]) -> [UInt8] { value(.bitString, [0] + bytes) }

  /// A bit string of named flags, without zeros at its end. Bit 0 is the highest one of the first byte.
  package static func flags(_ bits: [Int]) -> [UInt8] {
    guard let last = bits.max() else { return value(.bitString, [0]) }
    var bytes = [UInt8](repeating: 0, count: last / 8 + 1)
    for bit in bits { bytes[bit / 8] |= 0x80 >> UInt8(truncatingIfNeeded: bit % 8) }
    return value(.bitString, [UInt8(truncatingIfNeeded: 7 - last % 8)] + bytes)
  }

  /// Nil if the text is not an object identifier in dotted notation.
  package static func objectIdentifier(_ text: String) -> [UInt8]? {
    var arcs: [UInt64] = []
    arcs.reserveCapacity(10)
    var arc: UInt64?
    for byte in text.utf8 {
      if byte == UInt8(ascii: "."), let complete = arc.take() {
        arcs.append(complete)
        continue
      }
      // A digit after an arc of 0 would make that a leading zero.
      guard byte.isASCIIDigit, arc != 0 else { return nil }
      let longer = (arc ?? 0) * 10 + UInt64(byte - UInt8(ascii: "0"))
      guard longer < 1 << 56 else { return nil }
      arc = longer
    }
    guard let arc else { return nil }
    arcs.append(arc)
    guard arcs.count >= 2, arcs[0] <= 2, arcs[0] == 2 || arcs[1] < 40 else { return nil }
    arcs[1] += arcs[0] * 40
    var content: [UInt8] = []
    content.reserveCapacity(16)
    for arc in arcs.dropFirst() {
      // Groups of seven bits, the highest first. The top bit of a byte says that another one follows.
      for shift in stride(from: 56, to: 0, by: -7) where arc >> shift != 0 {
        content.append(0x80 | UInt8(truncatingIfNeeded: arc >> shift))
      }
      content.append(UInt8(arc & 0x7F))
    }
    return value(.objectIdentifier, content)
  }

  /// Times until 2049 have two digits for the year, later ones have four (RFC 5280, section 4.1.2.5). The last
  /// timestamp means that there is no end.
  package static func time(_ time: Timestamp) -> [UInt8] { Self.time(DateTime(time)) }

  static func time(_ time: DateTime) -> [UInt8] {
    let text = String(decoding: time.rfc3339.utf8.filter { !"-:TZ".utf8.contains($0) }.prefix(14), as: UTF8.self) + "Z"
    return (1950..<2050).contains(time.timestamp.date.year)
      ? value(.utcTime, Array(text.utf8.dropFirst(2))) : value(.generalizedTime, Array(text.utf8))
  }

  /// A text as PrintableString if its characters allow it, else as UTF8String.
  package static func directoryString(_ text: String) -> [UInt8] {
    value(text.utf8.allSatisfy(isPrintable) ? .printableString : .utf8String, Array(text.utf8))
  }

  private static func isPrintable(_ c: UInt8) -> Bool { c.isASCIIAlphanumeric || " '()+,-./:=?".utf8.contains(c) }
}
