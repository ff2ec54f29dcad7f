internal import JSONText
internal import Primitives

extension HealthCheck {
  static var storageChecks: [HealthCheck] {
    [
      HealthCheck("enable_auto_tidy") { mount, _ throws(MountSurvey.Denied) in
        let isEnabled = try hasAutomaticTidy(mount)
        let endpoint = mount.endpoint("config/auto-tidy")
        return [
          isEnabled
            ? HealthFinding(.ok, endpoint, "The mount deletes expired certificates regularly.")
            : HealthFinding(.informational, endpoint, "Expired certificates stay until somebody calls tidy.")
        ]
      },
      HealthCheck("tidy_last_run", ["last_run_critical": "7d", "last_run_warning": "2d"], lastTidy),
      HealthCheck("too_many_certs", ["count_critical": 250_000, "count_warning": 50_000], count),
    ]
  }

  private static func hasAutomaticTidy(_ mount: MountSurvey) throws(MountSurvey.Denied) -> Bool {
    try mount.read("config/auto-tidy")["enabled"]?.boolValue ?? false
  }

  private static func lastTidy(_ mount: MountSurvey, _ limits: Limits) throws(MountSurvey.Denied) -> [HealthFinding] {
    let endpoint = mount.endpoint("tidy-status")
    let text = try mount.read("tidy-status")["time_finished"]?.stringValue ?? ""
    guard let time = Timestamp(rfc3339: text) else {
      return [
        try hasAutomaticTidy(mount)
          ? HealthFinding(
            .informational, endpoint, "The first automatic tidy since the server's start is still to come.")
          : HealthFinding(.critical, endpoint, "Tidy has not run yet. Enable config/auto-tidy.")
      ]
    }
    let age = mount.now - time
    let status: HealthFinding.Status =
      age > limits.time("last_run_critical") ? .critical : age > limits.time("last_run_warning") ? .warning : .ok
    return [HealthFinding(status, endpoint, "Tidy ran last on \(text).")]
  }

  private static func count(_ mount: MountSurvey, _ limits: Limits) throws(MountSurvey.Denied) -> [HealthFinding] {
    let count = try mount.names("certs").count
    let status: HealthFinding.Status =
      count >= limits.number("count_critical")
      ? .critical : count >= limits.number("count_warning") ? .warning : .ok
    return [HealthFinding(status, mount.endpoint("certs"), "The mount stores \(count) certificates.")]
  }
}
