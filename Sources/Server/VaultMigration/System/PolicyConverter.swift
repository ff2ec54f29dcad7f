internal import AccessPolicy
internal import JSONText
internal import Kernel
internal import Primitives
internal import VaultData
internal import VaultRecords

/// Converts policies. A restriction that does not exist here denies what it covered, until an administrator removes it.
struct PolicyConverter {
  let vault: OpenedVault
  let store: PolicyStore
  let now: Timestamp

  func convert(into report: MigrationReport) throws {
    try vault.forEach(below: "sys/policy/") { name, value in
      let record = try VaultJSON.parse(value, "sys/policy/" + name)
      guard !PolicyStore.immutable.contains(name) else { return }
      // OpenBao deletes an expired policy only when it is used.
      if let end = record["Expiration"]?.vaultTime, end <= now { return }
      try store.put(try policy(name, record, into: report))
      report.count("policies")
    }
  }

  private func policy(_ name: String, _ record: JSONValue, into report: MigrationReport) throws -> Policy {
    let text = record["Raw"]?.stringValue ?? ""
    // Policies of other types are programs in Sentinel's language.
    guard record["Type"]?.int64Value ?? 0 == 0 else {
      report.note("the policy \(name) is written for Sentinel. It denies everything until you replace it")
      return try Policy(name: name, text: Self.denyAll)
    }
    if let end = record["Expiration"]?.vaultTime {
      report.note(
        "the policy \(name) was to expire at \(end.rfc3339), which policies cannot do here. It denies everything "
          + "until you replace it")
      return try Policy(name: name, text: Self.denyAll)
    }
    var policy: Policy
    do throws(PolicyError) { policy = try Policy(name: name, text: text) } catch {
      report.note("the policy \(name) cannot be read (\(error)). It denies everything until you replace it")
      return try Policy(name: name, text: Self.denyAll)
    }
    if record["AllowSlashesInIdentityTemplates"] == true {
      if let changed = policy.allowingSlashesInTemplates() {
        policy = changed
      } else {
        report.note(
          "the policy \(name) had allow_slashes_in_identity_templates: add allow_slashes_in_templates to its rules")
      }
    }
    let restrictions = policy.restrictionsWithoutEffect
    if restrictions.isEmpty { return policy }
    let paths = restrictions.map { "\"\($0.path)\" (\($0.key))" }.joined(separator: ", ")
    report.note(
      "the policy \(name) denies \(paths), because this program cannot enforce what it requires there. "
        + "Remove the requirement to allow access without it")
    return policy
  }

  private static let denyAll = """
    # Taken over from a policy that this program cannot enforce.
    path "*" { capabilities = ["deny"] }
    """
}
