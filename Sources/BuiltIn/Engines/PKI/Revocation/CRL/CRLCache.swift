internal import Primitives

/// The CRLs of a mount that were built since it was opened. They are built when a client asks for them.
final class CRLCache: Sendable {
  /// What has changed. A CRL is outdated if these numbers are higher than when it was built.
  struct Changes: Sendable, Equatable {
    var revocations = 0
    /// Requests to build all CRLs again.
    var rotations = 0
    var deltaRotations = 0
  }

  private let changes = Locked(Changes())
  /// By the folder of the authority.
  private let slots = Locked<StringMap<FiberMutex<PublishedCRL?>>>([:])

  var currentChanges: Changes { changes.withLock { $0 } }
  func noteRevocation() { changes.withLock { $0.revocations += 1 } }
  func rotate() { changes.withLock { $0.rotations += 1 } }
  func rotateDeltas() { changes.withLock { $0.deltaRotations += 1 } }

  /// The authority's CRLs. They are behind a mutex, so that a CRL is built once for all who wait for it.
  func slot(_ folder: String) -> FiberMutex<PublishedCRL?> {
    slots.withLock { slots in
      if let slot = slots[folder] { return slot }
      let slot = FiberMutex<PublishedCRL?>(nil)
      slots[folder] = slot
      return slot
    }
  }

  func removeAll() { slots.withLock { $0 = [:] } }
}

/// An authority's complete CRL, and the delta CRL of what has changed since.
struct PublishedCRL: Sendable {
  struct Signed: Sendable {
    /// In DER.
    let der: [UInt8]
    let number: UInt64
    let thisUpdate: Timestamp
    let nextUpdate: Timestamp
    let changes: CRLCache.Changes
  }

  /// What else determines the contents of a CRL.
  struct Origin: Sendable, Equatable {
    let algorithm: String
    let isEmpty: Bool
  }

  var complete: Signed
  var delta: Signed?
  let origin: Origin

  /// Whether the complete CRL has to be built again.
  func isOutdated(_ settings: CRLConfig, _ changes: CRLCache.Changes, _ origin: Origin, now: Timestamp)
    -> Bool
  {
    if changes.rotations != complete.changes.rotations || complete.needsRenewal(settings, now: now) { return true }
    if origin != self.origin { return true }
    return !settings.isRebuiltBeforeExpiry && changes.revocations != complete.changes.revocations
  }

  /// Whether the delta CRL has to be built again.
  func hasOutdatedDelta(_ settings: CRLConfig, _ changes: CRLCache.Changes, now: Timestamp) -> Bool {
    guard let delta else { return true }
    if changes.deltaRotations != delta.changes.deltaRotations || delta.needsRenewal(settings, now: now) { return true }
    return changes.revocations != delta.changes.revocations && now >= delta.thisUpdate + settings.deltaInterval.value
  }
}

extension PublishedCRL.Signed {
  fileprivate func needsRenewal(_ settings: CRLConfig, now: Timestamp) -> Bool {
    // Clients refuse a CRL that was built while the clock was ahead.
    if thisUpdate.isAhead(of: now) { return true }
    let lifetime = nextUpdate - thisUpdate
    let grace = min(settings.gracePeriod.value, TimeSpan(nanoseconds: lifetime.nanoseconds / 2))
    return now >= nextUpdate - grace
  }
}
