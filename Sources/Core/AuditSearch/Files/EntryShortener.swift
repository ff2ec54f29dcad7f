internal import Primitives

/// Copies a long entry piece by piece, without the data of its request and response. Otherwise a client could hide a
/// request from searches by making it too long to parse.
struct EntryShortener {
  private static let maxBytes: Int = 4 << 20
  private static let dataMember: [UInt8] = Array("\"data\":".utf8)
  /// The entry, its request or response, and the data.
  private static let dataDepth: Int = 3

  private(set) var bytes: [UInt8] = []
  private var depth: Int = 0
  private var isInString: Bool = false
  private var isEscaped: Bool = false
  private var isInData: Bool = false

  mutating func append(_ piece: UnsafeRawBufferPointer) {
    for byte in piece {
      let wasInData = isInData
      follow(byte)
      if !(wasInData && isInData), bytes.count < Self.maxBytes { bytes.append(byte) }
    }
  }

  private mutating func follow(_ byte: UInt8) {
    if isInString {
      isInString = isEscaped || byte != UInt8(ascii: "\"")
      isEscaped = !isEscaped && byte == UInt8(ascii: "\\")
    } else if byte == UInt8(ascii: "\"") {
      isInString = true
    } else if byte == UInt8(ascii: "{") || byte == UInt8(ascii: "[") {
      depth += 1
      if depth == Self.dataDepth { isInData = bytes.suffix(Self.dataMember.count).elementsEqual(Self.dataMember) }
    } else if byte == UInt8(ascii: "}") || byte == UInt8(ascii: "]") {
      if depth == Self.dataDepth { isInData = false }
      depth -= 1
    }
  }
}
