internal import Primitives
internal import StorageAPI

/// The contradictions in the records of a mount. Writes add none, so only the first search reads all records.
final class StoredContradictions<E: Engine>: Sendable {
  /// The records of one route.
  struct Source: Sendable {
    let pattern: RoutePattern
    let premise: @Sendable (E) throws -> [UInt8]?
    let names: @Sendable (E) throws -> [String]
    let find: @Sendable (E, _ name: String) throws -> [Contradiction]

    /// The path of a record below the mount.
    func path(of name: String) -> String { pattern.description.prefix { $0 != "{" } + name }
  }

  private typealias Place = (source: Source, name: String)

  /// Nil before the first search.
  private let known: Locked<(premises: [[UInt8]?], affected: [Place])?> = Locked(nil)

  func problems(of engine: E, from sources: [Source]) throws -> [EngineProblem] {
    let premises = try sources.map { try $0.premise(engine) }
    let affected: [Place]? = known.withLock { $0?.premises == premises ? $0?.affected : nil }
    let places: [Place] = try affected ?? sources.flatMap { source in try source.names(engine).map { (source, $0) } }
    var remaining: [Place] = []
    var problems: [EngineProblem] = []
    for place in places {
      // A damaged record fails each request that needs it, and must not hide the others.
      let found: [Contradiction]
      do { found = try place.source.find(engine, place.name) } catch StoreError.damaged { continue }
      if !found.isEmpty { remaining.append(place) }
      problems += found.map { $0.problem(of: place.source.path(of: place.name)) }
    }
    known.withLock { [remaining] in $0 = (premises, remaining) }
    return problems
  }
}

extension Route {
  /// Makes the contradictions of the route's stored records problems of the mount. `storing` does that for those in a
  /// schema.
  /// - Parameters:
  ///   - names: one empty name for a record that a mount has once.
  ///   - premise: a stored setting whose change is never refused. All records are read again when it has changed.
  package func reporting(
    in names: @escaping @Sendable (E) throws -> [String] = { _ in [""] },
    under premise: @escaping @Sendable (E) throws -> [UInt8]? = { _ in nil },
    contradictions find: @escaping @Sendable (E, _ name: String) throws -> [Contradiction]
  ) -> Route {
    var route: Route = self
    route.contradictionSources.append(.init(pattern: pattern, premise: premise, names: names, find: find))
    return route
  }

  /// Adds the contradictions of a schema to the help of the route's fields, and tells plans of them. `storing` does
  /// that, too.
  package func refusing<R: Record>(contradictionsOf type: R.Type) -> Route {
    if R.schema.contradictions.isEmpty { return self }
    var route: Route = self
    for index in fields.indices {
      let help = R.schema.contradictions.filter { $0.field == fields[index].name }.map(\.help)
      route.fields[index].help = ([fields[index].help] + help.withoutDuplicates()).joined(separator: " ")
    }
    route.contradictions = { R(approximating: $0).contradictions }
    return route
  }
}
