package import EngineAPI
internal import JSONText
package import Kernel
internal import PluginAPI
package import Primitives
internal import StorageAPI
internal import Tokens
package import VaultData
internal import VaultRecords

/// Converts the data of a Vault or OpenBao into the data of a new node.
///
/// First `init` reads the tables, so that people learn what this program lacks before anything is written. Then `run`
/// converts everything.
package struct VaultMigration: Sendable {
  private let vault: OpenedVault
  /// The root first, and each after its parent.
  private let namespaces: [VaultNamespace]
  private let links: NamespaceLinks
  /// In the order of `namespaces`.
  private let surveys: [NamespaceSurvey]
  /// Mounts whose data is kept as it is, for a plugin.
  package let lacking: [VaultMount]
  private let plugins: VaultPlugins
  private let engines: [EngineType]
  /// The names of what limits access there, and cannot be replaced by a policy that denies it: Sentinel policies for
  /// paths, the agent registry with its ceilings if it is used, the CRLs for logins with certificates,
  /// enforcements of second factors for the namespaces below their own, and those of `ForeignRestriction`.
  package let restrictions: [String]
  /// `run` leaves them out, so people have to agree first.
  package var unusableKeys: [UnusableKey] { surveys.flatMap(\.unusableKeys) }
  package var program: SourceProgram { vault.program }

  /// - Parameter engines: the engines of the program.
  package init(_ vault: OpenedVault, engines: [EngineType]) throws {
    self.vault = vault
    self.engines = engines
    var obstacles: [String] = []
    namespaces = try VaultNamespace.all(vault, obstacles: &obstacles)
    links = try NamespaceLinks(namespaces)
    obstacles += links.obstacles
    guard obstacles.isEmpty else {
      throw VaultDataError.unsupported("change this in \(vault.program) first: " + obstacles.joined(separator: "; "))
    }
    lacking = namespaces.flatMap(\.mounts).filter { MountConverter.lacks($0, engines: engines) }
    plugins = try VaultPlugins(vault, engines: engines)
    surveys = try namespaces.map { try NamespaceSurvey($0, engines: engines) }
    restrictions =
      try namespaces.flatMap { try $0.restrictions() } + surveys.flatMap(\.restrictions) + links.inheritedEnforcements
  }

  /// The programs that people have to bring, and the mounts that do not work until then.
  package var neededPrograms: [String] {
    plugins.notes
      + lacking.filter { !$0.namespace.isRoot || !plugins.has($0) }.map { mount in
        let remedy =
          mount.namespace.isRoot
          ? "until you register a plugin with the name \(mount.entry.type)"
          : "because only the root namespace has plugins"
        return
          "this program cannot convert \(mount.path) (\(mount.entry.type)): its data is kept, but the mount answers "
          + "with an error \(remedy)"
      }
  }

  /// Names the restrictions and keys that would be lost, and says how to go on. Nil if people have dropped them all.
  /// - Parameter command: what stands before the flags in the advice.
  package func obstacles(
    droppedRestrictions: [String] = [], droppedKeys: [String] = [], flagsOf command: String = ""
  ) -> String? {
    let open = StringSet(restrictions).subtracting(StringSet(droppedRestrictions)).sorted()
    let dropped = StringSet(droppedKeys)
    var sentences = unusableKeys.filter { !dropped.contains($0.path) }.map { key in
      "Coffer cannot use the key \(key.path) (\(key.reason)). Decrypt its ciphertexts with \(program) and delete it "
        + "there, or go on without it by \(command)-drop-key=\(key.path)"
    }
    if !open.isEmpty {
      sentences.append(
        "Coffer cannot enforce these restrictions, so paths that they protect would be open: "
          + open.joined(separator: ", ")
          + ". Remove them in \(program), or go on without each by \(command)-drop-restriction=NAME")
    }
    return sentences.isEmpty ? nil : sentences.joined(separator: ". ")
  }

  /// Fills a node that is not initialised.
  /// - Parameters:
  ///   - record: for data that stays in the storage folder of this node.
  ///   - progress: gets the path of each mount, and the names of the other parts.
  package func run(
    _ node: Node, keys: Migration.Keys, random: RandomSource, record: MigrationRecord? = nil, progress: (String) -> Void
  ) throws -> MigrationReport {
    let tokens = try VaultTokens(namespaces)
    let report = MigrationReport()
    var migration = try makeMigration(keys, tokens, random: random)
    migration.record = record
    try node.importer.migrate(migration) { state, tree in
      let writer = BatchWriter(state.barrier)
      progress("settings")
      try continueRotation(state)
      try SettingsConverter(vault: vault, state: state).convert(into: report)
      for entry in plugins.entries {
        try tree.root.mounts.plugins?.put(entry)
        report.count("plugins")
      }
      func inEachNamespace(_ convert: (VaultNamespace) throws -> Void) throws {
        for source in namespaces {
          report.namespace = source.path
          try convert(source)
        }
        report.namespace = .root
        try writer.flush()
      }
      try inEachNamespace { source in
        if !source.id.isRoot { report.count("namespaces") }
        let target =
          source.id.isRoot ? tree.root : try tree.adopt(source.record, mounts: table(of: source))
        try NamespaceConverter(
          source: source, target: target, state: state, engines: engines,
          droppedKeys: StringSet(unusableKeys.map(\.path)), plugins: plugins, writer: writer, report: report
        ).convert(links, progress: progress)
      }
      progress("tokens")
      let unconverted = StringSet(lacking.map(\.entry.uuid))
      var converter = TokenConverter(tokens: tokens, state: state, writer: writer, unconverted: unconverted)
      try inEachNamespace { try converter.convertCubbyholes(of: $0) }
      try inEachNamespace { try converter.convert($0, into: report) }
      progress("leases")
      try inEachNamespace {
        try LeaseConverter(source: $0, state: state, writer: writer, unconverted: unconverted).convert(into: report)
      }
      try QuotaConverter(vault: vault, namespaces: namespaces, quotas: state.quotas).convert(into: report)
    }
    for (source, survey) in zip(namespaces, surveys) {
      report.namespace = source.path
      for note in survey.notes { report.note(note) }
    }
    report.namespace = .root
    return report
  }

  // MARK: Parts

  private func makeMigration(_ keys: Migration.Keys, _ tokens: VaultTokens, random: RandomSource) throws -> Migration {
    let cluster = try vault.json("core/cluster/local/info")
    var migration = Migration(
      keys: keys, clusterName: cluster?["name"]?.stringValue ?? "",
      clusterID: cluster?["id"]?.stringValue ?? random.uuid(),
      mounts: namespaces.prefix(1).flatMap(table),
      batch: TokenStore.keysForMigration(
        digestKey: tokens.salt, vaultKeys: VaultKeyList.encode(vault.keyring.terms.values.map { ($0.number, $0.key) }),
        random: random))
    migration.encryptionTerm = vault.keyring.active
    migration.encryptionKeyInstalled = vault.keyring.terms[vault.keyring.active]?.installed
    return migration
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

  private func table(of namespace: VaultNamespace) -> [MountEntry] {
    namespace.mounts.map { mount in
      var entry = mount.entry
      entry.isUnconverted = MountConverter.lacks(mount, engines: engines)
      if entry.isUnconverted {
        entry.backendUUID = mount.backendUUID
        entry.pluginVersion = plugins.version(PluginType(entry.mountClass), entry.type, stored: mount.pluginVersion)
      }
      return entry
    }
  }
}
