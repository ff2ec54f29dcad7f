internal import JSONText
internal import Primitives
internal import VaultData
internal import VaultRecords

/// Users, groups, roles and connections of auth methods.
enum AuthMethodSettings {
  static func userpass(_ folder: VaultFolder, _ calls: EngineCalls, _ converted: ConvertedData) throws {
    try folder.folder("user/").forEachObject { name, record in
      var user = APIFields(record)
      user.copyTokenSettings(
        older: [("Policies", "policies"), ("TTL", "ttl"), ("MaxTTL", "max_ttl"), ("BoundCIDRs", "bound_cidrs")])
      if let hash = record["PasswordHash"]?.stringValue.flatMap({ try? Base64.decode($0) }), !hash.isEmpty {
        user.set("password_hash", .string(String(decoding: hash, as: UTF8.self)))
      } else {
        // Very old versions stored the password itself.
        user.copy("Password", as: "password")
      }
      try calls.write("users/" + name, user.fields)
      converted.count("users with passwords")
    }
  }

  static func appRole(_ folder: VaultFolder, _ calls: EngineCalls, _ converted: ConvertedData) throws {
    try folder.folder("role/").forEachObject { name, record in
      var role = APIFields(record)
      role.copyTokenSettings(older: [("policies", "policies"), ("period", "period")])
      role.copy("role_id", "bind_secret_id", "secret_id_num_uses", "secret_id_bound_cidrs")
      role.copyDurations("secret_id_ttl")
      role.copyOlder("bound_cidr_list_list", "bound_cidr_list", as: "secret_id_bound_cidrs")
      if record["secret_id_prefix"]?.stringValue?.hasPrefix("secret_id_local") == true {
        role.set("local_secret_ids", true)
      }
      try calls.write("role/" + name, role.fields)
      converted.count("AppRoles")
    }
  }

  static func jwtRoles(_ folder: VaultFolder, _ calls: EngineCalls, _ converted: ConvertedData) throws {
    try folder.folder("role/").forEachObject { name, record in
      var role = APIFields(record)
      role.copyAll(
        except: Self.tokenNames.union(["expiration_leeway", "not_before_leeway", "clock_skew_leeway", "max_age"]))
      role.copyDurations("expiration_leeway", "not_before_leeway", "clock_skew_leeway", "max_age")
      role.copyTokenSettings(older: Self.olderNames)
      try calls.write("role/" + name, role.fields)
      converted.count("roles for JWT and OIDC")
    }
  }

  static func kubernetes(_ folder: VaultFolder, _ calls: EngineCalls, _ converted: ConvertedData) throws {
    if let record = try folder.json("config") {
      var config = APIFields(record)
      config.copy("host", as: "kubernetes_host")
      config.copy("ca_cert", as: "kubernetes_ca_cert")
      config.copy("token_reviewer_jwt", "pem_keys", "issuer", "disable_iss_validation", "disable_local_ca_jwt")
      config.copy("use_annotations_as_alias_metadata")
      try calls.write("config", config.fields)
      converted.count("configurations")
    }
    try folder.folder("role/").forEachObject { name, record in
      var role = APIFields(record)
      role.copyAll(except: Self.tokenNames)
      role.copyTokenSettings(older: Self.olderNames)
      try calls.write("role/" + name, role.fields)
      converted.count("roles for Kubernetes")
    }
  }

  static func ldap(_ folder: VaultFolder, _ calls: EngineCalls, _ converted: ConvertedData) throws {
    if let record = try folder.json("config") {
      var config = APIFields(record)
      config.copyDirectorySettings(except: Self.tokenNames)
      config.copyTokenSettings()
      try calls.write("config", config.fields)
      converted.count("configurations")
    }
    for (folderName, path) in [("group/", "groups/"), ("user/", "users/")] {
      try folder.folder(folderName).forEachObject { name, record in
        var mapping = APIFields(record)
        mapping.copy("Policies", as: "policies")
        if let groups = record["Groups"]?.strings, !groups.isEmpty { mapping.set("groups", .strings(groups)) }
        try calls.write(path + name, mapping.fields)
        converted.count("LDAP users and groups")
      }
    }
  }

  static func cert(_ folder: VaultFolder, _ calls: EngineCalls, _ converted: ConvertedData) throws {
    try folder.folder("cert/").forEachObject { name, record in
      var role = APIFields(record)
      for (stored, api) in Self.certificateFields { role.copy(stored, as: api) }
      role.copyDuration("OcspThisUpdateMaxAge", as: "ocsp_this_update_max_age")
      role.copyTokenSettings(
        older: [
          ("Policies", "policies"), ("TTL", "ttl"), ("MaxTTL", "max_ttl"), ("Period", "period"),
          ("BoundCIDRs", "bound_cidrs"),
        ])
      try calls.write("certs/" + name, role.fields)
      converted.count("roles for client certificates")
    }
    if var record = try folder.json("config") {
      // Vault stores 0 for the default, which the API does not take.
      if record["ocsp_cache_size"] == 0 { record["ocsp_cache_size"] = nil }
      try calls.write("config", record)
    }
    try folder.folder("crls/").forEach { _, _ in
      converted.note("upload the revocation lists of \(calls.context.path()) again (crls/NAME)")
    }
  }

  static func gitHub(_ folder: VaultFolder, _ calls: EngineCalls, _ converted: ConvertedData) throws {
    if let record = try folder.json("config") {
      var config = APIFields(record)
      config.copy("organization", "organization_id", "base_url")
      config.copyTokenSettings(older: [("ttl", "ttl"), ("max_ttl", "max_ttl")])
      try calls.write("config", config.fields)
      converted.count("configurations")
    }
    for path in ["map/teams/", "map/users/"] {
      try folder.folder("struct/" + path).forEachObject { name, record in
        try calls.write(path + name, ["value": record["value"] ?? ""])
        converted.count("GitHub teams and users")
      }
    }
  }

  static func azure(_ folder: VaultFolder, _ calls: EngineCalls, _ converted: ConvertedData) throws {
    if let record = try folder.json("config") {
      var config = APIFields(record)
      config.copy("tenant_id", "resource", "environment", "client_id")
      try calls.offer("config", config.fields, as: "configurations", converted)
    }
    try folder.folder("role/").forEachObject { name, record in
      var role = APIFields(record)
      role.copyAll(except: Self.tokenNames)
      role.copyTokenSettings(older: Self.olderNames)
      try calls.offer("role/" + name, role.fields, as: "roles for Azure", converted)
    }
  }

  static let certificateFields = [
    ("Certificate", "certificate"), ("DisplayName", "display_name"), ("AllowedNames", "allowed_names"),
    ("AllowedCommonNames", "allowed_common_names"), ("AllowedDNSSANs", "allowed_dns_sans"),
    ("AllowedEmailSANs", "allowed_email_sans"), ("AllowedURISANs", "allowed_uri_sans"),
    ("AllowedOrganizationalUnits", "allowed_organizational_units"), ("AllowedOrganizations", "allowed_organizations"),
    ("RequiredExtensions", "required_extensions"), ("AllowedMetadataExtensions", "allowed_metadata_extensions"),
    ("OcspCaCertificates", "ocsp_ca_certificates"), ("OcspEnabled", "ocsp_enabled"),
    ("OcspServersOverride", "ocsp_servers_override"), ("OcspFailOpen", "ocsp_fail_open"),
    ("OcspQueryAllServers", "ocsp_query_all_servers"), ("OcspMaxRetries", "ocsp_max_retries"),
  ]

  private static let olderNames = [
    ("policies", "policies"), ("ttl", "ttl"), ("max_ttl", "max_ttl"), ("period", "period"), ("num_uses", "num_uses"),
    ("bound_cidrs", "bound_cidrs"), ("BoundCIDRs", "bound_cidrs"),
  ].map { (stored: $0.0, api: $0.1) }

  private static let tokenNames = StringSet(
    olderNames.map(\.stored) + [
      "token_policies", "token_num_uses", "token_no_default_policy", "token_bound_cidrs", "alias_metadata", "token_ttl",
      "token_max_ttl", "token_explicit_max_ttl", "token_period", "token_type",
    ])
}
