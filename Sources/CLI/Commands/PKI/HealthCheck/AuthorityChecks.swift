internal import JSONText
internal import Primitives
internal import X509

extension HealthCheck {
  static var authorityChecks: [HealthCheck] {
    [
      HealthCheck(
        "ca_validity_period",
        [
          "root_expiry_critical": "180d", "root_expiry_warning": "365d", "root_expiry_informational": "730d",
          "intermediate_expiry_critical": "30d", "intermediate_expiry_warning": "60d",
          "intermediate_expiry_informational": "180d",
        ], validity), HealthCheck("issuer_outlives_roles", ["reserve": "30d"], lifeForRoles),
      HealthCheck("complete_chain", [:], completeChain), HealthCheck("default_issuer_is_newest", [:], newestDefault),
      HealthCheck("root_issued_leaves", [:], leavesOfRoots),
    ]
  }

  private static func validity(_ mount: MountSurvey, _ limits: Limits) throws(MountSurvey.Denied) -> [HealthFinding] {
    try mount.issuers().map { issuer in
      let kind = issuer.certificate.isSelfIssued ? "root" : "intermediate"
      let left = issuer.certificate.notAfter - mount.now
      let end = issuer.certificate.notAfter.rfc3339.prefix(10)
      let levels: [(String, HealthFinding.Status)] = [
        ("critical", .critical), ("warning", .warning), ("informational", .informational),
      ]
      let endpoint = mount.endpoint("issuer/" + issuer.id)
      for (name, status) in levels where left < limits.time("\(kind)_expiry_\(name)") {
        let state = left < .zero ? "expired on" : "is valid until"
        return HealthFinding(status, endpoint, "This \(kind) \(state) \(end). Prepare its successor.")
      }
      return HealthFinding(.ok, endpoint, "This \(kind) is valid until \(end).")
    }
  }

  /// Roles can no longer issue certificates with their maximum TTL when their issuer ends too early.
  private static func lifeForRoles(
    _ mount: MountSurvey, _ limits: Limits
  ) throws(MountSurvey.Denied) -> [HealthFinding] {
    let issuers = try mount.issuers()
    let defaultID = try mount.read("config/issuers")["default"]?.stringValue ?? ""
    let mountTTL = try mount.tuning()["max_lease_ttl"]?.int64Value ?? 0
    var findings: [HealthFinding] = []
    for role in try mount.roles() {
      let text = role.data["issuer_ref"]?.stringValue ?? "default"
      let reference = text == "default" ? defaultID : text
      guard
        let issuer = issuers.first(where: {
          $0.id == reference || $0.data["issuer_name"]?.stringValue == reference
        })
      else {
        findings.append(HealthFinding(.warning, mount.endpoint("roles/" + role.name), "The role has no issuer."))
        continue
      }
      let own = max(role.data["max_ttl"]?.int64Value ?? 0, role.data["ttl"]?.int64Value ?? 0)
      let longest = TimeSpan.seconds(own > 0 ? own : mountTTL)
      if issuer.certificate.notAfter - longest - limits.time("reserve") < mount.now {
        findings.append(
          HealthFinding(
            .warning, mount.endpoint("roles/" + role.name),
            "Its issuer \(issuer.id) ends on \(issuer.certificate.notAfter.rfc3339.prefix(10)). Soon the role can no "
              + "longer issue certificates with its maximum TTL. Replace the issuer, or shorten max_ttl."))
      }
    }
    return findings.isEmpty
      ? [HealthFinding(.ok, mount.endpoint("roles"), "All issuers outlive the certificates of their roles.")] : findings
  }

  private static func completeChain(_ mount: MountSurvey, _ limits: Limits) throws(MountSurvey.Denied)
    -> [HealthFinding]
  {
    try mount.issuers().map { issuer in
      let texts = (issuer.data["ca_chain"]?.arrayValue ?? []).compactMap(\.stringValue)
      let last = try? Certificate.all(pem: texts.joined(separator: "\n")).last
      let endpoint = mount.endpoint("issuer/" + issuer.id)
      return last?.isSelfIssued == true
        ? HealthFinding(.ok, endpoint, "The chain ends with a root.")
        : HealthFinding(
          .warning, endpoint,
          "The chain does not end with a root. Some clients cannot verify certificates then. Import the root with "
            + "intermediate/set-signed.")
    }
  }

  private static func newestDefault(_ mount: MountSurvey, _ limits: Limits) throws(MountSurvey.Denied)
    -> [HealthFinding]
  {
    let issuers = try mount.issuers()
    let id = try mount.read("config/issuers")["default"]?.stringValue ?? ""
    let endpoint = mount.endpoint("config/issuers")
    guard let current = issuers.first(where: { $0.id == id }) else {
      return [HealthFinding(.warning, endpoint, "There is no default issuer.")]
    }
    let newer = issuers.first {
      $0.certificate.subject.der == current.certificate.subject.der && $0.id != id
        && $0.certificate.notBefore > current.certificate.notBefore
    }
    guard let newer else { return [HealthFinding(.ok, endpoint, "The default issuer is the newest with its name.")] }
    return [
      HealthFinding(.warning, endpoint, "The issuer \(newer.id) has the same name and is newer than the default.")
    ]
  }

  private static func leavesOfRoots(_ mount: MountSurvey, _ limits: Limits) throws(MountSurvey.Denied)
    -> [HealthFinding]
  {
    let roots = try mount.issuers().filter(\.certificate.isSelfIssued)
    if roots.isEmpty { return [HealthFinding(.notApplicable, mount.endpoint("issuers"), "The mount has no root.")] }
    // The list has only the common names of the issuers, so the certificate itself decides.
    let names = StringSet(roots.map(\.certificate.subject.commonName))
    for serial in try mount.certificates().filter({ !$0.isAuthority && names.contains($0.issuer) }).map(\.serial) {
      let text = try mount.read("cert/" + serial)["certificate"]?.stringValue ?? ""
      guard let leaf = try? Certificate.all(pem: text).first else { continue }
      if let root = roots.first(where: { leaf.issuer.der == $0.certificate.subject.der }) {
        return [
          HealthFinding(
            .warning, mount.endpoint("issuer/" + root.id),
            "The root has issued the certificate \(serial) itself. With an intermediate in another mount, the root can "
              + "stay offline and is easier to replace.")
        ]
      }
    }
    return [HealthFinding(.ok, mount.endpoint("certs"), "The roots have only signed authorities.")]
  }
}
