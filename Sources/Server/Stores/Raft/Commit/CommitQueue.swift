internal import Primitives
internal import StorageAPI

/// Orders the commits of all threads and fibers, and combines them into groups (group commit). It needs no thread of
/// its own: if no group is open, the caller opens one and becomes its leader. The leader waits until the previous group
/// is processed, closes its own group, processes it, and wakes all members at once.
final class CommitQueue: Sendable {
  typealias Outcome = Result<CommitIndex, StoreError>
  typealias Completion = @Sendable ([Outcome]) -> Void

  private final class Group: @unchecked Sendable {
    // Unchecked because all accesses are ordered: under the queue's lock while the group is open, then by the leader
    // only, and after `done` the outcomes by the other members.
    var batches: [WriteBatch] = []
    var bytes = 0
    var isOpen: Bool
    /// The sum of the arrival times of all batches. It may overflow: the difference to a later sum is still correct.
    var arrivals: UInt64 = 0
    var outcomes: [Outcome] = []
    /// Opens when the next group may be processed.
    let processed = Latch()
    /// Opens when the outcomes are available.
    let done = Latch()

    init(isOpen: Bool) { self.isOpen = isOpen }
  }

  private struct State {
    /// The last group. Nil if there is none.
    var last: Group?
    var isClosed = false
  }

  private struct Membership {
    let group: Group
    /// The index of the caller's first batch in the group.
    let first: Int
    /// The previous group. Only the leader has it.
    let predecessor: Group?
    let isLeader: Bool
  }

  private let state = Locked(State())
  private let process: @Sendable ([WriteBatch], @escaping Completion) -> [Outcome]?
  private let blocks: @Sendable () -> Bool
  private let finished: @Sendable (_ outcomes: [Outcome], _ waitedNanoseconds: UInt64) -> Void

  private static let groupBytes = 8 << 20
  private static let groupCount = 1024
  /// Copying a larger group would hold up the other fibers of a carrier.
  private static let fiberBytes: Int = 256 << 10

  /// - Parameters:
  ///   - process: gets the batches of a group in order, and returns an outcome for each. If it returns nil, it calls
  ///     the completion with them later. Then the next group can already begin, so groups do not wait for other nodes.
  ///   - blocks: whether `process` waits for the disk, and so needs a thread.
  ///   - finished: gets the outcomes, and the sum of the times that their callers waited.
  init(
    process: @escaping @Sendable ([WriteBatch], @escaping Completion) -> [Outcome]?,
    blocks: @escaping @Sendable () -> Bool = { true },
    finished: @escaping @Sendable (_ outcomes: [Outcome], _ waitedNanoseconds: UInt64) -> Void
  ) {
    self.process = process
    self.blocks = blocks
    self.finished = finished
  }

  /// Commits batches directly one after the other. Each has its own outcome.
  func commit(_ batches: [WriteBatch]) -> [Outcome] {
    LockedSection.mustBeOutside()
    guard let membership = join(batches) else {
      return batches.map { _ in .failure(.unavailable("the store is closed")) }
    }
    if membership.isLeader {
      lead(membership.group, after: membership.predecessor)
    } else {
      membership.group.done.wait()
    }
    return Array(membership.group.outcomes.dropFirst(membership.first).prefix(batches.count))
  }

  /// Runs `body` between two groups. Nil if the queue is closed.
  @discardableResult
  func exclusively<R>(_ body: () -> R) -> R? { runExclusively(closing: false, body) }

  /// Refuses new commits, and returns when all earlier ones are done.
  func close() { _ = runExclusively(closing: true) {} }

  private func join(_ batches: [WriteBatch]) -> Membership? {
    let now = WallClock.monotonicNanoseconds()
    let bytes = batches.reduce(0) { $0 + Self.size(of: $1) }
    return state.withLock { state in
      if state.isClosed { return nil }
      let last = state.last
      if let last, last.isOpen, last.bytes + bytes <= Self.groupBytes, last.batches.count < Self.groupCount {
        let first = last.batches.count
        Self.add(batches, bytes, now, to: last)
        return Membership(group: last, first: first, predecessor: nil, isLeader: false)
      }
      let group = Group(isOpen: true)
      Self.add(batches, bytes, now, to: group)
      state.last = group
      return Membership(group: group, first: 0, predecessor: last, isLeader: true)
    }
  }

  private static func add(_ batches: [WriteBatch], _ bytes: Int, _ now: UInt64, to group: Group) {
    group.batches += batches
    group.bytes += bytes
    group.arrivals &+= now &* UInt64(batches.count)
  }

  private func lead(_ group: Group, after predecessor: Group?) {
    predecessor?.processed.wait()
    // Other requests of this carrier can join the group first.
    Fiber.yield()
    state.withLock { _ in group.isOpen = false }
    if blocks() || group.bytes > Self.fiberBytes { Blocking.run { run(group) } } else { run(group) }
    group.done.wait()
  }

  private func run(_ group: Group) {
    let outcomes = process(group.batches) { [self] in complete(group, $0) }
    // The next group can begin before this group's members continue.
    finish(group)
    if let outcomes { complete(group, outcomes) }
  }

  private func complete(_ group: Group, _ outcomes: [Outcome]) {
    finished(outcomes, WallClock.monotonicNanoseconds() &* UInt64(outcomes.count) &- group.arrivals)
    group.outcomes = outcomes
    group.done.open()
  }

  private func runExclusively<R>(closing isClosing: Bool, _ body: () -> R) -> R? {
    LockedSection.mustBeOutside()
    let group = Group(isOpen: false)
    let membership = state.withLock { state -> Membership? in
      if state.isClosed { return nil }
      defer { state.last = group }
      state.isClosed = isClosing
      return Membership(group: group, first: 0, predecessor: state.last, isLeader: true)
    }
    guard let membership else { return nil }
    membership.predecessor?.processed.wait()
    defer { finish(group) }
    return body()
  }

  private func finish(_ group: Group) {
    state.withLock { if $0.last === group { $0.last = nil } }
    group.processed.open()
  }

  private static func size(of batch: WriteBatch) -> Int {
    batch.writes.reduce(0) { sum, write in
      guard case .put(_, let value) = write else { return sum }
      return sum + value.count
    }
  }
}
