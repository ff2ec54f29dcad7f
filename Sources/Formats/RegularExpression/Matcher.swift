internal import Primitives

/// Follows all ways through a program at the same time, one character after the other. So each character costs at most
/// one step for each instruction. Ways are in order of precedence.
struct Matcher {
  /// The ways that wait for the next character, with the positions of their groups.
  private struct Ways {
    var instructions: [Int] = []
    /// Ways share an array until one of them enters or leaves a group, so most steps copy nothing.
    var positions: [[Int]] = []
    /// When an instruction was added last, to add it only once for each character.
    var added: [Int]
  }

  /// What is left to do while ways are added.
  private enum Task {
    case visit(Int)
    case restore(slot: Int, position: Int)
  }

  private let program: Program
  private let input: [UInt8]
  private let slots: Int
  /// Kept between searches, because their sizes depend on the program.
  private var spare: (Ways, Ways)
  private var round = 0
  private var tasks: [Task] = []
  /// Those of the way that is being added.
  private var positions: [Int] = []
  private var work = 0

  init(_ program: Program, _ input: [UInt8], groups: Int) {
    self.program = program
    self.input = input
    slots = 2 * groups
    let ways = Ways(added: [Int](repeating: 0, count: program.instructions.count))
    spare = (ways, ways)
  }

  mutating func firstMatch<Failure: Error>(
    from start: Int, spend: (Int) throws(Failure) -> Void
  ) throws(Failure) -> RegularExpression.Match? {
    var matched: [Int]?
    var at = start
    let unset = [Int](repeating: -1, count: slots)
    var (now, then) = spare
    spare = (Ways(added: []), Ways(added: []))
    defer { spare = (now, then) }
    then.instructions.removeAll(keepingCapacity: true)
    then.positions.removeAll(keepingCapacity: true)
    now.instructions.removeAll(keepingCapacity: true)
    now.positions.removeAll(keepingCapacity: true)
    round += 1
    while true {
      // Until something matches, a match can also begin here.
      if matched == nil { add(0, unset, at, to: &now) }
      if now.instructions.isEmpty, matched != nil { break }
      let (character, length) = Characters.next(input, at)
      round += 1
      for (index, instruction) in now.instructions.enumerated() {
        work += 1
        let isStep: Bool
        switch program.instructions[instruction] {
        case .match:
          matched = now.positions[index]
          isStep = false
        case .character(let value): isStep = length > 0 && value == character
        case .set(let set):
          work += 4 * program.sets[set].categories.count
          isStep = length > 0 && program.sets[set].contains(character)
        default: isStep = false
        }
        // What comes later has less precedence than a match.
        if case .match = program.instructions[instruction] { break }
        if isStep { add(instruction + 1, now.positions[index], at + length, to: &then) }
      }
      swap(&now, &then)
      then.instructions.removeAll(keepingCapacity: true)
      then.positions.removeAll(keepingCapacity: true)
      if work > 10_000 {
        try spend(work)
        work = 0
      }
      if length == 0 { break }
      at += length
    }
    try spend(work + slots / 16)
    work = 0
    guard let matched else { return nil }
    return (0..<slots / 2).map { group in
      let start = matched[2 * group]
      let end = matched[2 * group + 1]
      return start >= 0 && end >= start ? start..<end : nil
    }
  }

  /// Adds the instructions that can be reached without a character, in order of precedence.
  private mutating func add(_ first: Int, _ groups: [Int], _ at: Int, to ways: inout Ways) {
    positions = groups
    follow(first, at, to: &ways)
    while tasks.count > 0 {
      switch tasks.removeLast() {
      case .restore(let slot, let position): positions[slot] = position
      case .visit(let instruction): follow(instruction, at, to: &ways)
      }
    }
  }

  /// Follows the preferred way until it needs a character, and leaves the others as tasks.
  private mutating func follow(_ first: Int, _ at: Int, to ways: inout Ways) {
    var instruction = first
    while ways.added[instruction] != round {
      ways.added[instruction] = round
      work += 1
      switch program.instructions[instruction] {
      case .jump(let target): instruction = target
      case .fork(let preferred, let other):
        tasks.append(.visit(other))
        instruction = preferred
      case .save(let slot):
        tasks.append(.restore(slot: slot, position: positions[slot]))
        positions[slot] = at
        instruction += 1
      case .assertion(let assertion):
        guard holds(assertion, at) else { return }
        instruction += 1
      case .character, .set, .match:
        ways.instructions.append(instruction)
        ways.positions.append(positions)
        work += slots / 16
        return
      }
    }
  }

  private func holds(_ assertion: Syntax.Assertion, _ at: Int) -> Bool {
    let before = at > 0 ? UInt32(input[at - 1]) : .max
    let after = at < input.count ? UInt32(input[at]) : .max
    switch assertion {
    case .textStart: return at == 0
    case .textEnd: return at == input.count
    case .lineStart: return at == 0 || before == 10
    case .lineEnd: return at == input.count || after == 10
    case .wordBoundary: return Characters.isWord(before) != Characters.isWord(after)
    case .noWordBoundary: return Characters.isWord(before) == Characters.isWord(after)
    }
  }
}
