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
    var lastLook: Timestamp?
    /// Since when the claim has been there, with the bucket reachable all the time.
    var quietSince: Timestamp?
    /// The marker at the first look. The inner nil stands for a folder without one.
    var firstMarker: Timestamp??
    var hasWrittenClaim: Bool = false
    var withholdsUntil: Timestamp?
  }

  static let interval: TimeSpan = .seconds(45)
  /// Covers two looks of a leader.
  static let wait: TimeSpan = .seconds(100)
  static let firstLookTimeout: TimeSpan = .seconds(10)
  static let claimingInterval: TimeSpan = .seconds(5)
  /// After a longer time without a look, the bucket may have been away for the original, too.
  private static let maxGap: TimeSpan = .seconds(30)
  private static let maxObjections: Int = 16

  private(set) var standing: ServerStanding
  /// For a waiting server: the claim has stood for long enough.
  private(set) var hasWaited: Bool = false
  /// By the name of their schedule.
  private var folders: StringMap<Folder> = [:]
  private var lastRecord: ServerID = .original

  /// - Parameter schedules: those with a bucket. Work is withheld until the first look into each.
  init(_ standing: ServerStanding, schedules: [String] = [], now: Timestamp) {
    self.standing = standing
    for name in schedules { folders[name] = Folder(withholdsUntil: now + Self.firstLookTimeout) }
  }

  /// Until when the server must not change other systems although it is not paused.
  var withholdsUntil: Timestamp? { folders.values.compactMap(\.withholdsUntil).max() }

  var isClaiming: Bool { [.waiting, .claiming, .reclaiming].contains(standing.role) }

  /// Whether a look must read the marker of Coffer 0.4.
  var needsMarker: Bool { isClaiming && standing.watchesMarker }

  /// Whether the server knows what a folder says now. A leader that does not must look before it saves a snapshot.
  func isCurrent(_ schedule: String, now: Timestamp) -> Bool {
    folders[schedule]?.lastLook.map { now <= $0 + Self.interval + Self.maxGap } ?? false
  }

  /// Whether the content of an objection or a record matters. All others need not be downloaded.
  func needsVerification(_ object: ClaimObject, among listing: ClaimListing) -> Bool {
    switch object.kind {
    case .claim: false
    case .record: object.server >= standing.id || listing.has(.claim, object.server)
    case .objection: ownClaims.contains(object.server) || listing.has(.claim, object.server)
    }
  }

  /// The time until the next look, after one whose actions have succeeded. After a failure, it is `interval`.
  func pause(after actions: [Action]) -> TimeSpan {
    // The wait begins when the claim is seen in the folder.
    if actions.contains(.write(ClaimObject(.claim, standing.id))) { return .seconds(1) }
    // After an objection or a record, another server may have been quicker.
    let writes = actions.contains { if case .write = $0 { true } else { false } }
    return writes || isClaiming ? Self.claimingInterval : Self.interval
  }

  private var ownClaims: [ServerID] { [standing.id] + [standing.earlierClaim].compactMap(\.self) }

  // MARK: Events

  mutating func observe(_ listing: ClaimListing, in schedule: String, now: Timestamp) -> [Action] {
    var folder = folders[schedule] ?? Folder()
    if folder.lastLook.map({ now - $0 > Self.maxGap }) ?? true { folder.quietSince = nil }
    folder.lastLook = now
    folder.withholdsUntil = nil
    lastRecord = max(lastRecord, listing.lastRecord ?? lastRecord)
    var actions: [Action] = []
    if isClaiming {
      actions = claim(listing, in: &folder, of: schedule, now: now)
    } else if standing.role == .owner, lastRecord > standing.id {
      pause(by: lastRecord, in: schedule)
    }
    folders[schedule] = folder
    return objections(to: listing) + actions + (standing.role == .owner ? recording(listing) : [])
  }

  /// A server never waits for a bucket that does not work.
  mutating func noteFailure(in schedule: String) {
    folders[schedule]?.lastLook = nil
    folders[schedule]?.withholdsUntil = nil
  }

  /// For a schedule that is deleted, or has another folder.
  mutating func forget(_ schedule: String) { folders[schedule] = nil }

  /// A person has decided that this server is the right one. Its record will pause all others.
  mutating func resume(as id: ServerID) {
    guard standing.role != .owner else { return }
    standing = ServerStanding(
      id: id.moved(after: max(standing.id, lastRecord, standing.successor ?? .original)), restoreID: standing.restoreID,
      isResumed: true)
    folders = [:]
  }

  // MARK: Claiming

  private mutating func claim(
    _ listing: ClaimListing, in folder: inout Folder, of schedule: String, now: Timestamp
  ) -> [Action] {
    if folder.firstMarker == nil { folder.firstMarker = .some(listing.marker) }
    let isRenewed = needsMarker && listing.marker != nil && folder.firstMarker != .some(listing.marker)
    if isRenewed || ownClaims.contains(where: { listing.has(.objection, $0) }) {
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
