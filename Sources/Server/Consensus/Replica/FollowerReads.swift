internal import Primitives

/// Reads on a follower. It asks the leader for the newest committed entry. When the follower has applied that entry,
/// the reads see all writes that were acknowledged before they began. One request serves all reads that wait.
struct FollowerReads {
  private struct Read {
    let id: ReadID
    /// Then the caller has to ask the leader itself.
    let end: Milliseconds
  }

  private var waiting: [Read] = []
  private var requested: [Read] = []
  private var confirmed: [(index: UInt64, reads: [Read])] = []
  /// The number of the newest request.
  private(set) var request: UInt64
  private var retry: Milliseconds = 0

  private static let retryInterval: Milliseconds = 50
  private static let timeout: Milliseconds = 1000

  /// - Parameter request: a random number. Otherwise, a late response from before a restart of this node could match.
  init(after request: UInt64) { self.request = request }

  mutating func add(_ read: ReadID, at now: Milliseconds) {
    waiting.append(Read(id: read, end: now + Self.timeout))
  }

  /// When to call `takeExpired` and `mustSend`. Nil if no reads wait.
  var deadline: Milliseconds? {
    let end = [confirmed.first?.reads.first, requested.first, waiting.first].compactMap { $0?.end }.min()
    return requested.isEmpty ? end : end.map { min($0, retry) }
  }

  /// True if the follower must send the current request now, for the first time or again, because messages get lost.
  mutating func mustSend(at now: Milliseconds) -> Bool {
    if requested.isEmpty {
      guard !waiting.isEmpty else { return false }
      request &+= 1
      requested = waiting
      waiting = []
    } else if now < retry {
      return false
    }
    retry = now + Self.retryInterval
    return true
  }

  mutating func respond(_ request: UInt64, index: UInt64) {
    guard request == self.request, !requested.isEmpty else { return }
    confirmed.append((index, requested))
    requested = []
  }

  /// The reads for which this node has applied enough.
  mutating func takeConfirmed(applied: UInt64) -> [ReadID] {
    if confirmed.isEmpty { return [] }
    let readable = confirmed.filter { $0.index <= applied }.flatMap(\.reads)
    confirmed.removeAll { $0.index <= applied }
    return readable.map(\.id)
  }

  mutating func takeExpired(at now: Milliseconds) -> [ReadID] {
    let all = confirmed.flatMap(\.reads) + requested + waiting
    waiting.removeAll { $0.end <= now }
    requested.removeAll { $0.end <= now }
    confirmed = confirmed.map { ($0.index, $0.reads.filter { $0.end > now }) }.filter { !$0.reads.isEmpty }
    return all.filter { $0.end <= now }.map(\.id)
  }

  mutating func takeAll() -> [ReadID] {
    defer {
      waiting = []
      requested = []
      confirmed = []
    }
    return (confirmed.flatMap(\.reads) + requested + waiting).map(\.id)
  }
}
