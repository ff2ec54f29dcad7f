internal import Filters
internal import Primitives

/// The events that a client asks for.
package struct EventSelection: EventSelector {
  /// The event types, in which `*` matches any characters.
  private let type: String
  /// Paths that the client has named exactly. If this and `prefixes` are empty, events of all paths match.
  private let paths: StringSet
  /// Beginnings of paths.
  private let prefixes: [String]
  private let filter: EventFilter?
  /// The path of the namespace in which the client has subscribed.
  private let namespace: String
  /// Patterns of further namespaces, relative to that one and without outer slashes.
  private let descendants: [String]

  package struct Invalid: Error, Equatable { package let reason: String }

  private static let maxTypeBytes = 256
  private static let maxPaths = 1000
  private static let maxDescendants: Int = 100
  private static let maxDescendantBytes: Int = 1024

  /// - Parameters:
  ///   - paths: complete paths. A `*` at the end matches any characters.
  ///   - filter: an expression of `EventFilter`; empty for none.
  package init(
    type: String, paths: [String] = [], filter: String = "", namespace: String = "", descendants: [String] = []
  ) throws(Invalid) {
    guard type.utf8.count <= Self.maxTypeBytes else { throw Invalid(reason: "the event type is too long") }
    guard paths.count <= Self.maxPaths else { throw Invalid(reason: "more than \(Self.maxPaths) paths") }
    guard !paths.contains("") else { throw Invalid(reason: "a path is empty") }
    guard descendants.count <= Self.maxDescendants, descendants.allSatisfy({ $0.utf8.count <= Self.maxDescendantBytes })
    else { throw Invalid(reason: "at most \(Self.maxDescendants) namespaces of \(Self.maxDescendantBytes) bytes each") }
    self.namespace = namespace
    self.descendants = descendants.map { $0.split(separator: "/").joined(separator: "/") }
    self.type = type
    self.paths = StringSet(paths.filter { !$0.hasSuffix("*") })
    prefixes = paths.filter { $0.hasSuffix("*") }.map { String($0.dropLast()) }
    do throws(FilterSyntaxError) { self.filter = filter.isEmpty ? nil : try EventFilter(filter) } catch {
      throw Invalid(reason: "invalid filter: \(error.reason)")
    }
  }

  /// The paths of the client, and whether each is a pattern.
  package var namedPaths: [(path: String, isPattern: Bool)] {
    paths.map { ($0, false) } + prefixes.map { ($0, true) }
  }

  /// Whether the client has named exactly this path.
  package func names(_ path: String) -> Bool { paths.contains(path) }

  /// A named path can begin with a namespace below, like that of a read.
  package func namesPath(of event: Event) -> Bool { names(event.dataPath) || namesWithNamespace(event) }

  private func namesWithNamespace(_ event: Event) -> Bool {
    guard !paths.isEmpty, event.source.namespace != namespace,
      let below = event.source.namespace.after(prefix: namespace)
    else { return false }
    return paths.contains(below + event.dataPath)
  }

  package func includes(type other: String, in source: String) -> Bool {
    includes(namespace: source) && Glob.matches(type, other)
  }

  private func includes(namespace other: String) -> Bool {
    if other == namespace { return true }
    guard !descendants.isEmpty, other.hasPrefix(namespace) else { return false }
    let below = String(decoding: other.utf8.dropFirst(namespace.utf8.count).dropLast(), as: UTF8.self)
    return descendants.contains { Glob.matches($0, below) }
  }

  /// Whether namespace, type and path match.
  package func mayMatch(_ event: Event) -> Bool {
    if namesWithNamespace(event) { return Glob.matches(type, event.type) }
    guard includes(type: event.type, in: event.source.namespace) else { return false }
    if paths.isEmpty && prefixes.isEmpty { return true }
    return paths.contains(event.dataPath) || prefixes.contains { event.dataPath.hasPrefix($0) }
  }

  /// Whether the filter matches.
  package func accepts(_ event: Event) -> Bool { filter?.matches(event) ?? true }
}
