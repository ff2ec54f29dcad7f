internal import Primitives

/// A pattern as instructions for `Matcher`.
struct Program: Sendable {
  enum Instruction: Sendable {
    case character(UInt32)
    case set(Int)
    case assertion(Syntax.Assertion)
    /// Notes the position as the start or end of a group.
    case save(Int)
    case jump(Int)
    /// Both ways. The first one takes precedence.
    case fork(Int, Int)
    case match
  }

  private static let maxSize = 50_000

  private(set) var instructions: [Instruction] = []
  private(set) var sets: [CharacterSet] = []
  private let pattern: String
  /// Repetitions of nothing take time, but add no instructions.
  private(set) var compiledParts = 0

  init(_ syntax: Syntax, groups: Int, _ pattern: String) throws(RegularExpressionError) {
    self.pattern = pattern
    try compile(syntax)
    try emit(.match)
    // A matcher stores the groups for each instruction.
    if instructions.count * groups > 1_000_000 { throw RegularExpressionError("expression too large", pattern) }
  }

  private mutating func emit(_ instruction: Instruction) throws(RegularExpressionError) {
    if instructions.count >= Self.maxSize { throw RegularExpressionError("expression too large", pattern) }
    instructions.append(instruction)
  }

  private mutating func compile(_ syntax: Syntax) throws(RegularExpressionError) {
    compiledParts += 1
    if compiledParts > 4 * Self.maxSize { throw RegularExpressionError("expression too large", pattern) }
    switch syntax {
    case .empty: break
    case .character(let value): try emit(.character(value))
    case .set(let set):
      sets.append(set)
      try emit(.set(sets.count - 1))
    case .assertion(let assertion): try emit(.assertion(assertion))
    case .group(let index, let content):
      try emit(.save(2 * index))
      try compile(content)
      try emit(.save(2 * index + 1))
    case .sequence(let parts): for part in parts { try compile(part) }
    case .alternatives(let choices):
      var ends: [Int] = []
      for (index, choice) in choices.enumerated() {
        let fork = instructions.count
        let isLast = index == choices.count - 1
        if !isLast { try emit(.match) }
        try compile(choice)
        if isLast { break }
        ends.append(instructions.count)
        try emit(.match)
        instructions[fork] = .fork(fork + 1, instructions.count)
      }
      for end in ends { instructions[end] = .jump(instructions.count) }
    case .repetition(let content, let minimum, let maximum, let isGreedy):
      try compile(content, minimum, maximum, isGreedy)
    }
  }

  private mutating func compile(
    _ content: Syntax, _ minimum: Int, _ maximum: Int?, _ isGreedy: Bool
  ) throws(RegularExpressionError) {
    guard let maximum else {
      // `x*` for an x that can be empty is `(x+)?`, so that an empty round counts once.
      if minimum == 0, content.matchesEmpty {
        return try optional(isGreedy) { (program: inout Program) throws(RegularExpressionError) in
          try program.compile(content, 1, nil, isGreedy)
        }
      }
      if minimum == 0 {
        let fork = instructions.count
        try emit(.match)
        try compile(content)
        try emit(.jump(fork))
        instructions[fork] = Self.fork(fork + 1, instructions.count, isGreedy)
        return
      }
      for _ in 1..<minimum { try compile(content) }
      let start = instructions.count
      try compile(content)
      try emit(Self.fork(start, instructions.count + 1, isGreedy))
      return
    }
    for _ in 0..<minimum { try compile(content) }
    // The optional rest: x{0,2} is (x(x)?)?
    var forks: [Int] = []
    for _ in minimum..<max(minimum, maximum) {
      forks.append(instructions.count)
      try emit(.match)
      try compile(content)
    }
    for fork in forks { instructions[fork] = Self.fork(fork + 1, instructions.count, isGreedy) }
  }

  private mutating func optional(
    _ isGreedy: Bool, _ body: (inout Program) throws(RegularExpressionError) -> Void
  ) throws(RegularExpressionError) {
    let fork = instructions.count
    try emit(.match)
    try body(&self)
    instructions[fork] = Self.fork(fork + 1, instructions.count, isGreedy)
  }

  private static func fork(_ into: Int, _ past: Int, _ isGreedy: Bool) -> Instruction {
    isGreedy ? .fork(into, past) : .fork(past, into)
  }
}
