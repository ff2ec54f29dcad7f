internal import Primitives

/// A command of the program.
package protocol Command: Sendable {
  /// The words that select the command, such as `kv get`.
  var words: [String] { get }
  /// One line for the list of commands.
  var synopsis: String { get }
  /// The arguments, as the help shows them.
  var usage: String { get }
  /// The rest of the help, in paragraphs.
  var details: String { get }
  var arity: Arity { get }
  /// Whether arguments are `key=value` data. Data that begins with a dash must follow `--`.
  var takesData: Bool { get }
  var sharedFlags: SharedFlags { get }
  var flags: [any AnyFlag] { get }
  /// The kinds of the arguments in their order, for completion. `key=value` data is not included.
  var argumentKinds: [ArgumentKind] { get }
  func run(_ call: Invocation) throws(CommandFailure)
}

extension Command {
  package var usage: String { "" }
  package var details: String { "" }
  package var arity: Arity { .exactly(0) }
  package var takesData: Bool { false }
  package var sharedFlags: SharedFlags { [.client] }
  package var flags: [any AnyFlag] { [] }
  package var argumentKinds: [ArgumentKind] { [] }

  var allFlags: [any AnyFlag] { flags + sharedFlags.flags }
  var dashedWords: FlagParser.DashedWords {
    !takesData ? .flags : self is any ForwardsFlags ? .forwarded : .flagsAmongData
  }
}

/// How many arguments a command takes.
package enum Arity: Sendable {
  case exactly(Int)
  case between(Int, Int)
  case atLeast(Int)
  /// With its own messages for too few and too many arguments. `%` is replaced by their number.
  case custom(ClosedRange<Int>, few: String, many: String)

  func check(_ count: Int) throws(CommandFailure) {
    let (minimum, maximum): (Int, Int)
    var expected: String
    switch self {
    case .exactly(let n):
      minimum = n
      maximum = n
      expected = "\(n)"
    case .between(let a, let b):
      minimum = a
      maximum = b
      expected = "\(a)-\(b)"
    case .atLeast(let n):
      minimum = n
      maximum = .max
      expected = "\(n)"
    case .custom(let range, let few, let many):
      if range.contains(count) { return }
      throw .local((count < range.lowerBound ? few : many).split(separator: "%").joined(separator: String(count)))
    }
    if count > maximum { throw .local("Too many arguments (expected \(expected), got \(count))") }
    if count < minimum {
      if case .between(let a, _) = self { expected = "at least \(a)" }
      throw .local("Not enough arguments (expected \(expected), got \(count))")
    }
  }
}

/// Commands that pass arguments to another program. The words after their first argument are never their own flags.
package protocol ForwardsFlags {}
