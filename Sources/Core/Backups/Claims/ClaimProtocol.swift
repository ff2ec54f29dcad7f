internal import Kernel
internal import Primitives

/// Decides which server of a cluster may change other systems and save snapshots. docs/internals/claims.md explains it.
///
/// The machine has no I/O. Its caller lists the folder of each schedule, stores `standing` if it has changed, and only
/// then performs the actions. All times are monotonic.
struct ClaimProtocol: Sendable {
  enum Action: Sendable, Equatable {
    case write(ClaimObject)
    case delete(ClaimObject)
  }

  private struct Folder: Sendable {
    var isBucket: Bool = false
    var lastLook: Timestamp?
    /// Since when the claim has been there, with the bucket reachable all the time.
    var quietSince: Timestamp?
    var hasWrittenClaim: Bool = false
    var withholdsUntil: Timestamp?
    /// Whether the folder's snapshots have been compared with the server's data.
    var isExamined: Bool = false
    /// The server has had the folder since its start, and has not examined it yet.
    var isAtStart: Bool = false
    /// What a new leader still has to learn from the folder.
    var awaitsClaims: Bool = false
    var awaitsSnapshots: Bool = false
  }

  static let interval: TimeSpan = .seconds(45)
  /// Covers two looks of a leader.
  static let wait: TimeSpan = .seconds(100)
  static let firstLookTimeout: TimeSpan = .seconds(10)
  /// After a power cut, the machine with the bucket can come up much later than the server.
  static let startTimeout: TimeSpan = .minutes(10)
  static let claimingInterval: TimeSpan = .seconds(5)
  /// After a longer time without a look, the bucket may have been away for the original, too.
  private static let maxGap: TimeSpan = .seconds(30)
  private static let maxObjections: Int = 16
  private static let maxReportedEpochs: Int = 100

  private(set) var standing: ServerStanding
  /// For a waiting server: the claim has stood for long enough.
  private(set) var hasWaited: Bool = false
  private var folders: [FolderID: Folder] = [:]
  private var lastRecord: ServerID = .original
  private let isStart: Bool
  private let firstLookDeadline: Timestamp

  /// - Parameters:
  ///   - buckets: the folders in buckets.
  ///   - local: the other folders. They have snapshots, but no claims.
  ///   - isStart: false if the server was running before this node became its leader.
  init(
    _ standing: ServerStanding, buckets: [FolderID] = [], local: [FolderID] = [], isStart: Bool = false, now: Timestamp
  ) {
    self.standing = standing
    self.isStart = isStart
    firstLookDeadline = now + (isStart ? Self.startTimeout : Self.firstLookTimeout)
    for id in buckets + local {
      let isBucket = buckets.contains(id)
      folders[id] = Folder(
        isBucket: isBucket, isAtStart: isStart, awaitsClaims: isBucket, awaitsSnapshots: !id.isFormer)
    }
    if standing.role == .claiming { beginClaim(now: now) }
  }

  /// Whether another server may be the right one, so that this one must not change other systems in the background.
  func withholdsWork(now: Timestamp) -> Bool {
    standing.role == .paused || folders.values.contains { $0.withholdsUntil.map { $0 > now } ?? false }
  }

  /// Whether a new leader does not know yet what its folders say. Until then, it begins nothing by the clock.
  func awaitsFirstLook(now: Timestamp) -> Bool {
    now < firstLookDeadline && folders.values.contains { $0.awaitsClaims || $0.awaitsSnapshots }
  }

  func isExamined(_ id: FolderID) -> Bool { folders[id]?.isExamined ?? false }

  var isClaiming: Bool { [.waiting, .claiming, .reclaiming].contains(standing.role) }

  /// Whether the server knows what a folder says now. A leader that does not must look before it saves a snapshot.
  func isCurrent(_ id: FolderID, now: Timestamp) -> Bool {
    folders[id]?.lastLook.map { now <= $0 + Self.interval + Self.maxGap } ?? false
  }

  /// Whether the content of an objection or a record matters. All others need not be downloaded.
  func needsVerification(_ object: ClaimObject, among listing: ClaimListing) -> Bool {
    switch object.kind {
    case .claim: false
    case .record: object.server >= standing.id || listing.has(.claim, object.server)
    case .objection: ownClaims.contains(object.server) || listing.has(.claim, object.server)
    }
  }

  /// The time until the next look, after one whose actions have succeeded.
  func pause(after actions: [Action]) -> TimeSpan {
    // The wait begins when the claim is seen in the folder.
    if actions.contains(.write(ClaimObject(.claim, standing.id))) { return .seconds(1) }
    // After an objection or a record, another server may have been quicker.
    let writes = actions.contains { if case .write = $0 { true } else { false } }
    return writes || isClaiming ? Self.claimingInterval : Self.interval
  }

  func pauseAfterFailure(now: Timestamp) -> TimeSpan {
    awaitsFirstLook(now: now) ? Self.claimingInterval : Self.interval
  }

  private var ownClaims: [ServerID] { [standing.id] + [standing.earlierClaim].compactMap(\.self) }

  // MARK: Events

  mutating func observe(_ listing: ClaimListing, in id: FolderID, now: Timestamp) -> [Action] {
    var folder = folders[id] ?? Folder()
    if folder.lastLook.map({ now - $0 > Self.maxGap }) ?? true { folder.quietSince = nil }
    folder.isBucket = true
    folder.lastLook = now
    lastRecord = max(lastRecord, listing.lastRecord ?? lastRecord)
    var actions: [Action] = []
    if isClaiming {
      actions = claim(listing, in: &folder, of: id.schedule, now: now)
    } else if standing.role == .owner, lastRecord > standing.id {
      pause(by: lastRecord, in: id.schedule)
    }
    if standing.role != .claiming {
      folder.withholdsUntil = nil
      folder.awaitsClaims = false
    }
    folders[id] = folder
    return objections(to: listing) + actions + (standing.role == .owner ? recording(listing) : [])
  }

  /// Only a server that has just started waits for a bucket that does not work.
  /// - Parameter isRefusal: the bucket has responded, and would respond the same again.
  mutating func noteFailure(in id: FolderID, isRefusal: Bool = false) {
    folders[id]?.lastLook = nil
    folders[id]?.withholdsUntil = nil
    if isRefusal || !isStart { folders[id]?.awaitsClaims = false }
  }

  /// For a schedule that is deleted, or has another folder.
  /// - Parameter former: under this name, the claim in the folder goes on.
  mutating func forget(_ id: FolderID, keepingAs former: FolderID? = nil) {
    guard var folder = folders.removeValue(forKey: id), let former else { return }
    folder.awaitsSnapshots = false
    folders[former] = folder
  }

  /// A person has decided that this server is the right one. Its record will pause all others.
  /// - Parameter force: takes over at once. Otherwise the server claims, and an objection pauses it.
  mutating func resume(as id: ServerID, force: Bool, now: Timestamp) {
    for key in Array(folders.keys) {
      folders[key]?.awaitsClaims = false
      folders[key]?.awaitsSnapshots = false
      if force { folders[key]?.withholdsUntil = nil }
    }
    guard standing.role != .owner || standing.hasDiverged else { return }
    if isClaiming, !force, !standing.hasDiverged {
      standing.isResumed = true
      return
    }
    standing = ServerStanding(
      id: id.moved(after: max(standing.id, lastRecord, standing.successor ?? .original)),
      role: force ? .owner : .claiming, restoreID: standing.restoreID,
      isResumed: true)
    if !force { beginClaim(now: now) }
  }

  // MARK: Rollbacks and clones

  /// Takes the snapshots of a folder that the server's data lacks. Call it after the first look for claims, because a
  /// replaced server must stay paused.
  /// - Parameter isComplete: false if the newest file could not be read. It may be the only evidence, so the first look
  ///   after a start goes on.
  /// - Returns: the newest of those which show that the server has started with a disk from its past. The caller stores
  ///   a restore, and calls `noteRollback`. A running server only notes them in `standing`, because it may be the one
  ///   that clients use.
  mutating func examine(
    _ lacking: [LackingSnapshot], in id: FolderID, isComplete: Bool = true, now: Timestamp
  ) -> LackingSnapshot? {
    var folder = folders[id] ?? Folder()
    let isAtStart = exchange(&folder.isAtStart, with: false) && now < firstLookDeadline
    let evidence = lacking.filter {
      $0.state.server == standing.id && !standing.reportedEpochs.contains($0.state.data.epoch)
    }.sorted { $0.state.data.index < $1.state.data.index }
    let isRolledBack = isAtStart && evidence.contains { !$0.isPassedOver }
    if isAtStart, !isComplete, !isRolledBack { return nil }
    folder.isExamined = true
    folder.awaitsSnapshots = false
    folders[id] = folder
    guard standing.role != .paused, let newest = evidence.last else { return nil }
    if isRolledBack { return newest }
    let epochs = standing.reportedEpochs + StringSet(evidence.map(\.state.data.epoch)).sorted()
    standing.reportedEpochs = Array(epochs.suffix(Self.maxReportedEpochs))
    standing.divergentSnapshot = newest.url
    return nil
  }

  /// The counterpart of `noteFailure` for a folder's snapshots.
  mutating func noteFailedExamination(of id: FolderID, isRefusal: Bool) {
    if isRefusal || !isStart { folders[id]?.awaitsSnapshots = false }
  }

  mutating func noteRollback(_ restore: RestoreRecord, now: Timestamp) {
    standing = standing.after(restore)
    beginClaim(now: now)
    for (id, folder) in folders where folder.isBucket { folders[id]?.awaitsClaims = true }
  }

  // MARK: Claiming

  /// Withholds work until the claim stands.
  private mutating func beginClaim(now: Timestamp) {
    for (id, var folder) in folders where folder.isBucket {
      folder.quietSince = nil
      folder.hasWrittenClaim = false
      folder.withholdsUntil = now + Self.firstLookTimeout
      folders[id] = folder
    }
  }

  private mutating func claim(
    _ listing: ClaimListing, in folder: inout Folder, of schedule: String, now: Timestamp
  ) -> [Action] {
    if ownClaims.contains(where: { listing.has(.objection, $0) }) {
      pause(by: nil, in: schedule)
      return []
    }
    // The records of earlier restores do not stop this one, even if their clocks were ahead.
    let formerID = standing.id
    if standing.role != .waiting, lastRecord > standing.id { standing.id = standing.id.moved(after: lastRecord) }
    if let earlier = standing.earlierClaim, listing.has(.claim, earlier) {
      standing.role = .owner
      return []
    }
    guard listing.has(.claim, standing.id) else {
      hasWaited = false
      folder.quietSince = nil
      if !folder.hasWrittenClaim, standing.role == .claiming { folder.withholdsUntil = now + Self.firstLookTimeout }
      folder.hasWrittenClaim = true
      return [.write(ClaimObject(.claim, standing.id))]
        + (formerID != standing.id && listing.has(.claim, formerID) ? [.delete(ClaimObject(.claim, formerID))] : [])
    }
    let since = folder.quietSince ?? now
    folder.quietSince = since
    if now - since >= Self.wait {
      if standing.role == .waiting { hasWaited = true } else { standing.role = .owner }
    } else if standing.role == .claiming {
      folder.withholdsUntil = now + Self.maxGap
    }
    return []
  }

  private mutating func pause(by successor: ServerID?, in schedule: String) {
    standing.role = .paused
    standing.successor = successor
    standing.schedule = schedule
  }

  // MARK: Owning

  /// A server that may be a copy objects to no other, so it can never pause its original.
  private func objections(to listing: ClaimListing) -> [Action] {
    let others = listing.openClaims.filter { !ownClaims.contains($0) }
    let refused: [ServerID]
    switch standing.role {
    case .owner, .reclaiming: refused = others
    // Of two empty servers, the first one goes on.
    case .waiting: refused = others.filter { $0 > standing.id }
    case .claiming: refused = []
    // Only an objection to its own ID ranks a copy's snapshots last. It may have lost in another way, or elsewhere.
    case .paused: refused = standing.successor != nil || listing.has(.objection, standing.id) ? [] : [standing.id]
    }
    return refused.prefix(Self.maxObjections).map { .write(ClaimObject(.objection, $0)) }
  }

  private func recording(_ listing: ClaimListing) -> [Action] {
    let isRecorded = standing.id == .original || listing.has(.record, standing.id)
    return (isRecorded ? [] : [.write(ClaimObject(.record, standing.id))])
      + ownClaims.filter { listing.has(.claim, $0) }.map { .delete(ClaimObject(.claim, $0)) }
  }
}
