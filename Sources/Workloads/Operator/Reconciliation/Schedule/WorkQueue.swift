internal import KubernetesClient
package import Primitives

/// Which objects are due for an attempt, and when. An object has one attempt at a time.
///
/// Namespaces take turns, and one gets another worker only while it has fewer than are free. So objects that hang hold
/// at most half of the workers that the other namespaces leave.
package struct WorkQueue: Sendable {
  private var due = ExpiryQueue()
  /// Objects whose time has come, by namespace, and these namespaces in the order of their turns.
  private var ready: StringMap<ExpiryQueue> = [:]
  private var roundRobin: [String] = []
  /// The objects of `due` and `ready`, whose keys are texts.
  private var keys: StringMap<ObjectKey> = [:]
  private var running: Set<ObjectKey> = []
  /// Objects that changed during their attempt.
  private var changed: Set<ObjectKey> = []
  private var failures: [ObjectKey: Int] = [:]
  /// Objects whose next attempt begins because their server seems to be back.
  private var resumed: Set<ObjectKey> = []
  private let backoff: Backoff = Backoff(shortest: .seconds(5), longest: .seconds(60), factor: 1.5)
  private let workers: Int

  package init(workers: Int = 16) {
    self.workers = workers
  }

  /// The time of the next attempt. A namespace that has its share has none until an attempt ends.
  package mutating func next() -> Timestamp? {
    guard let nextPosition, let time = ready[roundRobin[nextPosition]]?.next() else { return due.next() }
    return time
  }

  /// Requests an attempt at this time, or earlier if one is due earlier.
  package mutating func add(_ key: ObjectKey, at time: Timestamp) {
    if running.contains(key) {
      changed.insert(key)
      return
    }
    let text = Self.text(key)
    if ready[key.name.namespace]?.time(of: text) != nil { return }
    if let planned = due.time(of: text), planned <= time { return }
    keys[text] = key
    due.schedule(text, at: time)
  }

  /// Puts off the attempt that is planned for `old`, unless something has asked for an earlier one.
  mutating func postpone(_ key: ObjectKey, from old: Timestamp, to new: Timestamp) {
    let text = Self.text(key)
    if due.time(of: text) == old { due.schedule(text, at: new) }
  }

  /// Begins the attempt that is due first in the namespace whose turn it is.
  package mutating func take(now: Timestamp) -> ObjectKey? {
    while let time = due.next(), let text = due.takeDue(now, limit: 1).first {
      guard let namespace = keys[text]?.name.namespace else { continue }
      if ready[namespace] == nil { roundRobin.append(namespace) }
      ready[namespace, default: ExpiryQueue()].schedule(text, at: time)
    }
    guard let nextPosition else { return nil }
    let namespace = roundRobin.remove(at: nextPosition)
    roundRobin.append(namespace)
    let text = ready[namespace]?.takeDue(Timestamp(nanoseconds: .max), limit: 1).first
    dropIfEmpty(namespace)
    guard let text, let key = keys.removeValue(forKey: text) else { return nil }
    running.insert(key)
    return key
  }

  /// The place of the first namespace in `roundRobin` that may have another worker.
  private var nextPosition: Int? {
    roundRobin.firstIndex { namespace in running.count { $0.name.namespace == namespace } < workers - running.count }
  }

  private mutating func dropIfEmpty(_ namespace: String) {
    guard ready[namespace]?.count == 0 else { return }
    ready[namespace] = nil
    roundRobin.removeAll { $0 == namespace }
  }

  private static func text(_ key: ObjectKey) -> String {
    CompoundKey.of([key.type.plural, key.name.namespace, key.name.name])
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
    end(key, next: now + delay(failures: count, random: random), now: now)
  }

  /// Ends an attempt whose server does not respond. `resume` plans the next one.
  package mutating func wait(_ key: ObjectKey, now: Timestamp) {
    failures[key] = resumed.contains(key) ? (failures[key] ?? 0) + 1 : nil
    end(key, next: nil, now: now)
  }

  /// The server seems to be back. If that was said before and the attempt still found no response, the delay grows: the
  /// request may be too slow, and create something each time.
  package mutating func resume(_ key: ObjectKey, now: Timestamp, random: UInt64) {
    add(key, at: failures[key].map { now + delay(failures: $0, random: random) } ?? now)
    resumed.insert(key)
  }

  /// Forgets an object that is gone.
  package mutating func remove(_ key: ObjectKey) {
    let text = Self.text(key)
    due.cancel(text)
    ready[key.name.namespace]?.cancel(text)
    dropIfEmpty(key.name.namespace)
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

  /// The backoff's pause, plus or minus half of it.
  private func delay(failures: Int, random: UInt64) -> TimeSpan {
    let pause = Double(backoff.pause(afterFailures: failures).nanoseconds)
    return TimeSpan(nanoseconds: Int64(pause * (0.5 + Double(random % 1000) / 1000)))
  }
}
