internal import JSONText
internal import Primitives

/// What a write does with the fields that it does not contain.
package enum WriteMode: Sendable {
  /// They keep their values.
  case partial
  /// They get their defaults.
  case whole
}

extension Route {
  /// The last step before a record is stored, for what depends on the mount. It returns the response, or throws to
  /// refuse the write. In a partial write it can run several times, so it must not change or wait for anything else.
  package typealias WriteCheck<R: Record> = @Sendable (E, inout R, Call) throws -> Reply

  /// Adds the handler that lists a collection.
  /// - Parameter paged: whether requests can have `after` and `limit`.
  package func listing<R>(_ collection: @escaping @Sendable (E) -> StoredCollection<R>, paged: Bool = false) -> Route {
    var route: Route = self
    if paged { route.fields += ListPage.fields }
    if !hasOwnReads { route.traits.insert(.pureReads) }
    route.handlers[.list] = { @Sendable engine, call in
      guard paged else { return .keys(try collection(engine).names(after: nil, limit: .max)) }
      return .keys(try ListPage(call).names(from: { try collection(engine).names(after: $0, limit: $1) })).filtered()
    }
    return route
  }

  /// Adds the fields of a record, and the handlers that the route does not have itself. The last capture of the pattern
  /// is the record's name.
  /// - Parameter operations: with `.create`, policies distinguish the first write from later ones.
  package func storing<R>(
    _ collection: @escaping @Sendable (E) -> StoredCollection<R>,
    _ operations: Set<Operation> = [.create, .read, .update, .delete], writes mode: WriteMode = .partial,
    check: WriteCheck<R>? = nil
  ) -> Route {
    guard let name = pattern.lastCapture else { preconditionFailure("\(pattern) has no name for a record") }
    let route = adding(operations, mode, check) { engine, call in collection(engine)[call.capture(name)] }
    if R.schema.contradictions.isEmpty { return route }
    return route.reporting(in: { try collection($0).names() }) { try collection($0)[$1].get()?.contradictions ?? [] }
  }

  /// The same for a record that a mount has once, such as its configuration.
  package func storing<R>(
    one record: @escaping @Sendable (E) -> StoredRecord<R>,
    _ operations: Set<Operation> = [.create, .read, .update, .delete], writes mode: WriteMode = .partial,
    check: WriteCheck<R>? = nil
  ) -> Route {
    let route = adding(operations, mode, check) { engine, _ in record(engine) }
    if R.schema.contradictions.isEmpty { return route }
    return route.reporting(contradictions: { engine, _ in try record(engine).get()?.contradictions ?? [] })
  }

  private var hasOwnReads: Bool { [.read, .list, .scan].contains { handlers[$0] != nil } }

  private func adding<R>(
    _ operations: Set<Operation>, _ mode: WriteMode, _ check: WriteCheck<R>?,
    place: @escaping @Sendable (E, Call) -> StoredRecord<R>
  ) -> Route {
    let defaults: [Operation: Handler] = [
      .read: { engine, call in try place(engine, call).get().map { .data($0.responseFields) } ?? .none },
      .update: { engine, call in
        try place(engine, call).write(mode, call) { try check?(engine, &$0, call) ?? .none }
      },
      .delete: { engine, call in
        try place(engine, call).delete()
        return .none
      },
    ]
    assert(mode == .partial || !R.fields.contains(where: \.isFixed), "a whole write would reset a fixed field")
    assert(check == nil || handlers[.update] == nil, "the route's own handler would skip the check")
    var route: Route = self
    route.fields += R.fields
    if !hasOwnReads { route.traits.insert(.pureReads) }
    if mode == .whole { route.traits.insert(.replacesObject) }
    route.handlers.merge(defaults.filter { operations.contains($0.key) }) { own, _ in own }
    if operations.contains(.create), exists == nil { route.exists = { try place($0, $1).exists() } }
    return route.refusing(contradictionsOf: R.self)
  }
}

extension StoredRecord {
  fileprivate func write(_ mode: WriteMode, _ call: Call, check: (inout R) throws -> Reply) throws -> Reply {
    if mode == .partial {
      return try change { record, isNew in
        try record.update(from: call, isNew: isNew)
        return try check(&record)
      }
    }
    var reply = Reply.none
    try put(R(from: call, replacing: try replaced()) { reply = try check(&$0) })
    return reply
  }
}
