internal import Client
internal import JSONText
internal import Primitives

/// The findings of the health checks of one PKI mount, by the name of the check.
struct HealthReport {
  let results: [(name: String, findings: [HealthFinding])]
}

extension HealthReport {
  /// Runs the checks. Nil if the mount has no issuers.
  /// - Parameter settings: an object with the limits of each check.
  init?(_ checks: [HealthCheck], of mount: String, _ client: APIClient, now: Timestamp, settings: JSONObject = [:])
    throws(APIError)
  {
    let client = client.withUntrustedPaths
    _ = try client.secret(APIRequest("GET", mount + "/config/issuers"))
    guard try client.list(mount + "/issuers") != nil else { return nil }
    let survey = MountSurvey(client, mount: mount, now: now)
    results = checks.map { ($0.name, Self.findings($0, survey, settings)) }
  }

  private static func findings(_ check: HealthCheck, _ survey: MountSurvey, _ settings: JSONObject) -> [HealthFinding] {
    var values = check.defaults
    for member in settings[check.name]?.objectValue?.members ?? [] { values[member.name] = member.value }
    do throws(MountSurvey.Denied) { return try check.run(survey, HealthCheck.Limits(values: values)) } catch {
      return [HealthFinding(error.status, error.path, error.reason)]
    }
  }
}
