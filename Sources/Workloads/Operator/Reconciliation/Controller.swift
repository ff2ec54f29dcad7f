package import KubernetesClient
package import Primitives
internal import WorkloadAccess

/// Decides which object gets an attempt, and when. It knows what each object uses, so a change of a ServiceAccount, a
/// login or a secret on the server starts the attempts that depend on it, and no others.
///
/// It is a plain state machine: the runtime reports watched changes, events of servers and finished attempts.
package struct Controller: Sendable {
  /// An attempt that can begin.
  package struct Work: Sendable {
    package let key: ObjectKey
    package let object: KubernetesObject
    package let memory: ObjectMemory
    package let endedLeases: StringSet
    package let isWatchDown: Bool
  }

  /// An attempt that misses more reports is repeated in any case.
  private static let maxMissedReports: Int = 500
  /// An object that keeps failing can be edited again and again.
  private static let maxLoginsPerObject: Int = 64

  package private(set) var cache = ObjectCache()
  package private(set) var outOfSync = OutOfSync()
  private var subscriptions = Subscriptions()
  private var announcedSubscriptions = 0
  /// What servers have reported during each running attempt. Only its end tells which of that concerns it.
  private var missed: [ObjectKey: [SubscriptionReport]] = [:]
  private var queue: WorkQueue
  /// Types that have a reconciler, by plural.
  private let reconciled: StringSet
  private let scopes: [WatchScope]
  private var memories: [ObjectKey: ObjectMemory] = [:]
  /// What the last and the running attempt of each object used, and the reverse.
  private var uses: [ObjectKey: [ObjectKey]] = [:]
  private var users: [ObjectKey: Set<ObjectKey>] = [:]
  /// Objects whose leases end with the token of a login, by its id, and the reverse.
  private var followers: StringMap<Set<ObjectKey>> = [:]
  private var followed: [ObjectKey: [String]] = [:]
  /// The ids of the logins with which each object has last sent requests.
  private var logins: [ObjectKey: [String]] = [:]
  /// Objects that wait for a server, by its address.
  private var waiting: StringMap<Set<ObjectKey>> = [:]

  /// - Parameters:
  ///   - scopes: what the watches report.
  ///   - workers: how many attempts run at the same time.
  package init(reconciled: [ResourceType], scopes: [WatchScope], workers: Int = 16) {
    self.reconciled = StringSet(reconciled.map(\.plural))
    self.scopes = scopes
    queue = WorkQueue(workers: workers)
  }

  // MARK: Changes in the cluster

  package mutating func observe(_ scope: WatchScope, _ event: WatchEvent, now: Timestamp) {
    let type = scope.type
    switch event {
    case .changed(let object): observe(type, object, now: now)
    case .deleted(let object): forget(type, object.name, uid: object.uid, now: now)
    case .replaced(let objects):
      let present = Set(objects.map(\.name))
      let gone = cache.objects(type, namespace: scope.namespace).filter {
        !present.contains($0.name) && scope.contains($0)
      }
      for object in gone { forget(type, object.name, uid: object.uid, now: now) }
      for object in objects { observe(type, object, now: now) }
    }
  }

  /// Stores the result of a write, so that the next attempt sees it before the watch reports it.
  package mutating func store(_ type: ResourceType, _ object: KubernetesObject) {
    if object.isBeingDeleted && object.finalizers.isEmpty {
      forget(type, object.name, uid: object.uid, now: Timestamp(nanoseconds: 0))
    } else if scopes.contains(where: { $0.type == type && $0.contains(object) }) {
      let key = ObjectKey(type, object.name)
      let old = cache[key]
      guard cache.store(type, object), reconciled.contains(type.plural) else { return }
      // The watch's report will not count as a change, so resources that the operator makes for others get their
      // attempt here.
      let isNews = old.map { ObjectChange.isRelevant(from: $0, to: object, type) } ?? true
      if isNews { queue.add(key, at: Timestamp(nanoseconds: 0)) }
    }
  }

  /// The operator deleted an object.
  package mutating func delete(_ type: ResourceType, _ name: ObjectName, uid: String) {
    guard let object = cache[ObjectKey(type, name)], object.finalizers.isEmpty else { return }
    forget(type, name, uid: uid, now: Timestamp(nanoseconds: 0))
  }

  private mutating func observe(_ type: ResourceType, _ object: KubernetesObject, now: Timestamp) {
    let key = ObjectKey(type, object.name)
    let old = cache[key]
    guard cache.store(type, object) else { return }
    if let old, !ObjectChange.isRelevant(from: old, to: object, type) { return }
    if reconciled.contains(type.plural) { queue.add(key, at: now) }
    // Labels and annotations of a store ask for an attempt of the store, but mean nothing to the objects that use it.
    // Objects without a specification have no generation.
    if let old, object.generation > 0, old.uid == object.uid, old.generation == object.generation { return }
    wakeUsers(of: key, now: now)
  }

  private mutating func forget(_ type: ResourceType, _ name: ObjectName, uid: String, now: Timestamp) {
    let key = ObjectKey(type, name)
    guard cache.remove(type, name, uid: uid) else { return }
    wakeUsers(of: key, now: now)
    guard reconciled.contains(type.plural) else { return }
    queue.remove(key)
    memories[key] = nil
    logins[key] = nil
    record(key, uses: [])
    subscriptions.follow([], for: key, refresh: nil, keeping: nil)
    forgetServers(of: key)
    outOfSync.remove(key)
  }

  /// Removes what the last attempt waited for, and the logins that it followed.
  private mutating func forgetServers(of key: ObjectKey) {
    // The view of the keys would keep the sets alive, and each removal would copy one.
    for address in Array(waiting.keys) { waiting[address]?.remove(key) }
    for login in followed.removeValue(forKey: key) ?? [] {
      followers[login]?.remove(key)
      if followers[login]?.isEmpty == true { followers[login] = nil }
    }
  }

  private mutating func wakeUsers(of key: ObjectKey, now: Timestamp) {
    for user in users[key] ?? [] { queue.add(user, at: now) }
  }

  /// Starts an attempt for all objects of an API group, because another operator began or stopped to serve them.
  package mutating func reconsider(group: String, now: Timestamp) {
    for type in scopes.map(\.type) where type.group == group && reconciled.contains(type.plural) {
      for name in cache.names(type) { queue.add(ObjectKey(type, name), at: now) }
    }
  }

  // MARK: Attempts

  /// The time of the next attempt.
  package mutating func nextAttempt() -> Timestamp? { queue.next() }

  /// Whether the object was deleted after its attempt began.
  package func isDeleted(_ work: Work) -> Bool {
    guard let object = cache[work.key], object.uid == work.object.uid else { return true }
    return object.isBeingDeleted && !work.object.isBeingDeleted
  }

  /// Begins an attempt that is due, for the namespace whose turn it is.
  package mutating func begin(now: Timestamp) -> Work? {
    while let key = queue.take(now: now) {
      if let object = cache[key] {
        missed[key] = []
        return Work(
          key: key, object: object, memory: memories[key] ?? ObjectMemory(),
          endedLeases: subscriptions.endedLeases(of: key),
          isWatchDown: subscriptions.isPolled(key))
      }
      queue.finish(key, next: nil, now: now)
    }
    return nil
  }

  /// A watched object, for the running attempt of `user`. From now on a change of it starts the next attempt.
  package mutating func read(_ key: ObjectKey, for user: ObjectKey) -> KubernetesObject? {
    if users[key, default: []].insert(user).inserted { uses[user, default: []].append(key) }
    return cache[key]
  }

  package mutating func end(
    _ key: ObjectKey, _ attempt: Attempt, _ outcome: AttemptOutcome, now: Timestamp, random: UInt64
  ) {
    let reports = missed.removeValue(forKey: key) ?? []
    guard cache[key] != nil else {
      queue.finish(key, next: nil, now: now)
      queue.remove(key)
      record(key, uses: [])
      return
    }
    memories[key] = attempt.memory
    outOfSync.record(key, outcome.next, now: now)
    record(key, uses: attempt.uses)
    let triggers = attempt.triggers
    let deadline = triggers.deadline.map { now + $0 }
    // A failed attempt may not have reached the logins that its leases depend on.
    let earlierLogins = outcome.hasFailed || !outcome.isComplete ? logins[key] ?? [] : []
    let ids = (triggers.usedLogins.map(\.id) + earlierLogins).withoutDuplicates()
    logins[key] = ids.isEmpty ? nil : Array(ids.prefix(Self.maxLoginsPerObject))
    forgetServers(of: key)
    for login in triggers.followedLogins.map(\.id) {
      followers[login, default: []].insert(key)
      followed[key, default: []].append(login)
    }
    var refresh: Subscriptions.Refresh?
    switch outcome.next {
    case .never: queue.finish(key, next: nil, now: now)
    case .after(let span): queue.finish(key, next: now + span, now: now)
    case .retry:
      queue.fail(key, now: now, random: random)
      if let interval = triggers.readInterval { queue.add(key, at: now + interval) }
    case .whenAvailable(let address):
      waiting[address, default: []].insert(key)
      queue.wait(key, now: now)
    case .refresh(let interval):
      let verification = now + Subscriptions.verification(of: key)
      refresh = .init(interval: interval, due: now + interval, latest: min(deadline ?? verification, verification))
      queue.finish(key, next: now + interval, now: now)
    }
    if let deadline { queue.add(key, at: deadline) }
    subscriptions.follow(
      triggers.topics, for: key, refresh: triggers.isComplete ? refresh : nil,
      keeping: outcome.hasFailed ? triggers.usedLogins : nil)
    let affected = reports.flatMap { subscriptions.handle($0, only: key) }
    if !affected.isEmpty || reports.count >= Self.maxMissedReports { queue.add(key, at: now) }
  }

  private mutating func record(_ key: ObjectKey, uses new: [ObjectKey]) {
    for used in uses[key] ?? [] where !new.contains(used) {
      users[used]?.remove(key)
      if users[used]?.isEmpty == true { users[used] = nil }
    }
    for used in new { users[used, default: []].insert(key) }
    uses[key] = new.isEmpty ? nil : new
  }

  // MARK: Servers

  /// The addresses of servers that objects wait for.
  package var awaitedServers: [String] { waiting.filter { !$0.value.isEmpty }.map(\.key) }

  package mutating func serverIsAvailable(_ address: String, now: Timestamp, random: UInt64) {
    for key in waiting.removeValue(forKey: address) ?? [] { queue.resume(key, now: now, random: random) }
  }

  /// These attempts are likely to fail, so they add no delay to the one after the server's return.
  package mutating func retryDuringOutage(_ address: String, now: Timestamp) {
    for key in waiting[address] ?? [] { queue.add(key, at: now) }
  }

  /// The logins that objects need.
  package var usedLogins: StringSet { StringSet(followers.keys).union(subscriptions.logins) }

  /// The logins with which the existing objects have last sent requests.
  package var recentLogins: StringSet { StringSet(logins.values.joined()) }

  package func recentLogins(of key: ObjectKey) -> [String] { logins[key] ?? [] }

  /// Whether another object has leases of the login.
  package func isFollowed(_ login: String, byOthersThan key: ObjectKey) -> Bool {
    followers[login]?.contains { $0 != key } ?? false
  }

  /// The operator logged in again. The leases of the previous token end soon.
  package mutating func loggedInAgain(_ login: String, now: Timestamp) {
    for key in followers[login] ?? [] { queue.add(key, at: now) }
  }

  // MARK: Events of servers

  /// The paths that need a watch; nil if they are the same as last time.
  package mutating func takeSubscriptions() -> [SubscriptionRequest]? {
    guard subscriptions.version != announcedSubscriptions else { return nil }
    announcedSubscriptions = subscriptions.version
    return subscriptions.wanted
  }

  package mutating func report(_ report: SubscriptionReport, now: Timestamp) {
    if case .confirmed = report.notice {
      for (key, old, new) in subscriptions.confirm(report, now: now) { queue.postpone(key, from: old, to: new) }
      return
    }
    for key in subscriptions.handle(report) { queue.add(key, at: now) }
    for key in Array(missed.keys) where missed[key]?.count ?? 0 < Self.maxMissedReports { missed[key]?.append(report) }
  }
}
