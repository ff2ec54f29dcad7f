internal import AccessPolicy
internal import EngineAPI
internal import Kernel
internal import Primitives
internal import Tokens

/// A kind of request that reads or changes what is at a path.
struct PathAction {
  private static let operations: [(route: Operation, access: AccessOperation)] = [
    (.read, .read), (.list, .list), (.scan, .scan), (.create, .create), (.update, .update), (.patch, .patch),
    (.delete, .delete),
  ]

  /// Requests that change a secret of KV version 2 without any capability on `data/`.
  private static let versionActions: [(name: String, area: String, route: Operation, access: AccessOperation)] = [
    ("delete_versions", "delete/", .update, .update), ("undelete", "undelete/", .update, .update),
    ("destroy", "destroy/", .update, .update), ("update_metadata", "metadata/", .update, .update),
    ("patch_metadata", "metadata/", .patch, .patch), ("delete_metadata", "metadata/", .delete, .delete),
  ]

  let name: String
  let access: AccessOperation
  let rights: PathRights
  private let operation: Operation

  /// - Throws: if no request to the path does anything. An empty response would look like a well protected secret.
  static func all(at path: String, _ call: Call) throws -> [PathAction] {
    let namespace = try call.namespace
    let session = try call.session
    guard let (mount, rest) = namespace.mounts.resolve(path) else {
      throw EngineError.invalid("nothing is mounted at this path")
    }
    let actions = try operations.filter { try mount.supports($0.route, at: rest) }.map {
      PathAction($0.route.rawValue, $0.route, $0.access, at: path, session)
    }.filter { !$0.rights.isForRootNamespace }
    guard !actions.isEmpty else {
      throw EngineError.invalid(VersionedPathHint(path, in: namespace)?.advice ?? "the engine has no such path")
    }
    guard mount.isVersionedKV, let key = rest.after(prefix: "data/") else { return actions }
    return actions
      + versionActions.map {
        PathAction($0.name, $0.route, $0.access, at: "\(mount.entry.requestPath)\($0.area)\(key)", session)
      }
  }

  /// Every operation, for a path that stands for many and need not have a route.
  static func each(at path: String, in session: Session) -> [PathAction] {
    operations.map { PathAction($0.route.rawValue, $0.route, $0.access, at: path, session) }
  }

  private init(_ name: String, _ operation: Operation, _ access: AccessOperation, at path: String, _ session: Session) {
    self.name = name
    self.operation = operation
    self.access = access
    rights = PathRights(operation, path: path, in: session)
  }

  func passes(with token: TokenEntry, _ call: Call) throws -> Bool {
    try DryRun(operation, rights.path, by: token, call).refusal == nil
  }

  /// The request as the rules see it. The other paths of a route can depend on what the policies deny.
  func request(under acl: CompiledACL, in session: Session) -> AccessRequest {
    guard rights.hasOtherPaths, acl.hasDenials else { return rights.request(access) }
    return PathRights(operation, path: rights.path, acl: acl, in: session).request(access)
  }

  /// What a token without any policy gets.
  var verdictForAnybody: AccessVerdict { CompiledACL.empty.verdict(on: rights.request(access)) }

  /// Whether the route has conditions that no policy can meet in advance.
  var isDecidedByRoute: Bool {
    if case .routeDecides = CompiledACL.root.verdict(on: rights.request(access)) { true } else { false }
  }
}
