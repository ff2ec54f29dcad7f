internal import EngineAPI
internal import Primitives

extension ShareOwner {
  init(_ namespace: Namespace, _ mount: Mount?, _ traits: RouteTraits?) {
    self.init(
      tenant: namespace.path.names.first.map(ByteKey.init), mount: mount.map(ObjectIdentifier.init),
      isPreflight: traits?.contains(.preflight) == true)
  }
}

extension Exchange {
  /// Parsing or hashing more can take milliseconds.
  static let largeBytes: Int = 16 << 10

  var isLarge: Bool { request.body.count > Self.largeBytes }

  func admit() throws(EngineError) {
    guard needsAdmission, isLarge || route?.traits.isDisjoint(with: [.beforeUnseal, .alwaysAdmitted]) != false else {
      return
    }
    needsAdmission = false
    ticket = node.shares.admit(bodyBytes: request.body.count) { ShareOwner(namespace, mount, route?.traits) }
    if ticket == nil { throw .busy(WorkerShares.refusal) }
  }

  /// Moves long work off the carrier. A tenant, or a mount of the root, gets one processor for it.
  func compute<R, E: Error>(isLong: Bool, _ body: () throws(E) -> R) throws(E) -> R {
    guard isLong, Fiber.current != nil else { return try body() }
    let tenant = namespace.lineage.first { $0.parent?.id.isRoot == true }
    return try (tenant?.computation ?? mount?.computation ?? namespace.computation).withLock { (_) throws(E) in
      try Blocking.run(body)
    }
  }
}
