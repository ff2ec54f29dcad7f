package import Primitives

/// The objects whose last attempt failed, and since when, for metrics.
package struct OutOfSync: Sendable {
  private var since: [ObjectKey: Timestamp] = [:]

  package init() {}

  package var count: Int { since.count }

  mutating func record(_ key: ObjectKey, _ next: AttemptOutcome.Next, now: Timestamp) {
    switch next {
    case .retry, .whenAvailable: if since[key] == nil { since[key] = now }
    // A pause before a restart, for example, says nothing about the secret.
    case .after, .never, .refresh: since[key] = nil
    }
  }

  mutating func remove(_ key: ObjectKey) { since[key] = nil }

  /// The objects that are out of sync for the longest time.
  package func longest(_ limit: Int) -> [(key: ObjectKey, since: Timestamp)] {
    let sorted = since.sorted { ($0.value, $0.key.description) < ($1.value, $1.key.description) }
    return sorted.prefix(limit).map { ($0.key, $0.value) }
  }
}
