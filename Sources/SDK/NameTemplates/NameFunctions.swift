internal import Cryptography
internal import GoTemplate
internal import Primitives

/// The inputs of functions besides their arguments.
struct NameContext: Sendable {
  static let key = "names"

  let now: Timestamp
  let random: RandomSource
}

extension FunctionCall {
  fileprivate var context: NameContext {
    execution.state(NameContext.key) { NameContext(now: WallClock.system.now(), random: .system) }
  }
}

/// The functions of username templates. Go's own come with the language.
enum NameFunctions {
  private static let maxLength: Int64 = 4096

  static let table: FunctionTable = {
    var table = FunctionTable()
    table.define("random", [.int]) { call throws(TemplateError) in
      guard (0...maxLength).contains(call.integer(0)) else {
        throw TemplateError(
          "random: length must be between 0 and \(maxLength) but was \(call.integer(0))")
      }
      return .string(call.context.random.base62(Int(call.integer(0))))
    }
    table.define("truncate", [.int, .string]) { call throws(TemplateError) in
      guard call.integer(0) > 0 else {
        throw TemplateError("truncate: max length must be > 0 but was \(call.integer(0))")
      }
      return .string(prefix(call.text(1), Int(call.integer(0))))
    }
    table.define("truncate_sha256", [.int, .string], truncateSHA256)
    table.define("uppercase", [.string]) { call throws(TemplateError) in .string(call.text(0).uppercased()) }
    table.define("lowercase", [.string]) { call throws(TemplateError) in .string(call.text(0).lowercased()) }
    table.define("replace", [.string, .string, .string]) { call throws(TemplateError) in
      if call.text(0).isEmpty { throw TemplateError("replace: the text to replace is empty") }
      let parts = call.text(2).split(separator: call.text(0), omittingEmptySubsequences: false)
      try call.execution.allocate(bytes: parts.count * call.text(1).utf8.count)
      return .string(parts.joined(separator: call.text(1)))
    }
    table.define("sha256", [.string]) { call throws(TemplateError) in .string(digest(call.text(0))) }
    table.define("base64", [.string]) { call throws(TemplateError) in
      .string(Base64.encode(call.string(0).bytes))
    }
    // Active Directory expects passwords in this encoding.
    table.define("utf16le", [.string]) { call throws(TemplateError) in
      .string(ByteString(call.text(0).utf16.flatMap { [UInt8(truncatingIfNeeded: $0), UInt8($0 >> 8)] }))
    }
    table.define("unix_time") { call throws(TemplateError) in .string(String(call.context.now.seconds)) }
    table.define("unix_time_millis") { call throws(TemplateError) in
      .string(String(call.context.now.milliseconds))
    }
    table.define("timestamp", [.string]) { call throws(TemplateError) in
      .string(TimeLayout.format(call.context.now, call.text(0)))
    }
    table.define("uuid") { call throws(TemplateError) in .string(call.context.random.uuid()) }
    // Go would write an error message into the name.
    table.define("printf", [.string], rest: .any) { call throws(TemplateError) in
      .string(try call.string(0).formatted(Array(call.arguments.dropFirst()), call.execution, isStrict: true))
    }
    return table
  }()

  /// The first `length` bytes, without a partial character at the end.
  private static func prefix(_ text: String, _ length: Int) -> String {
    var remaining = length
    let end = text.unicodeScalars.firstIndex { scalar in
      remaining -= UTF8.width(scalar)
      return remaining < 0
    }
    return String(text.unicodeScalars[..<(end ?? text.unicodeScalars.endIndex)])
  }

  private static func digest(_ text: some StringProtocol) -> String {
    Hex.encode(HashFunction.sha256.digest(of: Array(text.utf8)))
  }

  /// The last 8 characters are a hash of the removed text.
  @Sendable private static func truncateSHA256(
    _ call: FunctionCall
  ) throws(TemplateError) -> TemplateValue {
    let text = call.text(1)
    guard call.integer(0) > 8 else {
      throw TemplateError(
        "truncate_sha256: max length must be > 8 to leave room for the hash, but was \(call.integer(0))")
    }
    let length = Int(call.integer(0))
    if text.utf8.count <= length { return .string(text) }
    let kept = prefix(text, length - 8)
    return .string(kept + digest(String(decoding: text.utf8.dropFirst(kept.utf8.count), as: UTF8.self)).prefix(8))
  }
}
