internal import JSONText
internal import Primitives
internal import X509

extension HealthCheck {
  static var leafChecks: [HealthCheck] {
    [HealthCheck("leaves_are_renewed", ["expiry_warning": "7d", "certs_to_fetch": 1000], renewals)]
  }

  /// Finds certificates that end soon, although no later one has their names.
  private static func renewals(_ mount: MountSurvey, _ limits: Limits) throws(MountSurvey.Denied) -> [HealthFinding] {
    let serials = try mount.names("certs")
    // The successor could be among those that were not read.
    guard serials.count <= limits.number("certs_to_fetch") else {
      let message = "The mount stores \(serials.count) certificates. Raise certs_to_fetch to check them."
      return [HealthFinding(.notApplicable, mount.endpoint("certs"), message)]
    }
    var leaves: [(serial: String, certificate: Certificate)] = []
    var lastEnd: StringMap<Timestamp> = [:]
    for serial in serials {
      let data = try mount.read("cert/" + serial)
      guard (data["revocation_time"]?.int64Value ?? 0) == 0,
        let leaf = try? Certificate.all(pem: data["certificate"]?.stringValue ?? "").first, !leaf.isAuthority
      else { continue }
      leaves.append((serial, leaf))
      for name in names(of: leaf) { lastEnd[name] = max(lastEnd[name] ?? leaf.notAfter, leaf.notAfter) }
    }
    var findings: [HealthFinding] = []
    for (serial, leaf) in leaves where endsSoon(leaf, within: limits.time("expiry_warning"), now: mount.now) {
      guard names(of: leaf).contains(where: { lastEnd[$0] == leaf.notAfter }) else { continue }
      findings.append(
        HealthFinding(
          .warning, mount.endpoint("cert/" + serial),
          "The certificate ends at \(leaf.notAfter.rfc3339), and no later one has all its names. Renew or revoke it."))
    }
    return findings.isEmpty
      ? [HealthFinding(.ok, mount.endpoint("certs"), "No certificate ends soon without a successor.")] : findings
  }

  /// Programs renew short-lived certificates late, so only the last tenth of a lifetime counts.
  private static func endsSoon(_ leaf: Certificate, within limit: TimeSpan, now: Timestamp) -> Bool {
    let tenth = TimeSpan(nanoseconds: (leaf.notAfter - leaf.notBefore).nanoseconds / 10)
    return now < leaf.notAfter && leaf.notAfter - now < min(limit, tenth)
  }

  /// The common name counts as a host name, because a successor may have it only as an alternative name.
  private static func names(of leaf: Certificate) -> [String] {
    let others = leaf.alternativeNames
    let hosts = leaf.subject.values(of: DistinguishedName.AttributeType.commonName) + others.dnsNames
    var names = hosts.map { $0.lowercased() }
    names += others.emailAddresses + others.uris
    names += others.ipAddresses.map { "\($0)" }
    return names
  }
}
