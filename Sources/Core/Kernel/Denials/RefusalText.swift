internal import JSONText
internal import Primitives

/// Makes texts of a login fit for operators. Messages of auth methods can quote the request, and clients put secrets
/// into the wrong fields.
enum RefusalText {
  static let mask: String = "…"
  private static let maxReasonBytes: Int = 512
  private static let maxNameBytes: Int = 160
  private static let maxValues: Int = 64
  /// So many bytes of a value count as a quotation of it, whatever follows.
  private static let longMatch: Int = 16

  /// The message in one line, without the values of the request.
  ///
  /// - Parameter masksWords: whether to mask values that consist of letters also outside of quotation marks. With
  ///   fixed messages, that would reveal them: "invalid username or …".
  static func reason(_ message: String, hiding values: [String], masksWords: Bool) -> String {
    guard values.count <= maxValues else { return "the request has too many values to keep the reason" }
    let bytes = Array(message.utf8.prefix(maxReasonBytes))
    let isCut = message.utf8.count > bytes.count
    var isHidden = [Bool](repeating: false, count: bytes.count)
    for value in values.flatMap(spellings) where !value.isEmpty {
      let needsQuotes = !masksWords && value.allSatisfy { $0.isASCIILetter || $0 == UInt8(ascii: " ") }
      var start = 0
      while start < bytes.count {
        let before = bytes[..<start].last
        let length = needsQuotes && !isQuote(before) ? 0 : matchLength(bytes[start...], value)
        let end = start + length
        let after = bytes[end...].first
        let begins = length >= longMatch || before?.isASCIIAlphanumeric != true
        let ends = length == value.count && (needsQuotes ? isQuote(after) : after?.isASCIIAlphanumeric != true)
        guard length > 0, begins, ends || length >= longMatch || isCut && after == nil else {
          start += 1
          continue
        }
        for index in start..<end { isHidden[index] = true }
        start = end
      }
    }
    var kept: [UInt8] = []
    for (index, byte) in bytes.enumerated() {
      if !isHidden[index] { kept.append(byte) } else if index == 0 || !isHidden[index - 1] { kept += mask.utf8 }
    }
    // Vault's format for a list of errors has a heading, and a line for each.
    let lines = String(decoding: kept, as: UTF8.self).split(separator: "\n\t* ").map { $0.trimmingWhitespace() }
    let text = printable(lines.dropFirst(lines.count > 1 ? 1 : 0).joined(separator: "; "))
    return isCut && !text.hasSuffix(mask) ? text + mask : text
  }

  /// A name that a credential claims.
  static func name(_ text: String) -> String {
    let start = printable(String(decoding: text.utf8.prefix(maxNameBytes), as: UTF8.self))
    return text.utf8.count > maxNameBytes ? start + mask : start
  }

  /// The texts in a field's value.
  static func texts(in value: JSONValue) -> [String] {
    switch value {
    case .string(let text): [text]
    case .number(let number): [number.text]
    case .array(let values): values.prefix(maxValues + 1).flatMap(texts)
    case .object(let object): object.members.prefix(maxValues + 1).flatMap { texts(in: $0.value) }
    case .null, .bool: []
    }
  }

  private static func spellings(of value: String) -> [[UInt8]] {
    let text = String(decoding: value.utf8.prefix(maxReasonBytes), as: UTF8.self).trimmingWhitespace()
    let escaped = String(decoding: JSONText(JSONValue.string(text)).bytes.dropFirst().dropLast(), as: UTF8.self)
    return StringSet([text, text.lowercased(), escaped]).map { Array($0.utf8) }
  }

  private static func matchLength(_ text: ArraySlice<UInt8>, _ value: [UInt8]) -> Int {
    var length = 0
    for (left, right) in zip(text, value) {
      if folded(left) != folded(right) { break }
      length += 1
    }
    return length
  }

  private static func folded(_ byte: UInt8) -> UInt8 { byte.isASCIILetter ? byte | 0x20 : byte }
  private static func isQuote(_ byte: UInt8?) -> Bool { byte == UInt8(ascii: "\"") || byte == UInt8(ascii: "'") }

  /// Without the characters that control a terminal or the direction of text.
  private static func printable(_ text: String) -> String {
    guard text.containsByte(where: { $0 < 0x20 || $0 > 0x7E }) else { return text }
    let scalars = text.unicodeScalars.map { scalar -> Unicode.Scalar in
      scalar.isControl || [.format, .lineSeparator, .paragraphSeparator].contains(scalar.properties.generalCategory)
        ? " " : scalar
    }
    return String(scalars: scalars)
  }
}
