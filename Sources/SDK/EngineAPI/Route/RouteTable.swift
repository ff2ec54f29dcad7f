internal import JSONText
internal import Primitives

/// What the kernel knows about the routes of one type of engine. All its mounts share the table, because some engines
/// have hundreds of routes, and every namespace mounts them.
final class RouteTable: Sendable {
  /// A route without the type of its engine. It is a class, because every request passes it on several times.
  final class Entry: Sendable {
    /// Takes the `TypedHandlers` of a mount with the table's type of engine.
    typealias Handler = @Sendable (AnyObject, Call) throws -> Reply

    /// The place in `Engine.routes`.
    let index: Int
    let pattern: RoutePattern
    let names: NameForm
    let otherNames: [RoutePattern]
    let traits: RouteTraits
    let operations: Set<Operation>
    let sudoOperations: Set<Operation>
    let outboundOperations: Set<Operation>
    let fields: [FieldDescription]
    let fieldNames: StringSet
    let identifierNames: [String]
    let summary: String
    let help: String
    // Most routes lack these functions, and looking into a generic `Route` copies it.
    let canKeepCase: Bool
    let hasExistenceCheck: Bool
    let hasOtherPaths: Bool
    let permits: (@Sendable (Call) throws -> Bool)?
    let contradictions: (@Sendable (JSONObject) -> [Contradiction])?
    private let handlers: [(operation: Operation, run: Handler)]

    init<E: Engine>(_ route: Route<E>, at index: Int) {
      self.index = index
      pattern = route.pattern
      names = route.names ?? E.names
      otherNames = route.otherNames
      traits = route.traits
      operations = Set(route.handlers.keys)
      sudoOperations = route.sudoOperations
      outboundOperations = route.outboundOperations
      fields = route.fields
      fieldNames = StringSet(route.fields.map(\.name))
      identifierNames = route.fields.filter(\.isIdentifier).map(\.name)
      summary = route.summary
      help = route.help
      canKeepCase = route.keepsCase != nil
      hasExistenceCheck = route.exists != nil
      permits = route.permits
      contradictions = route.contradictions
      hasOtherPaths = route.otherPaths != nil
      // `as?` would look the generic type up for each request, which costs about 1,100 instructions.
      let mountType = ObjectIdentifier(TypedHandlers<E>.self)
      handlers = route.handlers.map { operation, handler -> (Operation, Handler) in
        let run: Handler = { mount, call in
          guard ObjectIdentifier(type(of: mount)) == mountType else { throw EngineError.unsupportedOperation }
          return try handler(unsafeDowncast(mount, to: TypedHandlers<E>.self).engine, call)
        }
        return (operation, run)
      }
    }

    /// If the route has one handler for both, the update handler also processes a create.
    func handler(for operation: Operation) -> Handler? {
      handlers.first { $0.operation == operation }?.run ?? (operation == .create ? handler(for: .update) : nil)
    }

    /// The first type error in a request's fields. This also checks fields that the handler ignores for this request,
    /// so that a client learns about its error.
    func typeError(in call: Call) -> EngineError? {
      if traits.contains(.freeFields) || traits.contains(.errorsWithoutMessage) { return nil }
      for member in call.fields.members where !member.value.isNull && call.captures[member.name] == nil {
        guard let index = fields.indices.first(where: { fields[$0].name == member.name }) else { continue }
        if let reason = fields[index].typeError(member.value) {
          return EngineError.invalidField(reason).concerning(member.name)
        }
      }
      return nil
    }
  }

  /// Swift has no stored constants in generic types. The tables never change, so nodes in one process can share them.
  private static let tables: Locked<[ObjectIdentifier: RouteTable]> = Locked([:])

  let entries: [Entry]
  /// Whether a login waits for another system.
  let hasOutboundLogin: Bool
  /// The routes that can match a path with this first segment, in their order.
  private let byFirstLiteral: StringMap<[Entry]>
  /// The routes whose first segment is not a literal.
  private let withoutFirstLiteral: [Entry]

  static func of<E: Engine>(_ type: E.Type) -> RouteTable {
    if let table = tables.withLock({ $0[ObjectIdentifier(type)] }) { return table }
    let table = RouteTable(E.routes.enumerated().map { Entry($1, at: $0) })
    tables.withLock { $0[ObjectIdentifier(type)] = table }
    return table
  }

  private init(_ entries: [Entry]) {
    var withoutFirstLiteral: [Entry] = []
    var byFirstLiteral: StringMap<[Entry]> = [:]
    for entry in entries {
      if let literal = entry.pattern.firstLiteral {
        byFirstLiteral[literal, default: withoutFirstLiteral].append(entry)
      } else {
        withoutFirstLiteral.append(entry)
        for literal in byFirstLiteral.keys { byFirstLiteral[literal]?.append(entry) }
      }
    }
    self.entries = entries
    hasOutboundLogin = entries.contains { $0.traits.isSuperset(of: .login) && !$0.outboundOperations.isEmpty }
    self.withoutFirstLiteral = withoutFirstLiteral
    self.byFirstLiteral = byFirstLiteral
  }

  /// The first route that matches, with the values that its pattern captured.
  func first(matching path: String) -> (entry: Entry, captures: StringMap<String>)? {
    let first = path.offsetOfSlash().map { path.part(to: $0) } ?? path
    for entry in byFirstLiteral[first] ?? withoutFirstLiteral {
      if let captures = entry.pattern.match(path) { return (entry, captures) }
    }
    return nil
  }
}
