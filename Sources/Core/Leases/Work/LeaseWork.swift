internal import Primitives
internal import Tokens

/// Decides which lease work is due and which worker does it. A state machine without a clock or threads.
///
/// A worker stays with a mount for as long as its engine takes. Every mount can get one, and there is always a spare
/// worker, so no number of mounts that hang delays another.
struct LeaseWork: Sendable {
  enum Task: Equatable {
    case revoke(String)
    /// Load the entries that are due in this hour or earlier.
    case load(Int64)
    /// Revoke the leases of revoked tokens.
    case revokeOrphaned
    case retryIrrevocable
    case count
  }

  enum Step: Equatable {
    case task(Task)
    case sleep(until: Timestamp)
    case stop
  }

  private struct MountSlots {
    /// The top-level namespace that the mount is in or below. Nil for a mount of the root.
    var tenant: String?
    var running = 0
    var waiting: ArraySlice<String> = []
  }

  /// The maximum number of workers for the leases of one mount.
  static let workersPerMount = 4
  /// The number of workers that stay while they have nothing to do.
  static let workers = 8
  /// While this many workers are with mounts, no mount gets a second one.
  static let crowd: Int = 32
  /// While a tenant has this many, its further mounts share one, so that it cannot use up the threads of the system.
  static let workersPerTenant: Int = 64
  static let countingPeriod = TimeSpan.minutes(10)
  private static let retryAfter = TimeSpan.seconds(5)
  private static let immediately = Timestamp(nanoseconds: .min)

  private var queue = ExpiryQueue()
  /// The queue contains the leases that are due in this hour or earlier. Later ones are only in storage.
  private(set) var loadedThrough: Int64 = -1
  private var isLoading = false
  private var loadNotBefore = immediately
  /// There may be leases whose token has been revoked.
  private var mayHaveOrphaned = true
  private var isRevokingOrphaned = false
  private var orphanedNotBefore = immediately
  private var irrevocableNotBefore = immediately
  private var countNotBefore = immediately
  private var mounts: StringMap<MountSlots> = [:]
  /// The number of workers that are with mounts, in all and by tenant.
  private var busy: Int = 0
  private var busyByTenant: StringMap<Int> = [:]
  private var claimed: StringSet = []
  /// The number of running threads.
  var threads = 0
  var isStopping = false
  /// Changes when a worker must wake up earlier than planned.
  private(set) var wakeUps: UInt64 = 0

  var queued: Int { queue.count }

  // MARK: Choosing a task

  /// - Parameter isWithheld: no lease may be revoked now. Nothing announces the end of that, so workers ask again.
  mutating func next(_ now: Timestamp, isWithheld: Bool = false) -> Step {
    if isStopping { return .stop }
    if let task = upkeep(now) { return .task(task) }
    if !isWithheld, let id = queue.takeDue(now, limit: 1).first { return .task(.revoke(id)) }
    if countNotBefore <= now {
      countNotBefore = now + Self.countingPeriod
      return .task(.count)
    }
    if irrevocableNotBefore <= now {
      irrevocableNotBefore = now + RevocationBackoff.irrevocablePause
      return .task(.retryIrrevocable)
    }
    var times = [countNotBefore, irrevocableNotBefore]
    if let time = queue.next() { times.append(isWithheld ? max(time, now + .seconds(1)) : time) }
    if !isLoading { times.append(max(loadNotBefore, HourlyIndex.start(ofHour: loadedThrough))) }
    if mayHaveOrphaned && !isRevokingOrphaned { times.append(orphanedNotBefore) }
    return .sleep(until: times.min() ?? countNotBefore)
  }

  /// Tasks that take precedence over single leases.
  mutating func upkeep(_ now: Timestamp) -> Task? {
    if mayHaveOrphaned && !isRevokingOrphaned && orphanedNotBefore <= now {
      mayHaveOrphaned = false
      isRevokingOrphaned = true
      return .revokeOrphaned
    }
    let hour = HourlyIndex.hour(of: now) + 1
    if !isLoading && loadedThrough < hour && loadNotBefore <= now {
      isLoading = true
      return .load(hour)
    }
    return nil
  }

  // MARK: Scheduling

  /// Call this after the commit that changed the lease's due time. Nil means that the lease is no longer due.
  mutating func schedule(_ id: String, at time: Timestamp?) {
    guard let time, HourlyIndex.hour(of: time) <= loadedThrough else {
      queue.cancel(id)
      return
    }
    scheduleCheck(id, at: time)
  }

  /// Schedules a check of the lease, regardless of its stored due time.
  mutating func scheduleCheck(_ id: String, at time: Timestamp) {
    let next = queue.next()
    queue.schedule(id, at: time)
    if next.map({ time < $0 }) ?? true { wakeUps &+= 1 }
  }

  /// Adds an entry that was read from storage. It can be older than the one in the queue, which therefore wins.
  mutating func scheduleLoaded(_ id: String, at time: Timestamp) {
    if queue.time(of: id) == nil && !claimed.contains(id) { queue.schedule(id, at: time) }
  }

  mutating func retry(_ id: String, _ now: Timestamp) { scheduleCheck(id, at: now + Self.retryAfter) }

  mutating func timeHasChanged() {
    loadNotBefore = Self.immediately
    orphanedNotBefore = Self.immediately
    irrevocableNotBefore = Self.immediately
    countNotBefore = Self.immediately
    wakeUps &+= 1
  }

  // MARK: Loading

  /// Call this before reading storage, so that requests that write leases from now on also schedule them.
  mutating func beginLoading(through hour: Int64) -> Int64 {
    defer { loadedThrough = max(loadedThrough, hour) }
    return loadedThrough
  }

  mutating func endLoading(backTo hour: Int64? = nil, _ now: Timestamp) {
    isLoading = false
    wakeUps &+= 1
    guard let hour else { return }
    loadedThrough = hour
    loadNotBefore = now + Self.retryAfter
  }

  // MARK: Leases of revoked tokens

  mutating func expectOrphaned() {
    mayHaveOrphaned = true
    wakeUps &+= 1
  }

  mutating func finishedOrphaned(completely: Bool, _ now: Timestamp) {
    isRevokingOrphaned = false
    wakeUps &+= 1
    if completely { return }
    mayHaveOrphaned = true
    orphanedNotBefore = now + Self.retryAfter
  }

  // MARK: Claims

  /// True if the caller now has the exclusive right to change the lease, until it calls `release`.
  mutating func claim(_ id: String) -> Bool { claimed.insert(id).inserted }
  mutating func release(_ id: String) { claimed.remove(id) }

  /// The name under which the leases of a mount get their workers now.
  func group(ofMount name: String, tenant: String?) -> String {
    guard let tenant, mounts[name] == nil, busyByTenant[tenant] ?? 0 >= Self.workersPerTenant else { return name }
    return "tenant " + tenant
  }

  /// Claims the lease for a worker and takes one of the mount's slots. If this returns false, the lease is scheduled
  /// again automatically.
  mutating func claim(_ id: String, mount name: String, tenant: String? = nil, _ now: Timestamp) -> Bool {
    var mount = mounts[name] ?? MountSlots(tenant: tenant)
    let share = tenant.flatMap { busyByTenant[$0] } ?? mount.running
    if mount.running > 0, share >= Self.workersPerMount || busy >= Self.crowd {
      // While the map refers to the list, too, appending would copy all of it.
      mounts[name] = nil
      mount.waiting.append(id)
      mounts[name] = mount
      return false
    }
    guard claimed.insert(id).inserted else {
      queue.schedule(id, at: now + .seconds(1))
      return false
    }
    mount.running += 1
    countBusy(1, tenant: mount.tenant)
    mounts[name] = mount
    return true
  }

  /// Releases a worker's claim.
  /// - Returns: the lease of the same mount that has waited longest, claimed for this worker, which keeps its slot. It
  ///   does not go through the queue: another caller that revokes it would remove it there, and no worker would
  ///   continue with the leases that wait after it.
  mutating func release(_ id: String, mount name: String, _ now: Timestamp) -> String? {
    claimed.remove(id)
    guard var mount = mounts[name] else { return nil }
    defer { mounts[name] = mount.running == 0 && mount.waiting.isEmpty ? nil : mount }
    while !isStopping, let next = mount.waiting.popFirst() {
      if claimed.insert(next).inserted { return next }
      queue.schedule(next, at: now + .seconds(1))
    }
    mount.running -= 1
    countBusy(-1, tenant: mount.tenant)
    return nil
  }

  private mutating func countBusy(_ change: Int, tenant: String?) {
    busy += change
    guard let tenant else { return }
    let count = (busyByTenant[tenant] ?? 0) + change
    busyByTenant[tenant] = count > 0 ? count : nil
  }

  // MARK: Threads

  /// Counts another thread if all are with mounts. The caller then starts it.
  mutating func claimSpareThread() -> Bool {
    guard !isStopping, threads > 0, threads <= busy else { return false }
    threads += 1
    return true
  }

  /// Counts a thread less if enough others are free. The caller then ends.
  mutating func retireThread() -> Bool {
    guard threads - busy > Self.workers else { return false }
    threads -= 1
    return true
  }
}
