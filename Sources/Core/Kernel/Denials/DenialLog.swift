package import Primitives

/// The most recent denials. Anybody can send logins and requests without a valid token, so each of these has a separate
/// buffer, and cannot displace the others.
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
  private let logins: Locked<Ring>

  init(capacity: Int = 1024, anonymousCapacity: Int = 256) {
    identified = Locked(Ring(capacity: capacity))
    anonymous = Locked(Ring(capacity: anonymousCapacity))
    logins = Locked(Ring(capacity: anonymousCapacity))
  }

  func add(_ denial: Denial) {
    (denial.login != nil ? logins : denial.isCallerIdentified ? identified : anonymous).withLock { $0.add(denial) }
  }

  /// Nil if there is no denial with this request ID, or if it is too old.
  func denial(_ id: String) -> Denial? {
    for ring in [identified, anonymous, logins] {
      if let found = ring.withLock({ $0.entries.first { $0.id == id } }) { return found }
    }
    return nil
  }

  /// The most recent denial first.
  var all: [Denial] { unsorted.sorted { $0.time > $1.time } }

  /// Those of all namespaces, by the ID of their request.
  package var byRequestID: StringMap<Denial> { StringMap(unsorted.map { ($0.id, $0) }, uniquingKeysWith: { $1 }) }

  private var unsorted: [Denial] { [identified, anonymous, logins].flatMap { ring in ring.withLock { $0.entries } } }
}
