internal import Barrier
internal import EngineAPI
internal import Kernel
internal import Primitives
internal import ServerProblems
internal import SnapshotStorageAPI
internal import StorageAPI

/// Runs the claim protocol for a leader, in the buckets of its schedules, and tells its other parts what they may do.
final class LeaderClaims: ServerRole {
  private struct State {
    var machine: ClaimProtocol
    var stored: ServerStanding
    var restore: RestoreRecord?
    /// The URLs of the objects that are known to be authentic.
    var authentic: StringSet = []
    /// Own claims whose deletion was tried. Credentials that may not delete must not cause a request at each look.
    var withdrawn: StringSet = []
  }

  /// What requests and workers ask for, without waiting for a commit.
  private struct View {
    var machine: ClaimProtocol
    var restore: RestoreRecord?
    /// The newest snapshot that a later server has saved.
    var ofSuccessor: LackingSnapshot?
    var errors: [FolderID: String] = [:]
    var isStopped: Bool = false
    var roleChanged: @Sendable () -> Void = {}
  }

  private static let maxDownloads: Int = 16

  let context: NodeContext
  private let barrier: Barrier
  private let tag: String
  private let storage: StoredStanding
  /// Held while a change of the standing is stored.
  private let state: FiberMutex<State>
  private let view: Locked<View>

  init(context: NodeContext, barrier: Barrier, clusterID: String) throws {
    self.context = context
    self.barrier = barrier
    tag = SnapshotName.tag(ofCluster: clusterID)
    storage = StoredStanding(barrier)
    let restore = try RestoreRecord.stored(in: barrier).get()
    let stored = try storage.get()
    var standing = restore.flatMap { $0.id == stored.restoreID ? nil : stored.after($0) } ?? stored
    if context.settings.isDrill { standing.role = .owner }
    let machine = ClaimProtocol(standing, now: WallClock.monotonicTime())
    state = FiberMutex(State(machine: machine, stored: stored, restore: restore))
    view = Locked(View(machine: machine, restore: restore))
  }

  /// Call it before any background work starts.
  /// - Parameter storages: the folders of the schedules.
  func start(storages: [FolderID: any SnapshotStorage]) throws {
    let buckets = storages.filter(\.value.isBucket)
    try state.withLock { (state) throws in
      var standing = state.machine.standing
      for (id, bucket) in buckets
      where try storage.isStopped(id.schedule, at: bucket.place(of: ""), restoreID: standing.restoreID) {
        standing.role = .paused
        standing.schedule = id.schedule
      }
      state.machine = ClaimProtocol(
        standing, buckets: Array(buckets.keys), local: storages.keys.filter { buckets[$0] == nil },
        isStart: !context.hasHadLeader.withLock { $0 }, now: WallClock.monotonicTime())
      publish(state)
    }
  }

  /// - Parameter body: is called after the server's role or ID has changed. It must not wait.
  func onChangeOfRole(_ body: @escaping @Sendable () -> Void) { view.withLock { $0.roleChanged = body } }

  func stop() { view.withLock { $0.isStopped = true } }

  // MARK: What the server may do

  var standing: ServerStanding { view.withLock { $0.machine.standing } }

  var isPaused: Bool { view.withLock { $0.machine.standing.role == .paused } }

  var restore: RestoreRecord? { view.withLock { $0.restore } }

  var withholdsWork: Bool { view.withLock { $0.machine.withholdsWork(now: WallClock.monotonicTime()) } }

  var awaitsFirstLook: Bool { view.withLock { $0.machine.awaitsFirstLook(now: WallClock.monotonicTime()) } }

  var delaysTimedWork: Bool {
    let now = WallClock.monotonicTime()
    return view.withLock { $0.machine.withholdsWork(now: now) || $0.machine.awaitsFirstLook(now: now) }
  }

  var mayBeCopy: Bool { isPaused || standing.role == .claiming && delaysTimedWork }

  var lastRestore: LastRestore? {
    let (standing, restore) = view.withLock { ($0.machine.standing, $0.restore) }
    if standing.role == .paused { return LastRestore(id: "paused-\(standing.id)", isOriginalGone: false) }
    if standing.isResumed { return LastRestore(id: "resumed-\(standing.id)", isOriginalGone: true) }
    return restore.map { LastRestore(id: $0.id, isOriginalGone: $0.isOriginalGone) }
  }

  /// Why the last look into the schedule's folder has failed, or an empty text.
  func error(of schedule: String) -> String { view.withLock { $0.errors[FolderID(schedule)] ?? "" } }

  var problem: ServerProblem? { view.withLock { $0.machine.standing.problem(lacking: $0.ofSuccessor) } }

  // MARK: Changes

  /// A person has decided that this server is the right one. It needs no bucket.
  /// - Parameter force: takes over without waiting for an objection.
  func resume(force: Bool) throws {
    let id = ServerID(at: context.composition.clock.now(), random: context.composition.random)
    try state.withLock { (state) throws in
      var resumed = state
      resumed.machine.resume(as: id, force: force, now: WallClock.monotonicTime())
      try store(&resumed)
      if resumed.machine.standing.id != state.machine.standing.id {
        context.log.warn(
          "this server is resumed, and takes over " + (force ? "from all others" : "unless another one objects"))
      }
      state = resumed
      publish(state)
    }
  }

  /// See `ClaimProtocol.forget`. A pause stays.
  func forget(_ id: FolderID, keepingAs former: FolderID? = nil) {
    state.withLock { state in
      state.machine.forget(id, keepingAs: former)
      publish(state)
    }
    view.withLock { $0.errors[id] = nil }
  }

  // MARK: Rollbacks and clones

  func isExamined(_ id: FolderID) -> Bool { view.withLock { $0.machine.isExamined(id) } }

  /// Acts on the snapshots of a folder that the data lacks. After an error, nothing has changed.
  /// - Parameter isComplete: see `ClaimProtocol.examine`.
  func examine(_ lacking: [LackingSnapshot], in id: FolderID, isComplete: Bool) throws {
    // A deposed leader lacks the changes of its successor.
    if !lacking.isEmpty { try context.composition.cluster?.confirmReads() }
    try state.withLock { (state) throws in
      var next = state
      let ofSuccessor = view.withLock { [id = state.machine.standing.id] view in
        view.ofSuccessor = (lacking + [view.ofSuccessor].compactMap(\.self)).newest(after: id)
        return view.ofSuccessor
      }
      if let evidence = next.machine.examine(lacking, in: id, isComplete: isComplete, now: WallClock.monotonicTime()) {
        let restore = RestoreRecord(
          id: Hex.encode(context.composition.random.bytes(8)), time: context.composition.clock.now(),
          newerSnapshot: evidence.url,
          restoreCommand: evidence.restoreCommand, successorSnapshot: ofSuccessor?.url ?? "")
        // The standing follows from this record, so a crash after it loses nothing.
        try RestoreRecord.stored(in: barrier).put(restore)
        next.restore = restore
        next.machine.noteRollback(restore, now: WallClock.monotonicTime())
        context.log.warn(
          "this disk was rolled back or cloned, which counts as a restore", [("newer_snapshot", evidence.url)])
      } else if next.machine.standing != state.machine.standing {
        try store(&next)
        context.log.error(
          "a snapshot of this server has changes that it lacks: its disk was rolled back, or it has a clone",
          [("url", next.machine.standing.divergentSnapshot)])
      }
      state = next
      publish(state)
    }
  }

  func noteFailedExamination(of id: FolderID, isRefusal: Bool) {
    state.withLock { state in
      state.machine.noteFailedExamination(of: id, isRefusal: isRefusal)
      publish(state)
    }
  }

  private func store(_ state: inout State) throws {
    guard state.machine.standing != state.stored else { return }
    try storage.put(state.machine.standing)
    state.stored = state.machine.standing
  }

  private func publish(_ state: State) {
    let notify = view.withLock { view -> (@Sendable () -> Void)? in
      view.restore = state.restore
      let before = exchange(&view.machine, with: state.machine).standing
      return before.role == state.machine.standing.role && before.id == state.machine.standing.id
        ? nil : view.roleChanged
    }
    notify?()
  }

  // MARK: Looking

  /// Looks into a schedule's folder, and returns the time until the next look.
  func look(_ id: FolderID, in storage: any SnapshotStorage) -> TimeSpan {
    guard let actions = try? lookAndReport(id, storage) else {
      return view.withLock { $0.machine.pauseAfterFailure(now: WallClock.monotonicTime()) }
    }
    return view.withLock { $0.machine.pause(after: actions) }
  }

  /// Looks unless the last look is recent. A server that was cut off must not overwrite what happened meanwhile.
  /// - Throws: if the bucket is unreachable. Snapshots do not depend on claims that it merely refuses.
  func refresh(_ id: FolderID, in storage: any SnapshotStorage) throws {
    if view.withLock({ $0.machine.isCurrent(id, now: WallClock.monotonicTime()) }) { return }
    do { _ = try lookAndReport(id, storage) } catch is SnapshotStorageError {} catch is StoreError {}
  }

  private func lookAndReport(_ id: FolderID, _ storage: any SnapshotStorage) throws -> [ClaimProtocol.Action] {
    do {
      let actions = try lookOnce(id, storage)
      view.withLock { $0.errors[id] = nil }
      return actions
    } catch {
      state.withLock { state in
        state.machine.noteFailure(in: id, isRefusal: SnapshotStorageError.isLasting(error))
        publish(state)
      }
      let text = ProblemList.text(error)
      if view.withLock({ exchange(&$0.errors[id], with: text) == nil && !$0.isStopped }) {
        context.log.warn(
          "cannot use claims/ in the bucket, so this server would not notice a second one; will retry",
          [("schedule", id.schedule), ("error", text)])
      }
      throw error
    }
  }

  /// - Returns: the actions that it has performed.
  private func lookOnce(_ id: FolderID, _ storage: any SnapshotStorage) throws -> [ClaimProtocol.Action] {
    let folder = ClaimFolder(storage: storage, tag: tag) { [barrier] in
      try barrier.clusterMAC(of: $0, purpose: "snapshot claims")
    }
    let listing = try verifiedListing(of: folder)
    // After a restore in place, the listing can have the claim of this very server.
    if view.withLock({ $0.isStopped }) { return [] }
    let actions = try state.withLock { (state) throws -> [ClaimProtocol.Action] in
      let before = state.machine.standing.role
      let actions = state.machine.observe(listing, in: id, now: WallClock.monotonicTime())
      publish(state)
      if state.machine.standing.role != before { announce(state.machine.standing.role, id.schedule) }
      try store(&state)
      return actions
    }
    if actions.isEmpty { return [] }
    // A deposed leader does not speak for its server.
    try context.composition.cluster?.confirmReads()
    for action in actions {
      switch action {
      case .write(let object):
        try folder.perform(action)
        state.withLock { _ = $0.authentic.insert(folder.url(of: object)) }
        guard object.kind == .objection, !isPaused else { continue }
        context.log.warn(
          "objected to another server that wants to replace this one", [("claim", folder.url(of: object))])
      case .delete(let object):
        if state.withLock({ $0.withdrawn.insert(folder.url(of: object)).inserted }) { try? folder.perform(action) }
      }
    }
    return actions
  }

  private func verifiedListing(of folder: ClaimFolder) throws -> ClaimListing {
    let found = try folder.list()
    let (machine, known) = state.withLock { ($0.machine, $0.authentic) }
    var listing = ClaimListing(objects: found.objects.filter { $0.kind == .claim })
    var downloads = 0
    for object in found.objects.sorted(by: { $0.server > $1.server })
    where machine.needsVerification(object, among: found) {
      let url = folder.url(of: object)
      if !known.contains(url) {
        downloads += 1
        // An owner writes its own record again if that is missing, so it does the same if that cannot be read.
        let isOwnRecord = object == ClaimObject(.record, machine.standing.id)
        guard downloads <= Self.maxDownloads,
          try isOwnRecord ? (try? folder.isAuthentic(object)) == true : folder.isAuthentic(object)
        else { continue }
        state.withLock { _ = $0.authentic.insert(url) }
      }
      listing.objects.insert(object)
    }
    return listing
  }

  private func announce(_ role: ServerStanding.Role, _ schedule: String) {
    if role == .paused {
      context.log.error(
        "this server is paused, because another one of its cluster has taken over", [("schedule", schedule)])
    } else {
      context.log.info("nobody has objected to the restore, so this server has taken over", [("schedule", schedule)])
    }
  }
}

extension SnapshotStorageError {
  /// Whether the storage has responded, and would respond the same again, as with status 403 or 404.
  static func isLasting(_ error: any Error) -> Bool {
    (error as? SnapshotStorageError).map { $0.isRefusal || $0.isMissing } ?? false
  }
}
