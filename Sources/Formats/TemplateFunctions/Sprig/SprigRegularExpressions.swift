internal import GoTemplate
internal import Primitives
internal import RegularExpression

extension Sprig {
  static func defineRegularExpressions(_ table: inout FunctionTable) {
    table.define("regexMatch", [.string, .string]) { call throws(TemplateError) in
      try RegularExpression.payForPattern(call)
      // Go hides the error of a faulty pattern here.
      guard let expression = try? RegularExpression(call.text(0)) else {
        // It can have been found to be too large only at the end.
        try call.execution.spend(steps: 50_000)
        return .bool(false)
      }
      return .bool(try expression.matches(call.string(1), call))
    }
    table.define("mustRegexMatch", [.string, .string]) { call throws(TemplateError) in
      .bool(try expression(call).matches(call.string(1), call))
    }
    defineWithMust(&table, ["regexFind"], [.string, .string]) { call throws(TemplateError) in
      let input = call.string(1).bytes
      let expression = try expression(call)
      try call.execution.spend(steps: expression.size)
      let match = try expression.firstMatch(in: input) { (steps) throws(TemplateError) in
        try call.execution.spend(steps: steps)
      }
      return .string(match?[0].map { ByteString(input[$0]) } ?? "")
    }
    defineWithMust(&table, ["regexFindAll"], [.string, .string, .int]) { call throws(TemplateError) in
      let input = call.string(1).bytes
      let limit = call.integer(2) < 0 ? Int.max : Int(call.integer(2))
      let matches = try expression(call).all(in: input, limit: limit, call)
      return .list(matches.compactMap { $0[0].map { .string(ByteString(input[$0])) } }, of: .string)
    }
    defineWithMust(&table, ["regexReplaceAll"], [.string, .string, .string]) { call throws(TemplateError) in
      .string(try expression(call).replacing(in: call.string(1), with: call.string(2), isLiteral: false, call))
    }
    defineWithMust(&table, ["regexReplaceAllLiteral"], [.string, .string, .string]) { call throws(TemplateError) in
      .string(try expression(call).replacing(in: call.string(1), with: call.string(2), isLiteral: true, call))
    }
    defineWithMust(&table, ["regexSplit"], [.string, .string, .int]) { call throws(TemplateError) in
      .list(try split(call).map { .string($0) }, of: .string)
    }
  }

  private static func expression(_ call: FunctionCall) throws(TemplateError) -> RegularExpression {
    try RegularExpression.payForPattern(call)
    do throws(RegularExpressionError) { return try RegularExpression(call.text(0)) } catch {
      if call.name.contains("must") { throw TemplateError("\(error.description)") }
      throw TemplateError("regexp: Compile(\(GoQuote.literal(call.string(0)))): \(error.description)")
    }
  }

  private static func split(_ call: FunctionCall) throws(TemplateError) -> [ByteString] {
    let input = call.string(1).bytes
    let limit = Int(clamping: call.integer(2))
    let expression = try expression(call)
    if limit == 0 { return [] }
    if input.isEmpty, !call.string(0).bytes.isEmpty { return [""] }
    var parts: [ByteString] = []
    var start = 0
    var end = 0
    for match in try expression.all(in: input, limit: limit < 0 ? .max : limit, call) {
      if limit > 0, parts.count == limit - 1 { break }
      guard let range = match[0] else { continue }
      end = range.lowerBound
      if range.upperBound != 0 { parts.append(ByteString(input[start..<end])) }
      start = range.upperBound
    }
    if end != input.count { parts.append(ByteString(input[start...])) }
    return parts
  }
}

/// Each use is charged for the size of the expression, too: a short pattern can take long to read.
extension RegularExpression {
  /// The pattern is the first argument.
  static func payForPattern(_ call: FunctionCall) throws(TemplateError) {
    try call.execution.pay(.parsing, bytes: call[0].textBytes)
  }

  func matches(_ text: ByteString, _ call: FunctionCall) throws(TemplateError) -> Bool {
    try call.execution.spend(steps: size)
    let match = try firstMatch(in: text.bytes) { (steps) throws(TemplateError) in
      try call.execution.spend(steps: steps)
    }
    return match != nil
  }

  func all(in input: [UInt8], limit: Int = .max, _ call: FunctionCall) throws(TemplateError) -> [Match] {
    try call.execution.spend(steps: size)
    // The search stops at the first match for which there is no memory.
    let matchBytes = 96 + groupNames.count * 24
    let limit = min(limit, call.execution.freeBytes / matchBytes + 1)
    let matches = try matches(in: input, limit: limit) { (steps) throws(TemplateError) in
      try call.execution.spend(steps: steps)
    }
    try call.execution.allocate(bytes: matches.count * matchBytes)
    return matches
  }

  /// - Parameter isLiteral: `$1` in the replacement is not a group.
  func replacing(
    in text: ByteString, with replacement: ByteString, isLiteral: Bool, _ call: FunctionCall
  ) throws(TemplateError) -> ByteString {
    let input = text.bytes
    var out: [UInt8] = []
    var end = 0
    for match in try all(in: input, call) {
      guard let range = match[0] else { continue }
      try call.execution.allocate(bytes: replacement.bytes.count + range.lowerBound - end)
      out += input[end..<range.lowerBound]
      if isLiteral {
        out += replacement.bytes
      } else {
        try call.execution.spend(steps: replacement.bytes.count * (1 + groupNames.count / 16))
        out += try expand(replacement.bytes, match, of: input) { (count) throws(TemplateError) in
          try call.execution.allocate(bytes: count)
        }
      }
      end = range.upperBound
    }
    return ByteString(out + input[end...])
  }
}
