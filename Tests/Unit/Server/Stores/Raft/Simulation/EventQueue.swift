import Consensus

/// Events in the order of their virtual times. Events with equal times keep their order.
struct EventQueue {
  private struct Event {
    let time: Milliseconds
    let number: Int
    let action: () throws -> Void

    func isBefore(_ other: Event) -> Bool { (time, number) < (other.time, other.number) }
  }

  private var heap: [Event] = []
  private var count = 0

  mutating func add(at time: Milliseconds, _ action: @escaping () throws -> Void) {
    count += 1
    heap.append(Event(time: time, number: count, action: action))
    var child = heap.count - 1
    while child > 0, heap[child].isBefore(heap[(child - 1) / 2]) {
      heap.swapAt(child, (child - 1) / 2)
      child = (child - 1) / 2
    }
  }

  mutating func next() -> (time: Milliseconds, action: () throws -> Void)? {
    guard let first = heap.first, let last = heap.popLast() else { return nil }
    if !heap.isEmpty {
      heap[0] = last
      var parent = 0
      while true {
        var minimum = parent
        for child in [2 * parent + 1, 2 * parent + 2] where child < heap.count && heap[child].isBefore(heap[minimum]) {
          minimum = child
        }
        if minimum == parent { break }
        heap.swapAt(parent, minimum)
        parent = minimum
      }
    }
    return (first.time, first.action)
  }
}
