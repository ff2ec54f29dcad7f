internal import EngineAPI
internal import Primitives

/// The times at which mounts have background work. A state machine without a clock or threads.
///
/// Jobs run one after the other, so that they leave the processors to requests. If one takes long, those of other
/// namespaces go on beside it.
struct MountSchedule: Sendable {
  enum Step: Equatable {
    case work(String, NamespaceID)
    case sleep(until: Timestamp?)
    case stop
  }

  private struct Running {
    let mount: String
    let since: Timestamp
    /// The mounts of the same namespace that have become due in the meantime.
    var waiting: [(mount: String, due: Timestamp)] = []
  }

  /// How long a job holds up those of other namespaces.
  static let slowWorkThreshold: TimeSpan = .milliseconds(250)
  static let maximumThreads: Int = 32

  private var due: ExpiryQueue = ExpiryQueue()
  /// The namespaces of the mounts in `due`.
  private var owners: StringMap<NamespaceID> = [:]
  private var running: [NamespaceID: Running] = [:]
  private var hasTenants: Bool = false
  var isStopping: Bool = false
  var threads: Int = 0
  /// The number of requests, from which a waiting thread sees that there was a new one.
  private(set) var requests: Int = 0

  mutating func request(_ mount: String, in namespace: NamespaceID, at time: Timestamp) {
    if let scheduled = due.time(of: mount), scheduled <= time { return }
    due.schedule(mount, at: time)
    owners[mount] = namespace
    hasTenants = hasTenants || !namespace.isRoot
    requests &+= 1
  }

  /// - Returns: false while the mount's work is running.
  mutating func cancel(_ mount: String, in namespace: NamespaceID) -> Bool {
    due.cancel(mount)
    owners[mount] = nil
    running[namespace]?.waiting.removeAll { $0.mount == mount }
    return running[namespace]?.mount != mount
  }

  /// The next step. After `work`, call `finished`.
  mutating func next(_ now: Timestamp) -> Step {
    if isStopping { return .stop }
    if let young = running.values.first(where: { max(now - $0.since, $0.since - now) < Self.slowWorkThreshold }) {
      return .sleep(until: young.since + Self.slowWorkThreshold)
    }
    while let time = due.next(), let mount = due.takeDue(now, limit: 1).first {
      guard let namespace = owners.removeValue(forKey: mount) else { continue }
      if running[namespace] == nil {
        running[namespace] = Running(mount: mount, since: now)
        return .work(mount, namespace)
      }
      running[namespace]?.waiting.append((mount, time))
    }
    return .sleep(until: due.next())
  }

  mutating func finished(_ mount: String, in namespace: NamespaceID, next: Timestamp?) {
    for (other, time) in running.removeValue(forKey: namespace)?.waiting ?? [] {
      request(other, in: namespace, at: time)
    }
    if let next { request(mount, in: namespace, at: next) }
  }

  /// Counts another thread if none is left for the other namespaces. The caller then starts it.
  mutating func claimSpareThread() -> Bool {
    guard hasTenants, !isStopping, threads == running.count, (1..<Self.maximumThreads).contains(threads) else {
      return false
    }
    threads += 1
    return true
  }
}
