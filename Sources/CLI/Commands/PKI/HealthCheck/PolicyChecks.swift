internal import AccessPolicy
internal import JSONText
internal import Primitives

extension HealthCheck {
  static var policyChecks: [HealthCheck] {
    [HealthCheck("policy_allows_sign_verbatim", ["allowed_policies": ["root"]], verbatimSigning)]
  }

  /// A finding for each policy that allows certificates without the limits of a role.
  private static func verbatimSigning(
    _ mount: MountSurvey, _ limits: Limits
  ) throws(MountSurvey.Denied) -> [HealthFinding] {
    let endpoint = "/sys/policies/acl"
    let policies: [(name: String, text: String)]
    do throws(MountSurvey.Denied) { policies = try mount.policies(except: limits.list("allowed_policies")) } catch {
      // Operators of a single mount often have no access to policies.
      return [HealthFinding(.notApplicable, error.path, "Not checked. " + error.reason, isSkipped: true)]
    }
    let paths = try verbatimPaths(mount)
    var findings: [HealthFinding] = []
    for (name, text) in policies {
      guard let policy = try? Policy(name: name, text: text) else { continue }
      let rules = CompiledACL([policy], subject: nil)
      // Like root, an administrator's policy can grant itself anything.
      if rules.capabilities("sys/policies/acl/" + name).contains("update") { continue }
      guard rules.hasAnyAccess(under: mount.mount + "/"),
        let path = paths.first(where: { rules.capabilities($0).contains { $0 == "update" } })
      else { continue }
      findings.append(
        HealthFinding(
          .warning, "\(endpoint)/\(name)",
          "The policy \(name) allows \(path), which signs certificates for any name. Use sign with a role instead."))
    }
    return findings.isEmpty ? [HealthFinding(.ok, endpoint, "No policy allows sign-verbatim.")] : findings
  }

  /// The paths of sign-verbatim, alone and with each issuer and role.
  private static func verbatimPaths(_ mount: MountSurvey) throws(MountSurvey.Denied) -> [String] {
    let issuers = try mount.issuers().flatMap { [$0.id, $0.data["issuer_name"]?.stringValue ?? ""] }
    let folders = [""] + (["default"] + issuers).filter { !$0.isEmpty }.map { "issuer/\($0)/" }
    let names = ["sign-verbatim"] + (try mount.names("roles")).map { "sign-verbatim/\($0)" }
    return folders.flatMap { folder in names.map { "\(mount.mount)/\(folder)\($0)" } }
  }
}
