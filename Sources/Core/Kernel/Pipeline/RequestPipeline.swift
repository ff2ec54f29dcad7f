internal import AccessPolicy
internal import AuditTrail
internal import Barrier
import EngineAPI
internal import JSONText
internal import Primitives
internal import ServerLogging
internal import StorageAPI
internal import Tokens

/// Processes all API requests: resolve, read, identify, authorise, record the request, perform, finish, record the
/// response. Each stage is a method of `Exchange`.
package struct RequestPipeline: Sendable {
  private let node: Node

  package init(node: Node) { self.node = node }

  package func handle(_ request: InboundRequest) -> WireResponse {
    guard let state = node.state, state.gate.enter() else { return SealedPipeline(node: node).handle(request) }
    defer { state.gate.leave() }
    let slot = state.inFlight.begin(request)
    defer { state.inFlight.end(slot) }
    let exchange = Exchange(node: node, state: state, request: request)
    exchange.needsAdmission = true
    let response = exchange.run()
    if let ticket = exchange.ticket { node.shares.release(ticket) }
    if let level = node.settings.requestsLevel { exchange.log(response, level) }
    if let tracer = node.composition.tracer { exchange.trace(response, tracer) }
    return response
  }
}

/// The state of one request in an unsealed node. Only the request's fiber uses it.
final class Exchange {
  let node: Node
  let state: ActiveState
  /// The root until the request is resolved. The request has entered the gate of any other, and must leave it.
  private(set) var namespace: Namespace
  private(set) var request: InboundRequest
  /// The start time on the monotonic clock, in nanoseconds.
  let started = WallClock.monotonicNanoseconds()

  var operation: Operation
  /// The normal form. Lists have a trailing "/", which policies and engines expect.
  var path: String
  /// The request has entered the mount's gate and must leave it.
  var mount: Mount?
  /// The mount's settings at the time of entering.
  var mountSnapshot: MountSnapshot?
  var mountPoint = ""
  var rest = ""
  var route: MountedEngine.BoundRoute? {
    didSet { traits = route?.traits ?? [] }
  }
  /// Those of the route; empty without one. Every stage reads them, and asking the route would copy it.
  private(set) var traits: RouteTraits = []
  private var match: RouteMatch?
  var captures: StringMap<String> { match?.captures ?? [:] }
  var fields: JSONObject = [:]
  var cachedToken: CachedToken?
  /// Set before a write runs.
  private var resets: ResetFields?
  /// Nil until the token's entity is checked.
  private var access: TokenAccess?
  /// The policies that the token's entity adds.
  var identityPolicies: [String] { access?.identityPolicies ?? [] }
  /// The present name of the token's person.
  var person: String {
    guard let cachedToken, namespace.isWithin(cachedToken.entry.namespaceID) else { return "" }
    return access?.person ?? namespace.personName(of: cachedToken.entry)
  }
  var grantingPolicies: [PolicyName] = []
  private var nameFilter: (any NameFilter)?
  /// The factors whose approvals the request needs. Its handler runs only after `requireApproval`.
  private(set) var control: ControlGroup?
  /// If it has factors: the other paths of its objects. They tell what `default` or a name in a masked field means.
  private(set) var controlledPaths: [String] = []
  /// Set while a pending request is performed.
  var approved: ApprovedRequest?
  private var approvedACL: CompiledACL?
  var isLastUse = false
  var needsAdmission: Bool = false
  var ticket: WorkerShares.Ticket?
  /// An open route treats the token of a disabled entity or another tenant like none. The audit log still names it.
  private(set) var ignoresToken = false
  /// The reason for which the token or its policies were refused.
  private(set) var denial: Denial.Cause?
  /// Nil unless the request is a step of a login.
  private(set) var loginAttempt: LoginAttempt?
  /// What the engine has told the audit log about a write.
  private(set) var auditedChanges: JSONText?
  /// See `Reply.usesAllFields`.
  private(set) var usesAllFields: Bool = false

  var token: TokenEntry? { cachedToken?.entry }

  init(node: Node, state: ActiveState, request: InboundRequest) {
    self.node = node
    self.state = state
    namespace = state.rootNamespace
    self.request = request
    operation = request.operation
    path = request.path
  }

  func run() -> WireResponse {
    var limitHeaders: [(name: String, value: String)] = []
    defer { leave() }
    do {
      // Whether a namespace or a mount exists is stored data, too.
      let resolved = Result { try resolve() }
      try admit()
      try confirmLeadership()
      try resolved.get()
      if traits.concernsLogin, operation != .help { loginAttempt = LoginAttempt() }
      if let limit = checkRateLimits() {
        if let refusal = limit.refusal { return refuse(limit, refusal) }
        limitHeaders = limit.headers
      }
      // Without its fields, the request still gets its refusal and its audit entry.
      if exceedsUnauthenticatedLimit {
        if isOpen { throw Self.tooLarge }
      } else if !isRaw {
        fields = try readFields()
      }
    } catch {
      // A parser's message can quote the body.
      recordRefusedLogin(Failures.isInvalidRequest(error) ? EngineError.invalid("the request is malformed") : error)
      return Failures.response(to: error, log: node.log)
    }
    var response = runAudited()
    if !limitHeaders.isEmpty { response.headers += limitHeaders }
    if response.status == 403 {
      if loginAttempt == nil { recordDenial() }
      response.headers.append((Self.requestIDHeader, request.id))
    }
    if isLastUse, let token { state.tokens.revokeLater(token) }
    return response
  }

  /// Logs the request, if the server's configuration enables this.
  func log(_ response: WireResponse, _ level: LogLevel) {
    let duration = TimeSpan(nanoseconds: Int64(clamping: WallClock.monotonicNanoseconds() &- started))
    node.log.log(
      level, "completed_request",
      [
        ("start_time", request.received.rfc3339), ("duration", duration.goDescription),
        ("client_address", "\(request.remoteAddress):\(request.remotePort)"), ("status_code", String(response.status)),
        ("request_path", "/v1/" + namespace.path.description + request.path),
        ("request_method", request.operation.rawValue),
        ("request_id", request.id),
      ])
  }

  private func runAudited() -> WireResponse {
    let isRecorded = !traits.contains(.unaudited) && state.audit.isEnabled
    var refusal: (any Error)?
    do {
      try checkNamespace()
      try identify()
      if request.isProbe, traits.contains(.external) { throw EngineError.invalid("the server does not probe plugins") }
      try distinguishCreate()
      try authorise()
    } catch { refusal = error }

    let record = isRecorded ? RequestRecord(self, broker: state.audit.broker) : nil
    do { try record?.request(refusal: refusal) } catch { return failAudit() }
    var outcome: Outcome
    if let refusal {
      outcome = Outcome(failure: refusal)
    } else {
      do { outcome = try performAndFinish() } catch {
        // If the mount was removed in the meantime, return the error for an unknown path.
        outcome = Outcome(failure: mount?.isGone == true ? unmounted : error)
      }
    }
    do { try record?.response(outcome) } catch {
      // The client does not receive the secret, so revoke it.
      if outcome.hasNewLease { state.leases.discard(outcome.leaseID, now: request.received) }
      return failAudit()
    }
    if loginAttempt != nil { recordLogin(outcome) }
    noteUses(outcome)
    measure()
    countCreations(outcome)
    return outcome.response(log: node.log)
  }

  func failAudit() -> WireResponse {
    recordRefusedLogin(Failures.internalError.privatelyBecause("no audit device could record the request"))
    return Failures.auditResponse
  }

  func measure() {
    let milliseconds = Double(WallClock.monotonicNanoseconds() &- started) / 1_000_000
    let now = node.composition.clock.now()
    node.requests.observe(milliseconds: milliseconds, at: now)
    if traits.isSuperset(of: .login) { node.logins.observe(milliseconds: milliseconds, at: now) }
    mountSnapshot?.timings?.observe(operation, milliseconds: milliseconds, at: now, node.composition.metrics)
  }

  /// A leader that the others have replaced must not act on its old data. Writes need this check as much as reads: one
  /// that is refused, changes nothing, or only calls another system commits nothing that could reveal the new leader.
  private func confirmLeadership() throws {
    if !traits.contains(.aboutNode) { try node.composition.cluster?.confirmReads() }
  }

  // MARK: Resolve

  func resolve() throws {
    guard request.acceptsUnprintablePaths || !path.containsByte(where: { $0 < 0x20 || $0 == 0x7F }) else {
      throw EngineError.invalid("the path contains a control character, such as a line break or a tab: remove it")
    }
    var pathNamesNamespace = false
    if state.namespaces.isInUse {
      let (target, relative): (Namespace, String) = try addressedNamespace()
      try enter(target)
      pathNamesNamespace = relative.utf8.count != request.path.utf8.count
      if pathNamesNamespace { request = request.withPath(relative) }
    } else if request.namespaceHeader != .root {
      try checkIgnoredHeader()
    }
    try findRoute()
    if pathNamesNamespace { try checkUntrustedPath() }
    // The next step can parse the body.
    if isLarge { try admit() }
    // Locks, quotas, policies and the audit log then see a request for the same path in the object's namespace.
    guard state.namespaces.isInUse, let home = try namespaceOfObject(), home !== namespace else { return }
    try enter(home)
    try findRoute()
  }

  private func enter(_ target: Namespace) throws(EngineError) {
    guard target.id.isRoot || target.requests.enter() else { throw NamespaceTree.notFound }
    leave()
    namespace = target
    mount = nil
    mountSnapshot = nil
    match = nil
    route = nil
  }

  func leave() {
    mount?.leave()
    if !namespace.id.isRoot { namespace.requests.leave() }
  }

  private func findRoute() throws {
    path = operation.listsNames && !request.path.hasSuffix("/") ? request.path + "/" : request.path
    if let (mount, snapshot, rest) = namespace.mounts.enter(path) {
      self.mount = mount
      self.rest = rest
      mountSnapshot = snapshot
      mountPoint = snapshot.requestPath
      if operation.isWrite || operation == .patch, request.path.hasSuffix("/") {
        guard snapshot.entry.configuration.trimRequestTrailingSlashes else {
          throw EngineError.invalid("cannot write to a path ending in '/'")
        }
        while path.hasSuffix("/") { path.removeLast() }
        while self.rest.hasSuffix("/") { self.rest.removeLast() }
      }
      guard let match = try mount.engine.match(self.rest, isList: operation.listsNames) else { return }
      self.match = match
      route = match.route
      if match.path != self.rest {
        self.rest = match.path
        path = mountPoint + match.path
      }
    } else if request.path.hasSuffix("/"), operation.isWrite {
      throw EngineError.invalid("cannot write to a path ending in '/'")
    }
  }

  static let maxUnauthenticatedBodyBytes = 1 << 20
  static let tooLarge = EngineError(status: 413, messages: ["a request without a token can have at most 1 MiB"])

  /// Parsing takes many times the size of a body, so a large one needs a token first.
  private(set) lazy var exceedsUnauthenticatedLimit: Bool =
    (request.spooledBody?.count ?? request.body.count) > Self.maxUnauthenticatedBodyBytes
    && !state.isValid(token: request.token, from: request.remoteAddress)

  /// The request's fields, with trimmed identifiers. All later stages use this form.
  func readFields() throws(EngineError) -> JSONObject {
    var fields = try compute(isLong: isLarge) { () throws(EngineError) in try RequestFields.read(request) }
    for name in route?.identifierNames ?? [] {
      if let raw = fields[name] { fields[name] = Coercion.identifier(raw) }
    }
    return fields
  }

  // MARK: Identify

  /// True if the route works without a token.
  var isOpen: Bool {
    guard let route else { return false }
    return route.isOpen(node.settings, state) || !route.traits.isDisjoint(with: request.unauthenticatedTraits)
  }

  private var actsForToken: Bool { traits.isSuperset(of: .optionalToken) && !request.token.isEmpty }

  func identify() throws {
    let isOpen = isOpen && operation != .help && !actsForToken
    if traits.contains(.wrappingToken), operation != .help {
      let wrapping = try state.wrapping.admit(
        field: fields["token"], callerToken: request.token, now: request.received)
      // The caller's token may have been a JWT that contains the wrapping token.
      if fields["token"] == nil { request = request.withToken(wrapping) }
    }
    if request.token.isEmpty, approved == nil {
      if isOpen { return }
      denial = .noToken
      throw EngineError.denied
    }
    switch try approved.map(identification)
      ?? state.tokens.identification(
        request.token, now: request.received, remoteAddress: request.remoteAddress)
    {
    case .valid(let found): cachedToken = found
    case .unknown: break
    case .wrongAddress:
      if isOpen { break }
      denial = .wrongAddress
      throw EngineError.denied
    }
    if isOpen {
      ignoresToken = cachedToken.map { !counts($0.entry) } ?? false
      return
    }
    guard let cachedToken, !exceedsUnauthenticatedLimit else {
      denial = .unknownToken
      throw Failures.invalidToken
    }
    try checkUse(of: cachedToken)
    guard cachedToken.entry.numberOfUses > 0, approved == nil, !traits.contains(.preflight) else {
      return
    }
    guard let isLast = try state.tokens.spendUse(cachedToken.entry) else {
      denial = .unknownToken
      throw Failures.invalidToken
    }
    isLastUse = isLast
  }

  /// What stops a valid token, whatever its policies grant.
  func checkUse(of cachedToken: CachedToken) throws {
    let home = cachedToken.entry.namespaceID
    try checkNamespace(ofToken: home)
    guard isInReach(from: home) else {
      denial = .otherNamespace
      throw Failures.denied
    }
    try checkEntity(of: cachedToken)
    // Its policy is all that limits a wrapping token to unwrapping.
    if actsForToken || traits.contains(.noPolicy), cachedToken.isWrapping {
      denial = .policies(.noRule)
      throw Failures.denied
    }
    // The token of a pending request has no limit of uses, and no response in its cubbyhole.
    if cachedToken.entry.purpose == .approval, !traits.contains(.wrappingToken) { throw Failures.denied }
  }

  /// Whether an open route takes notice of the token.
  private func counts(_ token: TokenEntry) -> Bool {
    namespace.isWithin(token.namespaceID) && state.namespaces.isAvailable(token.namespaceID)
      && state.hasUsableEntity(token)
  }

  private func checkEntity(of token: CachedToken) throws {
    let home = token.entry.namespaceID == namespace.id ? namespace : try state.namespace(of: token.entry)
    let access = TokenAccess.of(token, home: home)
    self.access = access
    guard access.hasUsableEntity else {
      denial = .entityUnusable
      throw EngineError.denied
    }
  }

  // MARK: Authorise

  func distinguishCreate() throws {
    guard operation == .update, let exists = route?.exists else { return }
    if try !exists(call) { operation = .create }
  }

  func authorise() throws {
    guard let cachedToken, operation != .help else { return }
    let isOpen = isOpen
    if cachedToken.isRoot, !isOpen {
      grantingPolicies = Self.root
      return
    }
    var asked: AskedRules?
    let verdict = try (route?.requirement(for: operation, isOpen: isOpen) ?? RouteRequirement()).verdict {
      let rules = try askRules(of: cachedToken)
      asked = rules
      return rules.decision
    }
    switch verdict {
    case .open: break
    // A route with conditions of its own checks them when it runs.
    case .allowed(let policies), .routeDecides(let policies):
      if let error = asked?.lookupError { throw error }
      grantingPolicies = policies
    case .needsApproval(let missing, let policies):
      control = missing
      controlledPaths = StringSet(asked?.otherPaths.map(\.path) ?? []).subtracting([path, request.path]).sorted()
      if approved != nil, let asked { approvedACL = asked.acl.after(missing, of: asked.operation) }
      if let error = asked?.lookupError { throw error }
      grantingPolicies = policies
    case .denied(let reason):
      denial = .policies(reason)
      throw Failures.denied
    }
  }

  private struct AskedRules {
    let acl: CompiledACL
    let operation: AccessOperation
    let decision: AccessDecision
    let otherPaths: [RequestMeaning.OtherPath]
    /// It may tell about objects, so it is only for a caller who may use the path.
    let lookupError: (any Error)?
  }

  private func askRules(of token: CachedToken) throws -> AskedRules {
    guard let operation = AccessOperation(operation) else {
      denial = .operation
      throw Failures.denied
    }
    let acl = try acl(of: token)
    return compute(isLong: acl.takesLong(path: path, parameters: fields)) {
      let (meaning, lookupError) = meaning(for: acl)
      let decision = acl.decide(operation, path: path, parameters: fields, wrapTTL: request.wrapTTL, meaning: meaning)
      return AskedRules(
        acl: acl, operation: operation, decision: decision, otherPaths: meaning.otherPaths, lookupError: lookupError)
    }
  }

  private func acl(of token: CachedToken) throws -> CompiledACL {
    func compile() throws -> CompiledACL { try state.acl(for: token.entry, in: namespace) }
    guard let access, token.entry.namespaceID == namespace.id else { return try compile() }
    return try access.acl(compile: compile)
  }

  /// - Returns: with an error if the other paths of the request's objects are unknown.
  private func meaning(for acl: CompiledACL) -> (RequestMeaning, (any Error)?) {
    guard let match, acl.needsMeaning || !match.route.otherNames.isEmpty, let engine = mount?.engine else {
      return (RequestMeaning(), nil)
    }
    var meaning = match.meaning(in: engine, at: mountPoint, isList: operation.listsNames)
    guard acl.hasDenials else { return (meaning, nil) }
    // A `deny` for the folder `a/` does not concern the secret `a`, but it does concern a request that names `a/`.
    if request.path != path { meaning.otherPaths = [.init(request.path, meaning: RequestMeaning())] }
    do { meaning.otherPaths += try match.otherPaths(of: call, in: engine) } catch { return (meaning, error) }
    return (meaning, nil)
  }

  /// True if the request has no effect other than its response.
  var isPure: Bool {
    guard let route, request.wrapTTL == nil, control == nil, approved == nil else { return false }
    switch operation {
    case .read, .list, .scan: return route.traits.contains(.pureReads)
    case .update: return route.traits.contains(.pureUpdates)
    default: return false
    }
  }

  var writes: Bool { operation.isWrite || operation == .patch || operation == .delete }

  private var mayChangeConfiguration: Bool {
    guard writes, route != nil else { return false }
    return ![.login, .pureUpdates, .finishesLogin, .keepsConfiguration].contains(where: traits.isSuperset)
  }

  private var needsSudo: Bool { route?.needsSudo(operation) ?? false }

  /// Operators use this ID to find out why a request was denied. The body stays as clients expect it.
  private static let requestIDHeader = "X-Vault-Request-Id"

  private func recordDenial() {
    func short(_ text: String) -> String {
      String(decoding: text.utf8.prefix(DenialLog.maximumTextLength), as: UTF8.self)
    }
    let home = token?.namespaceID ?? namespace.id
    state.denials.add(
      Denial(
        id: request.id, time: request.received, operation: operation, path: short(path),
        remoteAddress: request.remoteAddress, cause: denial ?? .engine, needsSudo: needsSudo, wrapTTL: request.wrapTTL,
        displayName: short(token?.displayName ?? ""), accessor: token?.accessor ?? "", entityID: token?.entityID ?? "",
        policies: StringSet((token?.policies ?? []) + identityPolicies).sorted(),
        policyGeneration: namespace.policyGeneration(from: home), namespaceID: namespace.id, tokenNamespaceID: home,
        hasNamedPolicies: token?.namedIdentityPolicies != nil))
  }

  // MARK: Perform

  private static let root: [PolicyName] = [.root]

  private var isRaw: Bool { traits.contains(.rawBody) }

  var call: Call {
    let caller = ignoresToken ? nil : cachedToken
    return Call(
      id: request.id, operation: operation, mountPoint: mountPoint, path: rest, captures: captures,
      spellings: match?.spellings, fields: fields,
      rawBody: isRaw ? request.body : [], headers: passedHeaders,
      remoteAddress: request.remoteAddress, clientCertificates: request.clientCertificates, now: timeOfCall,
      principal: caller?.principal,
      wrapTTL: request.wrapTTL, identity: identityOfCaller, nameFilter: nameFilter,
      origin: Session(
        node: node, state: state, namespace: namespace, inbound: request, token: caller, acl: approvedACL,
        approved: approved, loginAttempt: loginAttempt, resets: resets))
  }

  /// Evaluated only when an engine calls it, because few do.
  private var identityOfCaller: @Sendable (_ selector: String) -> String? {
    guard !ignoresToken, let cachedToken, !cachedToken.entry.entityID.isEmpty else { return { _ in nil } }
    return { [namespace] selector in
      namespace.identityValue(selector, ofEntity: cachedToken.entry.entityID, from: cachedToken.entry.namespaceID)
    }
  }

  private var passedHeaders: StringMap<[String]> {
    var headers: StringMap<[String]> = [:]
    // Probes are frequent, and their handlers read no headers.
    if traits.contains(.unauthenticated), traits.isDisjoint(with: [.probe, .external]) {
      for name in ["authorization", "content-type"] {
        let values = request.headers.values(name)
        if !values.isEmpty { headers[name] = values }
      }
    }
    if operation == .update || operation == .create, !traits.contains(.external) {
      let values = request.headers.values("x-coffer-hints")
      if !values.isEmpty { headers["x-coffer-hints"] = values }
    }
    for name in mountSnapshot?.entry.configuration.passthroughRequestHeaders ?? [] {
      let name = name.lowercased()
      var values = request.headers.values(name)
      if traits.contains(.external) { values.removeAll { name == "x-vault-token" || holdsToken($0) } }
      if !values.isEmpty { headers[name] = values }
    }
    return headers
  }

  private func holdsToken(_ text: String) -> Bool { !request.token.isEmpty && text.contains(request.token) }

  var unmounted: EngineError { .notFound("no handler for route \"\(path)\". route entry not found.") }

  private func perform() throws -> Reply {
    if operation == .help, !traits.contains(.external) { return try PathHelp.reply(for: self) }
    guard WallClock.monotonicNanoseconds() < request.deadline else { throw Failures.deadlineExceeded }
    guard let mount else { throw unmounted }
    guard let route else { throw EngineError.unsupportedPath }
    guard route.traits.isSuperset(of: .login) else {
      try refuseUnauthenticatedWrapping(route)
      try refuseTidyingAhead()
      try registerCubbyhole()
      if isCreateOnly { return try createOnly(route, in: mount) { try run(route) } }
      return try run(route)
    }
    guard operation.isWrite || route.operations.contains(operation) else {
      throw EngineError(status: 405, messages: ["unsupported operation"])
    }
    guard let loginName = route.loginName else { return try run(route) }
    return try namespace.logins.guarded(
      mount.entry, now: min(request.received, node.time.settled), name: { try loginName(call) },
      login: { try run(route) })
  }

  private static let pauseWarning =
    "This server is paused, because another server of its cluster has taken over. It saves this change in no bucket, "
    + "rotates nothing, and delays the revocations that nobody asks for. See `coffer doctor`."

  func performAndFinish() throws -> Outcome {
    guard writes else { return try performAndPublish() }
    let backups = state.backups
    let commits = mayChangeConfiguration || traits.contains(.savedAtOnce) ? backups.commits : nil
    let stored = state.barrier.commits
    var hasIssued = false
    // Also after a failure, which can have done a part.
    defer {
      if traits.contains(.changesSecret) {
        state.watchers.revision.noteWrite(ofSecret: captures["path"] ?? "")
      } else if mayChangeConfiguration, !hasIssued, !traits.contains(.beginsLogin), stored != state.barrier.commits {
        state.watchers.revision.noteWrite()
      }
      if let commits, commits != backups.commits, !hasIssued { backups.hurry() }
    }
    var outcome = try performAndPublish()
    hasIssued = outcome.hasNewLease
    if !isPure, state.role.isPaused { outcome.warn(Self.pauseWarning) }
    return outcome
  }

  private func performAndPublish() throws -> Outcome {
    let reply: Reply
    if operation.isWrite, !traits.contains(.nonBlocking) { resets = ResetFields(request) }
    do { reply = try perform().warning(of: resets) } catch let need as ApprovalNeeded { return try hold(need) }
    let pluginOperation = reply.pluginOperation
    defer { pluginOperation?.end() }
    auditedChanges = reply.auditedChanges
    usesAllFields = reply.usesAllFields
    guard let event = reply.event, state.events.bus.isObserved, let entry = mountSnapshot?.entry else {
      return try finish(consume reply)
    }
    // The data has changed, whatever happens to the response. Only secrets with a lease do not exist without it.
    if reply.lease == nil {
      state.events.publish(event, from: entry, in: namespace.path)
      return try finish(reply)
    }
    let outcome = try finish(reply)
    state.events.publish(event, from: entry, in: namespace.path)
    return outcome
  }

  private func run(_ route: MountedEngine.BoundRoute) throws -> Reply {
    if operation.isWrite || operation == .patch, !route.traits.contains(.freeFields), let mountSnapshot {
      try ForeignRestriction.check(fields, of: route, in: mountSnapshot.entry)
      try refuseMisspeltFields(route)
    }
    try refuseUnstorableBody()
    try requireApproval()
    if let listing = route.listing(for: operation) { nameFilter = try call.origin.nameFilter(listing, path) }
    do {
      if namespace.id.isRoot { return try route.run(call, isLong: isLarge) }
      // A tenant writes both the role and the request, and a handler may compare each part of one with the other.
      let isLong = isLarge || operation != .read && !route.traits.contains(.freeFields)
      guard route.canWait(operation) else { return try route.run(call, isLong: isLong) }
      return try state.withOutboundSlot(in: namespace) { try route.run(call, isLong: isLong) }
    } catch let error as EngineError {
      // Vault checks the fields of such routes before it distinguishes create from update, and then omits the prefix.
      throw route.exists != nil && operation.isWrite ? error.withoutFieldPrefix : error
    }
  }
}

extension AccessOperation {
  init?(_ operation: Operation) {
    switch operation {
    case .read: self = .read
    case .list: self = .list
    case .scan: self = .scan
    case .create: self = .create
    case .update: self = .update
    case .patch: self = .patch
    case .delete: self = .delete
    case .help: self = .help
    case .header, .options: return nil
    }
  }
}
