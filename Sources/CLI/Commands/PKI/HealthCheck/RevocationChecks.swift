internal import JSONText
internal import Primitives
internal import X509

extension HealthCheck {
  static var revocationChecks: [HealthCheck] {
    [
      HealthCheck("crl_validity_period", ["crl_expiry_pct_critical": "95"], listValidity),
      HealthCheck("revocation_addresses", [:], addresses),
    ]
  }

  private static func listValidity(
    _ mount: MountSurvey, _ limits: Limits
  ) throws(MountSurvey.Denied) -> [HealthFinding] {
    var findings: [HealthFinding] = []
    for issuer in try mount.issuers() {
      let path = "issuer/\(issuer.id)/crl"
      let text = try mount.read(path)["crl"]?.stringValue ?? ""
      guard let list = try? CRL(pemOrDER: Array(text.utf8)), let end = list.nextUpdate else {
        findings.append(HealthFinding(.informational, mount.endpoint(path), "The issuer has no revocation list."))
        continue
      }
      let part = (mount.now - list.thisUpdate).seconds * 100 / max(1, (end - list.thisUpdate).seconds)
      findings.append(
        HealthFinding(
          part >= Int64(limits.number("crl_expiry_pct_critical")) ? .critical : .ok, mount.endpoint(path),
          "The revocation list is valid until \(end.rfc3339)."))
    }
    return findings
  }

  /// After a change of the default issuer, only addresses with the issuer's ID still lead to its own CRL.
  private static func addresses(_ mount: MountSurvey, _ limits: Limits) throws(MountSurvey.Denied) -> [HealthFinding] {
    let urls = try mount.read("config/urls")
    let lists = (urls["crl_distribution_points"]?.arrayValue ?? []).compactMap(\.stringValue)
    let endpoint = mount.endpoint("config/urls")
    if lists.isEmpty, (urls["ocsp_servers"]?.arrayValue ?? []).isEmpty {
      return [HealthFinding(.informational, endpoint, "Certificates do not say where to ask for revocations.")]
    }
    if let other = lists.first(where: { !$0.contains("/issuer/") }) {
      return [
        HealthFinding(
          .warning, endpoint,
          "\(other) always serves the list of the default issuer. After a change of the default, older certificates need "
            + "their own: use {{cluster_aia_path}}/issuer/{{issuer_id}}/crl/der with enable_templating.")
      ]
    }
    return [HealthFinding(.ok, endpoint, "Certificates contain the address of their issuer's own list.")]
  }
}
