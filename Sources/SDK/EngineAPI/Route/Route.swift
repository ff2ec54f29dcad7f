internal import JSONText
package import Primitives

/// Properties of a route that the kernel acts on. No other code has special cases for routes.
package struct RouteTraits: OptionSet, Sendable {
  package let rawValue: Int
  package init(rawValue: Int) { self.rawValue = rawValue }

  /// Works without a token.
  package static let unauthenticated = RouteTraits(rawValue: 1 << 0)
  /// Unauthenticated, and may return a `LoginGrant`.
  package static let login: RouteTraits = [.unauthenticated, RouteTraits(rawValue: 1 << 1)]
  /// Needs the `sudo` capability in addition to the operation's capability.
  package static let sudo = RouteTraits(rawValue: 1 << 2)
  /// Works while the server is sealed or not initialised.
  package static let beforeUnseal = RouteTraits(rawValue: 1 << 3)
  /// The body consists of bytes, not fields.
  package static let rawBody = RouteTraits(rawValue: 1 << 4)
  /// The members of `data` also appear at the top level of the envelope, for old clients.
  package static let dataAtTop = RouteTraits(rawValue: 1 << 5)
  /// Not recorded in the audit log (health, seal status and the like).
  package static let unaudited = RouteTraits(rawValue: 1 << 6)
  /// Not in the OpenAPI document.
  package static let hidden = RouteTraits(rawValue: 1 << 7)
  /// The request's fields are the secret itself (KV), so unknown fields cause no warning.
  package static let freeFields = RouteTraits(rawValue: 1 << 8)
  /// Needs no rule of a policy. Every token may use it, unless the route has a `permits`.
  package static let noPolicy = RouteTraits(rawValue: 1 << 9)
  /// Works without a token, but acts for the token if there is one. That token is checked as on other routes.
  package static let optionalToken: RouteTraits = [.unauthenticated, RouteTraits(rawValue: 1 << 12)]
  /// Begins a login that another request completes, as in a single sign-on.
  package static let beginsLogin: RouteTraits = RouteTraits(rawValue: 1 << 47)
  /// Completes a login that waited for its second factor.
  package static let finishesLogin = RouteTraits(rawValue: 1 << 23)
  /// Deletes for good what has expired, so it is refused while the clock has jumped ahead.
  package static let deletesByAge = RouteTraits(rawValue: 1 << 24)
  /// Tells clients how to spell their next request, so it does not count as a use of the token.
  package static let preflight = RouteTraits(rawValue: 1 << 22)
  /// Works on a wrapping token: the field `token`, or the caller's token if there is no such field. The kernel checks
  /// it before it authorises the caller, so a request with an invalid wrapping token does not use up anything.
  package static let wrappingToken = RouteTraits(rawValue: 1 << 10)
  /// Works without a token if the configuration lists `rekey` in `enable_unauthenticated_access`.
  package static let unauthenticatedIfConfigured = RouteTraits(rawValue: 1 << 11)
  /// Works without a token on listeners that allow unauthenticated access to the requests in flight.
  package static let unauthenticatedInFlightRequests = RouteTraits(rawValue: 1 << 13)
  /// Works without a token on listeners that allow unauthenticated access to profiles of the process.
  package static let unauthenticatedProfiles = RouteTraits(rawValue: 1 << 18)
  /// Part of generating a root token. Works without a token on nodes that allow it, and on the socket in the data
  /// folder.
  package static let rootGenerationAttempt = RouteTraits(rawValue: 1 << 19)
  /// An unsupported operation gets an error without a message, as in Vault for routes outside of its engines.
  package static let errorsWithoutMessage = RouteTraits(rawValue: 1 << 14)
  /// Handlers wait only for the store, and do no longer computations, or use `Blocking.run` for them. They run on the
  /// fiber of their request. All other handlers run on a separate thread, so that they do not delay other requests.
  package static let nonBlocking = RouteTraits(rawValue: 1 << 17)
  /// Writes return the node's state and never a secret. Therefore they need no wrapping while the node is sealed.
  package static let returnsNodeState = RouteTraits(rawValue: 1 << 20)
  /// The path ends with data, in which empty segments count, too. Only for routes that need no token: policies are
  /// written for normalised paths.
  package static let dataInPath = RouteTraits(rawValue: 1 << 21)
  /// A write sets the fields that it does not contain to their defaults. Forms therefore send all of them.
  package static let replacesObject: RouteTraits = RouteTraits(rawValue: 1 << 25)
  /// Issues credentials of the role `{name}` in another system, with a lease. See `FailingRoles`.
  package static let issuesCredentials: RouteTraits = RouteTraits(rawValue: 1 << 45)
  /// A route of `sys/` that every namespace has. The others are only for the root.
  package static let everyNamespace: RouteTraits = RouteTraits(rawValue: 1 << 26)
  /// The request moves to the namespace of the caller's token before it is authorised.
  package static let followsCaller: RouteTraits = RouteTraits(rawValue: 1 << 30)
  /// The same for the token in the field `token`, or for the caller's if the field is empty.
  package static let followsToken: RouteTraits = RouteTraits(rawValue: 1 << 31)
  /// The same for the lease in the capture `url_lease_id`, or else in the field `lease_id`.
  package static let followsLease: RouteTraits = RouteTraits(rawValue: 1 << 32)
  /// Writes store data in the mount's folder `Principal.cubbyholeID`, which is deleted together with the token.
  package static let storesForToken: RouteTraits = RouteTraits(rawValue: 1 << 33)
  /// A route of `sys/` that ignores the header `X-Vault-Namespace`, because probes and load balancers call it.
  package static let probe: RouteTraits = RouteTraits(rawValue: 1 << 27)
  /// Works in a namespace that is locked.
  package static let whileLocked: RouteTraits = RouteTraits(rawValue: 1 << 28)
  /// The handler can leave the request pending for approval, so its audit entries get the pending request's ID.
  package static let beginsApproval: RouteTraits = RouteTraits(rawValue: 1 << 37)
  /// The field `accessor` names a pending request, whose ID the audit entries get.
  package static let namesApproval: RouteTraits = RouteTraits(rawValue: 1 << 38)
  /// Also admits the tokens of descendants. They have no rights here, so it may only show them the way to their own.
  package static let tokensFromBelow: RouteTraits = RouteTraits(rawValue: 1 << 29)
  /// Each write that changes the result of a read causes an event for the path. Watches rely on that.
  package static let reportsChanges: RouteTraits = RouteTraits(rawValue: 1 << 39)
  /// Writes change nothing that files of `config apply` can declare, so they need not wake its watch.
  package static let keepsConfiguration: RouteTraits = RouteTraits(rawValue: 1 << 40)
  /// Needs no share of the workers, like the routes that work while sealed.
  package static let alwaysAdmitted: RouteTraits = RouteTraits(rawValue: 1 << 41)
  /// Audit devices do not hash the declared fields, because they record a decision and hold no secret.
  package static let auditedInClear: RouteTraits = RouteTraits(rawValue: 1 << 42)
  /// The route is about the node itself, so it responds without a quorum. All other routes confirm leadership first.
  package static let aboutNode: RouteTraits = RouteTraits(rawValue: 1 << 43)
  /// Backups save the writes at once, as they do for all routes without the trait `keepsConfiguration`.
  package static let savedAtOnce: RouteTraits = RouteTraits(rawValue: 1 << 44)
  /// Writes change nothing that files can declare, but must not be lost, such as revocations.
  package static let changesData: RouteTraits = [.keepsConfiguration, .savedAtOnce]
  /// Writes change only the KV secret in the capture `path`, so the watch of `config apply` need look at no other.
  package static let changesSecret: RouteTraits = RouteTraits(rawValue: 1 << 49)
  /// Writes store the free fields of the request, or else its field `data`, in one entry of the storage.
  package static let storesBody: RouteTraits = RouteTraits(rawValue: 1 << 50)
  /// The handler calls a plugin (see `ExternalEngine`). It gets only requests of clients, without their tokens, and
  /// responds to requests for help itself.
  package static let external: RouteTraits = RouteTraits(rawValue: 1 << 46)
  /// Fields that the route does not declare can belong to a plugin, so only the handler can tell a misspelt one.
  package static let pluginFields: RouteTraits = RouteTraits(rawValue: 1 << 48)
  /// Reads and lists change nothing, in Coffer or elsewhere. So the request and its response can be recorded together.
  /// The handler of reads is `nonBlocking`, even if the others are not.
  package static let pureReads: RouteTraits = RouteTraits(rawValue: 1 << 15)
  /// Updates change nothing either; they only compute a response.
  package static let pureUpdates: RouteTraits = [.nonBlocking, RouteTraits(rawValue: 1 << 16)]

  /// Whether the route is a login, or one of its steps.
  package var concernsLogin: Bool { isSuperset(of: .login) || contains(.beginsLogin) || contains(.finishesLogin) }
}

/// One endpoint with its path, fields, operations and help. Routing, the OpenAPI document, path help and documentation
/// use this value.
///
/// A pattern consists of segments separated by slashes:
/// - a literal
/// - `{name}`: one segment of letters, digits and `_`, with `-` and `.` between them
/// - `{name:any}`: one segment with any characters
/// - `{name...}`: the rest of the path, at least one character. Only as the last segment
/// - `{name...?}`: the same, but the rest may be empty
///
/// A pattern that ends in "/" matches the path with and without the slash. The first matching route of an engine wins.
package struct Route<E: Engine>: Sendable {
  package typealias Handler = @Sendable (E, Call) throws -> Reply
  package typealias ExistenceCheck = @Sendable (E, Call) throws -> Bool
  package typealias LoginName = @Sendable (E, Call) throws -> String
  package typealias OtherPaths = @Sendable (E, Call) throws -> [String]

  package let pattern: RoutePattern
  /// The normal form of the names in the path; nil for that of the engine.
  package let names: NameForm?
  /// For names whose letter case counts if a setting of the mount says so.
  package let keepsCase: (@Sendable (E) throws -> Bool)?
  /// The older and newer names of this route, with the same captures. What a policy restricts under one name is
  /// restricted under all.
  package let otherNames: [RoutePattern]
  /// The paths below the mount at which the objects of a request can also be reached, such as the path with the ID that
  /// the body names. A `deny` for one of them refuses the request. It runs before the request is authorised, so it must
  /// change nothing.
  package var otherPaths: OtherPaths?
  /// The route's own check of the caller. It runs before the handler, and for queries about access. It changes nothing.
  let permits: (@Sendable (Call) throws -> Bool)?
  package internal(set) var traits: RouteTraits
  package internal(set) var fields: [FieldDescription]
  /// One line without a full stop.
  package let summary: String
  package let help: String
  package internal(set) var handlers: [Operation: Handler]
  /// Distinguishes a create from an update. Without it, every write is an update.
  package internal(set) var exists: ExistenceCheck?
  /// For logins that are open to guessing: the canonical user name, which is the name of the entity's alias. The kernel
  /// counts failed logins by this name and locks users out. It calls this before the handler.
  package let loginName: LoginName?
  /// For logins that do not name their role: the role that belongs to the credentials. Quotas use it.
  package let loginRole: LoginName?
  /// The operations that need `sudo`, if not all operations of the route do.
  package let sudoOperations: Set<Operation>
  /// Operations that wait for another system, such as a database. The number of such requests at a time is limited, and
  /// excess requests are refused. So a system that does not respond cannot block requests that do not need it. Audit
  /// devices and the store do not count.
  package let outboundOperations: Set<Operation>
  /// Those of an object with these fields.
  var contradictions: (@Sendable (JSONObject) -> [Contradiction])?
  var contradictionSources: [StoredContradictions<E>.Source] = []

  package init(
    _ pattern: RoutePattern, names: NameForm? = nil, keepsCase: (@Sendable (E) throws -> Bool)? = nil,
    otherNames: [RoutePattern] = [], traits: RouteTraits = [], sudo sudoOperations: Set<Operation> = [],
    outbound outboundOperations: Set<Operation> = [], fields: [FieldDescription] = [],
    summary: String, help: String = "", exists: ExistenceCheck? = nil, loginName: LoginName? = nil,
    loginRole: LoginName? = nil, otherPaths: OtherPaths? = nil, permits: (@Sendable (Call) throws -> Bool)? = nil,
    _ handlers: [Operation: Handler] = [:]
  ) {
    self.pattern = pattern
    self.names = names
    self.keepsCase = keepsCase
    self.otherNames = otherNames
    self.otherPaths = otherPaths
    self.permits = permits
    self.traits = traits
    self.sudoOperations = sudoOperations
    self.outboundOperations = outboundOperations
    self.fields = fields
    self.summary = summary
    self.help = help
    self.exists = exists
    self.loginName = loginName
    self.loginRole = loginRole
    self.handlers = handlers
  }

  /// The same route with the trait `everyNamespace`.
  package var inEveryNamespace: Route {
    var route: Route = self
    route.traits.insert(.everyNamespace)
    return route
  }
}

/// A secrets engine or an auth method. There is one value for each mount, and many threads call it at the same time.
package protocol Engine: Sendable {
  /// All endpoints, in the order in which they are matched.
  static var routes: [Route<Self>] { get }

  /// The normal form of the names in the paths of all routes that declare no other.
  static var names: NameForm { get }

  /// The kernel calls this after a change of the mount's options or TTLs.
  func tuned() throws

  /// Revokes the secret of a lease. Returns normally if the secret no longer exists.
  /// - Throws: an `EngineError` with status 503 if the system that must revoke the secret is not reachable; the kernel
  ///   then retries without limit. After any other error, it retries a few times and then marks the lease as
  ///   irrevocable for an operator.
  func revoke(_ lease: LeaseRequest) throws

  /// The same for engines whose revocation can succeed in part. Returns a warning about the part that has failed.
  func revokeWithWarning(_ lease: LeaseRequest) throws -> String?

  /// What stays valid even after a successful revocation, as a phrase for people. It must call no other system.
  func remainder(of lease: LeaseRequest) -> String?

  /// Renews a lease by `increment` from now on (zero: the engine chooses). Returns the lease with the requested `ttl`
  /// and the engine's current `maxTTL`. The kernel caps the TTL by `maxTTL` and the mount's limits, and adds a warning.
  /// An engine that needs the capped TTL itself can calculate it with `EffectiveTTL.granted`.
  func renew(_ lease: LeaseRequest, increment: TimeSpan) throws -> LeaseRequest

  /// Asks an auth method whether the token of an earlier login may be renewed. `login` is the earlier grant with the
  /// token's current policies (sorted, with `default`) and without the alias. The returned grant contains the TTLs that
  /// now apply. Its `ttl` is for clients that do not request one; zero is the mount's default. If the auth method looks
  /// the user up again, the grant contains the alias and its groups, and the external groups are updated.
  /// - Throws: if the token must not be renewed. The message appears after "failed to renew entry: ".
  func renew(_ login: LoginGrant) throws -> LoginGrant

  /// The same for auth methods that also check the request to renew the token, for example the client's certificate.
  /// - Parameter call: the request to renew the token.
  func renew(_ login: LoginGrant, for call: Call?) throws -> LoginGrant

  /// Does background work that is due, such as rotations and cleaning up after interrupted operations. The mounts of a
  /// namespace get one call at a time: soon after the mount is ready, at the time that the last call returned, and
  /// when `MountContext.requestWork` schedules it. Every wait needs a time limit.
  /// - Returns: when the next work is due; nil if there is none until `requestWork` is called.
  /// - Throws: if the work failed as a whole. The kernel retries later.
  func work(now: Timestamp) throws -> Timestamp?

  /// Whether `work` changes another system. The kernel withholds such work while the server is paused.
  var workChangesOtherSystems: Bool { get }

  /// What has failed in the background, and is not repaired yet. It must call no other system.
  func problems() throws -> [EngineProblem]

  /// Ends a problem that only a person can look into. Returns false for any other.
  func dismiss(_ problem: EngineProblem) throws -> Bool

  /// The kernel calls this when the mount is disabled or the node is sealed. The engine releases resources outside of
  /// the storage, such as connections. After this, only calls that are already running continue.
  func close()
}

extension Engine {
  package func tuned() throws {}
  package func revoke(_ lease: LeaseRequest) throws { throw EngineError.invalid("this engine has no leases") }
  package func revokeWithWarning(_ lease: LeaseRequest) throws -> String? {
    try revoke(lease)
    return nil
  }
  package func remainder(of lease: LeaseRequest) -> String? { nil }
  package func renew(_ lease: LeaseRequest, increment: TimeSpan) throws -> LeaseRequest {
    throw EngineError.invalid("lease is not renewable")
  }
  package func renew(_ login: LoginGrant) throws -> LoginGrant { login }
  package func renew(_ login: LoginGrant, for call: Call?) throws -> LoginGrant { try renew(login) }
  package func work(now: Timestamp) throws -> Timestamp? { nil }
  package var workChangesOtherSystems: Bool { false }
  package func problems() throws -> [EngineProblem] { [] }
  package func dismiss(_ problem: EngineProblem) throws -> Bool { false }
  package func close() {}
}
