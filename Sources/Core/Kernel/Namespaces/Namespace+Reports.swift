internal import EngineAPI
internal import Primitives

extension Namespace {
  private static let reportTimeout: TimeSpan = .seconds(60)

  /// Runs a report that examines all tokens and entities, after those that run already. So several of them together take
  /// the memory of one, and one processor.
  /// - Throws: 503 if it has waited too long.
  package func runningOneReport<R>(_ report: () throws -> R) throws -> R {
    let hasBegun = isReporting.wait(atMost: Self.reportTimeout) { isReporting -> Bool? in
      if isReporting { return nil }
      isReporting = true
      return true
    }
    guard hasBegun == true else { throw EngineError.busy("too many reports are waiting; try again") }
    defer { isReporting.update { $0 = false } }
    return try report()
  }
}
