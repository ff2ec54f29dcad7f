internal import Primitives

/// The variables that the parser has seen in the open blocks. A template can have so many that searching them for each
/// use would take minutes.
struct DeclaredVariables {
  private var names = ["$"]
  private var counts: StringMap<Int> = ["$": 1]

  var count: Int { names.count }

  func contains(_ name: String) -> Bool { counts[name, default: 0] > 0 }

  mutating func declare(_ added: [String]) {
    names += added
    for name in added { counts[name, default: 0] += 1 }
  }

  /// Ends all but the first ones.
  mutating func keep(_ count: Int) {
    while names.count > count { counts[names.removeLast(), default: 1] -= 1 }
  }
}
