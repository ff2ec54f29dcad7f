internal import Primitives

/// Identifies the tenant and mount whose share of the server's workers a request uses.
struct ShareOwner: Hashable {
  /// The name of the request's top-level namespace. Nil for the root namespace.
  var tenant: ByteKey?
  var mount: ObjectIdentifier?
  /// Whether the request is a preflight (a lookup of a path's mount), which has its own share of the server's workers.
  /// `kv` commands send a preflight to `sys/` before each request, so it must not wait behind lease revocations in that
  /// mount.
  var isPreflight: Bool = false
  /// A hash of the first segment of the request's path. When the server's workers are divided among mounts, it stands
  /// in for a mount that is unknown.
  var bucket: UInt8?
}

extension ShareOwner {
  /// Chooses from a request's path alone which share of the server's workers it uses, on a standby that has not loaded
  /// the mounts. Clients choose the paths, so these are hashed into a few shares only.
  init(unresolved path: String) {
    let name = path.utf8.drop { $0 == UInt8(ascii: "/") }.prefix { $0 != UInt8(ascii: "/") }
    self.init(bucket: name.reduce(0) { $0 &* 31 &+ $1 } % 17)
  }
}

/// Divides a capacity for concurrent requests among tenants and mounts. Each can take only a fraction of what is free,
/// so something is left for the next one.
struct ShareUsage {
  /// The number of concurrent requests that a tenant, or a mount of the root namespace, may have even if others have
  /// taken the whole capacity.
  private static let guaranteed: Int = 4

  private let capacity: Int
  private var total: Int = 0
  private var ofTenants: Int = 0
  private var byTenant: [ByteKey: Int] = [:]
  private var byOwner: [ShareOwner: Int] = [:]

  init(capacity: Int) { self.capacity = capacity }

  /// Whether a tenant's or mount's share of the server's capacity has room for one more concurrent request. Without
  /// competition, the root namespace can use the whole capacity and a tenant half of it, and one mount gets three
  /// quarters of what its namespace can use.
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

/// Decides which requests run, wait or are refused, so that one busy mount or tenant cannot take all workers.
///
/// A request runs if its owner's share has room, and otherwise waits in that owner's first-in, first-out line. A burst
/// keeps waiting while its mount makes progress. A request is refused if the owner's share of waiting places is full,
/// if none of the owner's requests has finished for 5 seconds, or after a wait of 60 seconds.
struct AdmissionQueue<Waiter> {
  enum Decision { case run, wait, refuse }

  private struct Line {
    var waiting: [(waiter: Waiter, since: UInt64)] = []
    var lastProgress: UInt64
  }

  // How long a mount's queue of waiting requests may make no progress, and how long one request may wait in it, in
  // nanoseconds.
  private static var longestStall: UInt64 { 5_000_000_000 }
  private static var longestWait: UInt64 { 60_000_000_000 }

  private var running: ShareUsage
  /// Counts the requests that run or wait. Each of them occupies a worker of the HTTP server.
  private var present: ShareUsage
  private var lines: [ShareOwner: Line] = [:]

  init(running: Int, present: Int) {
    self.running = ShareUsage(capacity: running)
    self.present = ShareUsage(capacity: present)
  }

  var hasWaiters: Bool { !lines.isEmpty }

  /// Decides whether a new request runs, waits or is refused.
  /// - Parameter waiter: creates the request's entry in its mount's queue, or returns nil if the request must not wait.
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

  /// Frees a finished request's place in its tenant's and mount's share of the server's workers.
  /// - Returns: the waiting requests that may run now.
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

  /// Removes the requests that have waited too long for admission, or whose mount's queue has stalled.
  /// - Returns: the removed requests, which the caller must refuse.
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
