internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

/// Finds policies and token roles that do not give what they seem to give.
struct RightsChecks {
  let client: APIClient

  private var advised: AdvisedCommand { AdvisedCommand(namespace: client.configuration.namespace) }

  func findings() -> [DoctorFinding] {
    client.examine("policies", "sys/policies/review", [], policies(in:)) + tokenRoles()
  }

  private func policies(in review: JSONObject) -> [DoctorFinding] {
    let findings = (review["findings"]?.arrayValue ?? []).map { rule in
      let policy = PlainText.oneLine(rule["policy"].cell)
      let message = PlainText.oneLine(
        "\(policy), line \(rule["line"].cell), \(rule["path"].cell): \(rule["text"].cell)")
      if rule["kind"] == "ineffective_deny" || rule["kind"] == "ineffective_grant" {
        return DoctorFinding(
          rule["kind"] == "ineffective_deny" ? .failure : .warning, "policies", message,
          advice: "correct the rule's path: " + advised.text("policy read", policy))
      }
      return rule["kind"] == "changed"
        ? DoctorFinding(.info, "policies", message)
        : DoctorFinding(
          .warning, "policies", message,
          advice: "the rule denies its path until you change it: " + advised.text("policy read", policy))
    }
    return findings.isEmpty ? [DoctorFinding(.ok, "policies", "all rules mean what they say")] : findings
  }

  /// In Vault and in stored data, such a role can be meant to give every other policy.
  private func tokenRoles() -> [DoctorFinding] {
    let folder = "auth/token/roles"
    return client.examineEach("token roles", in: folder) { name, role in
      guard Self.names("disallowed_policies", in: role), !Self.names("allowed_policies", in: role) else { return [] }
      let text = "\(PlainText.oneLine(name)) allows no policies, so without sudo it gives only those that its user has"
      let command = advised.text("write", "\(folder)/\(name)") + " allowed_policies=POLICY"
      return [DoctorFinding(.info, "token roles", text, advice: "if it must give others: " + command)]
    }
  }

  /// Whether a token role has this list of policies, by their names or by patterns.
  static func names(_ list: String, in role: JSONObject) -> Bool {
    [list, list + "_glob"].contains { role[$0]?.arrayValue?.isEmpty == false }
  }
}
