internal import JSONText
internal import Primitives

extension HealthCheck {
  static var mountChecks: [HealthCheck] {
    [
      HealthCheck("audit_visibility", [:], auditVisibility), HealthCheck("allow_if_modified_since", [:], cachedCopies),
      HealthCheck("enable_acme_issuance", [:], acme), HealthCheck("allow_acme_headers", [:], acmeHeaders),
    ]
  }

  private static func tuneEndpoint(_ mount: MountSurvey) -> String { "/sys/mounts/\(mount.mount)/tune" }

  private static func missing(_ wanted: [String], in list: JSONValue?) -> [String] {
    let present = (list?.arrayValue ?? []).compactMap { $0.stringValue?.lowercased() }
    return wanted.filter { name in !present.contains { $0 == name.lowercased() } }
  }

  private static func auditVisibility(
    _ mount: MountSurvey, _ limits: Limits
  ) throws(MountSurvey.Denied) -> [HealthFinding] {
    let names = missing(
      ["csr", "certificate", "common_name", "alt_names", "ip_sans", "ttl", "serial_number"],
      in: try mount.tuning()["audit_non_hmac_request_keys"])
    if names.isEmpty { return [HealthFinding(.ok, tuneEndpoint(mount), "The audit log shows what was requested.")] }
    return [
      HealthFinding(
        .informational, tuneEndpoint(mount),
        "The audit log contains only hashes of \(names.joined(separator: ", ")), which are not secret. Add them to "
          + "audit_non_hmac_request_keys.")
    ]
  }

  private static func cachedCopies(_ mount: MountSurvey, _ limits: Limits) throws(MountSurvey.Denied) -> [HealthFinding]
  {
    let names = missing(["If-Modified-Since"], in: try mount.tuning()["passthrough_request_headers"])
    return [
      names.isEmpty
        ? HealthFinding(.ok, tuneEndpoint(mount), "Clients fetch certificates and lists only after a change.")
        : HealthFinding(
          .informational, tuneEndpoint(mount),
          "With passthrough_request_headers=If-Modified-Since, clients fetch certificates and lists only after a change."
        )
    ]
  }

  private static func acme(_ mount: MountSurvey, _ limits: Limits) throws(MountSurvey.Denied) -> [HealthFinding] {
    let endpoint = mount.endpoint("config/acme")
    if try mount.read("config/acme")["enabled"]?.boolValue == true {
      return [HealthFinding(.ok, endpoint, "ACME is enabled.")]
    }
    if try mount.issuers().allSatisfy(\.certificate.isSelfIssued) {
      return [HealthFinding(.notApplicable, endpoint, "The mount has only roots.")]
    }
    return [HealthFinding(.informational, endpoint, "With ACME, servers renew their certificates themselves.")]
  }

  private static func acmeHeaders(_ mount: MountSurvey, _ limits: Limits) throws(MountSurvey.Denied) -> [HealthFinding]
  {
    guard try mount.read("config/acme")["enabled"]?.boolValue == true else {
      return [HealthFinding(.notApplicable, mount.endpoint("config/acme"), "ACME is not enabled.")]
    }
    let needed = ["Replay-Nonce", "Link", "Location"]
    let names = missing(needed, in: try mount.tuning()["allowed_response_headers"])
    if names.isEmpty { return [HealthFinding(.ok, tuneEndpoint(mount), "ACME clients get the headers they need.")] }
    return [
      HealthFinding(
        .critical, tuneEndpoint(mount),
        "ACME clients fail without the headers \(names.joined(separator: ", ")). Run: coffer secrets tune "
          + needed.map { "-allowed-response-headers=\($0)" }.joined(separator: " ") + " \(mount.mount)")
    ]
  }
}
