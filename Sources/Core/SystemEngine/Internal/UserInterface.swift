internal import AccessPolicy
internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives
internal import Tokens

extension SystemEngine {
  static let userInterfaceRoutes: [Route<SystemEngine>] = [
    Route(
      "internal/ui/mounts/", traits: .optionalToken, summary: "The mounts that are visible to the caller",
      [.read: { try visibleMounts($1) }]),
    Route(
      "internal/ui/mounts/{path...}", traits: [.optionalToken, .preflight], summary: "The mount that contains a path",
      [.read: { try mount($1) }]),
    Route(
      "internal/ui/resultant-acl", summary: "All rules of the caller's policies", [.read: { try resultantACL($1) }]),
    Route(
      "internal/ui/feature-flags", traits: [.unauthenticated, .beforeUnseal, .aboutNode],
      summary: "Feature flags of the user interface",
      [.read: { _, _ in Reply(.plain(JSONText(["feature_flags": .null] as JSONObject))) }]),
    Route(
      "internal/ui/namespaces", traits: [.optionalToken, .tokensFromBelow],
      summary: "The namespaces that are visible to the caller",
      [.read: { try namespaces($1) }]),
    Route(
      "internal/ui/authenticated-messages", traits: [.unauthenticated],
      summary: "Messages for users who are logged in",
      [.read: { _, _ in .data([:]) }]),
    Route(
      "internal/ui/unauthenticated-messages", traits: [.unauthenticated], summary: "Messages for all users",
      [.read: { _, _ in .data([:]) }]),
  ]

  private static func hasAccess(_ token: TokenEntry, _ mount: Mount, in namespace: Namespace, _ call: Call) throws
    -> Bool
  {
    if token.isRoot { return true }
    return try call.active.state.acl(for: token, in: namespace).hasAnyAccess(under: mount.entry.requestPath)
  }

  /// Which properties of a mount a caller can see.
  enum MountVisibility {
    case hidden
    /// Only its path, type, description and options.
    case summary
    case full
  }

  /// - Parameter token: nil for a caller without a token.
  static func visibility(of mount: Mount, _ token: TokenEntry?, _ call: Call) throws -> MountVisibility {
    if let token, try hasAccess(token, mount, in: call.namespace, call) { return .full }
    return mount.entry.configuration.listingVisibility == "unauth" ? .summary : .hidden
  }

  private static func visibleMounts(_ call: Call) throws -> Reply {
    let namespace = try call.namespace
    let token = try call.session.token
    func section(_ mountClass: MountClass) throws -> JSONValue {
      var section = JSONObject()
      for mount in namespace.mounts.all(mountClass) {
        let entry = mount.entry
        switch try visibility(of: mount, token, call) {
        case .full: section[entry.path] = .object(MountInfo.object(mount, in: namespace.mounts, resolved: true))
        case .summary:
          section[entry.path] = [
            "description": .string(entry.description), "options": entry.options.shown, "type": .string(entry.type),
          ]
        case .hidden: break
        }
      }
      return .object(section)
    }
    return .data(["auth": try section(.auth), "secret": try section(.secret)])
  }

  private static func mount(_ call: Call) throws -> Reply {
    guard let token = try call.session.token else { throw EngineError.denied }
    let path = MountPath.normalized(call.capture("path"))
    let tree = try call.active.state.namespaces
    let (namespace, rest): (Namespace, String) = try tree.resolve(path, below: call.namespace)
    guard let (mount, key) = namespace.mounts.resolve(rest), try hasAccess(token, mount, in: namespace, call),
      let prefix = try namespace.path.relative(to: call.namespace.path)
    else {
      throw EngineError.denied(
        "preflight capability check returned 403, please ensure client's policies grant access to path \"\(path)\"")
    }
    try tree.requireUnlocked(namespace.path)
    var info = MountInfo.object(mount, in: namespace.mounts, resolved: true)
    info["path"] = .string(prefix.description + mount.entry.requestPath)
    // So clients need not try a scan, whose refusal would be recorded.
    if let top = SecretFolder(topOf: mount), let folder = try? SecretFolder.normalized(key) {
      info["scan"] =
        token.isRoot ? "complete" : top.folder(folder).scanExtent(try call.active.state.acl(for: token, in: namespace))
    }
    return .data(info)
  }

  private static func namespaces(_ call: Call) throws -> Reply {
    guard let token = try call.session.token else { throw EngineError.denied }
    // Clients know this response from servers that have only the root.
    guard try call.active.state.namespaces.isInUse else { return .keys([""]) }
    return .data(["keys": .strings(try call.subtree.children(usableBy: token).map { $0.name + "/" }.sorted())])
  }

  private static func resultantACL(_ call: Call) throws -> Reply {
    let (session, state) = try call.active
    guard let token = session.token else { throw EngineError.denied }
    if token.isRoot { return .data(["chroot_namespace": "", "root": true]) }
    return .data(try state.acl(for: token, in: call.namespace).resultantACL)
  }
}
