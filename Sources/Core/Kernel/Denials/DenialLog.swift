internal import Primitives

/// The most recent requests that got the status 403. Requests without a valid token have a separate buffer, so that
/// they cannot displace the others.
package final class DenialLog: Sendable {
  private struct Ring {
    let capacity: Int
    var entries: [Denial] = []
    var next = 0

    mutating func add(_ denial: Denial) {
      if entries.count < capacity {
        entries.append(denial)
      } else if entries.indices.contains(next) {
        entries[next] = denial
        next = (next + 1) % capacity
      }
    }
  }

  /// Longer paths and names are truncated, to limit the memory.
  static let maximumTextLength = 1024

  private let identified: Locked<Ring>
  private let anonymous: Locked<Ring>

  init(capacity: Int = 1024, anonymousCapacity: Int = 256) {
    identified = Locked(Ring(capacity: capacity))
    anonymous = Locked(Ring(capacity: anonymousCapacity))
  }

  func add(_ denial: Denial) { (denial.isCallerIdentified ? identified : anonymous).withLock { $0.add(denial) } }

  /// Nil if there is no denial with this request ID, or if it is too old.
  func denial(_ id: String) -> Denial? {
    for ring in [identified, anonymous] {
      if let found = ring.withLock({ $0.entries.first { $0.id == id } }) { return found }
    }
    return nil
  }

  /// The most recent denial first.
  var all: [Denial] {
    (identified.withLock { $0.entries } + anonymous.withLock { $0.entries }).sorted { $0.time > $1.time }
  }
}
