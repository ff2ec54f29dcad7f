package import Primitives

/// A type-erased engine, which the kernel's router calls.
package final class MountedEngine: Sendable {
  /// A route together with the engine of one mount. `Route` describes its properties.
  package struct BoundRoute: Sendable {
    private let entry: RouteTable.Entry
    private let handlers: any EngineHandlers
    private let probes: MountProbes?
    /// Stored, because each stage of a request reads it.
    package let traits: RouteTraits

    fileprivate init(entry: RouteTable.Entry, handlers: any EngineHandlers, probes: MountProbes?) {
      self.probes = probes
      self.entry = entry
      self.handlers = handlers
      traits = entry.traits
    }

    package var pattern: RoutePattern { entry.pattern }
    package var slashIsOptional: Bool { entry.pattern.slashIsOptional }
    package var names: NameForm { entry.names }
    package var otherNames: [RoutePattern] { entry.otherNames }
    package var operations: Set<Operation> { entry.operations }
    package var sudoOperations: Set<Operation> { entry.sudoOperations }
    package var outboundOperations: Set<Operation> { entry.outboundOperations }
    package var fields: [FieldDescription] { entry.fields }
    package var fieldNames: StringSet { entry.fieldNames }
    /// The fields whose values `Coercion.identifier` trims.
    package var identifierNames: [String] { entry.identifierNames }
    package var summary: String { entry.summary }
    package var help: String { entry.help }
    package var permits: (@Sendable (Call) throws -> Bool)? { entry.permits }
    package var otherPaths: (@Sendable (Call) throws -> [String])? {
      entry.hasOtherPaths ? handlers.otherPaths(entry) : nil
    }
    /// Nil if every write is an update.
    package var exists: (@Sendable (Call) throws -> Bool)? { entry.hasExistenceCheck ? handlers.exists(entry) : nil }
    /// Nil if failed logins are not counted.
    package var loginName: (@Sendable (Call) throws -> String)? { handlers.loginName(entry) }
    /// Nil if the login request itself names its role, or if there are no roles.
    package var loginRole: (@Sendable (Call) throws -> String)? { handlers.loginRole(entry) }

    package func run(_ call: Call) throws -> Reply {
      guard let probes else { return try handlers.run(entry, call) }
      return try probes.observe(call, traits: traits) { try handlers.run(entry, call) }
    }

    func keepsCase() throws -> Bool { try entry.canKeepCase && handlers.keepsCase(entry) }
  }

  private let table: RouteTable
  private let handlers: any EngineHandlers
  private let probes: MountProbes?
  /// Nil for a built-in engine.
  package let external: (any ExternalEngine)?

  package init<E: Engine>(_ engine: E) {
    table = RouteTable.of(E.self)
    handlers = TypedHandlers(engine)
    probes = (engine as? any ProbedEngine).map(MountProbes.init)
    external = engine as? any ExternalEngine
  }

  /// The routes of a plugin differ only in their traits, so the first one stands for all.
  package var routes: [BoundRoute] {
    table.entries.prefix(external == nil ? .max : 1).map { BoundRoute(entry: $0, handlers: handlers, probes: probes) }
  }

  /// The first route that matches, with the values that its pattern captured. Requests need `match`.
  func route(_ path: String) -> (route: BoundRoute, captures: StringMap<String>)? {
    let found = external.map { (table.entries[$0.routeIndex(for: path)], [:]) } ?? table.first(matching: path)
    return found.map { (BoundRoute(entry: $0.entry, handlers: handlers, probes: probes), $0.captures) }
  }

  package func tuned() throws { try handlers.erased.tuned() }

  package func work(_ now: Timestamp) throws -> Timestamp? { try handlers.erased.work(now: now) }

  package var workChangesOtherSystems: Bool { handlers.erased.workChangesOtherSystems }

  package var hasChecks: Bool { probes != nil }

  /// Runs the checks of other systems that are due. Returns when the next one is.
  package func check(_ now: Timestamp) throws -> Timestamp? { try probes?.check(now: now) }

  /// Repeats the check that has found a problem. Returns false if no check can end it.
  package func checkAgain(_ problem: EngineProblem) throws -> Bool {
    try handlers.erased.dismiss(problem) || probes?.checkAgain(problem) == true
  }

  package func problems() throws -> [EngineProblem] {
    let own = try handlers.problems()
    return try probes?.problems(with: own) ?? own
  }

  package func lastRotations() throws -> [LastRotation] {
    try (handlers.erased as? any RotatingEngine)?.lastRotations() ?? []
  }

  package func close() { handlers.erased.close() }

  /// Returns the engine's warning, if it has one.
  @discardableResult
  package func revoke(_ lease: LeaseRequest) throws -> String? {
    try observed { try Blocking.run { try self.handlers.erased.revokeWithWarning(lease) } }
  }

  package func remainder(of lease: LeaseRequest) -> String? { handlers.erased.remainder(of: lease) }

  package func renew(_ lease: LeaseRequest, _ increment: TimeSpan) throws -> LeaseRequest {
    try observed { try Blocking.run { try self.handlers.erased.renew(lease, increment: increment) } }
  }

  /// - Parameter call: the request to renew the token.
  package func renewLogin(_ login: LoginGrant, for call: Call? = nil) throws -> LoginGrant {
    let engine = handlers.erased
    // An auth method whose logins wait for another system asks it again for a renewal.
    guard table.hasOutboundLogin else { return try Blocking.run { try engine.renew(login, for: call) } }
    guard let renewed = try observed({ try Blocking.callOut { try engine.renew(login, for: call) } }) else {
      throw EngineError.tooManyWaiting
    }
    return renewed
  }

  private func observed<R>(_ run: () throws -> R) throws -> R {
    guard let probes else { return try run() }
    return try probes.observeLease(run)
  }
}
