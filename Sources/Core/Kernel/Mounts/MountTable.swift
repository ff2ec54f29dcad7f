package import EngineAPI
import Leases
package import Primitives
import StorageAPI

/// All mounts of a namespace by path. Mounts are never nested, so a path belongs to at most one mount.
package final class MountTable: Sendable {
  /// Readers take a copy, so they hold the lock only briefly.
  private struct Snapshot: Sendable {
    private(set) var byPath: StringMap<Mount> = [:]
    /// The same mounts in the order of their paths. The server's checks walk them every few seconds.
    private(set) var sorted: [(path: String, mount: Mount)] = []

    /// - Parameter mount: nil removes the one at the path.
    mutating func set(_ mount: Mount?, at path: String) {
      let index = firstIndex(from: path)
      if byPath[path] != nil { sorted.remove(at: index) }
      if let mount { sorted.insert((path, mount), at: index) }
      byPath[path] = mount
    }

    private func firstIndex(from path: String) -> Int {
      var range = sorted.indices
      while !range.isEmpty {
        let middle = range.lowerBound + range.count / 2
        range = sorted[middle].path < path ? middle + 1..<range.upperBound : range.lowerBound..<middle
      }
      return range.lowerBound
    }
  }

  private let types: [EngineType]
  /// Nil below the root.
  package let plugins: PluginCatalog?
  private let dependencies: EngineDependencies
  private let snapshot = Locked(Snapshot())
  /// Allows one change at a time, including its write to the storage.
  private let changing: FiberMutex<MountSpace> = FiberMutex(MountSpace())

  init(types: [EngineType], plugins: PluginCatalog? = nil, dependencies: EngineDependencies) {
    self.types = types
    self.plugins = plugins
    self.dependencies = dependencies
  }

  // MARK: Looking up

  /// The mount of a request path, and the path below the mount.
  package func resolve(_ path: String) -> (mount: Mount, rest: String)? {
    let table = snapshot.withLock { $0.byPath }
    var next = 0
    while let slash = path.offsetOfSlash(from: next) {
      next = slash + 1
      if let mount = table[path.part(to: next)] {
        return mount.takesRequests ? (mount, path.part(from: next)) : nil
      }
    }
    // A mount's own path also matches without its slash.
    if let mount = table[path + "/"], mount.takesRequests { return (mount, "") }
    return nil
  }

  /// The same as `resolve`, but also enters the mount's gate. Moving or removing the mount then waits for `leave`.
  func enter(_ path: String) -> (mount: Mount, snapshot: MountSnapshot, rest: String)? {
    guard let found = resolve(path), found.mount.enter() else { return nil }
    // The mount may have moved before the request entered it.
    let settings = found.mount.snapshot
    if path.hasPrefix(settings.requestPath) || path + "/" == settings.requestPath {
      return (found.mount, settings, found.rest)
    }
    found.mount.leave()
    return nil
  }

  package func mount(_ mountClass: MountClass, _ path: String) -> Mount? {
    snapshot.withLock { $0.byPath[mountClass.pathPrefix + path] }
  }

  /// All mounts of a class, by path.
  package func all(_ mountClass: MountClass) -> [Mount] {
    mounts.filter { $0.type.mountClass == mountClass }
  }

  private var mounts: [Mount] { snapshot.withLock { $0.sorted }.map(\.mount) }

  package func mount(accessor: String) -> Mount? {
    mounts.first { $0.snapshot.entry.accessor == accessor }
  }

  /// The mount of a lease. It may have moved since the lease was created.
  func leasedMount(accessor: String, leaseID: String) -> LeasedMount? {
    var found = resolve(leaseID)?.mount
    if found?.entry.accessor != accessor { found = mount(accessor: accessor) }
    return found.map {
      LeasedMount(path: $0.entry.requestPath, engine: $0.engine, settings: settings(of: $0.entry))
    }
  }

  /// An engine type that a client named, possibly with an old name or an alias.
  package struct NamedType {
    package let type: EngineType
    /// The type in responses. Of the old names, only `generic` is kept.
    package let shownName: String
    package let options: StringMap<String>
    package var isPlugin: Bool = false
  }

  /// The other names of the KV engine, with the options that they imply.
  static let kvAliases: StringMap<StringMap<String>> = [
    "generic": [:], "kv-v1": ["version": "1"], "kv-v2": ["version": "2"],
  ]

  package func type(_ name: String, _ mountClass: MountClass) -> NamedType? {
    let options = mountClass == .secret ? Self.kvAliases[name] : nil
    let canonical = options == nil ? name : "kv"
    guard let type = types.first(where: { $0.name == canonical && $0.mountClass == mountClass }) else {
      return plugins?.engineType(name, mountClass).map {
        NamedType(type: $0, shownName: name, options: [:], isPlugin: true)
      }
    }
    return NamedType(type: type, shownName: name == "generic" ? name : canonical, options: options ?? [:])
  }

  /// Nil if a stored mount has no engine. No built-in one may read the data of another server.
  private func type(of entry: MountEntry) -> EngineType? {
    entry.isUnconverted
      ? plugins?.engineType(entry.type, entry.mountClass, migrated: entry)
      : type(entry.engineName, entry.mountClass)?.type
  }

  package var engineTypes: [EngineType] { types }

  /// The mount whose path conflicts with `requestPath`: one of them contains the other. Mounts without an engine also
  /// keep their paths.
  /// - Parameter moving: the mount that moves to this path, which does not conflict with itself.
  package func conflict(with requestPath: String, moving: Mount? = nil) -> MountEntry? {
    snapshot.withLock { $0.sorted }.first {
      (requestPath.hasPrefix($0.path) || $0.path.hasPrefix(requestPath)) && $0.mount.uuid != moving?.uuid
    }?.mount.entry
  }

  package func settings(of entry: MountEntry) -> MountSettings {
    Self.settings(of: entry, systemTTLs)
  }

  private typealias TTLs = (initial: TimeSpan, maximum: TimeSpan)
  private var systemTTLs: TTLs { (dependencies.systemDefaultTTL, dependencies.systemMaxTTL) }

  private static func settings(of entry: MountEntry, _ system: TTLs) -> MountSettings {
    let maximum = entry.configuration.maxTTL == .zero ? system.maximum : entry.configuration.maxTTL
    let defaultTTL =
      entry.configuration.defaultTTL == .zero ? system.initial : entry.configuration.defaultTTL
    var settings = MountSettings(
      defaultTTL: defaultTTL, maxTTL: maximum, options: entry.options ?? [:],
      allowedResponseHeaders: StringSet((entry.configuration.allowedResponseHeaders ?? []).map { $0.lowercased() }))
    settings.pluginVersion = entry.pluginVersion
    return settings
  }

  // MARK: Changing

  /// Loads the table from storage and creates all engines. If the program does not contain an engine, the mount is kept
  /// and returns errors.
  func load() throws {
    var loaded = Snapshot()
    for name in try dependencies.store.list(StoragePaths.mounts, after: nil, limit: .max) {
      guard let stored = try dependencies.store.get(StoragePaths.mounts + name) else { continue }
      guard let entry = try? MountEntry(encoded: stored.bytes) else {
        throw StoreError.damaged("the mount table's entry \(name) cannot be read; restore a snapshot")
      }
      loaded.set(try start(entry, type(of: entry)), at: entry.requestPath)
    }
    snapshot.withLock { $0 = loaded }
    requestAllWork()
  }

  /// Replaces all engines on a standby, after the leader has changed the table.
  func reload() throws {
    let previous = mounts
    try load()
    for mount in previous { mount.engine.close() }
  }

  /// Replaces a mount without an engine, after its plugin has been registered. Nil if it was removed meanwhile.
  func replaceAbsentEngine(of absent: Mount) throws -> Mount? {
    defer { dependencies.mountsChanged() }
    return try absent.relocation.withLock { (_) throws in
      try changing.withLock { (_) throws in
        guard isCurrent(absent) else { return nil }
        let mount = try start(absent.entry, type(of: absent.entry))
        snapshot.withLock { $0.set(mount, at: mount.requestPath) }
        requestWork(of: mount)
        return mount
      }
    }
  }

  /// Lets every engine look for work that is due.
  func requestAllWork() {
    for mount in mounts { requestWork(of: mount) }
  }

  private func requestWork(of mount: Mount) {
    let now = dependencies.clock.now()
    dependencies.work.request(mount.entry.uuid, in: dependencies.namespaceID, at: now)
    if mount.engine.hasChecks { dependencies.checks.request(mount.entry.uuid, in: dependencies.namespaceID, at: now) }
  }

  /// Makes all engines release resources outside of the storage.
  func close() {
    // Plugins that hang then use up their time side by side.
    for mount in mounts { mount.engine.external?.beginClosing() }
    for mount in mounts { mount.engine.close() }
  }

  /// The engine for the background jobs of a mount. Nil while the mount takes no requests.
  func engine(_ uuid: String) -> MountedEngine? { mounts.first { $0.uuid == uuid && $0.takesRequests }?.engine }

  private func start(_ entry: MountEntry, _ type: EngineType?) throws -> Mount {
    try Mount(entry: entry, in: dependencies.namespacePath, type: type) { context(entry, $0, $1) }
  }

  private func context(_ entry: MountEntry, _ current: Locked<MountSnapshot>, _ writes: Gate) -> MountContext {
    // The closures live as long as the mount, so they capture no more than they need.
    let work = dependencies.work
    let namespace = dependencies.namespaceID
    let uuid = entry.uuid
    var context = MountContext(
      path: { current.withLock { $0.requestPath } }, accessor: entry.accessor, uuid: entry.uuid, type: entry.type,
      storage: StorageView(MountStore(store: dependencies.store, writes: writes), prefix: entry.storagePrefix),
      clock: dependencies.clock, random: dependencies.random,
      settings: { [system = systemTTLs] in Self.settings(of: current.withLock { $0 }.entry, system) },
      log: { [log = dependencies.log] message, details in log(current.withLock { $0.requestPath }, message, details) },
      requestWork: { work.request(uuid, in: namespace, at: $0) },
      requestCheck: { [checks = dependencies.checks] in checks.request(uuid, in: namespace, at: $0) },
      password: dependencies.password,
      http: dependencies.http, report: { [report = dependencies.report] in report($0, current.withLock { $0 }.entry) },
      namespacePath: dependencies.namespacePath, access: dependencies.access)
    // A mount that is being removed has no later chance to delete the accounts of interrupted requests.
    context.hasOtherNodes = { [weak self, accessor = entry.accessor] in
      guard let self else { return true }
      return self.dependencies.hasOtherNodes() && mount(accessor: accessor)?.isLeaving != true
    }
    context.isLeaving = { [weak self, accessor = entry.accessor] in self?.mount(accessor: accessor)?.isLeaving == true }
    context.lastRestore = dependencies.lastRestore
    context.withholdsWork = dependencies.withholdsWork
    context.isPaused = dependencies.isPaused
    context.delaysTimedWork = dependencies.delaysTimedWork
    context.verifiesCredentials = dependencies.verifiesCredentials
    context.isOffline = dependencies.isOffline
    context.pluginCalls = dependencies.pluginCalls
    if type(entry.type, entry.mountClass)?.type.databasePlugins.isEmpty == false {
      context.databases = plugins?.databases(for: context)
    }
    context.leaseData = { [store = dependencies.store] folder in
      try LeaseStore.data(below: current.withLock { $0.requestPath } + folder, of: store)
    }
    return context
  }

  /// Adds a mount and stores it.
  /// - Throws: the engine's error for invalid options; an `EngineError` if the path is in use.
  package func add(_ entry: MountEntry, _ type: EngineType) throws {
    defer { dependencies.mountsChanged() }
    try changing.withLock { (space) throws in
      try space.requireFree(entry.requestPath)
      try space.requireRoom(beside: snapshot.withLock { $0.byPath.count })
      if let conflicting = conflict(with: entry.requestPath) {
        throw EngineError.invalid("path is already in use at \(conflicting.path)")
      }
      let mount = try start(entry, type)
      var batch = WriteBatch()
      batch.put(entry.storageKey, entry.encoded)
      _ = try dependencies.store.commit(batch)
      snapshot.withLock { $0.set(mount, at: entry.requestPath) }
      requestWork(of: mount)
    }
  }

  /// Changes a mount's settings, possibly its path, stores them and notifies the engine.
  /// - Throws: an `EngineError` if the new path is in use.
  package func change(_ mount: Mount, _ edit: (inout MountEntry) throws -> Void) throws {
    defer { dependencies.mountsChanged() }
    try changing.withLock { (space) throws in
      let old = mount.entry
      guard isCurrent(mount) else { throw EngineError.invalid("no mount entry found at \"\(old.requestPath)\"") }
      var entry = old
      try edit(&entry)
      if entry == old { return }
      try space.requireFree(entry.requestPath)
      if entry.requestPath != old.requestPath, let conflicting = conflict(with: entry.requestPath, moving: mount) {
        throw EngineError.invalid("path already in use at \"\(conflicting.requestPath)\"")
      }
      var batch = WriteBatch()
      batch.put(entry.storageKey, entry.encoded)
      _ = try dependencies.store.commit(batch)
      mount.replace(entry)
      snapshot.withLock { table in
        table.set(nil, at: old.requestPath)
        table.set(mount, at: entry.requestPath)
      }
    }
    try mount.engine.tuned()
    if mount.isRestartDue {
      try mount.restart { context(mount.entry, $0, $1) }
      requestWork(of: mount)
    }
  }

  func restrict(to space: MountSpace) { changing.withLock { $0 = space } }

  /// Keeps mounts away from the name of the child namespace that `create` stores.
  func reserve(_ name: String, for create: () throws -> Void) throws {
    try changing.withLock { (space) throws in
      if let conflicting = conflict(with: name + "/") {
        throw EngineError.invalid("path is already in use at \(conflicting.path)")
      }
      try create()
      space.childNames.insert(name)
    }
  }

  func release(_ name: String, after remove: () -> Void) {
    changing.withLock { space in
      remove()
      space.childNames.remove(name)
    }
  }

  /// Moving or removing a mount waits this long for the requests in it.
  package static let timeout = TimeSpan.seconds(10)

  /// Moves the mount to another path. The mount refuses new requests, waits for the running ones and calls
  /// `revokeIssued`, which revokes its leases or tokens.
  /// - Throws: the error of `revokeIssued`; an `EngineError` if the new path is in use or a request lasts too long. The
  ///   mount then keeps its path.
  package func move(
    _ mount: Mount, to path: String, timeout: TimeSpan = timeout, afterClosing revokeIssued: () throws -> Void
  ) throws {
    try mount.relocation.withLock { (_) throws in
      guard isCurrent(mount) else { throw EngineError.invalid("no matching mount at \"\(mount.entry.requestPath)\"") }
      try changing.withLock { (space) throws in try space.requireFree(mount.entry.mountClass.pathPrefix + path) }
      let isIdle = drain(mount, timeout)
      defer {
        mount.reopen()
        // Work that was due meanwhile has found no engine.
        requestWork(of: mount)
        dependencies.mountsChanged()
      }
      // Their leases would have the old path, where no engine could revoke them.
      guard isIdle else { throw EngineError.busy("requests to the mount are still running; try again") }
      mount.engine.external?.rollBack()
      try revokeIssued()
      try change(mount) { $0.path = path }
    }
  }

  /// Removes the mount. The mount refuses new requests, waits for the running ones and calls `revokeIssued`, which
  /// revokes its leases or tokens. Then all of its data is deleted in one commit. After an error, the mount stays. Does
  /// nothing if the mount was already removed.
  package func remove(
    _ mount: Mount, timeout: TimeSpan = timeout, afterClosing revokeIssued: () throws -> Void
  ) throws {
    try mount.relocation.withLock { (_) throws in
      guard isCurrent(mount) else { return }
      _ = drain(mount, timeout)
      for jobs in [dependencies.work, dependencies.checks] {
        jobs.cancel(mount.entry.uuid, in: dependencies.namespaceID)
      }
      do {
        mount.engine.external?.rollBack()
        try revokeIssued()
        // Let the engine finish interrupted work as far as possible, because its records are deleted next.
        _ = try? mount.engine.work(dependencies.clock.now())
        mount.writes.close()
        try delete(mount)
      } catch {
        mount.reopen()
        requestWork(of: mount)
        throw error
      }
      mount.engine.close()
    }
  }

  /// Nobody can undo what a plugin has begun, so it gets all the time of a call.
  private func drain(_ mount: Mount, _ timeout: TimeSpan) -> Bool {
    if mount.engine.external == nil { return mount.drain(timeout) }
    return mount.drain(.seconds(dependencies.pluginCalls.limit.seconds + timeout.seconds))
  }

  private func isCurrent(_ mount: Mount) -> Bool {
    let path = mount.entry.requestPath
    return snapshot.withLock { $0.byPath[path] === mount }
  }

  private func delete(_ mount: Mount) throws {
    defer { dependencies.mountsChanged() }
    try changing.withLock { (_) throws in
      let entry = mount.entry
      var batch = WriteBatch()
      batch.delete(entry.storageKey)
      batch.writes.append(.deletePrefix(entry.storagePrefix))
      batch.writes.append(.deletePrefix(UseRecord.folder(ofMount: entry.uuid)))
      _ = try dependencies.store.commit(batch)
      snapshot.withLock { $0.set(nil, at: entry.requestPath) }
    }
  }
}
