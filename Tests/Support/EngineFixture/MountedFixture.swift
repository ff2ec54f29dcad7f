package import EngineAPI
package import HTTPClientAPI
package import JSONText
package import MemoryStore
package import Primitives
internal import StorageAPI

private struct NoOrigin: CallOrigin {}

extension MountContext {
  /// The context of a mount in a test.
  package static func forTests(
    _ path: String = "mount/", store: MemoryStore = MemoryStore(),
    clock: WallClock = WallClock { Timestamp(seconds: 1_700_000_000) },
    settings: MountSettings = MountSettings(defaultTTL: .hours(768), maxTTL: .hours(768), options: [:]),
    http: any HTTPClient = UnavailableHTTPClient()
  ) -> MountContext {
    MountContext(
      path: { path }, accessor: "accessor_1", uuid: "u", type: "type",
      storage: StorageView(PlainStore(store: store), prefix: "mount/"), clock: clock, random: .seeded(1),
      settings: { settings }, log: { _, _ in }, http: http, access: .unrestricted)
  }
}

/// A mounted engine with a test clock. It is called as the kernel calls it.
package final class MountedFixture<E: Engine>: Sendable {
  package let store: MemoryStore
  package let now = Locked(Timestamp(seconds: 1_700_000_000))
  /// The engine itself, for calls other than requests.
  package let method: E
  package let engine: MountedEngine
  private let path: String

  /// - Parameter path: the mount's path with a trailing `/`.
  package init(
    _ path: String, store: MemoryStore = MemoryStore(), defaultTTL: TimeSpan = .hours(768),
    maxTTL: TimeSpan = .hours(768), http: any HTTPClient = UnavailableHTTPClient(), _ make: (MountContext) throws -> E
  ) rethrows {
    let now = now
    self.path = path
    self.store = store
    method = try make(
      .forTests(
        path, store: store, clock: WallClock { now.withLock { $0 } },
        settings: MountSettings(defaultTTL: defaultTTL, maxTTL: maxTTL, options: [:]), http: http))
    engine = MountedEngine(method)
  }

  package func step(_ span: TimeSpan) { now.withLock { $0 = $0 + span } }

  @discardableResult
  package func call(
    _ operation: Operation, _ path: String, _ fields: JSONObject = [:], from address: String = "127.0.0.1",
    certificates: [[UInt8]]? = nil, principal: Principal? = nil,
    identity: @escaping @Sendable (String) -> String? = { _ in nil }
  ) throws -> TestResponse {
    guard let match = try engine.match(path, isList: operation == .list) else {
      return TestResponse(status: 404, error: "unsupported path")
    }
    let route = match.route
    func made(_ operation: Operation) -> Call {
      Call(
        id: "id", operation: operation, mountPoint: self.path, path: match.path, captures: match.captures,
        spellings: match.spellings, fields: fields,
        rawBody: [], headers: [:], remoteAddress: address, clientCertificates: certificates, now: now.withLock { $0 },
        principal: principal, wrapTTL: nil, identity: identity, origin: NoOrigin())
    }
    do {
      var operation = operation
      if operation == .update, let exists = route.exists, try !exists(made(.update)) { operation = .create }
      return try TestResponse(route.run(made(operation)), to: operation)
    } catch let error as EngineError {
      return TestResponse(error)
    }
  }

  /// Renews the token of a login by a request from a client with these certificates.
  package func renew(_ login: LoginGrant, certificates: [[UInt8]]? = nil) throws -> LoginGrant {
    try engine.renewLogin(
      login,
      for: Call(
        id: "id", operation: .update, mountPoint: "auth/token/", path: "renew-self", captures: [:], fields: [:],
        rawBody: [], headers: [:], remoteAddress: "127.0.0.1", clientCertificates: certificates,
        now: now.withLock { $0 }, principal: nil, wrapTTL: nil, origin: NoOrigin()))
  }

  /// The name by which the kernel counts this login.
  package func loginName(_ path: String, _ fields: JSONObject = [:]) throws -> String? {
    guard let match = try engine.match(path, isList: false) else { return nil }
    return try match.route.loginName?(
      Call(
        id: "id", operation: .update, mountPoint: self.path, path: match.path, captures: match.captures, fields: fields,
        rawBody: [], headers: [:], remoteAddress: "127.0.0.1", now: now.withLock { $0 }, principal: nil, wrapTTL: nil,
        origin: NoOrigin()))
  }
}
