package import AccessPolicy
internal import EngineAPI
internal import Primitives

/// The access rules of the server's routes, which work without a server. `RouteTable.swift` contains the data,
/// generated from the routes.
package enum RouteAccess: Equatable {
  /// Policies decide about access.
  case policies(needsSudo: Bool)
  /// The route needs no token.
  case open

  package static let openReason = "the path works without a token"

  /// A route whose access rule differs from the default.
  struct Fact: Sendable {
    enum Kind: Sendable { case plain, sudo, open }

    let pattern: RoutePattern
    let kind: Kind
    /// Operations that need `sudo`, although other operations of the route do not.
    let sudoOperations: Set<Operation>

    init(_ kind: Kind, _ pattern: RoutePattern, sudo sudoOperations: Set<Operation> = []) {
      self.pattern = pattern
      self.kind = kind
      self.sudoOperations = sudoOperations
    }
  }

  /// The routes of an engine with special access rules, in the order in which the server matches them.
  struct Engine: Sendable {
    let type: String
    let isAuth: Bool
    let facts: [Fact]

    /// The mount path of an engine that is always mounted exactly once; nil for others.
    var onlyMount: String? {
      switch type {
      case "system": "sys/"
      case "token": "auth/token/"
      case "identity", "cubbyhole": type + "/"
      default: nil
      }
    }
  }

  /// A mount as in an audit log.
  package struct Mount {
    let type: String
    /// Ends with a slash.
    let point: String

    package init(type: String, point: String) {
      self.type = type
      self.point = point
    }
  }

  /// - Parameter mount: the mount of the path, if known. By default, secrets engines are assumed to be mounted at the
  ///   name of their type, and paths below `auth/` to belong to any auth method.
  package static func of(_ operation: AccessOperation, path: String, mount: Mount? = nil) -> RouteAccess {
    // Routes distinguish a folder from a key with the same name by the trailing slash.
    let path = operation.listsNames && !path.hasSuffix("/") ? path + "/" : path
    for (engine, rest) in engines(path, mount) {
      guard let fact = engine.facts.first(where: { $0.pattern.match(rest) != nil }) else { continue }
      switch fact.kind {
      case .open: return .open
      case .sudo: return .policies(needsSudo: true)
      case .plain where engine.onlyMount != nil || mount != nil || !engine.isAuth:
        let isWrite = operation == .create || operation == .update
        return .policies(
          needsSudo: fact.sudoOperations.contains { $0.rawValue == operation.rawValue || ($0.isWrite && isWrite) })
      case .plain: continue
      }
    }
    return .policies(needsSudo: false)
  }

  package static func needsSudo(method: String, path: String, isList: Bool) -> Bool {
    let operation: AccessOperation =
      switch method {
      case "GET": isList ? .list : .read
      case "DELETE": .delete
      case "PATCH": .patch
      default: .update
      }
    return of(operation, path: path) == .policies(needsSudo: true)
  }

  /// The engines that could serve a path, each with the path below its mount.
  private static func engines(_ path: String, _ mount: Mount?) -> [(Engine, String)] {
    func part(below point: String) -> String? {
      path.hasPrefix(point) ? String(decoding: path.utf8.dropFirst(point.utf8.count), as: UTF8.self) : nil
    }
    if let mount, table.contains(where: { $0.type == mount.type }) {
      guard let rest = part(below: mount.point) else { return [] }
      return table.filter { $0.type == mount.type }.map { ($0, rest) }
    }
    for engine in table {
      if let point = engine.onlyMount, let rest = part(below: point) { return [(engine, rest)] }
    }
    let segments = path.split(separator: "/", omittingEmptySubsequences: false)
    if segments.first == "auth" {
      let rest = segments.dropFirst(2).joined(separator: "/")
      return table.filter { $0.isAuth && $0.onlyMount == nil }.map { ($0, rest) }
    }
    return table.filter { !$0.isAuth && $0.onlyMount == nil }.compactMap { engine in
      part(below: engine.type + "/").map { (engine, $0) }
    }
  }
}
