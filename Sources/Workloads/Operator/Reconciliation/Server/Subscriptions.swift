internal import KubernetesClient
internal import Primitives

/// The paths for which a login needs events.
package struct SubscriptionRequest: Sendable {
  package let login: LoginSettings
  /// Of the login and the namespace.
  package let id: String
  package let paths: [String]
  /// Of the paths.
  package var namespace: String = ""
}

/// What happens with a subscription.
package enum SubscriptionReport: Sendable {
  /// The server sends events for these paths from now on. What was read before may be outdated.
  case subscribed(login: String, paths: [String])
  case unsubscribed(login: String, paths: [String])
  case changed(login: String, path: String)
}

/// Which paths of the servers need change events, and for which the events arrive.
struct Subscriptions: Sendable {
  private struct Reader: Sendable {
    var id: String
    var paths: [String]
    var interval: TimeSpan
  }

  /// What one login reads in one namespace.
  private struct Source: Sendable {
    let login: LoginSettings
    let loginID: String
    let namespace: String
  }

  private var readers: [ObjectKey: Reader] = [:]
  private var sources: StringMap<Source> = [:]
  /// The objects that read a path, by login and path.
  private var topics: StringMap<StringMap<Set<ObjectKey>>> = [:]
  /// Readers that were removed since the last `prune`. Most come back at once, with the same paths.
  private var removed: [Reader] = []
  /// How many streams send the events of a path, by login and path. A stream can begin before the one that it replaces
  /// has ended, and it goes on while nobody reads the path.
  private var streams: StringMap<StringMap<Int>> = [:]
  /// Changes with each path that is added or no longer read.
  private(set) var version = 0

  /// The time until a covered object is read again, in case an event was lost: an hour, spread by name.
  static func verification(of key: ObjectKey) -> TimeSpan {
    let spread = key.description.utf8.reduce(UInt64(5381)) { ($0 &* 33) ^ UInt64($1) } % 600
    return .seconds(3300 + Int64(spread))
  }

  /// The paths that need events, by login.
  var wanted: [SubscriptionRequest] {
    sources.map { id, source in
      SubscriptionRequest(
        login: source.login, id: id, paths: (topics[id] ?? [:]).keys.sorted { $0 < $1 }, namespace: source.namespace)
    }
  }

  var logins: [String] { sources.values.map(\.loginID) }

  mutating func add(_ key: ObjectKey, reads: [ServerPath], interval: TimeSpan) {
    guard let first = reads.first, reads.allSatisfy({ $0.login == first.login && $0.namespace == first.namespace })
    else { return }
    let loginID: String = first.login.id
    let reader: Reader = Reader(
      id: first.namespace == first.login.namespace ? loginID : CompoundKey.of([loginID, first.namespace]),
      paths: reads.map(\.path), interval: interval)
    sources[reader.id] = Source(login: first.login, loginID: loginID, namespace: first.namespace)
    readers[key] = reader
    for path in reader.paths {
      if topics[reader.id]?[path] == nil { version += 1 }
      topics[reader.id, default: [:]][path, default: []].insert(key)
    }
  }

  mutating func remove(_ key: ObjectKey) {
    guard let reader = readers.removeValue(forKey: key) else { return }
    for path in reader.paths { topics[reader.id]?[path]?.remove(key) }
    removed.append(reader)
  }

  /// Forgets paths that nobody reads any more.
  mutating func prune() {
    for reader in removed {
      for path in reader.paths where topics[reader.id]?[path]?.isEmpty == true {
        topics[reader.id]?[path] = nil
        version += 1
      }
      if topics[reader.id]?.isEmpty == true { (topics[reader.id], sources[reader.id]) = (nil, nil) }
    }
    removed = []
  }

  func isCovered(_ key: ObjectKey) -> Bool {
    guard let reader = readers[key], !reader.paths.isEmpty else { return false }
    return reader.paths.allSatisfy { streams[reader.id]?[$0] != nil }
  }

  /// Returns the objects that read one of the paths.
  mutating func activate(_ id: String, _ paths: [String]) -> Set<ObjectKey> {
    var affected: Set<ObjectKey> = []
    for path in paths {
      streams[id, default: [:]][path, default: 0] += 1
      affected.formUnion(readers(id, path))
    }
    return affected
  }

  /// Returns the objects that must be polled again.
  mutating func deactivate(_ id: String, _ paths: [String]) -> [(ObjectKey, TimeSpan)] {
    var affected: Set<ObjectKey> = []
    for path in paths {
      let left = (streams[id]?[path] ?? 0) - 1
      streams[id]?[path] = left > 0 ? left : nil
      if left <= 0 { affected.formUnion(readers(id, path)) }
    }
    if streams[id]?.isEmpty == true { streams[id] = nil }
    return affected.compactMap { key in readers[key].map { (key, $0.interval) } }
  }

  func readers(_ id: String, _ path: String) -> Set<ObjectKey> { topics[id]?[path] ?? [] }
}
