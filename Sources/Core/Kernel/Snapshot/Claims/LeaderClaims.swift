internal import Barrier
internal import EngineAPI
internal import Primitives
internal import ServerProblems
internal import SnapshotStorageAPI
internal import StorageAPI

/// Runs the claim protocol for a leader, in the buckets of its schedules, and tells its other parts what they may do.
package final class LeaderClaims: NodePart {
  private struct State {
    var machine: ClaimProtocol
    var stored: ServerStanding
    /// The URLs of the objects that are known to be authentic.
    var authentic: StringSet = []
    /// Own claims whose deletion was tried. Credentials that may not delete must not cause a request at each look.
    var withdrawn: StringSet = []
  }

  /// What requests and workers ask for, without waiting for a commit.
  private struct View {
    var machine: ClaimProtocol
    var errors: StringMap<String> = [:]
    var isStopped: Bool = false
    var roleChanged: @Sendable () -> Void = {}
  }

  private static let maxDownloads: Int = 16
  private static let resumeCommand: String = "coffer write -f sys/storage/raft/snapshot-auto/resume"
  static let warning: String =
    "This server is paused, because another server of its cluster has taken over. It saves this change in no bucket, "
    + "and delays revocations and rotations. See `coffer doctor`."

  let context: NodeContext
  let restore: RestoreRecord?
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
    self.restore = restore
    let stored = try storage.get()
    var standing = restore.flatMap { $0.id == stored.restoreID ? nil : stored.after($0) } ?? stored
    if context.settings.isDrill { standing.role = .owner }
    let machine = ClaimProtocol(standing, now: ClaimProtocol.now())
    state = FiberMutex(State(machine: machine, stored: stored))
    view = Locked(View(machine: machine))
  }

  /// Call it before any background work starts.
  /// - Parameter places: the folders in buckets, by the name of their schedule.
  func start(places: StringMap<String>) throws {
    try state.withLock { (state) throws in
      var standing = state.machine.standing
      for (name, place) in places where try storage.isStopped(name, at: place, restoreID: standing.restoreID) {
        standing.role = .paused
        standing.schedule = name
      }
      state.machine = ClaimProtocol(standing, schedules: Array(places.keys), now: ClaimProtocol.now())
      publish(state)
    }
  }

  /// - Parameter body: is called after the server was paused, was resumed, or has taken over. It must not wait.
  func onChangeOfRole(_ body: @escaping @Sendable () -> Void) { view.withLock { $0.roleChanged = body } }

  func stop() { view.withLock { $0.isStopped = true } }

  // MARK: What the server may do

  var standing: ServerStanding { view.withLock { $0.machine.standing } }

  package var isPaused: Bool { view.withLock { $0.machine.standing.role == .paused } }

  /// Whether the server must not change other systems unasked: it is paused, or does not know yet whether it is.
  package var withholdsWork: Bool {
    view.withLock { view in
      view.machine.standing.role == .paused || view.machine.withholdsUntil.map { $0 > ClaimProtocol.now() } == true
    }
  }

  /// Whether another server may be the right one: this one is paused, or waits for an objection.
  var mayBeCopy: Bool { isPaused || standing.role == .claiming && withholdsWork }

  /// A pause and its end count as restores for the engines, because the other server may have changed passwords.
  var lastRestore: LastRestore? {
    let standing = standing
    if standing.role == .paused { return LastRestore(id: "paused-\(standing.id)", isOriginalGone: false) }
    if standing.isResumed { return LastRestore(id: "resumed-\(standing.id)", isOriginalGone: true) }
    return restore.map { LastRestore(id: $0.id, isOriginalGone: $0.isOriginalGone) }
  }

  /// Why the last look into the schedule's folder has failed, or an empty text.
  func error(of schedule: String) -> String { view.withLock { $0.errors[schedule] ?? "" } }

  var problem: ServerProblem? {
    let standing = standing
    guard standing.role == .paused else { return nil }
    let reason =
      standing.successor.map { "another server of this cluster has taken over at \($0.time.rfc3339)" }
      ?? "the server that this one was restored from is running"
    let cause =
      "\(reason), so this one is paused: it saves no snapshot in a bucket, and withholds revocations and rotations. "
      + "Stop the server that should not run. To go on with this one: \(Self.resumeCommand)"
    return ServerProblem(.secondCluster, cause, of: standing.schedule)
  }

  // MARK: Changes

  /// A person has decided that this server is the right one. It needs no bucket.
  func resume() throws {
    let id = ServerID(at: composition.clock.now(), random: composition.random)
    try state.withLock { (state) throws in
      var resumed = state
      resumed.machine.resume(as: id)
      try store(&resumed)
      if state.machine.standing.role == .paused { log.warn("this server is resumed, and takes over from all others") }
      state = resumed
      publish(state)
    }
  }

  /// For a schedule that is deleted, or has another folder. A pause stays.
  func forget(_ schedule: String) {
    state.withLock { state in
      state.machine.forget(schedule)
      publish(state)
    }
    view.withLock { $0.errors[schedule] = nil }
  }

  private func store(_ state: inout State) throws {
    guard state.machine.standing != state.stored else { return }
    try storage.put(state.machine.standing)
    state.stored = state.machine.standing
  }

  private func publish(_ state: State) {
    let notify = view.withLock { view in
      exchange(&view.machine, with: state.machine).standing.role == state.machine.standing.role ? nil : view.roleChanged
    }
    notify?()
  }

  // MARK: Looking

  /// Looks into a schedule's folder, and returns the time until the next look.
  func look(_ schedule: String, in storage: any SnapshotStorage) -> TimeSpan {
    guard let actions = try? lookAndReport(schedule, storage) else { return ClaimProtocol.interval }
    return view.withLock { $0.machine.pause(after: actions) }
  }

  /// Looks unless the last look is recent. A server that was cut off must not overwrite what happened meanwhile.
  /// - Throws: if the bucket is unreachable. Snapshots do not depend on claims that it merely refuses.
  func refresh(_ schedule: String, in storage: any SnapshotStorage) throws {
    if view.withLock({ $0.machine.isCurrent(schedule, now: ClaimProtocol.now()) }) { return }
    do { _ = try lookAndReport(schedule, storage) } catch is SnapshotStorageError {} catch is StoreError {}
  }

  private func lookAndReport(_ schedule: String, _ storage: any SnapshotStorage) throws -> [ClaimProtocol.Action] {
    do {
      let actions = try lookOnce(schedule, storage)
      view.withLock { $0.errors[schedule] = nil }
      return actions
    } catch {
      state.withLock { state in
        state.machine.noteFailure(in: schedule)
        publish(state)
      }
      let text = ProblemList.text(error)
      if view.withLock({ exchange(&$0.errors[schedule], with: text) == nil && !$0.isStopped }) {
        log.warn(
          "cannot use claims/ in the bucket, so this server would not notice a second one; will retry",
          [("schedule", schedule), ("error", text)])
      }
      throw error
    }
  }

  /// - Returns: the actions that it has performed.
  private func lookOnce(_ schedule: String, _ storage: any SnapshotStorage) throws -> [ClaimProtocol.Action] {
    let folder = ClaimFolder(storage: storage, tag: tag) { [barrier] in
      try barrier.clusterMAC(of: $0, purpose: "snapshot claims")
    }
    let listing = try verifiedListing(of: folder)
    // After a restore in place, the listing can have the claim of this very server.
    if view.withLock({ $0.isStopped }) { return [] }
    let actions = try state.withLock { (state) throws -> [ClaimProtocol.Action] in
      let before = state.machine.standing.role
      let actions = state.machine.observe(listing, in: schedule, now: ClaimProtocol.now())
      publish(state)
      if state.machine.standing.role != before { announce(state.machine.standing.role, schedule) }
      try store(&state)
      return actions
    }
    if actions.isEmpty { return [] }
    // A deposed leader does not speak for its server.
    try composition.cluster?.confirmReads()
    for action in actions {
      switch action {
      case .write(let object):
        try folder.perform(action)
        state.withLock { _ = $0.authentic.insert(folder.url(of: object)) }
        guard object.kind == .objection, !isPaused else { continue }
        log.warn("objected to another server that wants to replace this one", [("claim", folder.url(of: object))])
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
        guard downloads <= Self.maxDownloads, try folder.isAuthentic(object) else { continue }
        state.withLock { _ = $0.authentic.insert(url) }
      }
      listing.objects.insert(object)
    }
    if machine.needsMarker, let marker = try LeaderMarker.read(ofCluster: tag, in: folder.storage),
      marker.restoreID != machine.standing.restoreID
    {
      listing.marker = marker.time
    }
    return listing
  }

  private func announce(_ role: ServerStanding.Role, _ schedule: String) {
    if role == .paused {
      log.error("this server is paused, because another one of its cluster has taken over", [("schedule", schedule)])
    } else {
      log.info("nobody has objected to the restore, so this server has taken over", [("schedule", schedule)])
    }
  }
}
