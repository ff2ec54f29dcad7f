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
  /// The size above which a request body counts as large, because parsing or hashing it can take milliseconds.
  static let largeBytes: Int = 16 << 10

  var isLarge: Bool { request.body.count > Self.largeBytes }

  func admit() throws(EngineError) {
    guard needsAdmission, isLarge || traits.isDisjoint(with: [.beforeUnseal, .alwaysAdmitted]) else { return }
    needsAdmission = false
    ticket = node.shares.admit(bodyBytes: request.body.count) { ShareOwner(namespace, mount, traits) }
    if ticket == nil { throw .busy(WorkerShares.refusal) }
  }

  /// Runs `body`, and moves it off the fiber's carrier thread if it is a long computation. Each tenant, and each mount
  /// of the root namespace, runs one such computation at a time, so it takes at most one processor.
  func compute<R, E: Error>(isLong: Bool, _ body: () throws(E) -> R) throws(E) -> R {
    guard isLong, Fiber.current != nil else { return try body() }
    let tenant = namespace.lineage.first { $0.parent?.id.isRoot == true }
    return try (tenant?.computation ?? mount?.computation ?? namespace.computation).withLock { (_) throws(E) in
      try Blocking.run(body)
    }
  }
}
