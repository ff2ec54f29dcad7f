internal import EngineAPI
internal import Identity
internal import Primitives
internal import StorageAPI
internal import Tokens

/// Keeps what a standby has in memory in agreement with the leader's changes. The store reports each change after it
/// became visible, and before the standby confirms any read that must see it.
final class ChangeFollower: Sendable {
  private typealias Change = (key: StorageKey, data: FollowedData)

  private struct Progress {
    /// Nil until `connect`. Changes are collected until then.
    var state: ActiveState?
    var earlyChanges: [Change] = []
    /// The last change that is taken into account.
    var index: CommitIndex
    /// Increases with each change that can concern the rights of a request that is running.
    var rights: UInt64 = 0
    var isOutdated = false
  }

  let tenants: StaleTenants = StaleTenants()
  private let progress: Locked<Progress>

  /// - Parameter index: the last change that the state will contain in any case.
  init(after index: CommitIndex) { progress = Locked(Progress(index: index)) }

  /// True if the state has to be created again, because the leader has changed something that is rarely changed, such
  /// as a mount of the root.
  var isOutdated: Bool { progress.withLock { $0.isOutdated } }

  /// The point in the sequence of changes at which a read begins.
  struct Mark {
    fileprivate let rights: UInt64
  }

  /// Nil if the state is outdated.
  func mark() -> Mark? { progress.withLock { $0.isOutdated ? nil : Mark(rights: $0.rights) } }

  /// False if a read may have combined old rights with newer data.
  /// - Parameter visible: the last change that the read can have seen.
  func isConsistent(since mark: Mark, visible: CommitIndex) -> Bool {
    progress.withLock { !$0.isOutdated && $0.rights == mark.rights && $0.index >= visible }
  }

  // MARK: Changes

  /// Applies the changes that came while the state was created.
  func connect(_ state: ActiveState) {
    let early = progress.withLock { progress -> [Change] in
      progress.state = state
      defer { progress.earlyChanges = [] }
      return progress.earlyChanges
    }
    for change in early { apply(change, to: state) }
  }

  func follow(_ change: StoreChange) {
    switch change {
    case .everything: progress.withLock { $0.isOutdated = true }
    case .writes(let writes, let index):
      for write in writes {
        switch write {
        case .put(let key, _), .delete(let key): changed(StorageKey(key))
        case .deletePrefix(let prefix):
          // The folder of a namespace is deleted together with its record.
          if ![nil, .tenantRecord].contains(FollowedData(StorageKey(prefix))) {
            progress.withLock { $0.isOutdated = true }
          }
        }
      }
      progress.withLock { $0.index = max($0.index, index) }
    }
  }

  private func changed(_ key: StorageKey) {
    guard let data = FollowedData(key) else { return }
    let state = progress.withLock { progress -> ActiveState? in
      if progress.state == nil { progress.earlyChanges.append((key, data)) }
      return progress.state
    }
    if let state { apply((key, data), to: state) }
  }

  private func apply(_ change: Change, to state: ActiveState) {
    var concernsRights = true
    let id = change.key.namespace
    switch change.data {
    case .token: concernsRights = state.tokens.forget(storageKey: change.key.complete)
    case .policy: state.namespaces.noteChange(in: id)?.policies.invalidateCache()
    case .identity:
      if change.key.relative.hasPrefix(IdentityStore.groupFolder) { state.foreignMembers.invalidate(id) }
      guard let namespace = state.namespaces.noteChange(in: id) else { break }
      namespace.identity.invalidate(storageKey: change.key.relative)
      if !id.isRoot { tenants.add(.identity, of: id) }
    case .tenantMounts: if state.namespaces.noteChange(in: id) != nil { tenants.add(.mounts, of: id) }
    case .tenantRecord: tenants.add(.record, of: id)
    case .everything: progress.withLock { $0.isOutdated = true }
    }
    if concernsRights { progress.withLock { $0.rights &+= 1 } }
  }
}

/// The part of a standby's memory that a change concerns.
enum FollowedData {
  case token
  case policy
  case identity
  case tenantMounts
  case tenantRecord
  /// Changes are rare, and the state is created again.
  case everything

  /// Nil if nothing that a read on a standby needs is in memory. Engines compare the commit index of stored values.
  init?(_ key: StorageKey) {
    switch key.keyClass {
    case .token: self = .token
    case .policy: self = .policy
    case .identity: self = .identity
    case .namespace: self = .tenantRecord
    case .mountTable: self = key.namespace.isRoot ? .everything : .tenantMounts
    case .seal, .other: self = .everything
    case .mountData, .passwordPolicy, .secondFactor, .lockout, .lease, .leaseQuota, .keyring, .snapshotSchedule,
      .approval, .consensus, .history:
      return nil
    }
  }
}
