internal import AWSMethod
internal import EngineAPI
internal import GCPMethod
internal import JSONText
internal import Kernel
internal import PluginAPI
internal import Primitives
internal import Tokens
internal import VaultData
internal import VaultRecords

/// Converts stored tokens, with their ends, uses, parents and cubbyholes.
struct TokenConverter {
  let tokens: VaultTokens
  let state: ActiveState
  let writer: BatchWriter
  /// The UUIDs of mounts whose data is kept for a plugin.
  let unconverted: StringSet
  /// By the ID of a cubbyhole, the mounts below the root that have data of it. A token can write in any namespace.
  var cubbyholeMounts: StringMap<StringSet> = [:]

  /// Call it for all namespaces before `convert`. The folders keep their names.
  mutating func convertCubbyholes(of source: VaultNamespace) throws {
    try source.vault.forEach(below: source.cubbyhole.folder) { name, value in
      try writer.put(source.cubbyhole.storagePrefix + name, value)
      let id = String(decoding: name.utf8.prefix { $0 != UInt8(ascii: "/") }, as: UTF8.self)
      if !source.id.isRoot { cubbyholeMounts[id, default: []].insert(source.cubbyhole.storagePrefix) }
    }
  }

  func convert(_ source: VaultNamespace, into report: MigrationReport) throws {
    try source.vault.forEach(below: VaultTokens.folder) { hash, value in
      let record = try VaultJSON.parse(value, VaultTokens.folder + hash).objectValue ?? [:]
      try record.checkVaultLimits(of: VaultTokens.folder + hash)
      guard let entry = try entry(record, hash: hash, in: source) else { return }
      try writer.append(try state.migrationStores.tokens.migratedRecords(of: entry))
      report.count(entry.isWrapping ? "wrapped responses" : "tokens")
    }
  }

  /// Nil for a token that is not valid any more.
  private func entry(_ record: JSONObject, hash: String, in source: VaultNamespace) throws -> TokenEntry? {
    func text(_ name: String) -> String { record[name]?.stringValue ?? "" }
    let uses = record["num_uses"]?.int64Value ?? 0
    let lease = try VaultTokens.lease(path: text("path"), hash: hash, in: source)
    let ttl = record["ttl"]?.vaultSpan ?? .zero
    // Vault refuses a token whose last use is in progress, and one that should have a lease and has none.
    guard uses >= 0, ttl == .zero || lease != nil, !text("id").isEmpty else { return nil }

    var entry = TokenEntry(
      type: .service, path: text("path"), policies: (record["policies"]?.strings ?? []).sorted(),
      creationTime: Timestamp(seconds: record["creation_time"]?.int64Value ?? 0))
    entry.key = try state.migrationStores.tokens.digest(ofToken: text("id"))
    entry.namespaceID = source.id
    entry.accessor = text("accessor")
    entry.displayName = text("display_name")
    entry.metadata = record["meta"]?.stringMap
    // Without its entity, a token gets no policies from it.
    entry.entityID = record["no_identity_policies"] == true ? "" : text("entity_id")
    entry.creationTTL = ttl
    entry.explicitMaxTTL = record["explicit_max_ttl"]?.vaultSpan ?? .zero
    entry.period = record["period"]?.vaultSpan ?? .zero
    entry.numberOfUses = uses
    entry.boundCIDRs = record["bound_cidrs"]?.vaultAddresses.strings ?? []
    entry.role = text("role")
    entry.cubbyholeID = VaultTokens.cubbyholeID(record, hash: hash, mountUUID: source.cubbyhole.entry.uuid)
    entry.cubbyholeMounts = cubbyholeMounts[entry.cubbyholeID]?.sorted() ?? []
    // Whether it has any is not worth a search.
    entry.hasLeases = true
    let parent = text("parent")
    if !parent.isEmpty, let accessor = try tokens.accessor(of: parent) {
      entry.parent = TokenEntry.Parent(
        key: try state.migrationStores.tokens.digest(ofToken: parent), accessor: accessor)
    }
    try add(lease, to: &entry, in: source)
    return entry
  }

  private func add(_ lease: JSONValue?, to entry: inout TokenEntry, in source: VaultNamespace) throws {
    let auth = lease?["auth"]
    entry.ttl = auth?["lease"]?.vaultSpan ?? entry.creationTTL
    entry.expireTime = lease?["expire_time"]?.vaultTime
    entry.lastRenewal = lease?["last_renewal_time"]?.vaultTime
    entry.leaseTime = lease?["issue_time"]?.vaultTime
    entry.renewable = auth?["renewable"] == true
    entry.grantedUses = auth?["num_uses"]?.int64Value ?? entry.numberOfUses
    entry.methodMaxTTL = auth?["max_ttl"]?.vaultSpan ?? .zero
    entry.loginRole = lease?["login_role"]?.stringValue ?? ""
    entry.methodData = methodData(entry, auth, in: source)
    if entry.isWrapping { try addWrappingTime(&entry, in: source) }
  }

  /// What the auth method gets when the token is renewed.
  private func methodData(_ entry: TokenEntry, _ auth: JSONValue?, in source: VaultNamespace) -> JSONObject {
    var data = auth?["internal_data"]?.objectValue ?? [:]
    let method = source.mounts.first { $0.entry.mountClass == .auth && entry.path.hasPrefix($0.entry.requestPath) }
    if let method, unconverted.contains(method.entry.uuid) {
      var login = PluginLoginRecord(path: method.relative(entry.path), internalData: data)
      login.alias = auth?["alias"]?["name"]?.stringValue ?? ""
      login.aliasMetadata = auth?["alias"]?["metadata"]?.stringMap ?? [:]
      login.groups = auth?["group_aliases"]?.arrayValue?.compactMap { $0["name"]?.stringValue } ?? []
      return login.stored
    }
    switch method?.entry.type {
    case "userpass", "ldap": if let name = entry.metadata?["username"] { data["username"] = .string(name) }
    case "cert": if let name = entry.metadata?["cert_name"] { data["role"] = .string(name) }
    case "aws": data = AWSLogins.renewalData(vaultData: data, metadata: entry.metadata ?? [:])
    case "gcp": data = GCPLogins.renewalData(vaultMetadata: entry.metadata ?? [:])
    case "azure":
      // Vault keeps only the subject. For managed identities, that is the ID of the service principal.
      data["object_id"] = auth?["alias"]?["name"]
      data["role"] = data["role"]?.stringValue.map { .string($0.lowercased()) }
    default: break
    }
    return data
  }

  /// A lookup shows when the response was wrapped.
  private func addWrappingTime(_ entry: inout TokenEntry, in source: VaultNamespace) throws {
    let information = try source.vault.json(source.cubbyhole.folder + entry.cubbyholeID + "/wrapinfo")
    if let time = information?["creation_time"]?.vaultTime { entry.creationTime = time }
  }
}
