internal import AccessPolicy
internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Leases
internal import Primitives
internal import Tokens

private enum Fields {
  static let leaseID = Field.string("lease_id", "The ID of the lease.", required: true)
  static let urlLeaseID = Field.string("url_lease_id", "The ID of the lease, in the path.")
  static let increment = Field<TimeSpan>.duration("increment", "The requested TTL, counted from now.")
  static let sync = Field.bool("sync", "Whether the response waits until the secret is revoked. True by default.")
  static let prefix = Field.string("prefix", "The prefix of the lease IDs. It must end at a slash of the ID.")
  static let type = Field.string(
    "type",
    """
    `retrying`: the other system is unavailable, or has refused fewer than six attempts, and the next follows \
    within about three minutes. `irrevocable`: it has refused more, and the next follows hourly, and when a node \
    becomes active.
    """,
    required: true)
  static let limit = Field.string("limit", "The maximum number of leases in the list. `none` means no limit.")
  static let childNamespaces = Field.bool("include_child_namespaces", "Include the leases of child namespaces.")

  static let renewing = [leaseID.description, urlLeaseID.description, increment.description]
  static let revoking = [leaseID.description, urlLeaseID.description, sync.description]
  static let revokingPrefix = [prefix.description, sync.description]
}

extension SystemEngine {
  /// `sys/leases/…`, and the legacy paths `sys/renew` and `sys/revoke…`.
  static let leaseRoutes: [Route<SystemEngine>] =
    [
      Route(
        "leases", traits: [.sudo, .everyNamespace],
        fields: [Fields.type.description, Fields.limit.description, Fields.childNamespaces.description],
        summary: "List the leases that could not be revoked", [.read: { try list($1) }]),
      Route(
        "leases/count", traits: .everyNamespace, fields: [Fields.type.description, Fields.childNamespaces.description],
        summary: "The number of leases per mount that could not be revoked", [.read: { try count($1) }]),
      Route(
        "leases/lookup", traits: [.everyNamespace, .followsLease, .keepsConfiguration],
        fields: [Fields.leaseID.description],
        summary: "Properties of a lease",
        [.update: { try lookUp(try id($1), $1) }]),
      Route(
        "leases/lookup/{prefix...?}", names: .withoutEmptySegments, traits: [.sudo, .everyNamespace],
        fields: [Fields.prefix.description],
        summary: "List the leases and subfolders of a path",
        [.list: { .keys(try $1.leases.names(below: $1.capture("prefix"))) }]),
      Route(
        "leases/revoke-self", traits: [.noPolicy, .everyNamespace, .followsLease, .keepsConfiguration],
        outbound: [.update],
        fields: [Fields.leaseID.description], summary: "Revoke a lease of the caller's token",
        help: "Every token may do this, unless a policy denies this path or sys/leases/revoke.",
        permits: { try mayRevokeOwn(try id($0), $0) }, [.update: { try revokeOwn(try id($1), $1) }]),
      Route(
        "leases/tidy", traits: [.deletesByAge, .everyNamespace], summary: "Repair the stored records of leases",
        help: "Runs in the background.",
        [.update: { try tidy($1) }]),
    ]
    + ["leases/", ""].flatMap(leaseChanges)

  private static func leaseChanges(below folder: String) -> [Route<SystemEngine>] {
    let isLegacyPath = folder.isEmpty
    let note = isLegacyPath ? "The legacy path of sys/leases/…" : ""
    let forOneLease: RouteTraits = [.everyNamespace, .followsLease, .keepsConfiguration]
    func pattern(_ text: String) -> RoutePattern { RoutePattern(stringLiteral: folder + text) }
    func other(_ text: String) -> [RoutePattern] {
      [RoutePattern(stringLiteral: (isLegacyPath ? "leases/" : "") + text)]
    }
    /// The paths for a request that has the ID in its body.
    func withID(_ action: String) -> Route<SystemEngine>.OtherPaths {
      { _, call in try call[Fields.leaseID].map { ["leases/\(action)/\($0)", "\(action)/\($0)"] } ?? [] }
    }
    func withoutID(_ action: String) -> Route<SystemEngine>.OtherPaths {
      { _, call in try call.withFactors(["leases/" + action, action]) }
    }
    func withSpellings(_ action: String) -> Route<SystemEngine>.OtherPaths {
      { _, call in try prefixes(call).flatMap { ["leases/\(action)/\($0)", "\(action)/\($0)"] } }
    }
    return [
      Route(
        pattern("renew"), otherNames: other("renew"), traits: forOneLease, outbound: [.update], fields: Fields.renewing,
        summary: "Prolong a lease", help: note,
        otherPaths: withID("renew"), [.update: { try renew(try id($1), $1) }]),
      Route(
        pattern("renew/{url_lease_id...}"), otherNames: other("renew/{url_lease_id...}"), traits: forOneLease,
        outbound: [.update],
        fields: Fields.renewing, summary: "Prolong a lease",
        help: note, otherPaths: withoutID("renew"),
        [.update: { try renew($1.capture("url_lease_id"), $1) }]),
      Route(
        pattern("revoke"), otherNames: other("revoke"), traits: forOneLease.union(.savedAtOnce), outbound: [.update],
        fields: Fields.revoking,
        summary: "Revoke a lease and its secret", help: note,
        otherPaths: withID("revoke"), [.update: { try revoke(try id($1), $1) }]),
      Route(
        pattern("revoke/{url_lease_id...}"), otherNames: other("revoke/{url_lease_id...}"),
        traits: forOneLease.union(.savedAtOnce),
        outbound: [.update],
        fields: Fields.revoking,
        summary: "Revoke a lease and its secret",
        help: note, otherPaths: withoutID("revoke"), [.update: { try revoke($1.capture("url_lease_id"), $1) }]),
      Route(
        pattern("revoke-prefix/{prefix...}"), names: .withoutEmptySegments,
        otherNames: other("revoke-prefix/{prefix...}"), traits: [.sudo, .everyNamespace, .changesData],
        outbound: [.update], fields: Fields.revokingPrefix,
        summary: "Revoke all leases and tokens below a path", help: note, otherPaths: withSpellings("revoke-prefix"),
        [.update: { try revokePrefix($1) }]),
      Route(
        pattern("revoke-force/{prefix...}"), names: .withoutEmptySegments,
        otherNames: other("revoke-force/{prefix...}"), traits: [.sudo, .everyNamespace, .changesData],
        outbound: [.update], fields: [Fields.prefix.description],
        summary: "Delete all leases below a path, even if the secrets cannot be revoked",
        help: "The secrets may remain valid. " + note, otherPaths: withSpellings("revoke-force"),
        [.update: { try revokeForce($1) }]),
    ]
  }

  private static func id(_ call: Call) throws -> String {
    guard let id = try call[Fields.leaseID], !id.isEmpty else {
      throw EngineError.invalid("lease_id must be specified")
    }
    return id
  }

  private static func lookUp(_ id: String, _ call: Call) throws -> Reply {
    guard let lease = try call.leases.summary(id, now: call.now) else {
      throw EngineError.invalid("invalid lease")
    }
    return .data(lease.lookupObject(now: call.now))
  }

  private static func renew(_ id: String, _ call: Call) throws -> Reply {
    let increment = try call[Fields.increment] ?? .zero
    let (lease, warnings) = try call.leases.renew(id, increment: increment, now: call.now)
    var reply = Reply(.data(.null), warnings: warnings)
    reply.leaseID = lease.id
    reply.isRenewable = lease.renewable
    reply.leaseDuration = lease.ttl.seconds
    return reply
  }

  private static func revoke(_ id: String, _ call: Call) throws -> Reply {
    let sync = try call[Fields.sync] ?? true
    try refuseNamespacePath(before: id, call)
    let exists = try call.leases.summary(id, now: call.now) != nil
    if !exists, id.hasPrefix("hvs."), !id.contains("/") {
      throw EngineError.invalid("this is a token, not a lease: use auth/token/revoke, or \"token revoke\"")
    }
    if !exists, try !call.leases.names(below: id, limit: 1).isEmpty {
      throw EngineError.invalid(
        "this is a folder of leases, not a lease: use revoke-prefix, or \"lease revoke -prefix\"")
    }
    // A token that only seems to have expired is valid again when the clock is corrected, so this runs in any case.
    let warnings = try call.leases.revoke(id, sync: sync, now: call.now)
    guard exists else { return .unchanged(because: "no lease has this ID", status: sync ? 204 : 202) }
    return Reply(.none, warnings: warnings, status: sync ? 204 : 202)
  }

  /// The token could end the lease anyway, by revoking itself.
  private static func mayRevokeOwn(_ id: String, _ call: Call) throws -> Bool {
    let paths: [String] = ["sys/leases/revoke-self", "sys/leases/revoke", "sys/leases/revoke/" + id]
    guard let token = try call.session.token, try call.leases.isOwned(id, by: token) else { return false }
    return try !paths.contains { try call.origin.denies(.update, $0) }
  }

  private static func revokeOwn(_ id: String, _ call: Call) throws -> Reply {
    Reply(.none, warnings: try call.leases.revoke(id, now: call.now), status: 204)
  }

  /// Other paths can begin with a namespace, but a lease's ID cannot. The revocation of an unknown ID succeeds, so the
  /// caller would believe that the secret is gone.
  private static func refuseNamespacePath(before id: String, _ call: Call) throws {
    var path = ""
    for name: String in try call.namespace.path.names.reversed() {
      path = "\(name)/\(path)"
      guard let rest = id.after(prefix: path), try call.leases.summary(String(rest), now: call.now) != nil
      else { continue }
      throw EngineError.invalid("\(path) is a namespace: give the lease's ID without it")
    }
  }

  /// The path of a token has the user's name as it was typed, so one name can have several prefixes.
  private static func prefixes(_ call: Call) throws -> [String] {
    let session = try call.session
    func rights(_ path: String) -> PathRights { PathRights(.update, path: path, in: session) }
    let prefix = call.capture("prefix")
    let wanted = rights(prefix)
    guard !wanted.meaning.caselessSegments.isEmpty, let slash = prefix.utf8.lastIndex(of: UInt8(ascii: "/")) else {
      return [prefix]
    }
    let folder = String(prefix[...slash])
    let others = try call.leases.names(below: folder).filter { $0.hasSuffix("/") }.map { folder + $0.dropLast() }
    return StringSet([prefix, wanted.path] + others.filter { rights($0).path == wanted.path }).sorted()
  }

  private static func revokePrefix(_ call: Call) throws -> Reply {
    let sync = try call[Fields.sync] ?? true
    return try revokeEachPrefix(call, status: sync ? 204 : 202) {
      try call.leases.revokePrefix($0, sync: sync, now: call.now)
    }
  }

  private static func revokeForce(_ call: Call) throws -> Reply {
    try revokeEachPrefix(call, status: 204) { prefix in
      try call.leases.revokeForce(prefix, now: call.now)
      return []
    }
  }

  /// - Parameter revoke: returns the engines' warnings.
  private static func revokeEachPrefix(_ call: Call, status: Int, revoke: (String) throws -> [String]) throws -> Reply {
    try call.subtree.refuseIfInChild(call.capture("prefix"))
    let hadGrants = try revokeAccess(below: call.capture("prefix"), call)
    let prefixes = try prefixes(call)
    let hasLeases = try prefixes.contains {
      try !call.leases.names(below: $0, limit: 1).isEmpty || call.leases.summary($0.trimming("/"), now: call.now) != nil
    }
    let warnings = try prefixes.flatMap(revoke)
    guard hadGrants || hasLeases else { return .unchanged(because: "no lease has this prefix", status: status) }
    return Reply(.none, warnings: warnings, status: status)
  }

  private static func tidy(_ call: Call) throws -> Reply {
    // If a tidy operation is already running, the request succeeds without starting another one.
    _ = try call.leases.startTidying()
    return .warning(
      "Tidy operation successfully started. Any information from the operation will be printed to Vault's server logs.",
      status: 202)
  }

  // MARK: Leases that could not be revoked

  private static func count(_ call: Call) throws -> Reply {
    guard let state = FailureState(rawValue: try call[Fields.type] ?? "") else { return .none }
    var counts: StringMap<Int> = [:]
    for lease in try call.leases.failed(state) + ofDescendants(state, call) { counts[lease.mountPath, default: 0] += 1 }
    return .data([
      "counts": .object(JSONObject(counts.sorted { $0.key < $1.key }.map { ($0.key, .int(Int64($0.value))) })),
      "lease_count": .int(Int64(counts.values.reduce(0, +))),
    ])
  }

  private static func ofDescendants(_ state: FailureState, _ call: Call) throws -> [FailedLease] {
    try call[Fields.childNamespaces] == true ? call.failedLeasesOfDescendants(state) : []
  }

  private static let defaultLimit = 10_000

  private static func list(_ call: Call) throws -> Reply {
    guard let state = FailureState(rawValue: try call[Fields.type] ?? "") else { return .none }
    let leases = try call.leases
    let limit = try limit(call)
    let below = try ofDescendants(state, call)
    let found = try (leases.failed(state, limit: limit) + below).prefix(limit)
    let count = try leases.failedCount(state) + below.count
    return .data(
      [
        "lease_count": .int(Int64(count)),
        "leases": .array(found.map { ["error": .string($0.failure), "lease_id": .string($0.id)] }),
      ],
      warnings: count > limit ? ["only \(limit) of \(count) leases are listed; use limit=none for all"] : [])
  }

  private static func limit(_ call: Call) throws -> Int {
    guard let text = try call[Fields.limit], !text.isEmpty else { return defaultLimit }
    if text == "none" { return .max }
    guard let limit = Int(text), limit > 0 else {
      throw EngineError.invalid("invalid 'limit' provided: it must be a number above 0 or \"none\"")
    }
    return limit
  }
}
