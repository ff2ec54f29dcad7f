internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives
internal import VaultData
internal import VaultRecords

/// Converts quotas for the rate of requests.
struct QuotaConverter {
  let vault: OpenedVault
  let namespaces: [VaultNamespace]
  let quotas: Quotas

  func convert(into report: MigrationReport) throws {
    try vault.forEach(below: "sys/quotas/rate-limit/") { name, value in
      let record = try VaultJSON.parse(value, "sys/quotas/rate-limit/" + name)
      func text(_ name: String) -> String { record[name]?.stringValue ?? "" }
      let scope = text("namespace_path")
      guard let namespace = ["", "root"].contains(scope) ? .root : NamespacePath(scope) else {
        throw VaultDataError.damaged("the namespace of the quota \(name) cannot be read")
      }
      var rule = RateLimit(
        name: name, path: namespace.description + text("mount_path") + text("path_suffix"),
        rate: record["rate"]?.numberValue?.double ?? 0)
      rule.namespace = namespace
      rule.mount = text("mount_path")
      rule.suffix = text("path_suffix")
      rule.role = text("role")
      if let interval = record["interval"]?.vaultSpan, interval > .zero { rule.interval = interval }
      rule.blockInterval = record["block_interval"]?.vaultSpan ?? .zero
      rule.isInheritable = record["inheritable"] == true
      rule.grouping = RateLimit.Grouping(rawValue: text("group_by")) ?? .address
      // When a mount moves, Vault changes its quotas only in memory.
      let mounts = namespaces.first { $0.path == namespace }?.mounts ?? []
      if !rule.mount.isEmpty, !mounts.contains(where: { $0.entry.requestPath == rule.mount }) {
        report.note("the rate limit \(name) has no effect: there is no mount \(namespace)\(rule.mount)")
      }
      try quotas.set(rule)
      report.count("rate limits")
    }
    try vault.forEach(below: "sys/quotas/lease-count/") { name, _ in
      report.note("create the lease-count quota \(name) again")
    }
    guard let record = try vault.json("sys/quotas/config") else { return }
    try quotas.configure { settings in
      settings.auditsRefusals = record["enable_rate_limit_audit_logging"] == true
      settings.showsHeaders = record["enable_rate_limit_response_headers"] == true
      if let paths = record["rate_limit_exempt_paths"], !paths.isNull { settings.exemptPaths = paths.strings }
      if let paths = record["absolute_rate_limit_exempt_paths"], !paths.isNull {
        settings.absoluteExemptPaths = paths.strings
      }
    }
  }
}
