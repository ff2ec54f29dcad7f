internal import EngineAPI
internal import GRPC
internal import JSONText
internal import PluginAPI
internal import Primitives
internal import Protobuf
internal import ServerLogging

/// The engine of a mount whose secrets engine or auth method is a plugin.
struct PluginEngine: Engine, ExternalEngine {
  static let names: NameForm = .exact
  static let routes: [Route<PluginEngine>] = PluginRoute.allCases.map(\.route)

  private static let rollbackPeriod: TimeSpan = .minutes(1)
  private static let increment: Field<TimeSpan> = .duration("increment", "")

  private let mount: PluginMount
  private let supervisor: PluginSupervisor
  /// When the next periodic rollback is due, and whether one is running.
  private let rollbacks: Locked<(due: Timestamp?, isRunning: Bool)> = Locked((nil, false))

  init(_ mount: PluginMount) {
    self.mount = mount
    supervisor = PluginSupervisor(
      PluginSupervisor.Surroundings(
        calls: mount.context.pluginCalls, withholdsWork: mount.context.withholdsWork, log: mount.log),
      check: { () throws(PluginFailure) in try mount.check() },
      start: { watcher throws(PluginFailure) in try mount.start(watcher) })
  }

  private var context: MountContext { mount.context }
  private var unconfirmed: UnconfirmedRevocations { UnconfirmedRevocations(storage: context.storage) }

  // MARK: Requests of clients

  func routeIndex(for path: String) -> Int { route(for: path).rawValue }

  private func route(for path: String) -> PluginRoute {
    PluginRoute(mount.paths.access(to: path), in: mount.mountClass)
  }

  /// The protocol does not tell which requests change a password, but plugins name those paths as Vault's engines do.
  private static let rotatingSegments: StringSet = ["rotate", "rotate-role", "rotate-root", "check-in"]

  func handle(_ call: Call, on route: PluginRoute) throws -> Reply {
    let segments = call.path.split(separator: "/")
    let rotates = segments.contains { Self.rotatingSegments.contains(String($0)) }
    if context.isPaused(), call.operation.isWrite, rotates { try context.refuseWhilePaused() }
    let request = try BackendRequest(call, isOpen: route.isOpen)
    let operation = try mount.journal.begin(call.path)
    // A client without a token gets no lease, and must cause neither writes nor problems.
    let mayChange = !route.isOpen && call.operation != .list && call.operation != .help
    if !mayChange {
      operation.settle()
    } else if call.operation.isWrite || rotates || segments.contains(where: { $0.hasPrefix("cred") }) {
      // Other requests get their entry when they turn out to be slow, because two commits cost more than most reads.
      try operation.storeOrEnd()
    }
    do {
      let result = try translatingErrors(for: call) {
        try perform(operation, mayIssue: mayChange, isJournaled: mayChange) { try message(request, call, on: route) }
      }
      var reply = try reply(to: call, on: route, with: result, operation)
      reply.pluginOperation = operation
      return reply
    } catch {
      operation.end()
      throw error
    }
  }

  /// Settles the operation if the plugin has not got it, or has reported a failure.
  private func perform(
    _ operation: JournaledRequest, mayIssue: Bool, isJournaled: Bool, message: () throws -> ProtobufWriter
  ) throws -> BackendResult {
    var isSent = false
    let store: () -> Void = { try? operation.store() }
    do {
      return try BackendResult(
        supervisor.call(
          "/pb.Backend/HandleRequest", mayIssue: mayIssue, ifSlow: isJournaled ? store : nil,
          request: {
            let request = try message()
            isSent = true
            return request
          }))
    } catch {
      if !isSent || (error as? GRPCStatus).map({ $0.code != .resourceExhausted }) == true { operation.settle() }
      throw error
    }
  }

  private func reply(
    to call: Call, on route: PluginRoute, with result: BackendResult, _ operation: JournaledRequest
  ) throws -> Reply {
    let secret = PluginSecretRecord(path: call.path, internalData: [:], response: [:])
    let lease = try translatingErrors { try secret.lease(after: result) }
    if lease == nil { operation.settle() }
    do {
      return try translatingErrors {
        try ClientReply(result: result, call: call, route: route, settings: context.settings()).reply(with: lease)
      }
    } catch {
      // The secret exists, but gets no lease.
      guard let lease else { throw error }
      if (try? revoke(lease)) == nil {
        mount.log.write(
          .error, "cannot revoke a secret that its client did not get; revoke it manually", ["request": call.path])
      } else {
        operation.settle()
      }
      throw error
    }
  }

  func exists(_ call: Call, on route: PluginRoute) throws -> Bool {
    try callOut(for: call) {
      let reply = try ProtobufMessage(send("/pb.Backend/HandleExistenceCheck", call, on: route))
      guard let error = try reply.message(3).map(BackendError.init), error.kind != .unsupportedPath else {
        return !reply.bool(1) || reply.bool(2)
      }
      throw EngineError(status: error.status ?? (error.kind == .user ? 400 : 500), messages: [error.text])
    }
  }

  /// The role of a login, for quotas. A plugin that cannot tell leaves it to the field `role`.
  func role(of call: Call) throws -> String {
    let resolved = try? callOut(for: call) {
      try BackendResult(send("/pb.Backend/HandleRequest", call, operation: "resolve-role", on: .login)).data
    }
    return (resolved?["role"] ?? call.fields["role"])?.stringValue ?? ""
  }

  private func send(_ method: String, _ call: Call, operation: String? = nil, on route: PluginRoute) throws -> [UInt8] {
    let request = try BackendRequest(call, operation: operation, isOpen: route.isOpen)
    return try supervisor.call(method, request: { try message(request, call, on: route) })
  }

  private func message(_ request: BackendRequest, _ call: Call, on route: PluginRoute) throws -> ProtobufWriter {
    // The request was authorised by the paths of the previous start.
    guard self.route(for: call.path) == route else { throw EngineError.busy("the plugin has changed; try again") }
    return request.message(in: context)
  }

  /// For what the kernel runs on a request's fiber.
  private func callOut<R>(for call: Call, _ body: () throws -> R) throws -> R {
    guard let result = try Blocking.callOut({ try translatingErrors(for: call, body) }) else {
      throw EngineError.tooManyWaiting
    }
    return result
  }

  private func translatingErrors<R>(for call: Call? = nil, _ body: () throws -> R) throws(EngineError) -> R {
    do { return try body() } catch {
      switch error {
      case let error as EngineError: throw error
      case let failure as PluginFailure:
        let hasRights = try? call.map { try $0.origin.grants($0.operation, $0.mountPoint + $0.path) }
        throw failure.unavailability(withDetail: hasRights == true)
      case let status as GRPCStatus:
        throw .list(status: 500, ["the plugin has failed: \(PluginFailure.shortened(status.message))"])
      default: throw .malformedResponse
      }
    }
  }

  // MARK: Leases and tokens

  private func ask(_ request: BackendRequest, client: Call? = nil) throws -> BackendResult {
    try BackendResult(
      supervisor.call("/pb.Backend/HandleRequest", request: { request.message(in: context, client: client) }))
  }

  func beginCall() -> PluginCalls.Ticket? { context.pluginCalls.beginCall() }

  func revoke(_ lease: LeaseRequest) throws {
    let request = secret(of: lease).request("revoke", for: lease, now: context.clock.now())
    _ = try translatingErrors { try ask(request).checked() }
  }

  func revokeWithWarning(_ lease: LeaseRequest) throws -> String? {
    try revoke(lease)
    guard secret(of: lease).response == nil else { return nil }
    try unconfirmed.note(lease.id)
    return UnconfirmedRevocations.warning
  }

  func remainder(of lease: LeaseRequest) -> String? {
    secret(of: lease).response == nil ? "possibly the secret itself: " + UnconfirmedRevocations.warning : nil
  }

  private func secret(of lease: LeaseRequest) -> PluginSecretRecord {
    PluginSecretRecord(lease, mountPath: context.path())
  }

  func renew(_ lease: LeaseRequest, increment: TimeSpan) throws -> LeaseRequest {
    let secret = secret(of: lease)
    return try translatingErrors {
      let result = try ask(secret.request("renew", for: lease, increment: increment, now: context.clock.now()))
      guard try result.checked() != nil, var renewed = try secret.lease(after: result) else {
        throw EngineError.invalid("the plugin has not renewed the secret")
      }
      if increment > .zero { renewed.ttl = increment }
      return renewed
    }
  }

  func renew(_ login: LoginGrant, for call: Call?) throws -> LoginGrant {
    let request = PluginLogin.renewal(
      of: login, increment: try call?[Self.increment] ?? .zero, now: context.clock.now())
    return try translatingErrors {
      guard let auth = try ask(request, client: call).checked()?.message(2) else {
        throw EngineError.invalid("the plugin has not renewed the login")
      }
      return try PluginLogin.grant(auth, path: PluginLoginRecord(stored: login.internalData).path)
    }
  }

  // MARK: The process

  var running: (version: String, sha256: String)? {
    mount.startedEntry.map { ($0.versionText, Hex.encode($0.sha256)) }
  }

  func start() throws {
    do throws(PluginFailure) { try supervisor.awaitStart() } catch { throw error.refusal }
    if let failure = mount.initializationFailure { throw failure.refusal }
  }

  func reload() throws {
    do throws(PluginFailure) { try supervisor.reload() } catch { throw error.refusal }
    try unconfirmed.clear()
    if let failure = mount.initializationFailure { throw EngineError.invalid("the plugin runs, but \(failure)") }
  }

  var workChangesOtherSystems: Bool { true }

  /// Never waits for the plugin, because the mounts of a namespace take turns.
  func work(now: Timestamp) throws -> Timestamp? {
    guard !context.delaysTimedWork(), !context.isLeaving() else { return now + .seconds(1) }
    supervisor.keepRunning()
    let (due, isDue) = rollbacks.withLock { rollbacks in
      let next = now + Self.rollbackPeriod
      let due = min(rollbacks.due ?? next, next)
      rollbacks.due = due <= now ? next : due
      return (rollbacks.due, due <= now)
    }
    if isDue { BackgroundThread { rollBack() }?.detach() }
    return due
  }

  /// A plugin also does its periodic work then.
  func rollBack() {
    guard supervisor.isRunning, !context.withholdsWork() else { return }
    let wasRunning = rollbacks.withLock { rollbacks in
      defer { rollbacks.isRunning = true }
      return rollbacks.isRunning
    }
    if wasRunning { return }
    defer { rollbacks.withLock { $0.isRunning = false } }
    guard let operation = try? mount.journal.begin(RequestJournal.backgroundWork) else { return }
    defer { operation.end() }
    if mount.initializationFailure != nil {
      mount.initialize { try supervisor.call($0, request: { ProtobufWriter() }) }
    }
    do throws(EngineError) {
      let result = try translatingErrors {
        try perform(operation, mayIssue: false, isJournaled: true) {
          BackendRequest("rollback", path: "").message(in: context)
        }
      }
      operation.settle()
      if result.error?.kind != .unsupportedOperation { _ = try result.checked() }
    } catch { mount.log.write(.warn, "the periodic work of a plugin has failed", ["error": error.description]) }
  }

  func problems() throws -> [EngineProblem] {
    let failure = supervisor.failure ?? mount.initializationFailure
    let own = failure.map { [EngineProblem(.plugin, of: "", error: $0.description)] } ?? []
    return try own + unconfirmed.problems() + mount.journal.problems()
  }

  func dismiss(_ problem: EngineProblem) throws -> Bool { try mount.journal.dismiss(problem) }

  func beginClosing() { supervisor.beginClosing() }

  func close() { supervisor.close() }
}
