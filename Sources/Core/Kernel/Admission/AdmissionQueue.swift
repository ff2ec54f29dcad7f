internal import Primitives

/// Identifies the tenant and mount whose share of the server's workers a request uses.
struct ShareOwner: Hashable, Sendable {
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
  /// The share of all request bodies without a valid token. It is as large as that of a tenant, which has no such name.
  static let unauthenticated: ShareOwner = ShareOwner(tenant: ByteKey(""))

  /// Chooses from a request's path alone which share of the server's workers it uses, on a standby that has not loaded
  /// the mounts. Clients choose the paths, so these are hashed into a few shares only.
  init(unresolved path: String) {
    let name = path.utf8.drop { $0 == UInt8(ascii: "/") }.prefix { $0 != UInt8(ascii: "/") }
    self.init(bucket: name.reduce(0) { $0 &* 31 &+ $1 } % 17)
  }
}

/// Divides a capacity, such as workers or bytes, among tenants and mounts. Each can take only a fraction of what is
/// free, so something is left for the next one.
struct ShareUsage {
  /// What a tenant, or a mount of the root namespace, may have even if others have taken the whole capacity.
  private let guaranteed: Int
  private let capacity: Int
  private var total: Int = 0
  private var ofTenants: Int = 0
  private var byTenant: [ByteKey: Int] = [:]
  private var byOwner: [ShareOwner: Int] = [:]

  init(capacity: Int, guaranteed: Int = 4) {
    self.capacity = capacity
    self.guaranteed = guaranteed
  }

  func isUsed(by owner: ShareOwner) -> Bool { byOwner[owner] != nil }

  /// Whether the owner's share has room for one more request. Without competition, the root namespace can use the whole
  /// capacity and a tenant half of it, and one mount gets three quarters of what its namespace can use.
  ///
  /// The cost of an owner's first request is not looked at, so that cheap requests of others cannot keep it out.
  func hasRoom(for owner: ShareOwner, cost: Int = 1) -> Bool {
    let extra = isUsed(by: owner) ? cost - 1 : 0
    let own = (byOwner[owner] ?? 0) + extra
    let free = capacity - total - extra
    guard let tenant = owner.tenant else { return own < max(guaranteed, 3 * free) }
    let used = (byTenant[tenant] ?? 0) + extra
    return used < guaranteed || own + used < 2 * min(free, capacity * 3 / 4 - ofTenants - extra)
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

/// Decides which requests run, wait or are refused, so that one busy mount or tenant cannot take all workers, or the
/// whole budget for request bodies.
///
/// A request runs if its owner's share has room, and otherwise waits in that owner's first-in, first-out line. A burst
/// keeps waiting while its mount makes progress. A request is refused if the owner's share of waiting places is full,
/// if none of the owner's requests has finished for 5 seconds, or after a wait of 60 seconds.
struct AdmissionQueue<Waiter> {
  enum Decision { case run, wait, refuse }

  private struct Line {
    var waiting: [(waiter: Waiter, cost: Int, since: UInt64)] = []
    var lastProgress: UInt64
  }

  // How long a mount's queue of waiting requests may make no progress, and how long one request may wait in it, in
  // nanoseconds.
  private let longestStall: UInt64
  private static var longestWait: UInt64 { 60_000_000_000 }

  private var running: ShareUsage
  /// Counts the requests that run or wait, whatever they cost.
  private var present: ShareUsage
  private var lines: [ShareOwner: Line] = [:]

  /// - Parameter refusesStalled: false if one request may well keep all others waiting for longer than 5 seconds.
  init(running: ShareUsage, present: ShareUsage, refusesStalled: Bool = true) {
    longestStall = refusesStalled ? 5_000_000_000 : Self.longestWait
    self.running = running
    self.present = present
  }

  init(running: Int, present: Int) {
    self.init(running: ShareUsage(capacity: running), present: ShareUsage(capacity: present))
  }

  var hasWaiters: Bool { !lines.isEmpty }

  /// Whether the owner's running requests keep others waiting: its own, or those of an owner with none that runs.
  func isContended(_ owner: ShareOwner) -> Bool { lines.keys.contains { $0 == owner || !running.isUsed(by: $0) } }

  /// Decides whether a new request runs, waits or is refused.
  /// - Parameter waiter: creates the request's entry in the line, or returns nil if the request must not wait.
  mutating func arrive(_ owner: ShareOwner, cost: Int = 1, now: UInt64, waiter: () -> Waiter?) -> Decision {
    guard present.hasRoom(for: owner) else { return .refuse }
    let runs = lines[owner] == nil && running.hasRoom(for: owner, cost: cost)
    if runs {
      running.add(cost, to: owner)
    } else {
      guard let waiter = waiter() else { return .refuse }
      lines[owner, default: Line(lastProgress: now)].waiting.append((waiter, cost, now))
    }
    present.add(1, to: owner)
    return runs ? .run : .wait
  }

  /// Frees a finished request's place in its tenant's and mount's share of the server's workers.
  /// - Returns: the waiting requests that may run now.
  mutating func finish(_ owner: ShareOwner, cost: Int = 1, now: UInt64) -> [Waiter] {
    running.add(-cost, to: owner)
    present.add(-1, to: owner)
    lines[owner]?.lastProgress = now
    return startWaiters()
  }

  /// Removes a request that no longer wants to wait.
  /// - Returns: the waiting requests that may run now.
  mutating func cancel(_ owner: ShareOwner, where isMeant: (Waiter) -> Bool) -> [Waiter] {
    if let index = lines[owner]?.waiting.firstIndex(where: { isMeant($0.waiter) }) {
      lines[owner]?.waiting.remove(at: index)
      if lines[owner]?.waiting.isEmpty == true { lines[owner] = nil }
      present.add(-1, to: owner)
    }
    return startWaiters()
  }

  private mutating func startWaiters() -> [Waiter] {
    var started: [Waiter] = []
    for next in Array(lines.keys) {
      while let cost = lines[next]?.waiting.first?.cost, running.hasRoom(for: next, cost: cost),
        let waiter = takeFirst(of: next)
      {
        running.add(cost, to: next)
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
      for entry in line.waiting where now >= min(line.lastProgress + longestStall, entry.since + Self.longestWait) {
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
