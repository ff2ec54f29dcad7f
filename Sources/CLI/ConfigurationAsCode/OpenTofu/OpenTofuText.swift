internal import JSONText
internal import Primitives

/// Writes values and blocks in HCL 2, the language of OpenTofu.
enum OpenTofuText {
  /// The lines of a block.
  static func block(_ header: String, _ body: [String]) -> [String] {
    ["\(header) {"] + body.map { "  " + $0 } + ["}"]
  }

  /// - Parameter expressions: what stands in place of these members of an object.
  static func text(_ value: JSONValue, expressions: StringMap<String> = [:]) -> String {
    switch value {
    case .string(let text): quoted(text)
    case .array(let values): "[" + values.map { text($0) }.joined(separator: ", ") + "]"
    case .object(let object):
      "{ "
        + object.sorted.members.map { "\(quoted($0.name)) = \(expressions[$0.name] ?? mapValue($0.value))" }
        .joined(separator: ", ") + " }"
    default: JSONText(value).string
    }
  }

  /// Maps of the provider contain texts only; it splits lists at commas.
  private static func mapValue(_ value: JSONValue) -> String {
    quoted((value.arrayValue ?? [value]).map { $0.stringValue ?? JSONText($0).string }.joined(separator: ","))
  }

  /// A text in HCL 2, where `${` and `%{` begin expressions.
  static func quoted(_ text: String) -> String {
    let escaped = text.replacing("${", with: "$${").replacing("%{", with: "%%{")
    return JSONText(.string(escaped)).string
  }

  static func identifier(_ text: String) -> String {
    let letters = text.utf8.map { byte -> UInt8 in
      let isLetter = (0x41...0x5A).contains(byte & 0xDF)
      return isLetter || byte.isASCIIDigit ? byte : UInt8(ascii: "_")
    }
    let name = String(decoding: letters, as: UTF8.self)
    return (0x30...0x39).contains(letters.first ?? 0x30) ? "_" + name : name
  }
}
