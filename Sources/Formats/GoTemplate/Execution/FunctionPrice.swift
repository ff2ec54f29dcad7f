internal import Primitives

/// What a call pays for its arguments before it begins. A function has the highest price until its table says
/// otherwise. Work and results that can grow faster than the arguments are charged by the function itself.
package struct FunctionPrice: Sendable, Equatable {
  fileprivate let stepsFor64Bytes: Int
  /// How much memory must be free for each byte.
  fileprivate let growth: Int

  /// Passes values on, compares or copies them, or charges all other work itself.
  package static let copying = FunctionPrice(stepsFor64Bytes: 1, growth: 0)
  /// Goes through texts byte by byte.
  package static let bytes = FunctionPrice(stepsFor64Bytes: 8, growth: 2)
  /// Looks at each character, and may escape it.
  package static let characters = FunctionPrice(stepsFor64Bytes: 64, growth: 6)
  /// Makes structures from texts.
  package static let parsing = FunctionPrice(stepsFor64Bytes: 512, growth: 32)
}

extension TemplateExecution {
  package func pay(_ price: FunctionPrice, bytes: Int) throws(TemplateError) {
    try spend(steps: bytes * price.stepsFor64Bytes / 64)
    if price.growth > 0 { try reserve(bytes: bytes * price.growth) }
  }

  func pay(_ price: FunctionPrice, for arguments: [TemplateValue]) throws(TemplateError) {
    try spend(steps: 2 + arguments.reduce(0) { $0 + $1.size / 64 })
    if price == .copying { return }
    var bytes = 0
    for argument in arguments {
      // A list can contain one long text many times.
      switch argument {
      case .list(let list):
        try spend(steps: 4 * list.values.count)
        for value in list.values { bytes += value.textBytes }
      case .map(let map):
        let entries = map.unrecordedEntries
        try spend(steps: 16 * entries.count)
        for (key, value) in entries { bytes += key.value.textBytes + value.textBytes }
      default: bytes += argument.textBytes
      }
      guard bytes <= freeBytes else { break }
    }
    try pay(price, bytes: bytes)
  }
}

extension TemplateValue {
  /// The length of a text; zero for other values.
  package var textBytes: Int {
    switch self {
    case .string(let text): text.bytes.count
    case .number(let text): text.utf8.count
    case .bytes(let bytes): bytes.count
    default: 0
    }
  }
}
