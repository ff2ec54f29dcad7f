internal import Primitives

/// A string as in Go: any bytes, usually UTF-8. Templates can cut characters and decode binary data, and the result
/// must still be exact.
package struct ByteString: Sendable, Hashable, Comparable {
  package var bytes: [UInt8]

  package init(_ bytes: [UInt8]) { self.bytes = bytes }
  package init(_ bytes: some Sequence<UInt8>) { self.bytes = Array(bytes) }
  package init(_ text: String) { bytes = Array(text.utf8) }

  /// The text, with replacement characters for bytes that are not UTF-8.
  package var text: String { String(decoding: bytes, as: UTF8.self) }

  /// The text; nil if the bytes are not UTF-8.
  package var validText: String? { bytes.withUnsafeBufferPointer { String(utf8Bytes: $0) } }

  package static func < (a: ByteString, b: ByteString) -> Bool { a.bytes.lexicographicallyPrecedes(b.bytes) }
}

extension ByteString: ExpressibleByStringInterpolation {
  package init(stringLiteral value: String) { self.init(value) }
}
