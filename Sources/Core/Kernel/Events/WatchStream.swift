package import EngineAPI
internal import Events
internal import JSONText
package import Primitives
package import Tokens

/// The stream that tells a client which of the secrets it holds have changed, and which of its leases have ended.
///
/// On a plain event stream, silence does not show that nothing has changed, so this stream also sends a report at a
/// fixed interval. A report covers all changes since the previous one, including changes of a watched path's mount and
/// of the token's right to read the path.
package final class WatchStream: MessageStream {
  /// What decides the result of reading a watched path, apart from the secret itself: the token's rights and the mount.
  private struct Place: Equatable {
    var isReadable: Bool = false
    /// The mount of the watched path. Nil unless the token may read the path, so that others learn nothing about
    /// mounts.
    var mount: MountSnapshot?
    var isCovered: Bool = false

    static func == (a: Place, b: Place) -> Bool {
      a.isReadable == b.isReadable && a.mount === b.mount && a.isCovered == b.isCovered
    }
  }

  private struct Progress {
    /// The token's rights and the mount for each watched path when the stream last reported changes to its client, in
    /// the order of `paths`.
    var places: [Place] = []
    /// When the stream last sent its client the periodic report of changed secrets, in nanoseconds of the monotonic
    /// clock. Zero before the first report.
    var lastReport: UInt64 = 0
  }

  package static let intervals: ClosedRange<TimeSpan> = .seconds(1) ... .minutes(1)
  /// The maximum number of event batches collected for one report of changed secrets before the stream is closed as too
  /// slow. A client whose secrets change all the time must not occupy a fiber forever.
  private static let maxBatches: Int = 64

  private let subscriber: Subscriber
  private let paths: [String]
  /// The API path of the request that opened this event stream.
  private let path: String
  private let interval: TimeSpan
  private let ownsLeases: Bool
  private let progress: Locked<Progress> = Locked(Progress())

  package init(
    paths: [String], every interval: TimeSpan, path: String, in namespace: Namespace, until deadline: Timestamp?,
    token: TokenEntry, state: ActiveState
  ) throws {
    self.paths = paths
    self.path = path
    self.interval = interval
    let owner = try state.tokens.owner(of: token)?.id
    ownsLeases = owner != nil
    let selection = HolderSelection(paths: StringSet(paths.map { namespace.path.description + $0 }), leaseOwner: owner)
    subscriber = try Subscriber(selection, path: path, in: namespace, until: deadline, token: token, state: state)
    // Record the token's rights and the mount for each watched path before the response begins. The client reads its
    // secrets at that point, so any later change of a mount must be reported.
    let places = try paths.map { try place($0, for: token) }
    progress.withLock { $0.places = places }
  }

  package func start(wake: @escaping @Sendable () -> Void) { subscriber.subscription.start(wake: wake) }

  package func next() -> MessageStep {
    guard subscriber.state.namespaces.isAvailable(subscriber.namespace.id) else {
      return subscriber.close(.namespaceClosed)
    }
    var events: [Event] = []
    for _ in 0..<Self.maxBatches {
      switch subscriber.subscription.next() {
      case .end(let end): return subscriber.close(end)
      case .events(let more): events += more
      case .nothing: do { return try report(events) } catch { return subscriber.close(.failed) }
      }
    }
    return subscriber.close(.tooSlow)
  }

  private func report(_ events: [Event]) throws -> MessageStep {
    if subscriber.isOverdue { return subscriber.close(.timeout) }
    guard let token = try subscriber.currentToken() else { return subscriber.close(.tokenInvalid) }
    let places = try paths.map { try place($0, for: token) }
    // After the places, or a denial that comes between the two would be reported as a change of them.
    if try EventAccess(token, in: subscriber.namespace, subscriber.state).denies(path) {
      return subscriber.close(.notAllowed)
    }
    let last = progress.withLock { $0 }
    let leases = ownsLeases ? events.compactMap { $0.lease?.id } : []
    let written = StringSet(events.filter { $0.lease == nil || !ownsLeases }.flatMap(\.changedPaths))
    let prefix = subscriber.namespace.path.description
    let changed = paths.indices.filter { index in
      places[index] != last.places[index] || (places[index].isReadable && written.contains(prefix + paths[index]))
    }.map { paths[$0] }
    let isFirst = last.lastReport == 0
    let pause = TimeSpan(nanoseconds: interval.nanoseconds - WallClock.elapsed(since: last.lastReport).nanoseconds)
    if !isFirst, pause > .zero, changed.isEmpty, leases.isEmpty {
      return subscriber.rest(atMost: min(pause, Subscriber.reviewInterval), with: token)
    }
    var report: JSONObject = ["changed": .strings(changed), "ended_leases": .strings(leases)]
    if isFirst || places != last.places {
      report["covered"] = .strings(paths.indices.filter { places[$0].isCovered }.map { paths[$0] })
      report["owns_leases"] = .bool(ownsLeases)
    }
    progress.withLock { $0 = Progress(places: places, lastReport: WallClock.monotonicNanoseconds()) }
    return .messages([JSONText(["watch": .object(report)] as JSONObject).bytes])
  }

  private func place(_ named: String, for token: TokenEntry) throws -> Place {
    let state = subscriber.state
    let (namespace, relative) = try state.namespaces.resolve(named, below: subscriber.namespace)
    guard state.namespaces.isAvailable(namespace.id) else { return Place() }
    let found = namespace.mounts.resolve(relative)
    let match = found.flatMap { try? $0.mount.engine.match($0.rest, isList: false) }
    let traits = match?.route.traits ?? []
    let access = try EventAccess(token, in: namespace, state)
    guard !access.denies(path), traits.contains(.unauthenticated) || access.allowsRead(relative) else { return Place() }
    // Events name only the normal form of a path, so they do not cover a watched path that is spelled differently.
    let isCovered = traits.contains(.reportsChanges) && match?.path == found?.rest
    // The client keeps the value instead of reading it again, so the watch is its use.
    if isCovered, let match, let mount = found?.mount,
      let used = mount.useLayout?.effect(of: .read, match.path, captures: match.captures)
    {
      state.useLedger.note(used.effect, used.name, of: mount.snapshot, in: namespace, at: state.clock.now())
    }
    return Place(isReadable: true, mount: found?.mount.snapshot, isCovered: isCovered)
  }
}
