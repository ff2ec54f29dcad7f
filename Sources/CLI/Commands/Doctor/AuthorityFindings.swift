internal import CommandFramework
internal import Primitives

extension DoctorFinding {
  /// The health check finds it critical that a mount is not tidied. But that is so for every new mount, and another check
  /// reports when certificates really pile up.
  private static let tidyCheck = "tidy_last_run"

  /// - Parameter report: nil if the checks could not run.
  static func ofAuthority(_ mount: String, _ report: HealthReport?, advised: AdvisedCommand = AdvisedCommand())
    -> [DoctorFinding]
  {
    func checks(with status: HealthFinding.Status) -> [String] {
      (report?.results ?? []).filter { $0.findings.contains { $0.status == status } }.map(\.name)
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
      let results = (report?.results ?? []).filter { names.contains($0.name) }.flatMap(\.findings)
      finding.details = results.filter { $0.status == status }.map { "\($0.message) (\($0.endpoint))" }
      finding.policy = results.compactMap { $0.endpoint.after(prefix: "/sys/policies/acl/") }.first
        .map(String.init)
      findings.append(finding)
    }
    if report == nil {
      findings.append(DoctorFinding(.skipped, mount, "the certificate authority could not be checked", advice: advice))
    }
    let skipped = (report?.results ?? []).filter { $0.findings.contains(where: \.isSkipped) }
    if !skipped.isEmpty {
      let names = skipped.map(\.name).joined(separator: ", ")
      var finding = DoctorFinding(
        .skipped, mount, "the certificate authority was not checked for \(names)", advice: advice)
      finding.details = skipped.flatMap(\.findings).filter(\.isSkipped).map { "\($0.message) (\($0.endpoint))" }
        .withoutDuplicates()
      findings.append(finding)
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
