internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives

private enum Fields {
  static let name: Field<String> = .string("path", "The name of a child of the current namespace.")
  static let metadata: Field<JSONObject> = .object(
    "custom_metadata",
    """
    Notes about the namespace: strings, up to 16 KiB. A write replaces all of them. A patch merges them, and null \
    removes a key.
    """)
  static let force: Field<Bool> = .bool(
    "force", "For a deletion: give up leases that cannot be revoked. Their secrets stay valid. Needs `sudo`.")
  static let seal: FieldDescription = .refused("seal", .string, because: "all namespaces use the server's seal")
  static let descendant: Field<String> = .string(
    "path", "A descendant, such as `a/b`. Empty for the current namespace.")
  static let key: Field<String> = .string(
    "unlock_key", "The key that locking has returned. A root token needs none.", secret: true)
}

extension SystemEngine {
  static let namespaceRoutes: [Route<SystemEngine>] = [
    Route(
      "namespaces/", traits: .everyNamespace, fields: ListPage.fields,
      summary: "List the children of the namespace, or scan for all descendants",
      help: "A scan leaves out those that a deny, factor or filter hides in their parent's `sys/namespaces/`.",
      [.list: { try listNamespaces($1) }, .scan: { try listNamespaces($1) }]),
    Route(
      "namespaces/api-lock/lock/{path...?}", traits: .everyNamespace, fields: [Fields.descendant.description],
      summary: "Refuse all requests in a namespace and its descendants",
      help: """
        While `a` is locked, new requests to `a` and `a/b` get a 503 that names `a`. So do their tokens, whichever \
        namespace they address. Event streams close. Leases still expire, and engines still rotate credentials.

        - Unlocking needs the key or a root token; `sudo` is not enough. The server stores only a hash of the key.
        - If both `a` and `a/b` are locked, unlock `a` first.
        - Only a root token can delete a locked namespace. To delete its children, unlock it first.
        - A tenant that has locked itself holds the key. To take over, unlock with a root token and lock again. On \
        a self-initialized server, get one with the recovery keys and `coffer operator generate-root`.
        """, [.update: { try lockNamespace($1) }]),
    Route(
      "namespaces/api-lock/unlock/{path...?}", traits: [.everyNamespace, .whileLocked],
      fields: [Fields.descendant.description, Fields.key.description], summary: "Unlock a namespace",
      [.update: { try unlockNamespace($1) }]),
    Route(
      "namespaces/{path...}", names: .withoutTrailingSlashes, traits: .everyNamespace,
      fields: [Fields.name.description, Fields.metadata.description, Fields.force.description, Fields.seal],
      summary: "Create, read, change and delete a namespace",
      help: """
        A namespace with children cannot be deleted. Otherwise `DELETE` sets `tainted` and returns `status: \
        in-progress`. Requests to the namespace get 404 from then on. The leader then does the rest, also after a \
        crash or a failover:

        1. It waits for the running requests.
        2. It revokes the namespace's tokens and the leases of its mounts, whoever owns them.
        3. It removes the mounts and the quotas.
        4. It deletes the remaining data and the record. `GET` now returns 404, and the name is free.

        If a step fails, `GET` has the reason in `deletion_error`. The leader retries every 30 seconds, and after \
        each `DELETE`.
        """,
      [
        .read: { try $1.subtree.child(childName($1)).map { .data($0.responseFields) } ?? Reply.none },
        .update: { try writeNamespace($1) }, .patch: { try patchNamespace($1) }, .delete: { try deleteNamespace($1) },
      ]),
  ]

  private static func childName(_ call: Call) throws -> NamespaceName { try NamespaceName(call.capture("path")) }

  private static func listNamespaces(_ call: Call) throws -> Reply {
    let page = try ListPage(call)
    let found = Array(
      try namespaces(below: .root, call.nameFilter, call).filter { (page.after ?? "") < $0.key }
        .sorted { $0.key < $1.key }.prefix(page.limit))
    let info = JSONObject(found.map { ($0.key, $0.record.shown) })
    return (found.isEmpty ? Reply.none : .keys(found.map(\.key), info: info)).filtered()
  }

  /// The key is relative to the namespace that is listed.
  private typealias Listed = (key: String, record: NamespaceRecord)

  /// A scan treats the list of each descendant as a subfolder, whose own rule can hide names.
  private static func namespaces(
    below parent: NamespacePath, _ filter: (any NameFilter)?, _ call: Call
  ) throws -> [Listed] {
    var found: [Listed] = []
    let top = try call.namespace.path
    for record in try call.subtree.children(of: parent) {
      found.append((record.name + "/", record))
      guard call.operation == .scan, let path = record.path.relative(to: top),
        try !call.subtree.children(of: path).isEmpty
      else { continue }
      let inner = try call.origin.nameFilter(.scan, "\(path)sys/namespaces/")
      if let inner, try inner.entering("") == nil { continue }
      found += try namespaces(below: path, inner, call).map { (record.name + "/" + $0.key, $0.record) }
    }
    return try found.filter { try filter?.shows($0.key) != false }
  }

  private static func writeNamespace(_ call: Call) throws -> Reply {
    let (record, isNew): (NamespaceRecord, Bool) = try call.subtree.write(
      childName(call), metadata: metadata(call, over: [:]))
    guard isNew else { return .data(record.responseFields) }
    let session = try call.session
    session.node.log.info("created a namespace", [("path", record.path.description), ("id", record.id.description)])
    return .data(record.responseFields, warnings: try session.warningsOfPolicies(matching: record.path))
  }

  private static func patchNamespace(_ call: Call) throws -> Reply {
    .data(try call.subtree.changeMetadata(of: childName(call)) { try metadata(call, over: $0) }.responseFields)
  }

  /// Applies the request's metadata as a merge patch.
  private static func metadata(_ call: Call, over old: StringMap<String>) throws -> StringMap<String> {
    if call.fields[Fields.metadata.name]?.isNull == true { return [:] }
    var merged = old
    for member in try call[Fields.metadata]?.members ?? [] {
      guard member.value.stringValue != nil || (member.value.isNull && call.operation == .patch) else {
        throw EngineError.invalid("custom_metadata values must be strings")
      }
      merged[member.name] = member.value.stringValue
    }
    return merged
  }

  private static func deleteNamespace(_ call: Call) throws -> Reply {
    let session = try call.session
    let force = try call[Fields.force] ?? false
    if force, try !session.hasSudo(.delete, call.mountPoint + call.path) {
      throw EngineError.denied("permission denied: force needs sudo")
    }
    guard try call.subtree.delete(childName(call), force: force, asRoot: session.token?.isRoot == true) else {
      return .warning("requested namespace does not exist")
    }
    return .data(["status": "in-progress"])
  }

  // MARK: Locks

  private static func lockTarget(_ call: Call) throws -> NamespacePath {
    guard let path = NamespacePath(call.capture("path")) else {
      throw EngineError.invalid("the path of a namespace has no empty segments, \".\" or \"..\"")
    }
    return path
  }

  private static func lockNamespace(_ call: Call) throws -> Reply {
    let path = try lockTarget(call)
    // The wrapping token would belong to the locked namespace, so nobody could ever get the key.
    if path.isRoot, call.wrapTTL != nil {
      throw EngineError.invalid("to wrap the key, lock the namespace from its parent")
    }
    let key = try call.subtree.lock(path)
    let complete = try call.namespace.path.appending(path)
    try call.session.node.log.warn("locked a namespace", [("path", complete.description)])
    return .data(["unlock_key": .string(key)])
  }

  private static func unlockNamespace(_ call: Call) throws -> Reply {
    let session = try call.session
    let path = try lockTarget(call)
    try call.subtree.unlock(path, key: call[Fields.key] ?? "", asRoot: session.token?.isRoot == true)
    let complete = try call.namespace.path.appending(path)
    session.node.log.info("unlocked a namespace", [("path", complete.description)])
    return .none
  }
}
