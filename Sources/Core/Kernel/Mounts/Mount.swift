internal import AuditTrail
package import EngineAPI
import Primitives
internal import Synchronization

/// The settings of a mount at one time, with derived values.
package final class MountSnapshot: Sendable {
  package let entry: MountEntry
  package let requestPath: String
  /// Nil in a tenant, because the number of metrics would have no limit.
  let timings: RouteTimings?
  let useLayout: UseLayout?
  /// Keeps the hashes of its uses apart from those of other mounts. It is odd, so its products differ for each day.
  let useSeed: Int
  fileprivate let namespace: NamespacePath
  private let version: String
  private let auditMounts: Locked<(identified: AuditMount?, anonymous: AuditMount?)> = Locked((nil, nil))

  /// - Parameter timings: those of the previous snapshot. A new path gets new ones.
  init(_ entry: MountEntry, in namespace: NamespacePath, version: String, timings previous: RouteTimings? = nil) {
    self.entry = entry
    self.namespace = namespace
    self.version = version
    useLayout = UseLayout(entry)
    useSeed = ByteKey(entry.uuid).hashValue | 1
    let path = entry.requestPath
    requestPath = path
    timings = previous?.path == path || !namespace.isRoot ? previous : RouteTimings(path: path)
  }

  /// The mount in audit entries, for callers with access to it or for all others. Idle mounts spend no memory on it.
  func audited(isIdentified: Bool) -> AuditMount {
    if let known = auditMounts.withLock({ isIdentified ? $0.identified : $0.anonymous }) { return known }
    let mount = AuditMount(
      point: namespace.description + requestPath, type: entry.type, accessor: isIdentified ? entry.accessor : "",
      mountClass: entry.mountClass.rawValue, version: version.isEmpty ? entry.pluginVersion : version,
      clearRequestKeys: entry.configuration.auditNonHMACRequestKeys ?? [],
      clearResponseKeys: entry.configuration.auditNonHMACResponseKeys ?? [])
    auditMounts.withLock { if isIdentified { $0.identified = mount } else { $0.anonymous = mount } }
    return mount
  }
}

/// A mount with its current settings and its engine.
package final class Mount: Sendable {
  private let current: Locked<MountSnapshot>
  private let running: Locked<MountedEngine>
  /// The options with which the running engine was created. They are older than the entry's if a change was
  /// interrupted.
  private let engineOptions: Locked<StringMap<String>?>
  private let leaving: Atomic<Bool> = Atomic(false)
  /// Counts the requests in the mount.
  private let requests = Gate()
  /// Counts the commits of the engine.
  let writes = Gate()
  /// Held while the mount is moved or removed.
  let relocation = FiberMutex(())
  /// See `Exchange.createOnly`.
  let creation: FiberMutex<Void> = FiberMutex(())
  /// See `Exchange.compute`.
  let computation: FiberMutex<Void> = FiberMutex(())
  /// That of the entry, which never changes. Searches compare it without a lock.
  let uuid: String
  package let type: EngineType
  /// True if the program contains the mount's engine.
  package let hasEngine: Bool

  /// - Parameter type: nil if the program does not contain the engine.
  init(
    entry: MountEntry, in namespace: NamespacePath, type: EngineType?,
    context: (Locked<MountSnapshot>, Gate) -> MountContext
  ) throws {
    uuid = entry.uuid
    hasEngine = type != nil
    self.type = type ?? AbsentEngine.type(entry.type, entry.mountClass)
    current = Locked(MountSnapshot(entry, in: namespace, version: self.type.version))
    running = Locked(try self.type.make(context(current, writes)))
    engineOptions = Locked(entry.options)
  }

  package var snapshot: MountSnapshot { current.withLock { $0 } }
  package var entry: MountEntry { snapshot.entry }
  var requestPath: String { snapshot.requestPath }
  package var engine: MountedEngine { running.withLock { $0 } }
  func replace(_ entry: MountEntry) {
    let snapshot = MountSnapshot(entry, in: snapshot.namespace, version: type.version, timings: snapshot.timings)
    current.withLock { $0 = snapshot }
  }

  // MARK: Moving and removing

  /// False while the mount is being moved or removed, and after its removal.
  var takesRequests: Bool { !requests.isClosed }

  /// - Returns: false if the mount accepts no requests. If this returns true, call `leave` once.
  func enter() -> Bool { requests.enter() }
  func leave() { requests.leave() }

  /// Refuses new requests and waits for the running ones, but no longer than `timeout`.
  /// - Returns: whether all have ended.
  func drain(_ timeout: TimeSpan) -> Bool {
    let isIdle = requests.close(atMost: timeout)
    leaving.store(true, ordering: .sequentiallyConsistent)
    return isIdle
  }

  func reopen() {
    leaving.store(false, ordering: .sequentiallyConsistent)
    writes.open()
    requests.open()
  }

  /// True for requests that are still running after `drain` timed out. Leases that they create must be revoked.
  var isLeaving: Bool { leaving.load(ordering: .sequentiallyConsistent) }

  /// True from shortly before the mount's data is deleted.
  var isGone: Bool { writes.isClosed }

  // MARK: Options

  /// Creates a new engine, because other options can result in other routes.
  func restart(context: (Locked<MountSnapshot>, Gate) -> MountContext) throws {
    let options = entry.options
    let engine = try type.make(context(current, writes))
    let previous = running.withLock { running in
      defer { running = engine }
      return running
    }
    engineOptions.withLock { $0 = options }
    previous.close()
  }

  /// A plugin gets its options when it is reloaded.
  var isRestartDue: Bool { engine.external == nil && engineOptions.withLock { $0 } != entry.options }
}
