internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives
internal import VaultData
internal import VaultRecords

/// The root of a Vault, or a namespace of an OpenBao.
struct VaultNamespace: Sendable {
  /// Has the records of the direct children.
  private static let records: String = "core/namespaces/"

  let record: NamespaceRecord
  /// Its own data, in the layout of the root.
  let vault: OpenedVault
  /// Sorted by path.
  let mounts: [VaultMount]
  let agentRegistries: [VaultMount]
  let cubbyhole: VaultMount
  let identity: VaultMount

  var id: NamespaceID { record.id }
  var path: NamespacePath { record.path }

  private init(_ record: NamespaceRecord, _ vault: OpenedVault, mounts found: [VaultMount]) throws {
    self.record = record
    self.vault = vault
    var all: [VaultMount] = []
    var seen: StringSet = []
    for var mount in found where seen.insert(mount.entry.uuid).inserted {
      mount.namespaceID = record.id
      mount.namespace = record.path
      all.append(mount)
    }
    mounts = all.filter { $0.entry.type != VaultMount.agentRegistry }.sorted { $0.path < $1.path }
    agentRegistries = all.filter { $0.entry.type == VaultMount.agentRegistry }
    guard let cubbyhole = all.first(where: { $0.entry.engineName == "cubbyhole" }),
      let identity = all.first(where: { $0.entry.engineName == "identity" })
    else { throw VaultDataError.damaged("the mount \(record.path)cubbyhole/ or \(record.path)identity/ is missing") }
    self.cubbyhole = cubbyhole
    self.identity = identity
  }

  /// The root, and each namespace after its parent.
  /// - Parameter obstacles: gets the namespaces that cannot be converted, each with the reason.
  static func all(_ vault: OpenedVault, obstacles: inout [String]) throws -> [VaultNamespace] {
    if try vault.value("core/namespaces") != nil {
      throw VaultDataError.unsupported(
        "this Vault has namespaces of Vault Enterprise: copy them from the running server, with its URL as the source")
    }
    let shared = Dictionary(grouping: try VaultMount.all(vault), by: \.namespaceID)
    var found: [VaultNamespace] = [try VaultNamespace(NamespaceRecord(), vault, mounts: shared[.root] ?? [])]
    var parents = found
    while let parent = parents.popLast() {
      for record in try parent.children() {
        let folder = "namespaces/\(record.uuid)/"
        if try vault.source.value(folder + "core/seal-config") != nil {
          obstacles.append("the namespace \(record.path) has a seal of its own")
        } else if record.isTainted {
          obstacles.append("the namespace \(record.path) is being deleted")
        } else if (try? NamespaceName(record.name)) == nil {
          obstacles.append("the namespace \(record.path) has a name that is not allowed here")
        } else {
          let own = vault.below(folder)
          let child = try VaultNamespace(
            record, own, mounts: try VaultMount.all(own) + (shared[record.id] ?? []))
          found.append(child)
          parents.append(child)
        }
      }
    }
    return found.sorted { $0.path.description < $1.path.description }
  }

  private func children() throws -> [NamespaceRecord] {
    var children: [NamespaceRecord] = []
    try VaultFolder(vault, path: Self.records).forEachObject { uuid, stored in
      guard let id = stored["id"]?.stringValue.flatMap({ NamespaceID($0) }),
        let path = stored["path"]?.stringValue.flatMap({ NamespacePath($0) }), path.parent == self.path
      else { throw VaultDataError.damaged("the record of the namespace \(uuid) cannot be read") }
      var child = NamespaceRecord()
      child.id = id
      child.uuid = uuid
      child.path = path
      child.customMetadata = stored["custom_metadata"]?.stringMap ?? [:]
      child.isTainted = stored["tainted"] == true
      if let key = stored["unlock_key"]?.stringValue, !key.isEmpty { child.lock(key: key) }
      children.append(child)
    }
    return children
  }

  /// See `VaultMigration.restrictions`.
  func restrictions() throws -> [String] {
    var names: [String] = []
    try vault.forEach(below: "sys/policy/") { name, value in
      if try VaultJSON.parse(value, name)["Type"]?.int64Value == 2 { names.append(path.description + name) }
    }
    for registry in agentRegistries where try vault.count(below: registry.folder) > 0 {
      names.append(registry.path)
    }
    // Vault keeps only the serial numbers of these lists, and a list here must have the issuer's name.
    for mount in mounts where mount.entry.mountClass == .auth && mount.entry.type == "cert" {
      try vault.forEach(below: mount.folder + "crls/") { name, _ in names.append(mount.path + "crls/" + name) }
    }
    return names
  }
}
