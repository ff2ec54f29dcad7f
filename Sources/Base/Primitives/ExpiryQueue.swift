/// A priority queue of expiry times: a heap with at most one time for each key. It has no clock and no thread.
package struct ExpiryQueue: Sendable {
  private struct Item: Sendable {
    let time: Timestamp
    let key: String
  }

  // The heap may still contain times that were replaced. Only those in `times` are valid.
  private var heap: [Item] = []
  private var times: StringMap<Timestamp> = [:]

  package init() {}

  package var count: Int { times.count }

  /// The earliest time.
  package mutating func next() -> Timestamp? {
    dropStale()
    return heap.first?.time
  }

  package func time(of key: String) -> Timestamp? { times[key] }

  /// Replaces the key's previous time.
  package mutating func schedule(_ key: String, at time: Timestamp) {
    if times[key] == time { return }
    times[key] = time
    push(Item(time: time, key: key))
    if heap.count > 64 && heap.count > times.count * 2 { rebuild() }
  }

  package mutating func cancel(_ key: String) { times[key] = nil }

  /// Removes and returns at most `limit` keys whose time has come, earliest first.
  package mutating func takeDue(_ now: Timestamp, limit: Int) -> [String] {
    var due: [String] = []
    while due.count < limit {
      dropStale()
      guard let first = heap.first, first.time <= now else { break }
      times[first.key] = nil
      pop()
      due.append(first.key)
    }
    return due
  }

  /// Removes the latest entries, so that `count` remain. Returns the earliest time among those removed.
  package mutating func dropLatest(keeping count: Int) -> Timestamp? {
    guard times.count > count else { return nil }
    rebuild()
    let earliestDropped = heap[count].time
    for item in heap[count...] { times[item.key] = nil }
    // A sorted array is a heap, and so is its beginning.
    heap = Array(heap[..<count])
    return earliestDropped
  }

  private mutating func dropStale() { while let first = heap.first, times[first.key] != first.time { pop() } }

  private mutating func rebuild() {
    heap = times.map { Item(time: $0.value, key: $0.key) }.sorted { $0.time < $1.time }
  }

  private mutating func push(_ item: Item) {
    heap.append(item)
    var at = heap.count - 1
    while at > 0 {
      let up = (at - 1) / 2
      if heap[up].time <= heap[at].time { break }
      heap.swapAt(up, at)
      at = up
    }
  }

  private mutating func pop() {
    guard heap.count > 1 else {
      heap.removeAll(keepingCapacity: true)
      return
    }
    heap.swapAt(0, heap.count - 1)
    heap.removeLast()
    var at = 0
    while let child = earlierChild(of: at), heap[child].time < heap[at].time {
      heap.swapAt(at, child)
      at = child
    }
  }

  private func earlierChild(of parent: Int) -> Int? {
    let left = 2 * parent + 1
    guard left < heap.count else { return nil }
    return left + 1 < heap.count && heap[left + 1].time < heap[left].time ? left + 1 : left
  }
}
