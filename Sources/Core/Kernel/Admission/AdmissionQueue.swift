internal import Primitives

/// Whose share a request uses.
struct ShareOwner: Hashable {
  /// The top-level namespace. Nil for the root.
  var tenant: ByteKey?
  var mount: ObjectIdentifier?
  /// `kv` commands send one to `sys/` before each request, so it must not wait behind revocations there.
  var isPreflight: Bool = false
  /// Stands for the first segment of a path whose mount is unknown.
  var bucket: UInt8?
}

extension ShareOwner {
  /// For a standby that has not loaded the mounts. Callers choose the names, so there are only a few of these shares.
  init(unresolved path: String) {
    let name = path.utf8.drop { $0 == UInt8(ascii: "/") }.prefix { $0 != UInt8(ascii: "/") }
    self.init(bucket: name.reduce(0) { $0 &* 31 &+ $1 } % 17)
  }
}

/// Divides a capacity. Each owner can take a fraction of what is free, so something is left for the next one.
struct ShareUsage {
  /// Even if others have taken everything.
  private static let guaranteed: Int = 4

  private let capacity: Int
  private var total: Int = 0
  private var ofTenants: Int = 0
  private var byTenant: [ByteKey: Int] = [:]
  private var byOwner: [ShareOwner: Int] = [:]

  init(capacity: Int) { self.capacity = capacity }

  /// Alone, a mount gets three quarters of what its namespace can have: the root all, and a tenant half.
  func hasRoom(for owner: ShareOwner) -> Bool {
    let own = byOwner[owner] ?? 0
    guard let tenant = owner.tenant else { return own < max(Self.guaranteed, 3 * (capacity - total)) }
    let used = byTenant[tenant] ?? 0
    return used < Self.guaranteed || own + used < 2 * min(capacity - total, capacity * 3 / 4 - ofTenants)
  }

  mutating func add(_ count: Int, to owner: ShareOwner) {
    func sum(_ before: Int?) -> Int? { (before ?? 0) + count == 0 ? nil : (before ?? 0) + count }
    total += count
    byOwner[owner] = sum(byOwner[owner])
    guard let tenant = owner.tenant else { return }
    ofTenants += count
    byTenant[tenant] = sum(byTenant[tenant])
  }
}

/// Decides which requests run, wait or are refused. A burst waits for as long as its mount makes progress.
struct AdmissionQueue<Waiter> {
  enum Decision { case run, wait, refuse }

  private struct Line {
    var waiting: [(waiter: Waiter, since: UInt64)] = []
    var lastProgress: UInt64
  }

  // In nanoseconds.
  private static var longestStall: UInt64 { 5_000_000_000 }
  private static var longestWait: UInt64 { 60_000_000_000 }

  private var running: ShareUsage
  /// Those that run or wait. Each has a worker.
  private var present: ShareUsage
  private var lines: [ShareOwner: Line] = [:]

  init(running: Int, present: Int) {
    self.running = ShareUsage(capacity: running)
    self.present = ShareUsage(capacity: present)
  }

  var hasWaiters: Bool { !lines.isEmpty }

  /// - Parameter waiter: nil if the request must not wait.
  mutating func arrive(_ owner: ShareOwner, now: UInt64, waiter: () -> Waiter?) -> Decision {
    guard present.hasRoom(for: owner) else { return .refuse }
    let runs = lines[owner] == nil && running.hasRoom(for: owner)
    if runs {
      running.add(1, to: owner)
    } else {
      guard let waiter = waiter() else { return .refuse }
      lines[owner, default: Line(lastProgress: now)].waiting.append((waiter, now))
    }
    present.add(1, to: owner)
    return runs ? .run : .wait
  }

  /// - Returns: those that run now.
  mutating func finish(_ owner: ShareOwner, now: UInt64) -> [Waiter] {
    running.add(-1, to: owner)
    present.add(-1, to: owner)
    lines[owner]?.lastProgress = now
    var started: [Waiter] = []
    for next in Array(lines.keys) {
      while running.hasRoom(for: next), let waiter = takeFirst(of: next) {
        running.add(1, to: next)
        started.append(waiter)
      }
    }
    return started
  }

  /// - Returns: those that are refused.
  mutating func expire(now: UInt64) -> [Waiter] {
    var refused: [Waiter] = []
    for (owner, line) in lines {
      for entry in line.waiting where now >= min(line.lastProgress + Self.longestStall, entry.since + Self.longestWait)
      {
        guard let waiter = takeFirst(of: owner) else { break }
        present.add(-1, to: owner)
        refused.append(waiter)
      }
    }
    return refused
  }

  private mutating func takeFirst(of owner: ShareOwner) -> Waiter? {
    defer { if lines[owner]?.waiting.isEmpty == true { lines[owner] = nil } }
    return lines[owner]?.waiting.removeFirst().waiter
  }
}
