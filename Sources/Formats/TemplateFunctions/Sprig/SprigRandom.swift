internal import GoTemplate
internal import Primitives

extension Sprig {
  static func defineRandom(_ table: inout FunctionTable, _ random: RandomSource) {
    let digits = Array("0123456789".utf8)
    let letters = Array("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ".utf8)
    let alphabets: [(String, [UInt8])] = [
      ("randNumeric", digits), ("randAlpha", letters), ("randAlphaNum", letters + digits),
      ("randAscii", Array(32...126)),
    ]
    for (name, alphabet) in alphabets {
      table.define(name, [.int]) { call throws(TemplateError) in
        let count = Int(clamping: max(0, call.integer(0)))
        try charge(count, call)
        return .string(ByteString((0..<count).map { _ in alphabet[Int(random.below(UInt64(alphabet.count)))] }))
      }
    }
    table.define("randBytes", [.int]) { call throws(TemplateError) in
      let count = Int(clamping: call.integer(0))
      guard count >= 0 else { throw TemplateError("the number of bytes is negative") }
      try charge(count, call)
      return .string(Base64.encode(random.bytes(count)))
    }
    table.define("randInt", [.int, .int]) { call throws(TemplateError) in
      let (distance, overflow) = call.integer(1).subtractingReportingOverflow(call.integer(0))
      guard distance > 0, !overflow else { throw TemplateError("invalid argument to Intn") }
      return .int(call.integer(0) + Int64(random.below(UInt64(distance))))
    }
    table.define("uuidv4") { call throws(TemplateError) in .string(random.uuid()) }
    table.define("shuffle", [.string]) { call throws(TemplateError) in
      var scalars = UTF8Decoding.scalars(call.string(0).bytes)
      try charge(scalars.count, call)
      for last in stride(from: scalars.count - 1, to: 0, by: -1) {
        scalars.swapAt(last, Int(random.below(UInt64(last) + 1)))
      }
      var out: [UInt8] = []
      for scalar in scalars { UTF8Decoding.append(scalar, to: &out) }
      return .string(ByteString(out))
    }
  }

  /// Each character takes a system call.
  private static func charge(_ count: Int, _ call: FunctionCall) throws(TemplateError) {
    try call.execution.spend(steps: count.multipliedReportingOverflow(by: 10).partialValue)
    try call.execution.allocate(bytes: count)
  }
}
