internal import Primitives

/// The functions of an engine's routes, without the engine's type.
protocol EngineHandlers: AnyObject, Sendable {
  typealias Function<Result> = @Sendable (Call) throws -> Result

  var erased: any Engine { get }
  func run(_ route: RouteTable.Entry, _ call: Call) throws -> Reply
  func problems() throws -> [EngineProblem]
  func keepsCase(_ route: RouteTable.Entry) throws -> Bool
  func exists(_ route: RouteTable.Entry) -> Function<Bool>?
  func otherPaths(_ route: RouteTable.Entry) -> Function<[String]>?
  func loginName(_ route: RouteTable.Entry) -> Function<String>?
  func loginRole(_ route: RouteTable.Entry) -> Function<String>?
}

/// Holds the only copy of a mount's engine.
final class TypedHandlers<E: Engine>: EngineHandlers {
  let engine: E
  private let routes: [Route<E>] = E.routes
  private let contradictions: StoredContradictions<E> = StoredContradictions()

  init(_ engine: E) { self.engine = engine }

  var erased: any Engine { engine }

  func run(_ route: RouteTable.Entry, _ call: Call) throws -> Reply {
    guard let handler = route.handler(for: call.operation) else {
      throw route.traits.contains(.errorsWithoutMessage)
        ? EngineError(status: 405, messages: []) : EngineError.unsupportedOperation
    }
    if let error = route.typeError(in: call) { throw error }
    if try route.permits?(call) == false { throw EngineError.denied }
    return try handler(self, call)
  }

  func problems() throws -> [EngineProblem] {
    try engine.problems() + contradictions.problems(of: engine, from: routes.flatMap(\.contradictionSources))
  }

  func keepsCase(_ route: RouteTable.Entry) throws -> Bool { try routes[route.index].keepsCase?(engine) ?? false }

  func exists(_ route: RouteTable.Entry) -> Function<Bool>? {
    guard let check = routes[route.index].exists else { return nil }
    return { [self] call in
      // Clients match the text without the prefix here.
      if let error = route.typeError(in: call) { throw error.withoutFieldPrefix }
      return try check(engine, call)
    }
  }

  func otherPaths(_ route: RouteTable.Entry) -> Function<[String]>? { bound(routes[route.index].otherPaths) }
  func loginName(_ route: RouteTable.Entry) -> Function<String>? { bound(routes[route.index].loginName) }
  func loginRole(_ route: RouteTable.Entry) -> Function<String>? { bound(routes[route.index].loginRole) }

  private func bound<Result>(_ function: (@Sendable (E, Call) throws -> Result)?) -> Function<Result>? {
    guard let function else { return nil }
    return { [self] call in try function(engine, call) }
  }
}
