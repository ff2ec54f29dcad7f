internal import GoTemplate
internal import Primitives
internal import RegularExpression

extension ConsulTemplate {
  /// The text is the last parameter, so that it can come from a pipe.
  static func defineStrings(_ table: inout FunctionTable) {
    func define(_ name: String, _ transform: @escaping @Sendable ([UInt8]) -> ByteString) {
      table.define(name, [.string]) { call throws(TemplateError) in .string(transform(call.string(0).bytes)) }
    }
    define("toLower") { ByteSearch.map($0, \.lower) }
    define("toUpper") { ByteSearch.map($0, \.upper) }
    define("toTitle", title)
    define("trimSpace", ByteSearch.trimSpace)
    table.define("trim", [.string, .string]) { call throws(TemplateError) in
      .string(ByteSearch.trim(call.string(1).bytes, characters: call.string(0).bytes))
    }
    table.define("trimPrefix", [.string, .string]) { call throws(TemplateError) in
      .string(TextLayout.withoutPrefix(call.string(0), call.string(1)))
    }
    table.define("trimSuffix", [.string, .string]) { call throws(TemplateError) in
      .string(TextLayout.withoutSuffix(call.string(0), call.string(1)))
    }
    table.define("replaceAll", [.string, .string, .string]) { call throws(TemplateError) in
      .string(
        try ByteSearch.replace(call.string(0).bytes, with: call.string(1).bytes, in: call.string(2).bytes, call))
    }
    table.define("regexMatch", [.string, .string]) { call throws(TemplateError) in
      .bool(try expression(call).matches(call.string(1), call))
    }
    table.define("regexReplaceAll", [.string, .string, .string]) { call throws(TemplateError) in
      .string(try expression(call).replacing(in: call.string(2), with: call.string(1), isLiteral: false, call))
    }
    table.define("indent", [.int, .string]) { call throws(TemplateError) in .string(try indented(call)) }
    defineSplitting(&table)
  }

  private static func expression(_ call: FunctionCall) throws(TemplateError) -> RegularExpression {
    try RegularExpression.payForPattern(call)
    do throws(RegularExpressionError) { return try RegularExpression(call.text(0)) } catch {
      throw TemplateError("\(error.description)")
    }
  }

  private static func defineSplitting(_ table: inout FunctionTable) {
    table.define("split", [.string, .string]) { call throws(TemplateError) in
      let text = ByteSearch.trimSpace(call.string(1).bytes).bytes
      let parts = try text.isEmpty ? [] : ByteSearch.split(text, by: call.string(0).bytes, call)
      return .list(parts.map { .string($0) }, of: .string)
    }
    table.define("splitToMap", [.string, .string, .string]) { call throws(TemplateError) in
      let text = ByteSearch.trimSpace(call.string(2).bytes).bytes
      var entries: [TemplateMapKey: TemplateValue] = [:]
      for part in try text.isEmpty ? [] : ByteSearch.split(text, by: call.string(0).bytes, call) {
        let pair = try ByteSearch.split(part.bytes, by: call.string(1).bytes, limit: 2, call)
        if pair.count == 2 { entries[.string(pair[0])] = .string(pair[1]) }
      }
      return .map(TemplateMap(entries, elements: .string))
    }
    table.define("join", [.string, .strings]) { call throws(TemplateError) in
      .string(try ByteSearch.join(try call[1].strings(call), call.string(0).bytes, call))
    }
  }

  /// Other letters keep their case. An apostrophe or a dot inside a word does not begin a new one.
  private static func title(_ text: [UInt8]) -> ByteString {
    /// Whether the first letter of the word has been seen.
    var hasTitle = false
    var isAfterWord = false
    return ByteSearch.map(text) { scalar in
      let isMark = scalar.properties.generalCategory == .nonspacingMark
      let isWord = scalar.isLetter || scalar.isDigit || scalar == "_" || isMark
      defer {
        if !isWord, !isAfterWord || !"'.:\u{2019}\u{B7}".unicodeScalars.contains(scalar) { hasTitle = false }
        if scalar.isLetter { hasTitle = true }
        isAfterWord = isWord
      }
      return hasTitle ? scalar : scalar.title
    }
  }

  /// Unlike Sprig's function, this one leaves empty lines empty.
  private static func indented(_ call: FunctionCall) throws(TemplateError) -> ByteString {
    guard call.integer(0) >= 0 else { throw TemplateError("indent value must be a positive integer") }
    let spaces = try ByteSearch.repeated(" ", call.integer(0), call).bytes
    let text = call.string(1).bytes
    let lines = text.count { $0 == 10 } + 1
    try call.execution.allocate(bytes: spaces.count.multipliedReportingOverflow(by: lines).partialValue)
    var out: [UInt8] = []
    var isStart = true
    for byte in text {
      if isStart, byte != 10 { out += spaces }
      out.append(byte)
      isStart = byte == 10
    }
    return ByteString(out)
  }
}
