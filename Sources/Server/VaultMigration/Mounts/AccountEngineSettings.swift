internal import JSONText
internal import Primitives
internal import VaultData
internal import VaultRecords

/// Connections and roles of the secrets engines that create accounts in other systems. They lack some settings of
/// Vault, so a record that they refuse is left out and named in the report.
enum AccountEngineSettings {
  static func kubernetes(_ folder: VaultFolder, _ calls: EngineCalls, _ converted: ConvertedData) throws {
    try folder.folder("roles/").forEachObject { name, record in
      var role = APIFields(record)
      role.copyAll(except: ["name"])
      role.copyDurations("token_default_ttl", "token_max_ttl")
      try calls.offer("roles/" + name, role.fields, as: "roles for Kubernetes tokens", converted)
    }
  }

  static func rabbitMQ(_ folder: VaultFolder, _ calls: EngineCalls, _ converted: ConvertedData) throws {
    if var record = try folder.json("config/connection") {
      record["verify_connection"] = false
      try calls.offer("config/connection", record, as: "configurations", converted)
    }
    if let record = try folder.json("config/lease") {
      var lease = APIFields(record)
      lease.copyDurations("ttl", "max_ttl")
      try calls.offer("config/lease", lease.fields, as: "configurations", converted)
    }
    try folder.folder("role/").forEachObject { name, record in
      try calls.offer("roles/" + name, record, as: "RabbitMQ roles", converted)
    }
  }

  static func aws(_ folder: VaultFolder, _ calls: EngineCalls, _ converted: ConvertedData) throws {
    if let record = try folder.json("config/root") {
      var root = APIFields(record)
      root.copy("access_key", "secret_key", "region", "iam_endpoint", "sts_endpoint", "sts_region", "max_retries")
      root.copy("username_template", "sts_fallback_endpoints", "sts_fallback_regions")
      // With these, the Vault had another identity than that of its machine.
      root.copy("role_arn", "identity_token_audience")
      try calls.offer("config/root", root.fields, as: "configurations", converted)
      noteScheduledRotation(record, converted)
    }
    if let record = try folder.json("config/lease") {
      var lease = APIFields(record)
      lease.copyDuration("Lease", as: "lease")
      lease.copyDuration("LeaseMax", as: "lease_max")
      try calls.offer("config/lease", lease.fields, as: "configurations", converted)
    }
    try folder.folder("role/").forEachObject { name, record in try awsRole(name, record, calls, converted) }
    try folder.folder("policy/").forEach { name, _ in
      converted.note("roles/\(name) was left out: it has no credential_type")
    }
  }

  private static func awsRole(
    _ name: String, _ record: JSONObject, _ calls: EngineCalls, _ converted: ConvertedData
  ) throws {
    let types = record["credential_types"]?.strings ?? []
    let type = types.joined(separator: ",")
    guard types.count == 1 || types == ["iam_user", "federation_token"] else {
      return converted.note("roles/\(name) was left out: it needs exactly one credential_type")
    }
    var role = APIFields(record)
    role.copyAll(except: ["credential_types", "version"])
    role.copyDurations("default_sts_ttl", "max_sts_ttl")
    role.set("credential_type", .string(type))
    try calls.offer("roles/" + name, role.fields, as: "AWS roles", converted)
  }

  static func ldap(_ folder: VaultFolder, _ calls: EngineCalls, _ converted: ConvertedData) throws {
    if let record = try folder.json("config"), let directory = record["LDAP"]?.objectValue {
      var config = APIFields(directory)
      config.copyDirectorySettings(except: ["last_bind_password", "last_bind_password_rotation"])
      // Vault stores the type as a number.
      config.set("credential_type", directory["credential_type"] == 2 ? "phrase" : "password")
      if (directory["schema"]?.stringValue ?? "").isEmpty { config.set("schema", "openldap") }
      for name in ["password_policy", "length", "skip_static_role_import_rotation"] {
        if let value = record[name] { config.set(name, value) }
      }
      try calls.offer("config", config.fields, as: "configurations", converted)
      noteScheduledRotation(record, converted)
    }
    try folder.folder("role/").forEachObject { name, record in
      var role = APIFields(record)
      role.copy("creation_ldif", "deletion_ldif", "rollback_ldif", "username_template")
      role.copyDurations("default_ttl", "max_ttl")
      try calls.offer("role/" + name, role.fields, as: "LDAP roles", converted)
    }
  }

  private static func noteScheduledRotation(_ record: JSONObject, _ converted: ConvertedData) {
    let hasPeriod = (record["rotation_period"]?.int64Value ?? 0) > 0
    if hasPeriod || !(record["rotation_schedule"]?.stringValue ?? "").isEmpty {
      converted.note("the engine's own credentials are no longer rotated by a schedule: call rotate-root")
    }
  }
}
