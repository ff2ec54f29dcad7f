internal import Primitives

/// Decides from the markers that a leader finds before each renewal whether a second server of its cluster is alive.
///
/// A foreign marker proves nothing by itself: each restored server finds that of its predecessor, and one write of that
/// server can still be on its way. Only a marker that is renewed again and again is that of a rival, or a fresh one of
/// a later restore: that server has replaced this one while it was away.
struct MarkerRule {
  private static let renewalsOfRival: Int = 2
  private static let quietLooksUntilAlone: Int = 2

  /// The last foreign marker, while its writer may be alive.
  private var suspect: LeaderMarker?
  private var renewals: Int = 0
  private var quietLooks: Int = 0
  private var hasLooked: Bool = false
  private var lastFound: LeaderMarker?
  private let mayHaveOriginal: Bool

  /// - Parameter mayHaveOriginal: the data was restored, and nothing has shown that the original is gone.
  init(mayHaveOriginal: Bool) { self.mayHaveOriginal = mayHaveOriginal }

  /// The marker of a second server that is alive.
  var rival: LeaderMarker? { renewals >= Self.renewalsOfRival ? suspect : nil }

  /// Whether this server must leave the folder alone for now. Of two servers, the one that was restored later yields.
  func yields(restoreTime: Timestamp) -> Bool {
    hasLooked ? suspect.map { $0.restoreTime < restoreTime } ?? false : mayHaveOriginal
  }

  /// - Returns: whether to renew the marker.
  mutating func observe(_ found: LeaderMarker?, own: LeaderMarker) -> Bool {
    let isNew = found != lastFound
    defer {
      hasLooked = true
      lastFound = found
    }
    guard let found, found.restoreID != own.restoreID, isNew else {
      noteQuiet()
      // A later term is that of this leader's successor. If nobody renews it, the volumes have gone back in time.
      return !(isNew && found?.term ?? 0 > own.term)
    }
    if hasLooked { renewals += 1 }
    let isSuccessor = found.restoreTime > own.restoreTime
    if hasLooked || (mayHaveOriginal || isSuccessor) && own.time - found.time < LeaderMarker.timeout {
      suspect = found
      if isSuccessor { renewals = Self.renewalsOfRival }
    }
    quietLooks = 0
    return true
  }

  /// Snapshots never depend on a marker that cannot be read.
  mutating func noteFailure() {
    hasLooked = true
    noteQuiet()
  }

  private mutating func noteQuiet() {
    quietLooks += 1
    guard quietLooks >= Self.quietLooksUntilAlone else { return }
    suspect = nil
    renewals = 0
  }
}
