internal import EngineAPI
internal import Primitives

/// The routes of a plugin's mount, in their order. Each takes all paths, and `SpecialPaths` chooses between them.
enum PluginRoute: Int, CaseIterable, Sendable {
  case token, sudo, open, login

  init(_ access: SpecialPaths.Access, in mountClass: MountClass) {
    self =
      switch access {
      case .token: .token
      case .sudo: .sudo
      case .open: mountClass == .auth ? .login : .open
      }
  }

  var isOpen: Bool { self == .open || self == .login }

  private var traits: RouteTraits {
    switch self {
    case .token: []
    case .sudo: .sudo
    case .open: .unauthenticated
    case .login: .login
    }
  }

  /// The server's own operations, such as `revoke`, are no `Operation`, so no client can ask for them.
  var route: Route<PluginEngine> {
    let operations: [Operation] = [.read, .list, .update, .patch, .delete, .help]
    let handler: Route<PluginEngine>.Handler = { try $0.handle($1, on: self) }
    return Route(
      "{path...?}", traits: traits.union([.external, .freeFields]), outbound: Set(operations),
      summary: "A path of the mount's plugin", exists: { try $0.exists($1, on: self) },
      loginRole: { try $0.role(of: $1) }, Dictionary(uniqueKeysWithValues: operations.map { ($0, handler) }))
  }
}
