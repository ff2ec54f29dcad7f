internal import JSONText
internal import Primitives

/// The settings of engines, auth methods and the system that the API returns as it takes them.
extension ServerCopy {
  private struct Settings {
    /// Folders with roles, groups and so on.
    var folders: [String] = []
    /// Paths with one record.
    var records: [String] = []
    /// What has to be done by hand.
    var note = ""
  }

  private static let authMethods: StringMap<Settings> = [
    "approle": Settings(folders: ["role"]),
    "jwt": Settings(folders: ["role"], records: ["config"], note: "set oidc_client_secret, if the method has a client"),
    "oidc": Settings(folders: ["role"], records: ["config"], note: "set oidc_client_secret"),
    "kubernetes": Settings(folders: ["role"], records: ["config"], note: "set token_reviewer_jwt, if it was set"),
    "ldap": Settings(folders: ["groups", "users"], records: ["config"], note: "set bindpass"),
    "cert": Settings(folders: ["certs"]),
    "github": Settings(folders: ["map/teams", "map/users"], records: ["config"]),
    "userpass": Settings(note: "create the users with new passwords"),
  ]

  private static let secretsEngines: StringMap<Settings> = [
    "database": Settings(folders: ["roles"], note: "create the connections and static roles, with their passwords"),
    "ssh": Settings(folders: ["roles"], note: "import the private key, or create a new authority"),
    "pki": Settings(folders: ["roles"], note: "import issuers with their keys, or create new ones"),
    "totp": Settings(note: "create the keys again"),
    "kubernetes": Settings(folders: ["roles"], note: "write config, with service_account_jwt if it was set"),
    "ldap": Settings(folders: ["role"], note: "write config with bindpass, then the static roles and the library"),
  ]

  func copyAuthMethod(_ mount: String, _ type: String) throws { try copy(Self.authMethods[type], mount, type) }

  func copySecretsEngine(_ mount: String, _ type: String) throws {
    if type == "transit" { try copyKeys(mount) } else { try copy(Self.secretsEngines[type], mount, type) }
  }

  private func copy(_ settings: Settings?, _ mount: String, _ type: String) throws {
    guard let settings else { return log.note("\(mount) (\(type)) was enabled, but its settings were not copied") }
    for path in settings.records { try copyRecord(mount + path) }
    for folder in settings.folders {
      try forEach(in: mount + folder) { name, record in
        let path = mount + folder + "/" + name
        // Reads repeat the name, which writes take only from the path.
        var record = record.except("name", "key")
        // Programs have this ID in their configuration.
        if type == "approle" { record["role_id"] = try source.read(path + "/role-id")?["role_id"] }
        // This can only be set when a role is created, so a second copy would be refused.
        if try record["local_secret_ids"] != nil && target.read(path) != nil { record["local_secret_ids"] = nil }
        try write(path, record, "roles and mappings")
      }
    }
    if !settings.note.isEmpty { log.note("\(mount): \(settings.note)") }
  }

  /// Copies a configuration, unless it is the same already.
  func copyRecord(_ path: String) throws {
    try step {
      guard let record = try source.read(path), try target.read(path) != record else { return }
      try write(path, record.except("token_reviewer_jwt_set"), "configurations")
    }
  }

  func copyTokenRoles() throws {
    try forEach(in: "auth/token/roles") { name, record in
      // The fields with the prefix `token_` have the same values.
      let fields = record.except("name", "period", "explicit_max_ttl", "bound_cidrs")
      try write("auth/token/roles/" + name, fields, "token roles")
    }
  }

  func copySystemSettings() throws {
    try step { try copyCORS() }
    try copyAuditSettings()
    try copyRecord("sys/quotas/config")
    for folder in ["sys/quotas/rate-limit", "sys/quotas/lease-count"] {
      try forEach(in: folder) { name, record in
        try write(folder + "/" + name, record.except("name", "type", "counter"), "quotas")
      }
    }
  }

  /// A write enables CORS, and adds the server's default headers even if the request has them.
  private func copyCORS() throws {
    let path = "sys/config/cors"
    guard let record = try source.read(path), record["enabled"] == true else { return }
    var fields = record.only("allowed_origins")
    try target.write(path, fields)
    let defaults = try target.read(path)?["allowed_headers"]?.arrayValue ?? []
    fields["allowed_headers"] = .array((record["allowed_headers"]?.arrayValue ?? []).filter { !defaults.contains($0) })
    try write(path, fields, "configurations")
  }

  /// Devices are only named. Their files and sockets belong to the old server's machine, and a device that cannot write
  /// makes the server refuse requests.
  private func copyAuditSettings() throws {
    let headers = "sys/config/auditing/request-headers"
    try step {
      let existing = try target.read(headers)?["headers"]
      for header in try source.read(headers)?["headers"]?.objectValue?.members ?? []
      where existing?[header.name] != header.value {
        try write(headers + "/" + header.name, header.value.objectValue ?? [:], "audited headers")
      }
    }
    try step {
      let existing = try target.read("sys/audit")
      for device in try source.read("sys/audit")?.members ?? [] where existing?[device.name] == nil {
        log.note("enable the audit device \(device.name) (\(device.value["type"]?.stringValue ?? "")) again")
      }
    }
  }

  /// Keys leave the old server only if their settings allow a backup in plain text.
  private func copyKeys(_ mount: String) throws {
    try forEach(in: mount + "keys") { name, key in
      let path = mount + "keys/" + name
      guard key["exportable"] == true, key["allow_plaintext_backup"] == true else {
        return log.note("\(path) cannot be exported (allow_plaintext_backup, exportable)")
      }
      guard let backup = try source.read(mount + "backup/" + name)?["backup"] else { return }
      let exists = try target.read(path) != nil
      if exists, !replaces {
        // Each version of a key has an HMAC key of its own, whatever its type is.
        let export = mount + "export/hmac-key/" + name
        if try source.read(export)?["keys"] == target.read(export)?["keys"] { return log.count("transit keys") }
        return log.difference("\(path) has other versions on the new server: -force replaces it")
      }
      try write(mount + "restore/" + name, ["backup": backup, "force": .bool(exists)], "transit keys")
      // A backup has a number for the type, and OpenBao reads that of an HMAC key as another type.
      if let type = try target.read(path)?["type"], type != key["type"] {
        log.difference("\(path) has another type on the new server: \(type.stringValue ?? "")")
      }
    }
  }
}
