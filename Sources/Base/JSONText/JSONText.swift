internal import Primitives

/// One valid JSON value as bytes. It can be stored and copied into responses without parsing.
package struct JSONText: Sendable, Equatable {
  package let bytes: [UInt8]

  /// - Parameter bytes: must be one valid JSON value. This is not checked.
  package init(trusted bytes: [UInt8]) { self.bytes = bytes }

  package init(_ value: JSONValue) {
    var writer = JSONWriter()
    writer.value(value)
    bytes = writer.bytes
  }

  package init(_ object: JSONObject) { self.init(.object(object)) }

  /// Validates the bytes and stores them without a byte order mark.
  package init(checking bytes: [UInt8], limits: JSONLimits = .default) throws(JSONError) {
    _ = try JSONParser.parse(bytes, limits: limits)
    self.bytes = Array(bytes.withoutByteOrderMark)
  }

  package static let null = JSONText(trusted: Array("null".utf8))
  package static let emptyObject = JSONText(trusted: Array("{}".utf8))

  package var isNull: Bool { bytes == Self.null.bytes }
  package var string: String { String(decoding: bytes, as: UTF8.self) }

  /// The parsed value. This throws only if `init(trusted:)` got invalid JSON.
  package func parsed() throws(JSONError) -> JSONValue { try JSONParser.parse(bytes, limits: .unlimited) }
}
