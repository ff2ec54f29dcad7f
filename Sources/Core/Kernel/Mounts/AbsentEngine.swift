internal import EngineAPI
import Primitives

/// Replaces an engine that this program does not contain. The mount keeps its path and
/// data, returns an error for all requests, and can be disabled.
struct AbsentEngine: Engine {
  static let names: NameForm = .exact

  let name: String

  static func type(_ name: String, _ mountClass: MountClass) -> EngineType {
    EngineType(name: name, mountClass: mountClass, version: "") { _ in
      // Logins have no token, so the route must work without one.
      mountClass == .auth
        ? MountedEngine(AbsentMethod(name: name)) : MountedEngine(AbsentEngine(name: name))
    }
  }

  static let routes: [Route<AbsentEngine>] = everything([.freeFields, .hidden]) { $0.failure }

  /// 501, because clients do not retry this status.
  var failure: EngineError {
    EngineError(
      status: 501,
      messages: ["the engine \"\(name)\" of this mount is not in this program; its data is kept, but not available"]
    ).because("in the root namespace, the mount works again when a plugin of this name is registered")
  }

  func revoke(_ lease: LeaseRequest) throws { throw failure }
  func renew(_ lease: LeaseRequest, increment: TimeSpan) throws -> LeaseRequest { throw failure }
  func renew(_ login: LoginGrant) throws -> LoginGrant { throw failure }

  fileprivate static func everything<E: Engine>(
    _ traits: RouteTraits, _ failure: @escaping @Sendable (E) -> EngineError
  ) -> [Route<E>] {
    let refuse: Route<E>.Handler = { engine, _ in throw failure(engine) }
    return [
      Route(
        "{path...?}", traits: traits, summary: "Nothing is served here",
        [.read: refuse, .list: refuse, .update: refuse, .patch: refuse, .delete: refuse, .header: refuse])
    ]
  }
}

/// The same for an auth method.
private struct AbsentMethod: Engine {
  static let names: NameForm = .exact

  let name: String
  static let routes: [Route<AbsentMethod>] = AbsentEngine.everything([.freeFields, .hidden, .unauthenticated]) {
    AbsentEngine(name: $0.name).failure
  }

  func renew(_ login: LoginGrant) throws -> LoginGrant { throw AbsentEngine(name: name).failure }
}
