internal import JSONText
internal import Primitives

/// Parses the statements of a role or connection. They can be sent as strings or JSON lists, and both also in base64.
enum StatementText {
  /// The statements for the database, with placeholders. One string can contain several statements. Only the database
  /// can split them, because a semicolon can also occur in a literal, a comment or a function body.
  static func statements(_ sent: [String]) -> [String] {
    sent.flatMap { text in
      let plain = decoded(text).withoutByteOrderMark
      if plain.utf8.first == UInt8(ascii: "["), let list = (try? JSONParser.parse(plain))?.arrayValue {
        return list.compactMap(\.stringValue)
      }
      return [plain]
    }.filter { $0.utf8.contains { $0 > 0x20 && $0 != UInt8(ascii: ";") } }
  }

  /// Decodes the text if it is base64. Statements contain spaces, and base64 does not.
  private static func decoded(_ text: String) -> String {
    if text.utf8.contains(UInt8(ascii: " ")) { return text }
    guard let bytes = try? Base64.decode(text), let plain = String(validating: bytes, as: UTF8.self),
      plain.utf8.contains(UInt8(ascii: " "))
    else { return text }
    return plain
  }
}
