internal import EngineAPI
internal import JSONText
internal import Kernel
internal import PluginAPI
internal import Primitives

/// The settings of a mount. A request that enables a mount has them in `config`, a request that tunes it at the top
/// level.
enum MountTuning {
  static let defaultTTL = Field.string("default_lease_ttl", "The default TTL of the mount's leases and tokens.").asTTL
  static let maxTTL = Field.string("max_lease_ttl", "The maximum TTL of the mount's leases and tokens.").asTTL
  static let description = Field.string("description", "A description of the mount.").asFreeText
  static let visibility = Field.string("listing_visibility", "`unauth` shows the mount to clients without a token.")
  static let requestKeys = Field.commaStrings(
    "audit_non_hmac_request_keys", "Request fields that the audit log contains in plain text.")
  static let responseKeys = Field.commaStrings(
    "audit_non_hmac_response_keys", "Response fields that the audit log contains in plain text.")
  static let passthrough = Field.commaStrings(
    "passthrough_request_headers", "Request headers that the server passes to the engine.")
  static let responseHeaders = Field.commaStrings(
    "allowed_response_headers", "Response headers that the engine can set.")
  static let managedKeys = Field.commaStrings("allowed_managed_keys", "Managed keys that the engine can use.")
  static let delegated = Field.commaStrings(
    "delegated_auth_accessors", "Auth methods to which the engine can delegate authentication.")
  static let identityKey = Field.string("identity_token_key", "The key that signs the mount's identity tokens.")
  static let trim = Field.bool("trim_request_trailing_slashes", "Accept writes to paths that end with a slash.")
  static let noCache = Field.bool("force_no_cache", "Ignored: there is no cache above the storage.")
  static let tokenType = Field.string("token_type", "The type of the tokens that logins create.")
  static let lockout = Field.object("user_lockout_config", "The settings for locking users out after failed logins.")
  static let options = Field.keyValues("options", "Options of the engine, such as the version of a KV store.")
  static let pluginVersion = Field.string(
    "plugin_version", "The version of the mount's plugin. A change applies from the next reload on.")

  static let fields: [FieldDescription] = [
    defaultTTL.description, maxTTL.description, description.description, visibility.description,
    requestKeys.description, responseKeys.description, passthrough.description, responseHeaders.description,
    managedKeys.description, delegated.description, identityKey.description, trim.description, noCache.description,
    tokenType.description, lockout.description, options.description, pluginVersion.description,
  ]

  /// Refuses limits among fields that the request does not apply. Tools send empty values for what is not set.
  static func refuseLimits(in ignored: JSONObject, belonging place: String) throws(EngineError) {
    let unset: [JSONValue] = [.null, "", "0", "0s", "system", "default-service", .int(0), .object([:])]
    for name in [defaultTTL.name, maxTTL.name, tokenType.name, lockout.name] {
      if let value = ignored[name], !unset.contains(value) { throw .invalid("\"\(name)\" belongs \(place)") }
    }
  }

  /// Refuses misspelt names inside the objects of a request, and limits among a built-in engine's options.
  /// - Parameter stored: the mount before it was tuned.
  static func check(_ entry: MountEntry, replacing stored: MountEntry?, _ call: Call) throws {
    let config = call.fields["config"]?.objectValue ?? [:]
    try call.refuseMisspelt(config, among: fields.map(\.name))
    let lockoutSettings = (call.fields[lockout.name] ?? config[lockout.name])?.objectValue ?? [:]
    try call.refuseMisspelt(lockoutSettings, among: LockoutTuning.names)
    // Only a plugin knows what its options mean.
    guard try call.namespace.mounts.isBuiltIn(PluginType(entry.mountClass), entry.type) else { return }
    let added = (entry.options ?? [:]).filter { stored?.options?[$0.key] == nil }
    try call.refuseMisspelt(JSONObject(added.map { ($0.key, .string($0.value)) }), among: MountOptions.names)
    try MountOptions(of: entry).check(replacing: stored.map { MountOptions(of: $0) }, in: call)
  }

  /// Applies the `config` of a mount that is being enabled.
  static func enable(with config: JSONObject, _ entry: inout MountEntry) throws(EngineError) {
    let isAuth = entry.mountClass == .auth
    let kind = isAuth ? "auth" : "mount"
    guard config.members.allSatisfy({ hasValidType($0.name, $0.value) }) else {
      throw .invalid("unable to convert given \(kind) config information")
    }
    if let raw = config[defaultTTL.name] {
      entry.configuration.defaultTTL =
        try ttl(raw, "default", error: { "unable to parse default TTL of \($0): \($1)" }) ?? .zero
    }
    if let raw = config[maxTTL.name] {
      entry.configuration.maxTTL = try ttl(raw, "max", error: { "unable to parse max TTL of \($0): \($1)" }) ?? .zero
    }
    if let raw = config[noCache.name] { entry.configuration.forceNoCache = try noCache.decode(raw) }
    if isAuth, let raw = config[tokenType.name] { entry.configuration.tokenType = try tokenType(raw) }
    if isAuth, let raw = config[lockout.name], !raw.isNull {
      try LockoutTuning.apply(try lockout.decode(raw), to: &entry)
    }
    try applyCommon(config, to: &entry.configuration)
  }

  /// Whether a field of `config` has a valid JSON type. Unknown fields can have any type.
  private static func hasValidType(_ name: String, _ value: JSONValue) -> Bool {
    if value.isNull { return true }
    let isText = value.stringValue != nil || value.numberValue != nil
    switch name {
    case defaultTTL.name, maxTTL.name, visibility.name, identityKey.name, tokenType.name, pluginVersion.name:
      return isText
    case noCache.name, trim.name: return value.boolValue != nil
    case requestKeys.name, responseKeys.name, passthrough.name, responseHeaders.name, managedKeys.name, delegated.name:
      return isText || value.arrayValue != nil
    default: return true
    }
  }

  /// Applies the fields of a request that tunes the mount. An empty TTL changes nothing; "system" resets it to the
  /// system's default.
  static func tune(with fields: JSONObject, _ entry: inout MountEntry) throws(EngineError) {
    var newDefault = entry.configuration.defaultTTL
    var newMaximum = entry.configuration.maxTTL
    if let raw = fields[defaultTTL.name] { newDefault = try ttl(raw, "default", error: { $1 }) ?? newDefault }
    if let raw = fields[maxTTL.name] { newMaximum = try ttl(raw, "max", error: { $1 }) ?? newMaximum }
    if newDefault > .zero && newMaximum > .zero && newMaximum < newDefault {
      throw .invalid(
        "backend max lease TTL of \(newMaximum.seconds) would be less than backend default lease TTL of "
          + "\(newDefault.seconds)")
    }
    entry.configuration.defaultTTL = newDefault
    entry.configuration.maxTTL = newMaximum
    if let raw = fields[lockout.name] { try LockoutTuning.apply(try lockout.decode(raw), to: &entry) }
    if let raw = fields[tokenType.name] {
      guard entry.mountClass == .auth else { throw .invalid("'token_type' can only be modified on auth mounts") }
      guard entry.engineName != "token" else {
        throw .invalid("'token_type' cannot be set for 'token' or 'ns_token' auth mounts")
      }
      entry.configuration.tokenType = try tokenType(raw)
    }
    try applyCommon(fields, to: &entry.configuration)
  }

  private static func tokenType(_ raw: JSONValue) throws(EngineError) -> String {
    let type = try tokenType.decode(raw)
    guard ["", "default-service", "default-batch", "service", "batch"].contains(type) else {
      throw .invalid("invalid value for 'token_type'")
    }
    return type.isEmpty ? "default-service" : type
  }

  private static func applyCommon(_ fields: JSONObject, to configuration: inout MountConfiguration) throws(EngineError)
  {
    if let raw = fields[visibility.name] {
      let text = try visibility.decode(raw)
      guard ["", "unauth", "hidden"].contains(text) else { throw .invalid("invalid listing_visibility \(text)") }
      configuration.listingVisibility = text
    }
    if let raw = fields[requestKeys.name] { configuration.auditNonHMACRequestKeys = try list(requestKeys, raw) }
    if let raw = fields[responseKeys.name] { configuration.auditNonHMACResponseKeys = try list(responseKeys, raw) }
    if let raw = fields[passthrough.name] { configuration.passthroughRequestHeaders = try list(passthrough, raw) }
    if let raw = fields[responseHeaders.name] { configuration.allowedResponseHeaders = try list(responseHeaders, raw) }
    if let raw = fields[managedKeys.name] { configuration.allowedManagedKeys = try list(managedKeys, raw) }
    if let raw = fields[delegated.name] { configuration.delegatedAuthAccessors = try list(delegated, raw) }
    if let raw = fields[identityKey.name] { configuration.identityTokenKey = try identityKey.decode(raw) }
    if let raw = fields[trim.name] { configuration.trimRequestTrailingSlashes = try trim.decode(raw) }
  }

  private static func list(_ field: Field<[String]>, _ raw: JSONValue) throws(EngineError) -> [String]? {
    let values = try field.decode(raw)
    return values.isEmpty ? nil : values
  }

  /// Parses a TTL. Nil for an empty string, zero for "system".
  private static func ttl(
    _ raw: JSONValue, _ name: String, error: (_ text: String, _ reason: String) -> String
  ) throws(EngineError) -> TimeSpan? {
    let text = try defaultTTL.decode(raw)
    if text.isEmpty { return nil }
    if text == "system" { return .zero }
    guard let duration = TimeSpan(api: text) else { throw .invalid(error(text, Coercion.durationReason(text))) }
    guard duration >= .zero else { throw .invalid("\(name) lease TTL must not be negative") }
    return duration
  }
}
