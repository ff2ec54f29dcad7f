internal import JSONText
internal import Kernel
internal import Primitives
internal import SecretMemory
internal import UserLockout
internal import VaultData
internal import VaultRecords

/// Converts the settings of the server itself, and those that each namespace has.
struct SettingsConverter {
  let vault: OpenedVault
  let state: ActiveState

  func convert(of namespace: Namespace, into report: MigrationReport) throws {
    try vault.forEach(below: "sys/password_policy/") { name, value in
      let record = try VaultJSON.parse(value, name)
      try namespace.passwordPolicies.put(
        name, text: record["policy"]?.stringValue ?? "", entropySource: record["entropy_source"]?.stringValue ?? "")
      report.count("password policies")
    }
    try convertLocks(of: namespace, into: report)
  }

  func convert(into report: MigrationReport) throws {
    try convertCORS()
    if let headers = try vault.json("sys/uiconfig")?["headers"]?.objectValue {
      try state.responseHeaders.change { stored in
        for header in headers.members where !header.value.strings.isEmpty {
          stored[header.name.lowercased()] = .strings(header.value.strings)
        }
      }
    }
    for header in try vault.json("sys/audited-headers-config/audited-headers")?.objectValue?.members ?? [] {
      try state.audit.auditHeader(header.name, isHashed: header.value["hmac"] == true)
    }
    if let record = try vault.json("core/raft/autopilot/configuration")?.objectValue { try convertAutopilot(record) }
    try convertAuditDevices(into: report)
  }

  private func convertCORS() throws {
    guard let record = try vault.json("sys/config/cors"), record["enabled"] == 1 else { return }
    try state.cors.change { stored in
      stored = [
        "enabled": true, "allowed_origins": .strings(record["allowed_origins"]?.strings ?? []),
        "allowed_headers": .strings(record["allowed_headers"]?.strings ?? []),
      ]
    }
  }

  private func convertAutopilot(_ record: JSONObject) throws {
    try state.autopilot.change { stored in
      let names = ["dead_server_last_contact_threshold", "last_contact_threshold", "server_stabilization_time"]
      for name in names where record[name] != "0s" { stored[name] = record[name] }
      for name in ["max_trailing_logs", "min_quorum"] where record[name] != 0 { stored[name] = record[name] }
      // The field with the plain name is always false.
      if record["cleanup_dead_servers_value"] == 1 { stored["cleanup_dead_servers"] = true }
    }
  }

  private func convertAuditDevices(into report: MigrationReport) throws {
    for table in ["core/audit", "core/local-audit"] {
      for record in try vault.json(table)?["entries"]?.arrayValue ?? [] {
        func text(_ name: String) -> String { record[name]?.stringValue ?? "" }
        let salt = try vault.value("audit/" + text("uuid") + "/salt") ?? []
        let entry = AuditTableEntry(
          path: text("path"), type: text("type"), description: text("description"), local: record["local"] == true,
          options: record["options"]?.stringMap ?? [:], isDeclared: text("table") == "audit-config")
        try state.migrate(auditDevice: entry, salt: SecretBytes(copying: salt))
        report.count("audit devices")
        if salt.isEmpty {
          report.note("the audit device \(entry.path) had no salt, so its hashes differ from earlier ones")
        }
        if let file = entry.options["file_path"], file.hasPrefix("/") {
          report.note("the audit device \(entry.path) writes to \(file): the new server must be able to do so")
        }
      }
    }
  }

  /// Vault stores when it has locked a user.
  private func convertLocks(of namespace: Namespace, into report: MigrationReport) throws {
    let folder = "core/login/lockedUsers/"
    try vault.forEach(below: folder) { key, _ in
      // Vault has a folder for the namespace here, and OpenBao has none.
      let name = key.after(prefix: "root/").map { String($0) } ?? key
      guard let slash = name.firstIndex(of: "/"), let start = try vault.json(folder + key)?.int64Value else { return }
      let accessor = String(name[..<slash])
      guard let mount = namespace.mounts.mount(accessor: accessor)?.entry else { return }
      let end = Timestamp(seconds: start) + namespace.logins.rule(for: mount).duration
      try namespace.logins.store(
        LoginUser(mountAccessor: accessor, name: String(name[name.utf8.index(after: slash)...])), until: end)
      report.count("locked users")
    }
  }
}
