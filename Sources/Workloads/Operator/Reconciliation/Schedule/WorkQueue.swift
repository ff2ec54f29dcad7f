package import Primitives

/// Which objects are due for an attempt, and when. An object has one attempt at a time.
package struct WorkQueue: Sendable {
  private var due = ExpiryQueue()
  /// The objects of `due`, whose keys are texts.
  private var keys: StringMap<ObjectKey> = [:]
  private var running: Set<ObjectKey> = []
  /// Objects that changed during their attempt.
  private var changed: Set<ObjectKey> = []
  private var failures: [ObjectKey: Int] = [:]
  /// Objects whose next attempt begins because their server seems to be back.
  private var resumed: Set<ObjectKey> = []
  private let backoff: Backoff

  package init(backoff: Backoff = Backoff()) { self.backoff = backoff }

  /// The time of the next attempt.
  package mutating func next() -> Timestamp? { due.next() }

  /// Requests an attempt at this time, or earlier if one is due earlier.
  package mutating func add(_ key: ObjectKey, at time: Timestamp) {
    if running.contains(key) {
      changed.insert(key)
      return
    }
    let text = key.description
    if let planned = due.time(of: text), planned <= time { return }
    keys[text] = key
    due.schedule(text, at: time)
  }

  /// Begins the attempt that is due first.
  package mutating func take(now: Timestamp) -> ObjectKey? {
    guard let text = due.takeDue(now, limit: 1).first, let key = keys.removeValue(forKey: text) else { return nil }
    running.insert(key)
    return key
  }

  /// Ends the attempt. `next` is the time of the next one.
  package mutating func finish(_ key: ObjectKey, next: Timestamp?, now: Timestamp) {
    failures[key] = nil
    end(key, next: next, now: now)
  }

  /// Ends a failed attempt, and plans the next one with a growing delay.
  package mutating func fail(_ key: ObjectKey, now: Timestamp, random: UInt64) {
    let count = (failures[key] ?? 0) + 1
    failures[key] = count
    end(key, next: now + backoff.delay(failures: count, random: random), now: now)
  }

  /// Ends an attempt whose server does not respond. `resume` plans the next one.
  package mutating func wait(_ key: ObjectKey, now: Timestamp) {
    failures[key] = resumed.contains(key) ? (failures[key] ?? 0) + 1 : nil
    end(key, next: nil, now: now)
  }

  /// The server seems to be back. If that was said before and the attempt still found no response, the delay grows: the
  /// request may be too slow, and create something each time.
  package mutating func resume(_ key: ObjectKey, now: Timestamp, random: UInt64) {
    add(key, at: failures[key].map { now + backoff.delay(failures: $0, random: random) } ?? now)
    resumed.insert(key)
  }

  /// Forgets an object that is gone.
  package mutating func remove(_ key: ObjectKey) {
    let text = key.description
    due.cancel(text)
    keys[text] = nil
    changed.remove(key)
    resumed.remove(key)
    failures[key] = nil
  }

  private mutating func end(_ key: ObjectKey, next: Timestamp?, now: Timestamp) {
    running.remove(key)
    resumed.remove(key)
    if changed.remove(key) != nil {
      add(key, at: now)
    } else if let next {
      add(key, at: next)
    }
  }
}
