package import EngineAPI
internal import IdentityEngine
internal import JSONText
package import Kernel
internal import LoginMFA
package import Primitives
internal import StorageAPI
internal import TokenMethod
internal import Tokens
package import VaultData
internal import VaultRecords

/// Converts the data of a Vault into the data of a new node.
///
/// First `init` reads the tables, so that people learn what this program lacks before anything is written. Then `run`
/// converts everything.
package struct VaultMigration: Sendable {
  private let vault: OpenedVault
  /// All mounts, by path.
  package let mounts: [VaultMount]
  /// Mounts whose data is only kept.
  package let lacking: [VaultMount]
  private let engines: [EngineType]
  /// The names of what limits access there, and cannot be replaced by a policy that denies it: Sentinel policies for
  /// paths, the agent registry with its ceilings if it is used, and the revocation lists for logins with certificates.
  package let restrictions: [String]

  /// - Parameter engines: the engines of the program.
  package init(_ vault: OpenedVault, engines: [EngineType]) throws {
    self.vault = vault
    self.engines = engines
    let all = try VaultMount.all(vault).sorted { $0.entry.requestPath < $1.entry.requestPath }
    mounts = all.filter { $0.entry.type != VaultMount.agentRegistry }
    lacking = mounts.filter { MountConverter.lacks($0, engines: engines) }
    var names: [String] = []
    try vault.forEach(below: "sys/policy/") { name, value in
      if try VaultJSON.parse(value, name)["Type"]?.int64Value == 2 { names.append(name) }
    }
    for registry in all where registry.entry.type == VaultMount.agentRegistry {
      var isUsed = false
      try vault.forEach(below: registry.folder) { _, _ in isUsed = true }
      if isUsed { names.append(registry.entry.requestPath) }
    }
    // Vault keeps only the serial numbers of these lists, and a list here must have the issuer's name.
    for mount in mounts where mount.entry.mountClass == .auth && mount.entry.type == "cert" {
      try VaultFolder(vault, path: mount.folder + "crls/").forEach { name, _ in
        names.append(mount.entry.requestPath + "crls/" + name)
      }
    }
    restrictions = names
    if try vault.value("core/namespaces") != nil {
      throw VaultDataError.unsupported("this Vault has namespaces of Vault Enterprise, which this program lacks")
    }
  }

  /// Fills a node that is not initialised.
  /// - Parameters:
  ///   - record: for data that stays in the storage folder of this node.
  ///   - progress: gets the path of each mount, and the names of the other parts.
  package func run(
    _ node: Node, keys: Takeover.Keys, random: RandomSource, record: TakeoverRecord? = nil, progress: (String) -> Void
  ) throws -> MigrationReport {
    guard let cubbyhole = mounts.first(where: { $0.entry.type == "cubbyhole" }),
      let identity = mounts.first(where: { $0.entry.type == "identity" })
    else { throw VaultDataError.damaged("the mount cubbyhole/ or identity/ is missing") }
    let tokens = try VaultTokens(vault)
    let report = MigrationReport()
    var takeover = try takeover(keys, tokens, random: random)
    takeover.record = record
    try node.importer.takeOver(takeover) { state in
      let writer = BatchWriter(state.barrier)
      progress("settings")
      try continueRotation(state)
      try PolicyConverter(vault: vault, store: state.rootNamespace.policies).convert(into: report)
      try SettingsConverter(vault: vault, state: state).convert(into: report)

      progress("identities")
      let identities = VaultFolder(vault, path: identity.folder)
      try IdentityConverter(folder: identities, store: state.rootNamespace.identity).convert(into: report)
      try MFAConverter(
        vault: vault, methods: state.rootNamespace.secondFactors.configuration,
        enrolments: EnrolmentStore(store: state.barrier)
      ).convert(into: report)
      try IdentityEngine.takeOverTokens(
        identities, context: MountContext(converting: identity.entry, in: state),
        into: collector(identity, writer, report))

      for mount in mounts where !MountConverter.builtin.contains(mount.entry.type) {
        progress(mount.entry.requestPath)
        try convert(mount, state, writer, report)
      }

      progress("tokens")
      try convertTokens(tokens, cubbyhole, state, writer, report)
      progress("leases")
      try LeaseConverter(
        tokens: tokens, state: state, writer: writer, mounts: mounts,
        unconverted: StringSet(lacking.map(\.entry.uuid))
      ).convert(into: report)
      try writer.flush()
      try QuotaConverter(vault: vault, quotas: state.quotas).convert(into: report)
    }
    return report
  }

  // MARK: Parts

  private func takeover(_ keys: Takeover.Keys, _ tokens: VaultTokens, random: RandomSource) throws -> Takeover {
    let cluster = try vault.json("core/cluster/local/info")
    let lacking = StringSet(lacking.map(\.entry.uuid))
    var takeover = Takeover(
      keys: keys, clusterName: cluster?["name"]?.stringValue ?? "",
      clusterID: cluster?["id"]?.stringValue ?? random.uuid(),
      mounts: mounts.map { mount in
        var entry = mount.entry
        entry.isUnconverted = lacking.contains(entry.uuid)
        return entry
      },
      batch: TokenStore.keysForTakeover(
        digestKey: tokens.salt, vaultKeys: VaultKeyList.encode(vault.keyring.terms.values.map { ($0.number, $0.key) }),
        random: random))
    takeover.encryptionTerm = vault.keyring.active
    takeover.encryptionKeyInstalled = vault.keyring.terms[vault.keyring.active]?.installed
    return takeover
  }

  private func continueRotation(_ state: ActiveState) throws {
    let rotation = vault.keyring.rotation
    var configuration = try state.barrier.rotationConfiguration
    configuration.enabled = rotation.isEnabled
    if rotation.maxOperations > 0 {
      configuration.maxOperations = min(configuration.maxOperations, rotation.maxOperations)
    }
    configuration.interval = rotation.interval
    try state.barrier.setRotationConfiguration(configuration)
  }

  private func convert(
    _ mount: VaultMount, _ state: ActiveState, _ writer: BatchWriter, _ report: MigrationReport
  ) throws {
    let folder = VaultFolder(vault, path: mount.folder)
    guard !lacking.contains(where: { $0.entry.uuid == mount.entry.uuid }),
      let type = engines.first(where: { $0.name == mount.entry.type && $0.mountClass == mount.entry.mountClass })
    else {
      // A later version can convert them. The barrier encrypts them, as all values.
      try folder.forEach { name, value in
        try writer.put(mount.entry.unconvertedPrefix + name, value)
        report.count("entries that are kept for a later version")
      }
      return try writer.flush()
    }
    let context = MountContext(converting: mount.entry, in: state)
    let engine = try type.make(context)
    defer { engine.close() }
    let converted = collector(mount, writer, report)
    try MountConverter.convert(
      MountConverter.Input(
        mount: mount, folder: folder, calls: EngineCalls(engine: engine, context: context, note: converted.note),
        converted: converted, flush: writer.flush))
    try writer.flush()
  }

  private func collector(_ mount: VaultMount, _ writer: BatchWriter, _ report: MigrationReport) -> ConvertedData {
    ConvertedData(
      put: { try writer.put(mount.entry.storagePrefix + $0, $1) }, count: { report.count($0, $1) },
      note: { report.note(mount.entry.requestPath + ": " + $0) })
  }

  private func convertTokens(
    _ tokens: VaultTokens, _ cubbyhole: VaultMount, _ state: ActiveState, _ writer: BatchWriter,
    _ report: MigrationReport
  ) throws {
    if let mount = mounts.first(where: { $0.entry.type == "token" }) {
      try vault.forEach(below: "sys/token/roles/") { name, value in
        let record = try VaultJSON.parse(value, "sys/token/roles/" + name).objectValue ?? [:]
        let (key, value) = TokenMethod.record(of: TokenRole(vault: record, name: name))
        try writer.put(mount.entry.storagePrefix + key, value)
        report.count("token roles")
      }
    }
    let methods = StringMap(
      mounts.filter { $0.entry.mountClass == .auth }.map { ($0.entry.requestPath, $0.entry.type) },
      uniquingKeysWith: { first, _ in first })
    try TokenConverter(tokens: tokens, state: state, writer: writer, cubbyhole: cubbyhole, methods: methods)
      .convert(into: report)
    try writer.flush()
  }
}
