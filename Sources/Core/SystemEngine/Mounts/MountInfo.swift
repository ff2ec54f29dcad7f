internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives

/// The JSON objects for mounts in responses.
enum MountInfo {
  /// - Parameter resolved: returns the effective TTLs instead of 0 for the system's defaults.
  static func object(_ mount: Mount, in table: MountTable, resolved: Bool = false) -> JSONObject {
    let entry = mount.entry
    var config = configuration(entry)
    if resolved {
      let settings = table.settings(of: entry)
      config["default_lease_ttl"] = settings.defaultTTL.shown
      config["max_lease_ttl"] = settings.maxTTL.shown
    }
    if let lockout = entry.configuration.userLockout {
      config["user_lockout_config"] = .object(LockoutTuning.responseFields(lockout))
    }
    var info = entry.responseFields
    info["config"] = .object(config)
    let plugin = mount.engine.external
    if !mount.type.isSingleton, plugin == nil { info["deprecation_status"] = mount.hasEngine ? "supported" : "unknown" }
    let running = plugin?.running
    info["running_plugin_version"] = .string(running?.version ?? mount.type.version)
    info["running_sha256"] = .string(running?.sha256 ?? "")
    return info.sorted
  }

  private static func configuration(_ entry: MountEntry) -> JSONObject {
    var object = entry.configuration.responseFields
    if entry.mountClass == .auth { object["token_type"] = .string(entry.configuration.tokenType) }
    return object
  }

  /// The response to a read of `…/tune`.
  static func tuning(_ entry: MountEntry, _ settings: MountSettings) -> JSONObject {
    var object = configuration(entry)
    object["default_lease_ttl"] = settings.uncappedDefaultTTL.shown
    object["max_lease_ttl"] = settings.maxTTL.shown
    object["description"] = .string(entry.description)
    if let lockout = entry.configuration.userLockout {
      for member in LockoutTuning.responseFields(lockout).members { object[member.name] = member.value }
    }
    if entry.externalEntropyAccess { object["external_entropy_access"] = true }
    if let options = entry.options, !options.isEmpty { object["options"] = options.shown }
    if !entry.pluginVersion.isEmpty { object["plugin_version"] = .string(entry.pluginVersion) }
    return object
  }
}
