internal import Kernel
internal import Primitives

/// Works through stored files so that the error of one concerns that file alone.
///
/// Failures that the storage reports at once cost nothing. After slow ones, the remaining files are left for the next
/// round, because a storage that is away must not be asked for each of them.
struct FileAttempts {
  struct Failure: Sendable {
    let name: String
    let reason: String
    let duration: TimeSpan
  }

  private static let maxLostTime: TimeSpan = .seconds(20)

  private(set) var failures: [Failure] = []
  private var lostTime: TimeSpan = .zero

  /// Nil if `body` has failed, or was not called.
  mutating func attempt<R>(_ name: String, _ body: () throws -> R) -> R? {
    guard lostTime < Self.maxLostTime else { return nil }
    let start = WallClock.monotonicNanoseconds()
    do { return try body() } catch {
      let duration = WallClock.elapsed(since: start)
      failures.append(Failure(name: name, reason: ProblemList.text(error), duration: duration))
      lostTime.nanoseconds += duration.nanoseconds
      return nil
    }
  }

  /// Names the first few files, and gives the reason of the first. Nil if there is no failure.
  static func summary(of failures: [Failure]) -> String? {
    guard let first = failures.first else { return nil }
    return "\(first.reason) (\(failures.map(\.name).listed(atMost: 5)))"
  }
}
