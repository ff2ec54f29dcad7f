internal import JSONText
internal import Primitives

extension HealthCheck {
  static var roleChecks: [HealthCheck] {
    [
      HealthCheck("role_allows_localhost") { mount, _ throws(MountSurvey.Denied) in
        try findings(mount, .warning, "The role allows certificates for localhost. Set allow_localhost=false.") {
          $0["allow_localhost"]?.boolValue == true
        }
      },
      HealthCheck("role_allows_glob_wildcards") { mount, _ throws(MountSurvey.Denied) in
        try findings(
          mount, .warning, "The role allows wildcards and glob domains together, so one certificate can fit many names."
        ) {
          $0["allow_glob_domains"]?.boolValue == true && $0["allow_wildcard_certificates"]?.boolValue == true
        }
      },
      HealthCheck("role_allows_any_client") { mount, _ throws(MountSurvey.Denied) in
        try findings(
          mount, .warning,
          "The role issues client certificates for any name. Do not let a Kubernetes cluster trust this authority for "
            + "clients."
        ) { $0["allow_any_name"]?.boolValue == true && $0["client_flag"]?.boolValue == true }
      },
      HealthCheck("role_no_store_false", ["allowed_roles": []]) { mount, limits throws(MountSurvey.Denied) in
        let allowed = limits.list("allowed_roles")
        return try findings(
          mount, .informational,
          "The role stores its certificates. For many certificates with a short TTL, no_store=true saves space.",
          except: allowed
        ) { $0["no_store"]?.boolValue == false }
      },
    ]
  }

  /// A finding for each role that has the problem.
  private static func findings(
    _ mount: MountSurvey, _ status: HealthFinding.Status, _ message: String, except allowed: [String] = [],
    if hasProblem: (JSONObject) -> Bool
  ) throws(MountSurvey.Denied) -> [HealthFinding] {
    let roles = try mount.roles().filter { role in
      hasProblem(role.data) && !allowed.contains { $0 == role.name }
    }
    if roles.isEmpty { return [HealthFinding(.ok, mount.endpoint("roles"), "No role needs attention.")] }
    return roles.map { HealthFinding(status, mount.endpoint("roles/" + $0.name), message) }
  }
}
