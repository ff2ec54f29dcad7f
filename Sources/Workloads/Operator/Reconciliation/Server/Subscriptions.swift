internal import KubernetesClient
internal import Primitives
package import WorkloadAccess

/// Something on a server whose change or end starts an attempt.
struct Topic: Sendable, Equatable {
  let login: LoginSettings
  let namespace: String
  let path: String
  /// Empty for the secret at the path. Otherwise the topic is this lease, which a request for the path has made.
  let lease: String
}

/// The paths for which a login needs a watch.
package struct SubscriptionRequest: Sendable {
  package let login: LoginSettings
  /// Of the login and the namespace.
  package let id: String
  package let paths: [String]
  /// Of the paths.
  package var namespace: String = ""
}

/// What one stream says.
package struct SubscriptionReport: Sendable {
  /// That of the request.
  package let id: String
  /// All of the stream.
  package let paths: [String]
  package let notice: OpenWatch.Notice

  package init(id: String, paths: [String], _ notice: OpenWatch.Notice) {
    self.id = id
    self.paths = paths
    self.notice = notice
  }
}

/// Which objects follow which topics, and until when the servers have confirmed that nothing has changed.
struct Subscriptions: Sendable {
  /// An attempt that is due only to look for changes.
  struct Refresh: Sendable {
    let interval: TimeSpan
    var due: Timestamp
    let latest: Timestamp
  }

  private struct Entry: Sendable {
    let source: String
    let path: String
    let lease: String
    var confirmed: Timestamp?
  }

  private struct Reader: Sendable {
    var entries: [Entry]
    var endedLeases: StringSet
    var refresh: Refresh?
    let hasFailed: Bool
  }

  /// What one login reads in one namespace.
  private struct Source: Sendable {
    let login: LoginSettings
    let loginID: String
    let namespace: String
  }

  /// A refresh is put off only when it is this near. That is more than the time between two confirmations.
  private static let lead: TimeSpan = .seconds(5)

  private var readers: [ObjectKey: Reader] = [:]
  private var sources: StringMap<Source> = [:]
  /// The objects that follow a path, by source and path.
  private var topics: StringMap<StringMap<Set<ObjectKey>>> = [:]
  /// The paths whose watch is down, by source.
  private var polled: StringMap<StringSet> = [:]
  /// Changes with each path that is added or no longer followed.
  private(set) var version = 0

  /// The time after which an object is read again in spite of confirmations: an hour, spread by name. A write whose
  /// request has failed can have taken effect without an event.
  static func verification(of key: ObjectKey) -> TimeSpan {
    let spread = key.description.utf8.reduce(UInt64(5381)) { ($0 &* 33) ^ UInt64($1) } % 600
    return .seconds(3300 + Int64(spread))
  }

  /// The paths that need a watch, by source.
  var wanted: [SubscriptionRequest] {
    sources.sorted { $0.key < $1.key }.map { id, source in
      SubscriptionRequest(
        login: source.login, id: id, paths: (topics[id] ?? [:]).keys.sorted { $0 < $1 }, namespace: source.namespace)
    }
  }

  var logins: [String] { sources.values.map(\.loginID) }

  func endedLeases(of key: ObjectKey) -> StringSet { readers[key]?.endedLeases ?? [] }

  func isPolled(_ key: ObjectKey) -> Bool {
    !polled.isEmpty && readers[key]?.entries.contains { polled[$0.source]?.contains($0.path) == true } == true
  }

  /// Replaces the topics of an object.
  /// - Parameter kept: after a failure, the logins whose earlier topics stay. The attempt may not have reached them.
  mutating func follow(_ new: [Topic], for key: ObjectKey, refresh: Refresh?, keeping kept: [LoginSettings]?) {
    let old = readers[key]
    var entries: [Entry] = []
    var last: (login: LoginSettings, id: String)?
    for topic in new {
      let loginID = last.flatMap { $0.login == topic.login ? $0.id : nil } ?? topic.login.id
      last = (topic.login, loginID)
      let id = topic.namespace == topic.login.namespace ? loginID : CompoundKey.of([loginID, topic.namespace])
      sources[id] = Source(login: topic.login, loginID: loginID, namespace: topic.namespace)
      entries.append(Entry(source: id, path: topic.path, lease: topic.lease))
    }
    for entry in old?.entries ?? [] where sources[entry.source].map({ kept?.contains($0.login) }) == true {
      if !entries.contains(where: { $0.source == entry.source && $0.path == entry.path }) { entries.append(entry) }
    }
    for entry in old?.entries ?? [] { topics[entry.source]?[entry.path]?.remove(key) }
    for entry in entries {
      if topics[entry.source]?[entry.path] == nil { version += 1 }
      topics[entry.source, default: [:]][entry.path, default: []].insert(key)
    }
    for entry in old?.entries ?? [] where topics[entry.source]?[entry.path]?.isEmpty == true {
      topics[entry.source]?[entry.path] = nil
      if topics[entry.source]?.isEmpty == true {
        topics[entry.source] = nil
        sources[entry.source] = nil
        polled[entry.source] = nil
      }
      version += 1
    }
    let ended = StringSet(entries.map(\.lease).filter { old?.endedLeases.contains($0) == true })
    readers[key] =
      entries.isEmpty ? nil : Reader(entries: entries, endedLeases: ended, refresh: refresh, hasFailed: kept != nil)
  }

  /// Returns the objects that need an attempt.
  /// - Parameter only: leaves out all other objects.
  mutating func handle(_ report: SubscriptionReport, only: ObjectKey? = nil) -> [ObjectKey] {
    switch report.notice {
    case .started, .poll:
      if only == nil, sources[report.id] != nil {
        var paths = StringSet((polled[report.id] ?? []).filter { !report.paths.contains($0) })
        if report.notice == .poll { paths.formUnion(report.paths) }
        polled[report.id] = paths.isEmpty ? nil : paths
      }
      return outdated(report.id, report.paths, only)
    case .changed(let paths): return outdated(report.id, paths, only)
    case .leaseEnded(let lease):
      let holders = followers(report.id, report.paths, only).filter { key in
        !lease.isEmpty && readers[key]?.entries.contains { $0.lease == lease } == true
      }
      for key in holders { readers[key]?.endedLeases.insert(lease) }
      return holders
    case .confirmed: return []
    }
  }

  private func outdated(_ id: String, _ paths: [String], _ only: ObjectKey?) -> [ObjectKey] {
    followers(id, paths, only).filter { key in
      // A failed attempt revokes the lease that it has made. That can be reported as a change of the path, and would
      // start the next one at once.
      guard let reader = readers[key], reader.hasFailed else { return true }
      return reader.entries.contains { $0.source == id && $0.lease.isEmpty && paths.contains($0.path) }
    }
  }

  private func followers(_ id: String, _ paths: [String], _ only: ObjectKey?) -> [ObjectKey] {
    let all: Set<ObjectKey> = paths.reduce(into: []) { $0.formUnion(topics[id]?[$1] ?? []) }
    return only.map { all.contains($0) ? [$0] : [] } ?? Array(all)
  }

  /// Returns the refreshes that can be put off. Each stays within its interval after the confirmation of all its
  /// topics.
  mutating func confirm(
    _ report: SubscriptionReport, now: Timestamp
  ) -> [(key: ObjectKey, from: Timestamp, to: Timestamp)] {
    guard case .confirmed(let paths, let coversLeases) = report.notice else { return [] }
    let covered = StringSet(paths)
    let named = StringSet(report.paths)
    return followers(report.id, report.paths, nil).compactMap { key in
      // An attempt that is due already may stand for a change, too.
      guard var reader = readers[key], let refresh = reader.refresh, refresh.due > now, refresh.due - now <= Self.lead
      else { return nil }
      defer { readers[key] = reader }
      for (index, entry) in reader.entries.enumerated() where entry.source == report.id && named.contains(entry.path) {
        if entry.lease.isEmpty ? covered.contains(entry.path) : coversLeases { reader.entries[index].confirmed = now }
      }
      let times = reader.entries.compactMap(\.confirmed)
      guard times.count == reader.entries.count, let oldest = times.min() else { return nil }
      let due = min(oldest + refresh.interval, refresh.latest)
      guard due > refresh.due else { return nil }
      reader.refresh?.due = due
      return (key, refresh.due, due)
    }
  }
}
