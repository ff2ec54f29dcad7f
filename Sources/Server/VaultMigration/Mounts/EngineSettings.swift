internal import JSONText
internal import PKIEngine
internal import Primitives
internal import TransitEngine
internal import VaultData
internal import VaultRecords

/// Keys, roles and settings of secrets engines.
enum EngineSettings {
  static let wrappingKey: String = "import/wrapping-key"

  /// The stored keys have the format of backups.
  static func forEachTransitKey(in folder: VaultFolder, _ body: (_ name: String, _ backup: [UInt8]) throws -> Void)
    throws
  {
    try folder.folder("policy/").forEachObject { name, record in
      var policy = record
      // The survey has made this a restriction, which somebody must drop before anything is converted.
      if policy["soft_deleted"] == true { policy["soft_deleted"] = false }
      let archive = try folder.json("archive/" + name) ?? ["keys": []]
      let backup: JSONObject = ["policy": .object(policy), "archived_keys": .object(archive)]
      try body(name, JSONText(backup).bytes)
    }
  }

  /// - Parameter isDropped: tells by a key's name whether people have chosen to go on without it.
  static func transit(
    _ folder: VaultFolder, _ calls: EngineCalls, _ converted: ConvertedData, isDropped: (String) -> Bool
  ) throws {
    try forEachTransitKey(in: folder) { name, backup in
      if name == wrappingKey { return try Transit.migrateWrappingKey(backup, into: converted) }
      if isDropped(name) {
        return converted.note("the key \(name) was left out, so its ciphertexts cannot be decrypted")
      }
      try calls.write("restore/" + name, ["backup": .string(Base64.encode(backup))])
      converted.count("transit keys")
    }
    if let record = try folder.json("config/keys") { try calls.write("config/keys", record) }
    if let record = try folder.json("config/cache") { try calls.write("cache-config", record) }
  }

  static func totp(_ folder: VaultFolder, _ calls: EngineCalls, _ converted: ConvertedData) throws {
    try folder.folder("key/").forEachObject { name, record in
      var key = APIFields(record)
      key.copy("key", "issuer", "account_name", "period", "digits", "skew")
      let algorithms = ["SHA1", "SHA256", "SHA512"]
      let algorithm = Int(clamping: record["algorithm"]?.int64Value ?? 0)
      if algorithms.indices.contains(algorithm) { key.set("algorithm", .string(algorithms[algorithm])) }
      try calls.write("keys/" + name, key.fields)
      converted.count("TOTP keys")
    }
  }

  static func ssh(_ folder: VaultFolder, _ calls: EngineCalls, _ converted: ConvertedData) throws {
    // OpenBao has several issuers in a mount. It keeps the older entries, also after their key was deleted.
    let hasIssuers = try folder.value("config/migrationLog") != nil
    let defaultID = try folder.json("config/issuers")?["default"]?.stringValue ?? ""
    var issuer: JSONObject?
    try folder.folder("config/issuer/").forEachObject { id, record in
      if id == defaultID {
        issuer = record
      } else {
        converted.note("the issuer \(id) was left out: it is not the default")
      }
    }
    if let secret = try hasIssuers ? issuer?["private_key"] : folder.json("config/ca_private_key")?["key"],
      let publicKey = try hasIssuers ? issuer?["public_key"] : folder.json("config/ca_public_key")?["key"]
    {
      try calls.write("config/ca", ["private_key": secret, "public_key": publicKey, "generate_signing_key": false])
      converted.count("SSH authorities")
    }
    try folder.folder("roles/").forEachObject { name, record in
      let signer = record["issuer_ref"]?.stringValue ?? ""
      guard ["", "default", defaultID, issuer?["name"]?.stringValue ?? ""].contains(signer) else {
        return converted.note("the role \(name) was left out: it does not sign with the default issuer")
      }
      var role = APIFields(record)
      role.copyAll(except: [
        "issuer_ref", "role_version", "not_before_duration", "allowed_user_key_types_lengths", "ttl", "max_ttl",
      ])
      role.copy("allowed_user_key_types_lengths", as: "allowed_user_key_lengths")
      role.copyDurations("not_before_duration")
      for name in ["ttl", "max_ttl"] where record[name] != "" { role.copy(name) }
      if record["key_type"] == "otp" {
        role = APIFields(record)
        role.copy("key_type", "default_user", "default_user_template", "cidr_list", "exclude_cidr_list", "port")
        role.copy("allowed_users", "allowed_users_template", "allow_commas_in_identity_templates")
      }
      try calls.write("roles/" + name, role.fields)
      converted.count("SSH roles")
    }
    if let roles = try folder.json("config/zeroaddress")?["roles"], !APIFields.isEmpty(roles) {
      try calls.write("config/zeroaddress", ["roles": roles])
    }
  }

  static func pki(_ folder: VaultFolder, _ calls: EngineCalls, _ converted: ConvertedData) throws {
    try folder.folder("role/").forEachObject { name, record in
      var role = APIFields(record)
      let renamed = [
        ("allowed_domains_list", "allowed_domains"), ("key_usage_list", "key_usage"),
        ("extended_key_usage_list", "ext_key_usage"), ("ou_list", "ou"), ("organization_list", "organization"),
        ("issuer", "issuer_ref"),
      ]
      role.copyAll(
        except: StringSet(renamed.map(\.0)).union([
          "lease_max", "lease", "max_ttl", "ttl", "ttl_duration", "max_ttl_duration", "allowed_base_domain",
          "allow_base_domain", "not_before_duration", "not_after", "not_after_bound", "not_before_bound",
          "no_store_metadata",
        ]))
      for (stored, api) in renamed { role.copy(stored, as: api) }
      role.copyDuration("ttl_duration", as: "ttl")
      role.copyDuration("max_ttl_duration", as: "max_ttl")
      role.copyOlder("max_ttl", "lease_max", as: "max_ttl")
      role.copyOlder("ttl", "lease", as: "ttl")
      role.copyDurations("not_before_duration")
      if record["not_after"] != "" { role.copy("not_after") }
      try calls.write("roles/" + name, role.fields)
      converted.count("PKI roles")
    }
    if let record = try folder.json("config/crl") {
      var lists = APIFields(record)
      lists.copy("expiry", "disable", "ocsp_disable", "ocsp_expiry", "auto_rebuild", "auto_rebuild_grace_period")
      lists.copy("enable_delta", "delta_rebuild_interval", "max_crl_entries")
      try calls.write("config/crl", lists.fields)
    }
    if let record = try folder.json("config/acme") {
      var acme = APIFields(record)
      acme.copy("enabled", "allowed_roles", "allow_role_ext_key_usage", "default_directory_policy", "dns_resolver")
      // The name in the record has an equals sign at its end.
      acme.copy("allowed_issuers=", as: "allowed_issuers")
      acme.copy("eab_policy_name", as: "eab_policy")
      acme.copy("challenge_permitted_ip_ranges", "challenge_excluded_ip_ranges")
      acme.copyDurations("max_ttl")
      try calls.write("config/acme", acme.fields) { try PKI.migrateACMESettings($0, into: converted) }
    }
    if let record = try folder.json("config/auto-tidy") {
      var tidy = APIFields(record)
      // All numbers are durations, and 0 stands for the default.
      for member in record.members where member.value != 0 {
        if member.value.int64Value == nil { tidy.copy(member.name) } else { tidy.copyDurations(member.name) }
      }
      try calls.offer("config/auto-tidy", tidy.fields, as: "configurations", converted)
    }
  }
}
