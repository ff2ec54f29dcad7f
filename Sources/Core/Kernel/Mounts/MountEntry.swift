package import EngineAPI
package import JSONText
package import Primitives

/// The settings of a mount that operators can change. Zero TTLs and missing lists mean the system's values.
package struct MountConfiguration: Sendable, Equatable {
  package var defaultTTL: TimeSpan = .zero
  package var maxTTL: TimeSpan = .zero
  package var forceNoCache = false
  /// `unauth`, `hidden`, or empty.
  package var listingVisibility = ""
  package var auditNonHMACRequestKeys: [String]?
  package var auditNonHMACResponseKeys: [String]?
  package var passthroughRequestHeaders: [String]?
  package var allowedResponseHeaders: [String]?
  package var allowedManagedKeys: [String]?
  package var delegatedAuthAccessors: [String]?
  package var identityTokenKey = ""
  package var trimRequestTrailingSlashes = false
  /// `default-service`, `default-batch`, `service` or `batch`; empty for secrets engines.
  package var tokenType = ""
  package var userLockout: JSONObject?

  package init() {}
}

/// An entry of the mount table.
package struct MountEntry: Sendable, Equatable {
  package var mountClass: MountClass
  /// The path below `/v1/`, or below `/v1/auth/` for auth methods. Ends in "/".
  package var path: String
  package var type: String
  package var description: String
  package private(set) var accessor: String
  package private(set) var uuid: String
  package var local = false
  package var sealWrap = false
  package var externalEntropyAccess = false
  package var options: StringMap<String>?
  package var configuration = MountConfiguration()
  package var pluginVersion = ""
  /// The mount was migrated from another server, and its data is unchanged below `unconvertedPrefix`. Only a plugin
  /// can use it.
  package var isUnconverted = false
  /// The second UUID of such a mount, by which its plugin knows it. Empty for other mounts.
  package var backendUUID: String = ""

  package init(
    mountClass: MountClass, path: String, type: String, description: String, accessor: String, uuid: String,
    options: StringMap<String>? = nil
  ) {
    self.mountClass = mountClass
    self.path = path
    self.type = type
    self.description = description
    self.accessor = accessor
    self.uuid = uuid
    self.options = options
  }

  /// The path in requests, which begins with `auth/` for auth methods.
  package var requestPath: String { mountClass.pathPrefix + path }

  /// The prefix of the mount's storage keys. It does not change when the mount moves.
  package var storagePrefix: String { mountClass.storageFolder + uuid + "/" }

  static let unconvertedFolder: String = "unconverted/"
  package var unconvertedPrefix: String { storagePrefix + Self.unconvertedFolder }

  package var storageKey: String { StoragePaths.mounts + uuid }
}

extension MountEntry: Record {
  package init() { self.init(mountClass: .secret, path: "", type: "", description: "", accessor: "", uuid: "") }

  package static let schema: RecordSchema<MountEntry> = RecordSchema("a mount") { entry in
    entry.state(\.mountClass, "class").essential()
    entry.state(\.path, "path").essential()
    entry.state(\.type, "type").essential().shown()
    entry.state(\.description, "description").shown()
    entry.state(\.accessor, "accessor").essential().shown()
    entry.state(\.uuid, "uuid").essential().shown()
    entry.state(\.local, "local").shown()
    entry.state(\.sealWrap, "seal_wrap").shown()
    entry.state(\.externalEntropyAccess, "external_entropy_access").shown()
    entry.state(\.pluginVersion, "plugin_version").shown()
    entry.state(\.configuration, "config")
    entry.state(\.isUnconverted, "unconverted").stored(.unlessDefault)
    entry.state(\.backendUUID, "backend_uuid").stored(.unlessDefault)
    entry.state(\.options, "options").shown()
  }
}

extension MountConfiguration: Record {
  package static let schema: RecordSchema<MountConfiguration> = RecordSchema("a mount") { settings in
    settings.state(\.defaultTTL, "default_ttl").shown(as: "default_lease_ttl")
    settings.state(\.maxTTL, "max_ttl").shown(as: "max_lease_ttl")
    settings.state(\.forceNoCache, "force_no_cache").shown()
    settings.state(\.listingVisibility, "listing_visibility").shown(.unlessDefault)
    settings.state(\.identityTokenKey, "identity_token_key").shown(.unlessDefault)
    settings.state(\.trimRequestTrailingSlashes, "trim_slashes")
      .shown(.unlessDefault, as: "trim_request_trailing_slashes")
    settings.state(\.tokenType, "token_type")
    settings.state(\.userLockout, "user_lockout")

    /// Responses contain a list only if it has items.
    func list(_ path: WritableKeyPath<MountConfiguration, [String]?>, _ name: String) {
      settings.state(path, name)
      settings.show(name) { $0[keyPath: path]?.isEmpty == false ? .some($0[keyPath: path].shown) : .none }
    }
    list(\.allowedManagedKeys, "allowed_managed_keys")
    list(\.allowedResponseHeaders, "allowed_response_headers")
    list(\.auditNonHMACRequestKeys, "audit_non_hmac_request_keys")
    list(\.auditNonHMACResponseKeys, "audit_non_hmac_response_keys")
    list(\.delegatedAuthAccessors, "delegated_auth_accessors")
    list(\.passthroughRequestHeaders, "passthrough_request_headers")
  }
}
