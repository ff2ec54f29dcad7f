internal import CommandFramework
internal import JSONText
internal import Primitives

extension DoctorFinding {
  /// The health check finds it critical that a mount is not tidied. But that is so for every new mount, and another check
  /// reports when certificates really pile up.
  private static let tidyCheck = "tidy_last_run"

  /// - Parameter healthCheck: the output of `pki health-check`; nil if it failed.
  static func ofAuthority(_ mount: String, healthCheck: JSONObject?, advised: AdvisedCommand = AdvisedCommand())
    -> [DoctorFinding]
  {
    func checks(with status: HealthFinding.Status) -> [String] {
      (healthCheck?.members ?? []).filter { check in
        (check.value.arrayValue ?? []).contains { $0["status_code"]?.int64Value == status.rawValue }
      }.map(\.name)
    }
    let advice = advised.text("pki health-check", mount)
    let critical = checks(with: .critical)
    let warnings = checks(with: .warning)
    var findings: [DoctorFinding] = []
    for (severity, status, text) in [
      (Severity.failure, HealthFinding.Status.critical, "critical problems"), (.warning, .warning, "warnings"),
    ] {
      let names = checks(with: status).filter { $0 != tidyCheck }
      if names.isEmpty { continue }
      var finding = DoctorFinding(
        severity, mount, "the certificate authority has \(text): \(names.joined(separator: ", "))", advice: advice)
      let results = names.flatMap { healthCheck?[$0]?.arrayValue ?? [] }
      finding.details = results.filter { $0["status_code"]?.int64Value == status.rawValue }
        .map { "\($0["message"]?.stringValue ?? "") (\($0["endpoint"]?.stringValue ?? ""))" }
      finding.policy = results.compactMap { $0["endpoint"]?.stringValue?.after(prefix: "/sys/policies/acl/") }.first
        .map(String.init)
      findings.append(finding)
    }
    if healthCheck == nil || !checks(with: .insufficientPermissions).isEmpty {
      findings.append(DoctorFinding(.skipped, mount, "the certificate authority could not be checked", advice: advice))
    }
    if findings.isEmpty { findings.append(DoctorFinding(.ok, mount, "the certificate authority is healthy")) }
    if (critical + warnings).contains(tidyCheck) {
      findings.append(
        DoctorFinding(
          .info, mount, "expired certificates are not removed regularly",
          advice: advised.text("write", mount + "/config/auto-tidy")
            + " enabled=true tidy_cert_store=true tidy_revoked_certs=true"))
    }
    return findings
  }
}
