internal import EngineAPI
internal import IdentityEngine
internal import JSONText
internal import Kernel
internal import LoginMFA
internal import Primitives
internal import StorageAPI
internal import TokenMethod
internal import Tokens
internal import VaultData
internal import VaultRecords

/// Converts what belongs to one namespace, except its tokens and leases.
struct NamespaceConverter {
  let source: VaultNamespace
  let target: Namespace
  let state: ActiveState
  let engines: [EngineType]
  let droppedKeys: StringSet
  let plugins: VaultPlugins
  let writer: BatchWriter
  let report: MigrationReport

  func convert(_ links: NamespaceLinks, progress: (String) -> Void) throws {
    try PolicyConverter(vault: source.vault, store: target.policies, now: state.clock.now()).convert(into: report)
    try SettingsConverter(vault: source.vault, state: state).convert(of: target, into: report)

    progress("\(source.path)identities")
    let identities = IdentityConverter(source)
    try identities.convert(to: target.identity, foreignMembers: links.memberGroups, into: report)
    try MFAConverter(
      vault: source.vault, identities: identities, methods: target.secondFactors.configuration,
      enrolments: EnrolmentStore(store: PrefixedStore(state.barrier, prefix: source.id.storagePrefix))
    ).convert(into: report)
    try IdentityEngine.migrateTokens(
      identities.folder, context: context(source.identity.entry), into: collector(source.identity))

    for mount in source.mounts where !MountConverter.builtin.contains(mount.entry.engineName) {
      progress(mount.path)
      do { try convert(mount) } catch VaultDataError.unsupported(let reason) {
        throw VaultDataError.unsupported("\(mount.path): \(reason)")
      }
      try writer.flush()
    }
    try convertTokenRoles()
  }

  private func convert(_ mount: VaultMount) throws {
    let folder = VaultFolder(source.vault, path: mount.folder)
    guard !MountConverter.lacks(mount, engines: engines),
      let type = engines.first(where: { $0.name == mount.entry.type && $0.mountClass == mount.entry.mountClass })
    else {
      // A plugin can use them as they are. The barrier encrypts them, as all values.
      return try folder.forEach { name, value in
        try writer.put(source.id.storagePrefix + mount.entry.unconvertedPrefix + name, value)
        report.count("entries that are kept for plugins")
      }
    }
    let context = context(mount.entry)
    let engine = try type.make(context)
    defer { engine.close() }
    let converted = collector(mount)
    try MountConverter.convert(
      MountConverter.Input(
        mount: mount, folder: folder, calls: EngineCalls(engine: engine, context: context, note: converted.note),
        converted: converted, droppedKeys: droppedKeys, plugins: plugins, flush: writer.flush))
    if ["jwt", "oidc", "pki"].contains(mount.entry.type) {
      try folder.folder("cel/role/").forEach { name, _ in converted.note("the CEL role \(name) was left out") }
    }
    if let note = mount.outboundNote { report.note(note) }
  }

  private func convertTokenRoles() throws {
    guard let mount = source.mounts.first(where: { $0.entry.engineName == "token" }) else { return }
    try VaultFolder(source.vault, path: "sys/token/roles/").forEachObject { name, record in
      try record.checkVaultLimits(of: "sys/token/roles/" + name)
      let (key, value): (String, [UInt8]) = TokenMethod.record(of: TokenRole(vault: record, name: name))
      try writer.put(mount.storagePrefix + key, value)
      report.count("token roles")
    }
  }

  private func collector(_ mount: VaultMount) -> ConvertedData {
    ConvertedData(
      put: { try writer.put(mount.storagePrefix + $0, $1) }, count: { report.count($0, $1) },
      note: { report.note(mount.entry.requestPath + ": " + $0) })
  }

  /// The context for an engine that only converts: it calls no other system and does no background work. So it may keep
  /// any address, which the server checks against its own configuration at each use.
  private func context(_ entry: MountEntry) -> MountContext {
    MountContext(
      path: { entry.requestPath }, accessor: entry.accessor, uuid: entry.uuid, type: entry.type,
      storage: StorageView(state.barrier, prefix: source.id.storagePrefix + entry.storagePrefix), clock: state.clock,
      random: state.random, settings: { [target] in target.mounts.settings(of: entry) }, log: { _, _ in },
      namespacePath: source.path, access: .unrestricted)
  }
}
