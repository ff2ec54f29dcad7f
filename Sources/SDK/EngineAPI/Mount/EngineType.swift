package import Primitives

/// Whether a mount is a secrets engine or an auth method.
package enum MountClass: String, Choice { case secret, auth }

/// A kind of engine that can be mounted. The program passes a list of them to the kernel; there is no global registry.
package struct EngineType: Sendable {
  /// The `type` of the mount, for example `kv`.
  package let name: String
  package let mountClass: MountClass
  /// The value of `running_plugin_version`.
  package let version: String
  /// The node mounts exactly one engine of this type itself. Clients cannot enable another one.
  package let isSingleton: Bool
  /// The engine's own records expire, so its calls get a time that never goes back. Other engines get the time of the
  /// calendar, because they deal with the times of other systems, such as those of certificates.
  package let hasExpiries: Bool
  /// The database plugins (`plugin_name`) that mounts of this type support, for the plugin catalogue.
  package let databasePlugins: [String]
  /// Creates the engine for a mount. If the type has variants, the mount's options select one.
  package let make: @Sendable (MountContext) throws -> MountedEngine

  package init(
    name: String, mountClass: MountClass, version: String, isSingleton: Bool = false, hasExpiries: Bool = false,
    databasePlugins: [String] = [], make: @escaping @Sendable (MountContext) throws -> MountedEngine
  ) {
    self.name = name
    self.mountClass = mountClass
    self.version = version
    self.isSingleton = isSingleton
    self.hasExpiries = hasExpiries
    self.databasePlugins = databasePlugins
    self.make = make
  }
}

/// A type-erased engine, which the kernel's router calls. It is a class, like its routes, because every request passes
/// them on several times.
package final class MountedEngine: Sendable {
  /// A type-erased route.
  package final class BoundRoute: Sendable {
    package let pattern: RoutePattern
    package let names: NameForm
    let keepsCase: (@Sendable () throws -> Bool)?
    package let otherNames: [RoutePattern]
    package let otherPaths: (@Sendable (Call) throws -> [String])?
    package let traits: RouteTraits
    package let sudoOperations: Set<Operation>
    package let outboundOperations: Set<Operation>
    package let fields: [FieldDescription]
    package let fieldNames: StringSet
    /// The fields whose values `Coercion.identifier` trims.
    package let identifierNames: [String]
    package let summary: String
    package let help: String
    package let operations: Set<Operation>
    package let run: @Sendable (Call) throws -> Reply
    /// Nil if every write is an update.
    package let exists: (@Sendable (Call) throws -> Bool)?
    /// Nil if failed logins are not counted.
    package let loginName: (@Sendable (Call) throws -> String)?
    /// Nil if the login request itself names its role, or if there are no roles.
    package let loginRole: (@Sendable (Call) throws -> String)?

    init<E: Engine>(_ route: Route<E>, of engine: E) {
      pattern = route.pattern
      names = route.names ?? E.names
      if let check = route.keepsCase { keepsCase = { try check(engine) } } else { keepsCase = nil }
      otherNames = route.otherNames
      if let paths = route.otherPaths { otherPaths = { call in try paths(engine, call) } } else { otherPaths = nil }
      traits = route.traits
      sudoOperations = route.sudoOperations
      outboundOperations = route.outboundOperations
      fields = route.fields
      fieldNames = StringSet(route.fields.map(\.name))
      identifierNames = route.fields.filter(\.isIdentifier).map(\.name)
      summary = route.summary
      help = route.help
      operations = Set(route.handlers.keys)
      run = { call in
        // If the route has one handler for both, the update handler also processes a create.
        guard
          let handler = route.handlers[call.operation] ?? (call.operation == .create ? route.handlers[.update] : nil)
        else {
          throw route.traits.contains(.errorsWithoutMessage)
            ? EngineError(status: 405, messages: []) : EngineError.unsupportedOperation
        }
        if let error = Self.typeError(in: call, route) { throw error }
        return try handler(engine, call)
      }
      if let check = route.exists {
        exists = { call in
          // Clients match the text without the prefix here.
          if let error = Self.typeError(in: call, route) { throw error.withoutFieldPrefix }
          return try check(engine, call)
        }
      } else {
        exists = nil
      }
      if let name = route.loginName { loginName = { call in try name(engine, call) } } else { loginName = nil }
      if let role = route.loginRole { loginRole = { call in try role(engine, call) } } else { loginRole = nil }
    }

    /// The first type error in a request's fields. This also checks fields that the handler ignores for this request,
    /// so that a client learns about its error.
    private static func typeError<E: Engine>(in call: Call, _ route: Route<E>) -> EngineError? {
      if !route.traits.isDisjoint(with: [.freeFields, .errorsWithoutMessage]) { return nil }
      for member in call.fields.members where !member.value.isNull && call.captures[member.name] == nil {
        if let reason = route.fields.first(where: { $0.name == member.name })?.typeError(member.value) {
          return EngineError.invalidField(reason).concerning(member.name)
        }
      }
      return nil
    }
  }

  package let routes: [BoundRoute]
  /// The routes that can match a path with this first segment, in their order. Some engines have hundreds of routes.
  private let byFirstLiteral: StringMap<[BoundRoute]>
  /// The routes whose first segment is not a literal.
  private let withoutFirstLiteral: [BoundRoute]
  package let tuned: @Sendable () throws -> Void
  package let revoke: @Sendable (LeaseRequest) throws -> Void
  package let renew: @Sendable (LeaseRequest, _ increment: TimeSpan) throws -> LeaseRequest
  private let renewGrant: @Sendable (LoginGrant, Call?) throws -> LoginGrant
  package let work: @Sendable (_ now: Timestamp) throws -> Timestamp?
  package let close: @Sendable () -> Void

  package init<E: Engine>(_ engine: E) {
    let routes = E.routes.map { BoundRoute($0, of: engine) }
    self.routes = routes
    var withoutFirstLiteral: [BoundRoute] = []
    var byFirstLiteral: StringMap<[BoundRoute]> = [:]
    for route in routes {
      if let literal = route.pattern.firstLiteral {
        byFirstLiteral[literal, default: withoutFirstLiteral].append(route)
      } else {
        withoutFirstLiteral.append(route)
        for literal in byFirstLiteral.keys { byFirstLiteral[literal]?.append(route) }
      }
    }
    self.withoutFirstLiteral = withoutFirstLiteral
    self.byFirstLiteral = byFirstLiteral
    tuned = { try engine.tuned() }
    revoke = { lease in try Blocking.run { try engine.revoke(lease) } }
    renew = { lease, increment in try Blocking.run { try engine.renew(lease, increment: increment) } }
    // An auth method whose logins wait for another system asks it again for a renewal.
    let waitsForOthers = routes.contains { $0.traits.isSuperset(of: .login) && !$0.outboundOperations.isEmpty }
    renewGrant = { login, call in
      guard waitsForOthers else { return try Blocking.run { try engine.renew(login, for: call) } }
      guard let renewed = try Blocking.callOut({ try engine.renew(login, for: call) }) else {
        throw EngineError.tooManyWaiting
      }
      return renewed
    }
    work = { try engine.work(now: $0) }
    close = { engine.close() }
  }

  /// - Parameter call: the request to renew the token.
  package func renewLogin(_ login: LoginGrant, for call: Call? = nil) throws -> LoginGrant {
    try renewGrant(login, call)
  }

  /// The first route that matches, with the values that its pattern captured. Requests need `match`.
  func route(_ path: String) -> (route: BoundRoute, captures: StringMap<String>)? {
    let first = path.utf8.firstIndex(of: UInt8(ascii: "/")).map { String(path[..<$0]) } ?? path
    for route in byFirstLiteral[first] ?? withoutFirstLiteral {
      if let captures = route.pattern.match(path) { return (route, captures) }
    }
    return nil
  }
}
