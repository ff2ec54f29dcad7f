internal import JSONText
internal import Primitives

extension HealthCheck {
  static var leafChecks: [HealthCheck] {
    [HealthCheck("leaves_are_renewed", ["expiry_warning": "7d"], renewals)]
  }

  /// Finds certificates that end soon, although no later one has their names.
  private static func renewals(_ mount: MountSurvey, _ limits: Limits) throws(MountSurvey.Denied) -> [HealthFinding] {
    let leaves = try mount.certificates().filter { !$0.isRevoked && !$0.isAuthority }
    var lastEnd: StringMap<Timestamp> = [:]
    for leaf in leaves {
      for name in leaf.names { lastEnd[name] = max(lastEnd[name] ?? leaf.notAfter, leaf.notAfter) }
    }
    let limit = limits.time("expiry_warning")
    var findings: [HealthFinding] = []
    for leaf in leaves where endsSoon(leaf, within: limit, now: mount.now) {
      guard leaf.names.contains(where: { lastEnd[$0] == leaf.notAfter }) else { continue }
      findings.append(
        HealthFinding(
          .warning, mount.endpoint("cert/" + leaf.serial),
          "The certificate ends at \(leaf.notAfter.rfc3339), and no later one has all its names. Renew or revoke it."))
    }
    return findings.isEmpty
      ? [HealthFinding(.ok, mount.endpoint("certs"), "No certificate ends soon without a successor.")] : findings
  }

  /// Programs renew short-lived certificates late, so only the last tenth of a lifetime counts.
  private static func endsSoon(_ leaf: StoredCertificate, within limit: TimeSpan, now: Timestamp) -> Bool {
    let tenth = TimeSpan(nanoseconds: (leaf.notAfter - leaf.notBefore).nanoseconds / 10)
    return now < leaf.notAfter && leaf.notAfter - now < min(limit, tenth)
  }
}
