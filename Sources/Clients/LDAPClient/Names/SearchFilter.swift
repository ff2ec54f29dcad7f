internal import Primitives

/// Search filters (RFC 4515).
package enum SearchFilter {
  /// Escapes a value so that it matches itself and nothing else.
  package static func escape(_ value: String) -> String { escape(Array(value.utf8)) }

  package static func escape(_ value: [UInt8]) -> String {
    var out: [UInt8] = []
    for byte in value {
      switch byte {
      case 0, UInt8(ascii: "("), UInt8(ascii: ")"), UInt8(ascii: "*"), UInt8(ascii: "\\"):
        out.append(UInt8(ascii: "\\"))
        out += Hex.encode([byte]).utf8
      default: out.append(byte)
      }
    }
    return String(decoding: out, as: UTF8.self)
  }
}
