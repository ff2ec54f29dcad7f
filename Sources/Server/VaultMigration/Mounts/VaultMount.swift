internal import EngineAPI
internal import JSONText
package import Kernel
internal import Primitives
internal import VaultData
internal import VaultRecords

/// A mount in the tables of a Vault.
package struct VaultMount: Sendable {
  package var entry: MountEntry
  /// Where its data is in the Vault.
  let folder: String
  /// The second UUID, which mounts of type `kv` and plugins use.
  let backendUUID: String
  let pluginVersion: String
  /// Some versions of OpenBao keep the mounts of all namespaces in the root's tables.
  var namespaceID: NamespaceID
  var namespace: NamespacePath = .root
  /// The settings in its table that the conversion leaves out.
  let lostFields: [String]

  /// Where its data is in the new barrier.
  var storagePrefix: String { namespaceID.storagePrefix + entry.storagePrefix }
  /// With its namespace, for reports.
  package var path: String { namespace.description + entry.requestPath }

  /// The part of a request's path that is below this mount.
  func relative(_ path: String) -> String { path.part(from: entry.requestPath.utf8.count) }

  /// The type of a built-in mount that has no place here.
  static let agentRegistry = "agent_registry"

  /// The types of engines by their older names.
  private static let renamedTypes: StringMap<String> = ["generic": "kv", "openldap": "ldap"]

  /// All mounts, also the built-in ones.
  static func all(_ vault: OpenedVault) throws -> [VaultMount] {
    var mounts: [VaultMount] = []
    for (table, mountClass) in [
      ("core/mounts", MountClass.secret), ("core/local-mounts", .secret), ("core/auth", .auth),
      ("core/local-auth", .auth),
    ] {
      var records = try vault.json(table)?["entries"]?.arrayValue ?? []
      // OpenBao has an entry for each mount, if its storage has transactions.
      try vault.forEach(below: table + "/") { name, _ in records.append(try vault.json("\(table)/\(name)") ?? .null) }
      for record in records {
        guard let mount = VaultMount(record, mountClass) else {
          throw VaultDataError.damaged("the table of mounts (\(table)) cannot be read")
        }
        mounts.append(mount)
      }
    }
    return mounts
  }

  /// Old mounts of plugins have the type `plugin`, and the plugin's name in their settings.
  private static func type(in record: JSONValue) -> String? {
    record["type"] == "plugin" ? record["config"]?["plugin_name"]?.stringValue ?? "plugin" : record["type"]?.stringValue
  }

  private init?(_ record: JSONValue, _ mountClass: MountClass) {
    let namespace = record["namespace_id"]?.stringValue ?? ""
    guard let path = record["path"]?.stringValue, let type = Self.type(in: record),
      let accessor = record["accessor"]?.stringValue, let uuid = record["uuid"]?.stringValue,
      let namespaceID = namespace.isEmpty ? .root : NamespaceID(namespace)
    else { return nil }
    self.namespaceID = namespaceID
    var entry = MountEntry(
      mountClass: mountClass, path: path, type: Self.renamedTypes[type] ?? type,
      description: record["description"]?.stringValue ?? "", accessor: accessor, uuid: uuid,
      options: record["options"]?.stringMap)
    entry.local = record["local"] == true
    entry.sealWrap = record["seal_wrap"] == true
    entry.externalEntropyAccess = record["external_entropy_access"] == true
    entry.configuration = MountConfiguration(vault: record["config"] ?? .null, mountClass)
    self.entry = entry
    folder = (mountClass == .auth ? "auth/" : "logical/") + uuid + "/"
    lostFields = StoredKind.mount.lostFields(in: record.objectValue ?? [:])
    pluginVersion = record["plugin_version"]?.stringValue ?? ""
    backendUUID = record["backend_aware_uuid"]?.stringValue ?? ""
  }
}

extension MountConfiguration {
  fileprivate init(vault config: JSONValue, _ mountClass: MountClass) {
    self.init()
    defaultTTL = config["default_lease_ttl"]?.vaultSpan ?? .zero
    maxTTL = config["max_lease_ttl"]?.vaultSpan ?? .zero
    forceNoCache = config["force_no_cache"] == true
    listingVisibility = config["listing_visibility"]?.stringValue ?? ""
    func list(_ name: String) -> [String]? { config[name]?.arrayValue?.compactMap(\.stringValue) }
    auditNonHMACRequestKeys = list("audit_non_hmac_request_keys")
    auditNonHMACResponseKeys = list("audit_non_hmac_response_keys")
    passthroughRequestHeaders = list("passthrough_request_headers")
    allowedResponseHeaders = list("allowed_response_headers")
    allowedManagedKeys = list("allowed_managed_keys")
    delegatedAuthAccessors = list("delegated_auth_accessors")
    identityTokenKey = config["identity_token_key"]?.stringValue ?? ""
    trimRequestTrailingSlashes = config["trim_request_trailing_slashes"] == true
    if mountClass == .auth { tokenType = TokenTypeName.of(config["token_type"]) }
    if let lockout = config["user_lockout_config"], !lockout.isNull {
      userLockout = [
        "lockout_threshold": lockout["lockout_threshold"] ?? 0,
        "lockout_duration": .int(lockout["lockout_duration"]?.vaultSpan.seconds ?? 0),
        "lockout_counter_reset_duration": .int(lockout["lockout_counter_reset"]?.vaultSpan.seconds ?? 0),
        "lockout_disable": .bool(lockout["disable_lockout"] == true),
      ]
    }
  }
}

/// Vault stores the types of tokens as numbers.
enum TokenTypeName {
  static func of(_ value: JSONValue?) -> String {
    switch value?.int64Value {
    case 1: "service"
    case 2: "batch"
    case 3: "default-service"
    case 4: "default-batch"
    default: "default-service"
    }
  }
}
