internal import EngineAPI
internal import GRPC
internal import JSONText
internal import PluginAPI
internal import Primitives
internal import Protobuf

/// The engine of a mount whose secrets engine or auth method is a plugin.
struct PluginEngine: Engine, ExternalEngine {
  static let names: NameForm = .exact
  static let routes: [Route<PluginEngine>] = PluginRoute.allCases.map(\.route)

  private static let rollbackPeriod: TimeSpan = .minutes(1)
  private static let increment: Field<TimeSpan> = .duration("increment", "")

  private let mount: PluginMount
  private let supervisor: Supervisor
  /// When the next periodic rollback is due, and whether one is running.
  private let rollbacks: Locked<(due: Timestamp?, isRunning: Bool)> = Locked((nil, false))

  init(_ mount: PluginMount) {
    self.mount = mount
    supervisor = Supervisor(withholdsWork: mount.context.withholdsWork, log: mount.context.log) {
      watcher throws(PluginFailure) in try mount.start(watcher)
    }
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
    if context.isPaused(), call.operation.isWrite,
      call.path.split(separator: "/").contains(where: { Self.rotatingSegments.contains(String($0)) })
    {
      try context.refuseWhilePaused()
    }
    let result = try translatingErrors(for: call) {
      try BackendResult(send("/pb.Backend/HandleRequest", call, on: route, subject: call.path))
    }
    let secret = PluginSecretRecord(path: call.path, internalData: [:], response: [:])
    let lease = try translatingErrors { try secret.lease(after: result) }
    do {
      return try translatingErrors {
        try ClientReply(result: result, call: call, route: route, settings: context.settings()).reply(with: lease)
      }
    } catch {
      // The secret exists, but gets no lease.
      if let lease, (try? revoke(lease)) == nil {
        context.log("cannot revoke a secret that its client did not get; revoke it manually", ["request": call.path])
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

  private func send(
    _ method: String, _ call: Call, operation: String? = nil, on route: PluginRoute, subject: String? = nil
  ) throws -> [UInt8] {
    let request = try BackendRequest(call, operation: operation, isOpen: route.isOpen)
    return try supervisor.call(method, subject: subject) {
      // The request was authorised by the paths of the previous start.
      guard self.route(for: call.path) == route else { throw EngineError.busy("the plugin has changed; try again") }
      return request.message(in: context)
    }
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
    try BackendResult(supervisor.call("/pb.Backend/HandleRequest") { request.message(in: context, client: client) })
  }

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
    do throws(PluginFailure) {
      // A running process is kept if its replacement cannot be started.
      try mount.check()
      try supervisor.reload()
    } catch { throw error.refusal }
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
    if mount.initializationFailure != nil { mount.initialize { try supervisor.call($0) { ProtobufWriter() } } }
    do throws(EngineError) {
      let result = try translatingErrors { try ask(BackendRequest("rollback", path: "")) }
      if result.error?.kind != .unsupportedOperation { _ = try result.checked() }
    } catch { context.log("the periodic work of a plugin has failed", ["error": error.description]) }
  }

  func problems() throws -> [EngineProblem] {
    let failure = supervisor.failure ?? mount.initializationFailure
    return try (failure.map { [EngineProblem(.plugin, of: "", error: $0.description)] } ?? []) + unconfirmed.problems()
  }

  func close() { supervisor.close() }
}
