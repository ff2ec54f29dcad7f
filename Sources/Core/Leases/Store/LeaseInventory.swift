package import EngineAPI
package import JSONText
package import Primitives
internal import StorageAPI
package import Tokens

/// Flat lists of the leases of secrets engines, in pages.
extension NamespaceLeases {
  /// - Parameter viewer: the namespace of the caller. A tenant does not learn about holders from above.
  /// - Parameter filter: the folders and leases that the caller must not see.
  package func listAll(_ call: Call, viewer: NamespaceID, filter: (any NameFilter)?, personName: (TokenEntry) -> String)
    throws -> Reply
  {
    let page = try KeyPage(
      call, below: LeasePaths.leases(in: namespace), in: view, filters: filter.map { [$0] } ?? [])
    return try page.reply { id in
      guard let lease = try leases.read(id)?.lease else { return nil }
      let holder = try leases.tokens.entry(ownerID: lease.owner)
      let isVisible = viewer.isRoot || holder?.namespaceID == viewer || holder?.namespaceID == namespace
      var details = Self.details(lease, holder: isVisible ? holder : nil, now: call.now)
      details["person"] = .string(isVisible ? holder.map(personName) ?? "" : "")
      // Only for operators: the error can describe the other system.
      details["error"] = .string(lease.revocation?.failure ?? "")
      return (id, details)
    }
  }

  /// A batch token has none: its leases belong to its parent.
  package func list(_ call: Call, ownedBy token: TokenEntry) throws -> Reply {
    guard token.type == .service else { return .none }
    let folder = LeasePaths.owner(try leases.tokens.ownerID(accessor: token.accessor))
    return try KeyPage(call, below: folder, in: view).reply { name in
      guard contains(name), let id = try leases.store.get(folder + name),
        let lease = try leases.read(String(decoding: id.bytes, as: UTF8.self))?.lease
      else { return nil }
      return (lease.id, Self.details(lease, holder: token, now: call.now))
    }
  }

  /// The leases of a service token, for operators.
  /// - Returns: whether these are all, apart from the limit. The filter and the namespace leave out the others.
  package func details(ownedBy token: TokenEntry, limit: Int, filter: (any NameFilter)?, now: Timestamp) throws
    -> (rows: [JSONObject], isComplete: Bool)
  {
    let folder = LeasePaths.owner(try leases.tokens.ownerID(accessor: token.accessor))
    var rows: [JSONObject] = []
    var isComplete = true
    for name in try leases.store.list(folder, after: nil, limit: limit) {
      guard let id = try leases.store.get(folder + name),
        let lease = try leases.read(String(decoding: id.bytes, as: UTF8.self))?.lease
      else { continue }
      guard contains(lease.id), try Self.shows(lease.id, filter) else {
        isComplete = false
        continue
      }
      var row = Self.details(lease, holder: token, now: now)
      row["id"] = .string(lease.id)
      rows.append(row)
    }
    return (rows, isComplete)
  }

  /// Like a walk through the folders, in which a hidden folder hides all below it.
  private static func shows(_ id: String, _ filter: (any NameFilter)?) throws -> Bool {
    guard var filter else { return true }
    var folder = ""
    for segment in id.split(separator: "/").dropLast() {
      folder += segment + "/"
      guard let inner = try filter.entering(folder) else { return false }
      filter = inner
    }
    return try filter.shows(id)
  }

  private var view: StorageView { StorageView(leases.store, prefix: "") }

  private static func details(_ lease: Lease, holder: TokenEntry?, now: Timestamp) -> JSONObject {
    let state = FailureState(lease)?.rawValue ?? (lease.isAlive(now) ? "active" : "revoking")
    return [
      "issue_time": .string(lease.issued.rfc3339), "expire_time": .string(lease.expires.rfc3339),
      "renewable": .bool(lease.renewable), "state": .string(state),
      "holder": .string(holder?.displayName ?? ""), "entity_id": .string(holder?.entityID ?? ""),
      // The rest of an engine's data can be secret.
      "username": .string(lease.data["username"]?.stringValue ?? ""),
    ]
  }
}
