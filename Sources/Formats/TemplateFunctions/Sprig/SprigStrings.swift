internal import Cryptography
internal import GoTemplate
internal import Primitives
internal import RegularExpression

extension Sprig {
  static func defineStrings(_ table: inout FunctionTable) {
    func define(_ name: String, _ transform: @escaping @Sendable ([UInt8]) -> ByteString) {
      table.define(name, [.string]) { call throws(TemplateError) in .string(transform(call.string(0).bytes)) }
    }
    define("trim", ByteSearch.trimSpace)
    define("upper") { ByteSearch.map($0, \.upper) }
    define("lower") { ByteSearch.map($0, \.lower) }
    define("title", WordCase.title)
    define("untitle") { WordCase.words($0, \.lower) }
    define("nospace", ByteSearch.withoutSpace)
    define("initials", WordCase.initials)
    define("swapcase", WordCase.swapped)
    define("snakecase") { WordCase.snake($0, connector: "_") }
    define("kebabcase") { WordCase.snake($0, connector: "-") }
    define("camelcase", WordCase.camel)
    define("regexQuoteMeta") { ByteString(RegularExpression.quoted($0)) }
    for hash in [HashFunction.sha1, .sha256, .sha512] {
      define("\(hash)sum") { ByteString(Hex.encode(hash.digest(of: $0))) }
    }
    define("adler32sum") { ByteString(String(Checksum.adler32($0))) }
    defineSearch(&table)
    defineLayout(&table)
    defineQuotes(&table)
  }

  private static func defineSearch(_ table: inout FunctionTable) {
    for name in ["trimAll", "trimall"] {
      table.define(name, [.string, .string]) { call throws(TemplateError) in
        .string(ByteSearch.trim(call.string(1).bytes, characters: call.string(0).bytes))
      }
    }
    table.define("trimPrefix", [.string, .string]) { call throws(TemplateError) in
      .string(TextLayout.withoutPrefix(call.string(0), call.string(1)))
    }
    table.define("trimSuffix", [.string, .string]) { call throws(TemplateError) in
      .string(TextLayout.withoutSuffix(call.string(0), call.string(1)))
    }
    table.define("contains", [.string, .string]) { call throws(TemplateError) in
      .bool(ByteSearch.contains(call.string(0).bytes, in: call.string(1).bytes))
    }
    table.define("hasPrefix", [.string, .string]) { call throws(TemplateError) in
      .bool(call.string(1).bytes.starts(with: call.string(0).bytes))
    }
    table.define("hasSuffix", [.string, .string]) { call throws(TemplateError) in
      .bool(call.string(1).bytes.reversed().starts(with: call.string(0).bytes.reversed()))
    }
    table.define("replace", [.string, .string, .string]) { call throws(TemplateError) in
      .string(
        try ByteSearch.replace(call.string(0).bytes, with: call.string(1).bytes, in: call.string(2).bytes, call))
    }
    table.define("split", [.string, .string]) { call throws(TemplateError) in
      try numbered(ByteSearch.split(call.string(1).bytes, by: call.string(0).bytes, call), call)
    }
    table.define("splitn", [.string, .int, .string]) { call throws(TemplateError) in
      let limit = Int(clamping: call.integer(1))
      return try numbered(ByteSearch.split(call.string(2).bytes, by: call.string(0).bytes, limit: limit, call), call)
    }
    table.define("splitList", [.string, .string]) { call throws(TemplateError) in
      .list(try ByteSearch.split(call.string(1).bytes, by: call.string(0).bytes, call).map { .string($0) }, of: .string)
    }
  }

  /// A map with the keys `_0`, `_1` and so on.
  private static func numbered(_ parts: [ByteString], _ call: FunctionCall) throws(TemplateError) -> TemplateValue {
    try call.execution.spend(steps: parts.count * 16)
    try call.execution.reserve(bytes: parts.count * 192)
    var entries: [TemplateMapKey: TemplateValue] = [:]
    for (index, part) in parts.enumerated() { entries[.string(ByteString("_\(index)"))] = .string(part) }
    return .map(TemplateMap(entries, elements: .string))
  }

  private static func defineLayout(_ table: inout FunctionTable) {
    table.define("repeat", [.int, .string]) { call throws(TemplateError) in
      .string(try ByteSearch.repeated(call.string(1), call.integer(0), call))
    }
    table.define("substr", [.int, .int, .string]) { call throws(TemplateError) in
      .string(try TextLayout.substring(call.string(2), call.integer(0), call.integer(1)))
    }
    table.define("trunc", [.int, .string]) { call throws(TemplateError) in
      .string(TextLayout.truncated(call.string(1), call.integer(0)))
    }
    table.define("abbrev", [.int, .string]) { call throws(TemplateError) in
      .string(TextLayout.abbreviated(call.string(1).bytes, call.integer(0)))
    }
    table.define("abbrevboth", [.int, .int, .string]) { call throws(TemplateError) in
      .string(TextLayout.abbreviated(call.string(2).bytes, offset: call.integer(0), call.integer(1)))
    }
    table.define("wrap", [.int, .string]) { call throws(TemplateError) in
      .string(TextLayout.wrap(call.string(1).bytes, call.integer(0), [], breaksWords: false))
    }
    table.define("wrapWith", [.int, .string, .string]) { call throws(TemplateError) in
      let text = call.string(2).bytes
      let newline = call.string(1).bytes
      try call.execution.allocate(bytes: text.count.multipliedReportingOverflow(by: newline.count).partialValue)
      return .string(TextLayout.wrap(text, call.integer(0), newline, breaksWords: true))
    }
    table.define("indent", [.int, .string]) { call throws(TemplateError) in
      .string(try TextLayout.indented(call.string(1), call.integer(0), call))
    }
    table.define("nindent", [.int, .string]) { call throws(TemplateError) in
      .string(ByteString([10] + (try TextLayout.indented(call.string(1), call.integer(0), call)).bytes))
    }
    table.define("plural", [.string, .string, .int]) { call throws(TemplateError) in
      call[call.integer(2) == 1 ? 0 : 1]
    }
  }

  private static func defineQuotes(_ table: inout FunctionTable) {
    table.define("quote", rest: .any) { call throws(TemplateError) in
      call.execution.notePrinting(call.arguments)
      var texts: [ByteString] = []
      for value in call.arguments where !value.isNull {
        let text = try value.string(call).bytes
        // A list is longer as a text than as an argument.
        if value.textBytes == 0 { try call.execution.pay(.characters, bytes: text.count) }
        texts.append(ByteString(GoQuote.quote(text)))
      }
      return .string(try ByteSearch.join(texts, [32], call))
    }
    table.define("squote", rest: .any) { call throws(TemplateError) in
      call.execution.notePrinting(call.arguments)
      var texts: [ByteString] = []
      for value in call.arguments where !value.isNull {
        try call.execution.allocate(bytes: value.textBytes)
        texts.append(ByteString([39] + (try value.printed(call.execution)).bytes + [39]))
      }
      return .string(try ByteSearch.join(texts, [32], call))
    }
    table.define("cat", rest: .any) { call throws(TemplateError) in
      var texts: [ByteString] = []
      for value in call.arguments where !value.isNull { texts.append(try value.printed(call.execution)) }
      return .string(try ByteSearch.join(texts, [32], call))
    }
    table.define("toString", [.any]) { call throws(TemplateError) in
      call.execution.notePrinting(call.arguments)
      return .string(try call[0].string(call))
    }
    table.define("toStrings", [.any]) { call throws(TemplateError) in
      .list(try call[0].strings(call).map { .string($0) }, of: .string)
    }
    table.define("join", [.string, .any]) { call throws(TemplateError) in
      .string(try ByteSearch.join(try call[1].strings(call), call.string(0).bytes, call))
    }
    table.define("hello") { call throws(TemplateError) in .string("Hello!") }
  }
}
