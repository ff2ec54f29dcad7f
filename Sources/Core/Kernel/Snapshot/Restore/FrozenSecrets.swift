internal import AccessPolicy
internal import EngineAPI
package import Primitives
internal import ServerProblems
package import Tokens

/// The Kubernetes Secrets that the operator has frozen (users see `Held`), because this server may have lost their
/// values.
///
/// The operator reports each one again and again with the login of its resource. So the server knows which paths that
/// login may read, and `import-secrets` need not believe a resource that tenants can edit. Only the leader's memory has
/// the reports.
package final class FrozenSecrets: Sendable {
  private struct Key: Hashable {
    /// That of the reporting token, so that a tenant can change only its own reports.
    let namespace: NamespaceID
    /// The UID of the resource.
    let resource: ByteKey
  }

  private struct Report {
    var secret: String
    /// When each path was last reported.
    var paths: StringMap<Timestamp> = [:]
  }

  /// The operator repeats a report every 15 seconds.
  private static let lifetime: TimeSpan = .minutes(1)
  /// For the root namespace, and for all tenants together.
  private static let maxPaths: Int = 20_000
  private static let maxPathsOfTenant: Int = 2000

  private let since: Timestamp
  private let reports: Locked<[Key: Report]> = Locked([:])
  /// What the Kubernetes API shows, which does not depend on a running operator or a working login.
  private let frozenInCluster: Locked<[String]> = Locked([])

  init(since: Timestamp) { self.since = since }

  func noteFrozenInCluster(_ secrets: [String]) { frozenInCluster.withLock { $0 = secrets } }

  /// - Parameter paths: those that the login of the resource may read, as the root namespace names them.
  package func report(resource: String, secret: String, paths: [String], by token: TokenEntry, now: Timestamp) throws {
    if paths.isEmpty { return }
    let key = Key(namespace: token.namespaceID, resource: ByteKey(resource))
    let isStored = reports.withLock { reports in
      var report = reports[key] ?? Report(secret: secret)
      let added = paths.count { report.paths[$0] == nil }
      if added > 0, !Self.hasRoom(for: added, of: key.namespace, in: reports) { return false }
      report.secret = secret
      for path in paths { report.paths[path] = now }
      reports[key] = report
      return true
    }
    if !isStored { throw EngineError.busy("too many Secrets are held") }
  }

  private static func hasRoom(for added: Int, of namespace: NamespaceID, in reports: [Key: Report]) -> Bool {
    func count(_ isCounted: (NamespaceID) -> Bool) -> Int {
      reports.reduce(added) { $0 + (isCounted($1.key.namespace) ? $1.value.paths.count : 0) }
    }
    return count { $0.isRoot == namespace.isRoot } <= maxPaths
      && (namespace.isRoot || count { $0 == namespace } <= maxPathsOfTenant)
  }

  package func release(resource: String, by token: TokenEntry) {
    reports.withLock { $0[Key(namespace: token.namespaceID, resource: ByteKey(resource))] = nil }
  }

  package func paths(ofResource resource: String, now: Timestamp) -> [String] {
    let id = ByteKey(resource)
    let found = reports.withLock { $0.filter { $0.key.resource == id }.values.map(\.paths) }
    return StringSet(found.flatMap { $0.filter { Self.isCurrent($0.value, now) }.keys }).sorted()
  }

  private static func isCurrent(_ time: Timestamp, _ now: Timestamp) -> Bool {
    now - time < lifetime && !time.isAhead(of: now)
  }

  func finding(now: Timestamp) -> ProblemLedger.Finding {
    let secrets = reports.withLock { reports in
      for (key, var report) in reports {
        report.paths = report.paths.filter { Self.isCurrent($0.value, now) }
        reports[key] = report.paths.isEmpty ? nil : report
      }
      // Tenants are responsible for their own problems.
      return reports.filter(\.key.namespace.isRoot).values.map(\.secret)
    }
    let problems: [ServerProblem] = StringSet(secrets + frozenInCluster.withLock { $0 }).sorted().map { secret in
      var problem = ServerProblem(.secretsFrozen, "the Kubernetes Secret \(secret) is held", of: secret)
      problem.scope = ServerProblem.Scope(String(secret.prefix { $0 != "/" }))
      return problem
    }
    // A new leader has not got the reports yet.
    return Self.isCurrent(since, now) ? .partial(problems) : .complete(problems)
  }
}

/// What a path is to a token that may read it.
package enum ReadablePath: Sendable, Equatable {
  case kvSecret(isVersioned: Bool)
  case other
}

extension ActiveState {
  /// Nil unless the token may read the path without an approval.
  /// - Parameter path: as the root namespace names it.
  package func readablePath(_ path: String, for token: TokenEntry) throws -> ReadablePath? {
    let (target, relative) = try namespaces.resolve(path, below: rootNamespace)
    guard namespaces.isAvailable(target.id),
      target.path.description.hasPrefix(try namespace(of: token).path.description),
      try token.isRoot
        || acl(for: token, in: target).grants(AccessRequest(.read, path: relative))
    else { return nil }
    // Policies are written for the normal form of a path.
    guard let found = target.mounts.resolve(relative), found.mount.entry.mountClass == .secret,
      found.mount.entry.engineName == "kv",
      (try? found.mount.engine.match(found.rest, isList: false))?.path == found.rest
    else { return .other }
    let isVersioned = found.mount.entry.options?["version"] == "2"
    return isVersioned && !found.rest.hasPrefix("data/") ? .other : .kvSecret(isVersioned: isVersioned)
  }
}
