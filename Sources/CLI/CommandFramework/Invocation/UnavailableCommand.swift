internal import Primitives

/// A command of Vault that this program does not have. It explains why, so users do not suspect a typing error.
struct UnavailableCommand: Command {
  let words: [String]
  let synopsis: String
  private let reason: String

  init(_ words: String..., reason: String) {
    self.words = words
    self.reason = reason
    synopsis = "Not available: \(reason)"
  }

  let arity = Arity.atLeast(0)
  let takesData = true
  let sharedFlags: SharedFlags = []

  func run(_ call: Invocation) throws(CommandFailure) {
    throw .local("\"\(words.joined(separator: " "))\" is not available: \(reason).")
  }
}

/// Commands that accept any flag.
protocol IgnoresFlags {}
extension UnavailableCommand: IgnoresFlags {}
