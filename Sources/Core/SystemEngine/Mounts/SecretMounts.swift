internal import EngineAPI
internal import JSONText
internal import Kernel
internal import PluginAPI
internal import Primitives

private enum Fields {
  static let path = Field.string("path", "The path of the mount.")
  static let type = Field.string("type", "The type of the engine.", required: true)
  static let config = Field.object("config", "The settings of the mount. They are the fields of tune.").holdingFields
  static let local = Field.bool("local", "Exclude the mount from replication.")
  static let sealWrap = Field.bool("seal_wrap", "Has no effect: the barrier encrypts all data.")
  static let entropy = Field.bool("external_entropy_access", "Has no effect. Accepted for compatibility.")
  static let pluginName = Field.string("plugin_name", "The engine's type if `type` is `plugin`.", deprecated: true)
    .olderName(of: "type")
  static let from = Field.string("from", "The current path of the mount.", required: true)
  static let to = Field.string("to", "The new path of the mount.", required: true)

  static let enabling: [FieldDescription] = [
    path.description, type.description, config.description, local.description, sealWrap.description,
    entropy.description, pluginName.description, MountTuning.description.description, MountTuning.options.description,
    MountTuning.pluginVersion.description,
  ]
}

extension SystemEngine {
  static let mountRoutes: [Route<SystemEngine>] = [
    Route("mounts/", traits: [.dataAtTop], summary: "List the secrets engines", [.read: { try list(.secret, $1) }]),
    Route(
      "mounts/auth/{path:any}/tune", names: .withoutEmptySegments, traits: [.dataAtTop], fields: MountTuning.fields,
      summary: "Read and write the settings of an auth method", otherPaths: { try otherPaths(.auth, $1) },
      [.read: { try tuning(.auth, $1) }, .update: { try tune(.auth, $1) }]),
    // A mount's path can have several segments. So this route also matches `…/tune`, which its handlers detect.
    Route(
      "mounts/{path...}", names: .withoutEmptySegments, traits: [.dataAtTop], outbound: [.delete],
      fields: Fields.enabling + MountTuning.fields,
      summary: "One secrets engine: enable, read, tune (below /tune), disable",
      otherPaths: { try otherPaths(.secret, $1) },
      [
        .read: { try read(.secret, $1) }, .update: { try write(.secret, $1) }, .delete: { try disable(.secret, $1) },
      ]
    ).refusing(contradictionsOf: MountOptions.self),
  ]

  static let authMountRoutes: [Route<SystemEngine>] = [
    Route("auth/", traits: [.dataAtTop], summary: "List the auth methods", [.read: { try list(.auth, $1) }]),
    Route(
      "auth/{path...}", names: .withoutEmptySegments, traits: [.dataAtTop, .sudo],
      fields: Fields.enabling + MountTuning.fields,
      summary: "One auth method: enable, read, tune (below /tune), disable",
      help: "Disabling revokes the method's service tokens. " + batchTokenException,
      otherPaths: { try otherPaths(.auth, $1) },
      [.read: { try read(.auth, $1) }, .update: { try write(.auth, $1) }, .delete: { try disable(.auth, $1) }]
    ).refusing(contradictionsOf: MountOptions.self),
  ]

  private static let batchTokenException: String =
    "Batch tokens cannot be revoked. They work until they expire, unless you disable their entity."

  static let remountRoutes: [Route<SystemEngine>] = [
    Route(
      "remount", traits: [.sudo, .dataAtTop], outbound: [.update],
      fields: [Fields.from.description, Fields.to.description],
      summary: "Move a mount to another path",
      help: "Revokes the mount's leases, or the service tokens of an auth method. " + batchTokenException,
      otherPaths: { try movedPaths($1) }, [.update: { try remount($1) }]),
    Route(
      "remount/status/{id}", summary: "The status of a mount's move",
      help: "After a failure, `migration_info` has the cause in `error`.", [.read: { try migration($1) }]),
  ]

  /// A read finds a mount by any path below it, and auth methods are also below `mounts/auth/`.
  private static func otherPaths(_ mountClass: MountClass, _ call: Call) throws -> [String] {
    let path = MountPath.tuned(call, mountClass)
    let found = try call.namespace.mounts.resolve(path)?.mount.entry.requestPath
    return routes(ofMount: found ?? path).map { $0 + (call.path.hasSuffix("/tune") ? "/tune" : "") }
  }

  private static func movedPaths(_ call: Call) throws -> [String] {
    try [Fields.from, Fields.to].compactMap { try call[$0] }.flatMap { routes(ofMount: MountPath.normalized($0)) }
  }

  private static func routes(ofMount path: String) -> [String] {
    let name = String(path.dropLast())
    return MountPath.auth(path) == nil ? ["mounts/" + name] : ["mounts/" + name, name]
  }

  // MARK: Read

  private static func list(_ mountClass: MountClass, _ call: Call) throws -> Reply {
    let table = try call.namespace.mounts
    return .data(
      JSONObject(table.all(mountClass).map { ($0.entry.path, .object(MountInfo.object($0, in: table))) }))
  }

  private static func read(_ mountClass: MountClass, _ call: Call) throws -> Reply {
    if call.path.hasSuffix("/tune") { return try tuning(mountClass, call) }
    let table = try call.namespace.mounts
    let path = MountPath.normalized(call.capture("path"))
    // Any path below a secrets engine's mount finds the engine, but an auth method needs its exact path.
    guard let mount = mountClass == .auth ? table.mount(.auth, path) : table.resolve(path)?.mount else {
      throw EngineError.invalid(
        mountClass == .auth ? "No auth engine at \(path)" : "No secret engine mount at \(path)")
    }
    return .data(MountInfo.object(mount, in: table))
  }

  private static func tuning(_ mountClass: MountClass, _ call: Call) throws -> Reply {
    let table = try call.namespace.mounts
    let path = MountPath.tuned(call, mountClass)
    guard let mount = table.resolve(path)?.mount else {
      throw EngineError.invalid("cannot fetch sysview for path \"\(path)\"")
    }
    return .data(MountInfo.tuning(mount.entry, table.settings(of: mount.entry)))
  }

  // MARK: Enable

  private static func write(_ mountClass: MountClass, _ call: Call) throws -> Reply {
    call.path.hasSuffix("/tune") ? try tune(mountClass, call) : try enable(mountClass, call)
  }

  private static func enable(_ mountClass: MountClass, _ call: Call) throws -> Reply {
    let (session, state) = try call.active
    let namespace = try call.namespace
    let path = MountPath.normalized(call.capture("path"))
    var name = try call[Fields.type] ?? ""
    guard !name.isEmpty else { throw EngineError.invalid("backend type must be specified as a string") }
    if name == "plugin" {
      name = try call[Fields.pluginName] ?? call[Fields.config]?[Fields.pluginName.name]?.stringValue ?? ""
      guard !name.isEmpty else { throw EngineError.invalid("plugin_name must be provided for plugin backend") }
    }
    try MountPath.check(path)
    if mountClass == .secret, let reserved = BuiltinMounts.reserved.first(where: path.hasPrefix), !reserved.isEmpty {
      throw EngineError.invalid("cannot mount \"\(path)\"")
    }
    if mountClass == .auth && name == "token" && path != "token/" {
      throw EngineError.invalid("token credential backend cannot be instantiated")
    }
    if mountClass == .secret, ["cubbyhole", "identity", "system", "token"].contains(name) {
      throw EngineError.invalid("mount type of \"\(name)\" is not mountable")
    }
    guard let found = namespace.mounts.type(name, mountClass) else {
      throw VaultTypes.notRegistered(name, mountClass, isRoot: namespace.id.isRoot)
    }
    let type = found.type
    if type.isSingleton && type.name != "token" {
      throw EngineError.invalid("mount type of \"\(type.name)\" is not mountable")
    }

    try MountTuning.refuseLimits(in: call.fields, belonging: "in \"config\" when a mount is enabled")
    let config = try call[Fields.config] ?? [:]
    let versions = try [call[MountTuning.pluginVersion], config[MountTuning.pluginVersion.name]?.stringValue]
    let version = try PluginVersion.canonical(versions.compactMap { $0 }.first { !$0.isEmpty } ?? "")
    guard found.isPlugin || version.isEmpty || version == type.version else {
      throw EngineError.invalid(
        "cannot select non-builtin version of \(mountClass == .auth ? "auth" : "secrets") plugin \(name)")
    }
    var options = try call[MountTuning.options] ?? [:]
    options.merge(found.options) { _, implied in implied }
    if type.name == "kv", let version = options["version"], version != "1" && version != "2" {
      throw EngineError.invalid("nil backend of type \"kv\" returned from factory")
    }
    if options["version"] != nil && type.name != "kv" && !found.isPlugin {
      let kind = mountClass == .auth ? "auth method" : "secrets engine"
      throw EngineError.invalid("\(kind) \"\(type.name)\" does not allow setting a version")
    }
    var entry = BuiltinMounts.entry(
      mountClass, path, found.shownName, try call[MountTuning.description] ?? "", random: state.random)
    // Responses return null if the request contained null and the type implies no options.
    entry.options = options.isEmpty && call.fields[MountTuning.options.name]?.isNull == true ? nil : options
    entry.local = try call[Fields.local] ?? false
    entry.sealWrap = try call[Fields.sealWrap] ?? false
    entry.externalEntropyAccess = try call[Fields.entropy] ?? false
    if mountClass == .auth { entry.configuration.tokenType = "default-service" }
    try MountTuning.enable(with: config, &entry)
    let configuration = entry.configuration
    if configuration.maxTTL > .zero && configuration.defaultTTL > configuration.maxTTL {
      throw EngineError.invalid("given default lease TTL greater than given max lease TTL")
    }
    let systemMaximum = session.node.settings.maxLeaseTTL
    if configuration.maxTTL == .zero && configuration.defaultTTL > systemMaximum {
      throw EngineError.invalid("given default lease TTL greater than system max lease TTL of \(systemMaximum.seconds)")
    }
    try MountTuning.check(entry, replacing: nil, call)
    if entry.isVersionedKV { try call.refuseIneffectiveDenials(below: entry.requestPath) }
    if found.isPlugin {
      try namespace.mounts.addPlugin(entry, type, version: version) {
        try call.leases.revokePrefix(entry.requestPath, now: state.clock.now())
      }
    } else {
      try namespace.mounts.add(entry, type)
    }
    if type.name == "pki", session.node.settings.tidiesNewPKIMounts {
      let tidy: JSONObject = ["enabled": true, "tidy_cert_store": true, "tidy_revoked_certs": true, "tidy_acme": true]
      try namespace.configure(entry.requestPath + "config/auto-tidy", tidy, for: call)
    }
    session.node.log.info("enabled", [("path", entry.requestPath), ("type", entry.type)])
    return .none
  }

  // MARK: Tune

  private static func tune(_ mountClass: MountClass, _ call: Call) throws -> Reply {
    let namespace = try call.namespace
    let path = MountPath.tuned(call, mountClass)
    if BuiltinMounts.untunable.contains(where: path.hasPrefix) {
      throw EngineError.invalid("cannot tune \"\(path)\"")
    }
    // A read accepts any path below the mount, but a write needs the mount's exact path.
    guard let mount = namespace.mounts.resolve(path)?.mount, mount.entry.requestPath == path else {
      throw EngineError.invalid("tune of path \"\(path)\" failed: no mount entry found")
    }
    let config = call.fields[Fields.config.name]?.objectValue ?? [:]
    try MountTuning.refuseLimits(in: config, belonging: "outside of \"config\" when a mount is tuned")
    var upgrade: String?
    let changedOptions = try call[MountTuning.options]
    try namespace.mounts.tune(mount) { entry in
      let stored = entry
      try MountTuning.tune(with: call.fields, &entry)
      if let description = try call[MountTuning.description] { entry.description = description }
      if let requested = try call[MountTuning.pluginVersion] {
        let version = try PluginVersion.canonical(requested)
        guard version.isEmpty || version == mount.type.version || mount.engine.external != nil else {
          throw EngineError.invalid("plugin not found in the catalog: \(entry.type), version=\(version)")
        }
        // Tools send an empty version for one that is not set, which must not take a plugin's away.
        if !version.isEmpty || mount.engine.external == nil { entry.pluginVersion = version }
      }
      // An empty object does not change null options.
      if let changedOptions, !changedOptions.isEmpty { upgrade = try Self.changeOptions(of: &entry, changedOptions) }
      if upgrade != nil, entry.options?["version"] == "2" { try call.refuseIneffectiveDenials(below: path) }
      try MountTuning.check(entry, replacing: stored, call)
    }
    return .warnings(upgrade.map { [$0] } ?? [])
  }

  /// - Returns: a warning if the change starts an upgrade of the mount.
  private static func changeOptions(of entry: inout MountEntry, _ changes: StringMap<String>) throws -> String? {
    var options = entry.options ?? [:]
    let isVersioned = entry.type == "kv" || entry.type == "generic"
    var warning: String?
    if isVersioned, let text = changes["version"] {
      let before = options["version"].flatMap(Int.init) ?? 0
      guard let after = text.isEmpty ? 0 : Int(text) else {
        throw EngineError.invalid("unable to parse options: strconv.ParseInt: parsing \"\(text)\": invalid syntax")
      }
      guard after == 1 || after == 2 else { throw EngineError.invalid("invalid version provided: \(after)") }
      guard before <= after else { throw EngineError.invalid("cannot downgrade mount from version \(before)") }
      if before < after {
        warning =
          "Upgrading mount from version \(before) to version \(after). This mount will be unavailable for a brief "
          + "period and will resume service shortly."
      }
    }
    for (name, value) in changes { options[name] = value.isEmpty ? nil : value }
    entry.options = options
    return warning
  }

  // MARK: Disable and move

  private static func disable(_ mountClass: MountClass, _ call: Call) throws -> Reply {
    if call.path.hasSuffix("/tune") { throw EngineError.unsupportedOperation }
    let (session, state) = try call.active
    let namespace = try call.namespace
    let path = MountPath.normalized(call.capture("path"))
    if mountClass == .secret && BuiltinMounts.reserved.contains(where: path.hasPrefix) {
      throw EngineError.invalid("cannot unmount \"\(path)\"")
    }
    if mountClass == .auth && path == "token/" {
      throw EngineError.invalid("token credential backend cannot be disabled")
    }
    guard let mount = namespace.mounts.mount(mountClass, path) else {
      try call.subtree.refuseIfInChild(path)
      return .none
    }
    var warnings: [String] = []
    try namespace.mounts.remove(mount) {
      let path = mount.entry.requestPath
      let now = state.clock.now()
      // Without the engine, Coffer cannot revoke its secrets, so it only deletes the leases.
      if mount.hasEngine {
        try call.leases.revokePrefix(path, now: now)
        // The mount's problems go with it, so the response is the last place for these.
        warnings = ((try? mount.engine.problems()) ?? []).compactMap { problem in
          switch problem.kind {
          case .sessions: "Sessions of revoked users may still be open, and nothing ends them now: " + problem.error
          case .interrupted:
            "A request to \(path)\(problem.name) was interrupted (\(problem.error)). Look for its credential in the other system."
          default: nil
          }
        }
      } else if case let count = try call.leases.revokeForce(path, now: now), count > 0, mountClass == .secret {
        warnings = [
          "The mount had no engine, so its leases were deleted, and their secrets were not revoked: \(count) in all."
        ]
      }
    }
    session.node.log.info("disabled", [("path", mount.entry.requestPath), ("type", mount.entry.type)])
    return Reply(.none, warnings: warnings, status: 204)
  }

  private static func remount(_ call: Call) throws -> Reply {
    let (session, state) = try call.active
    let namespace = try call.namespace
    let source = try call[Fields.from] ?? ""
    let target = try call[Fields.to] ?? ""
    guard !source.isEmpty && !target.isEmpty else {
      throw EngineError.invalid("both 'from' and 'to' path must be specified as a string")
    }
    for (name, path) in [("from", source), ("to", target)] where path.first == " " || path.last == " " {
      throw EngineError.invalid("'\(name)' path cannot contain trailing whitespace")
    }
    let from = MountPath.normalized(source)
    let to = MountPath.normalized(target)
    try MountPath.checkDestination(to)
    if MountPath.auth(from) != nil {
      guard MountPath.auth(to) != nil else {
        throw EngineError.invalid("cannot remount auth mount to non-auth mount \"\(to)\"")
      }
      if from == "auth/token/" { throw EngineError.invalid("cannot remount \"\(from)\"") }
      if to.hasPrefix("auth/token/") { throw EngineError.invalid("cannot remount to destination \"\(to)\"") }
    } else {
      if BuiltinMounts.reserved.contains(where: from.hasPrefix) {
        throw EngineError.invalid("cannot remount \"\(from)\"")
      }
      if BuiltinMounts.reserved.contains(where: to.hasPrefix) {
        throw EngineError.invalid("cannot remount to destination \(to)")
      }
    }
    let mountClass: MountClass = MountPath.auth(from) == nil ? .secret : .auth
    guard let mount = namespace.mounts.mount(mountClass, MountPath.auth(from) ?? from) else {
      throw EngineError.invalid("no matching mount at \"\(from)\"")
    }
    if let existing = from == to ? mount.entry : namespace.mounts.conflict(with: to, moving: mount) {
      throw EngineError.invalid("path already in use at \"\(existing.requestPath)\"")
    }
    if mount.isVersionedKV { try call.refuseIneffectiveDenials(below: to) }
    let id = state.random.uuid()
    let details = [("from", from), ("to", to), ("migration_id", id)]
    // If leases cannot be revoked, the request succeeds, and the status of the migration reports the failure.
    var revocationError: String?
    do {
      try namespace.mounts.move(mount, to: MountPath.auth(to) ?? to) {
        do { try call.leases.revokePrefix(from, now: state.clock.now()) } catch {
          revocationError = (error as? EngineError)?.messages.joined(separator: "; ")
          throw error
        }
      }
      try state.moveQuotas(from: from, to: to, in: try call.namespace.path)
      session.node.log.info("moved a mount", details)
    } catch {
      guard let revocationError else { throw error }
      session.node.log.error("failed to move a mount", details + [("error", revocationError)])
    }
    namespace.migrations.record(id, .init(source: from, target: to, error: revocationError))
    return .data(
      ["migration_id": .string(id)],
      warnings: [
        "Mount move has been queued. Progress will be reported in Vault's server log, tagged with the returned migration_id"
      ])
  }

  private static func migration(_ call: Call) throws -> Reply {
    let id = call.capture("id")
    guard let migration = try call.namespace.migrations[id] else { return .none }
    var info: JSONObject = [
      "source_mount": .string(migration.source), "target_mount": .string(migration.target),
      "status": migration.error == nil ? "success" : "failure",
    ]
    if let error = migration.error { info["error"] = .string(error) }
    return .data(["migration_id": .string(id), "migration_info": .object(info)])
  }
}

/// Normalizes and validates the paths of mounts in requests.
enum MountPath {
  /// The path without slashes at the start and with one slash at the end.
  static func normalized(_ path: String) -> String { path.trimming("/") + "/" }

  /// The path below `/v1/` of the mount in a request to `…/tune`.
  static func tuned(_ call: Call, _ mountClass: MountClass) -> String {
    let path = call.capture("path")
    let mount = path.hasSuffix("/tune") ? String(path.dropLast(5)) : path
    return (mountClass == .auth ? "auth/" : "") + normalized(mount)
  }

  /// - Throws: an error with the cleaned path if the path contains empty segments, `.` or `..`.
  static func checkDestination(_ path: String) throws(EngineError) {
    var kept: [Substring] = []
    for segment in path.split(separator: "/") where segment != "." {
      if segment == ".." { _ = kept.popLast() } else { kept.append(segment) }
    }
    let clean = kept.joined(separator: "/") + "/"
    guard path == clean else {
      throw .invalid("invalid destination mount: path '\(path)' does not match cleaned path '\(clean)'")
    }
    guard path.unicodeScalars.allSatisfy({ $0.value >= 0x20 && $0.value != 0x7f }) else {
      throw .invalid("invalid destination mount: path cannot contain non-printable characters")
    }
  }

  /// The part of the path after `auth/`, or nil if it does not start with `auth/`.
  static func auth(_ path: String) -> String? {
    MountClass(ofPath: path) == .auth ? String(path.dropFirst(MountClass.auth.pathPrefix.count)) : nil
  }

  static func check(_ path: String) throws(EngineError) {
    for segment in path.dropLast().split(separator: "/", omittingEmptySubsequences: false) {
      if segment.isEmpty || segment == "." || segment == ".." {
        throw .invalid("path \"\(path)\" is not a valid mount path")
      }
      if segment.first == " " || segment.last == " " {
        throw .invalid("path \"\(path)\" has a segment that starts or ends with a space")
      }
    }
  }
}
