internal import EngineAPI
internal import JSONText
internal import LoginChecks
internal import Primitives
internal import X509

extension CertMethod {
  private static let certificate = Field.string(
    "certificate", "The client's certificate with its chain, in PEM. By default, the certificate of this connection."
  ).asFreeText

  static let checkRoute = Route<CertMethod>(
    CheckRoute.path, outbound: [.update],
    fields: [CheckRoute.role.description.asIdentifier, certificate.description, CheckRoute.addressDescription],
    summary: "Check why a certificate is accepted or refused",
    help: "Nothing is changed, and nobody is logged in. Without a role, all roles are compared.",
    otherPaths: { _, call in try call[CheckRoute.role].map { ["certs/" + $0.lowercased()] } ?? [] },
    [.update: { engine, call in try engine.check(call) }])

  private func check(_ call: Call) throws -> Reply {
    let client: ClientChain
    if let text = try call[Self.certificate], !text.isEmpty {
      guard let given = (try? Certificate.all(pem: text)).flatMap(ClientChain.init) else {
        throw EngineError.invalid("failed to parse certificate")
      }
      client = given
    } else {
      guard let own = try? ClientChain(call) else { throw EngineError.invalid("missing certificate") }
      client = own
    }
    let requested = try (call[CheckRoute.role] ?? "").lowercased()
    let names = requested.isEmpty ? try roles.names() : [requested]
    let check = CertificateCheck(client: client, crls: try storedCRLs(), now: call.now)
    var findings = check.findings()
    var isAccepted = false
    for name in names {
      guard let role = try role(name) else { throw EngineError.invalid("role \"\(name)\" does not exist") }
      let comparison =
        try check.findings(role) + [
          ocsp(role, client, now: call.now),
          .address("client address", CheckRoute.address(call), in: role.token.boundCIDRs),
        ]
      if names.count == 1 { return CheckRoute.reply(findings + comparison) }
      let failure = comparison.first { $0.result == .failed }
      isAccepted = isAccepted || failure == nil
      findings.append(
        Finding(
          "role \(name)", failure == nil ? .ok : .skipped, expected: failure?.expected ?? "",
          found: failure.map { "\($0.name): \($0.found)" } ?? "accepts the certificate"))
    }
    findings.append(
      Finding("roles", isAccepted, expected: "one accepts the certificate", found: isAccepted ? "one does" : "none"))
    return CheckRoute.reply(findings)
  }

  private func ocsp(_ role: CertRole, _ client: ClientChain, now: Timestamp) throws -> Finding {
    let expected = "not revoked"
    guard role.ocsp.isEnabled else { return Finding("OCSP", .skipped, expected: expected, found: "off") }
    let trusted = role.pinned.map { [$0] } ?? role.certificates
    guard
      let chain = try? client.certificate.verify(
        authorities: trusted, intermediates: client.intermediates, at: now,
        purpose: ExtendedKeyUsage.clientAuthentication)
    else { return Finding("OCSP", .skipped, expected: expected, found: "needs a trusted chain") }
    let problem = ocspProblem(chain, client, role, now, try configuration().ocspCacheCapacity)
    return Finding("OCSP", problem == nil, expected: expected, found: problem ?? "good")
  }
}

/// Compares a client's certificate with roles.
struct CertificateCheck {
  let client: ClientChain
  let crls: [StoredCRL]
  let now: Timestamp

  /// What all roles require.
  func findings() -> [Finding] {
    let certificate = client.certificate
    let name = certificate.subject.commonName
    let verdict = crls.check([certificate] + client.intermediates, at: now)
    return [
      Finding("common name", !name.isEmpty, expected: "not empty", found: name),
      Finding(
        "times", certificate.notBefore <= now && now <= certificate.notAfter, expected: "valid now",
        found: "\(certificate.notBefore.rfc3339) to \(certificate.notAfter.rfc3339)"),
      Finding(
        "usage", certificate.allows(ExtendedKeyUsage.clientAuthentication), expected: "TLS client authentication",
        found: certificate.extendedKeyUsage?.joined(separator: ", ") ?? "any"),
      Finding(
        "revocation lists", verdict == .passed, expected: "not revoked",
        found: verdict == .failed
          ? "revoked" : verdict == .unknown ? "unknown: a list has expired" : "not on the \(crls.count) lists"),
    ]
  }

  func findings(_ role: CertRole) -> [Finding] { [trust(role)] + role.constraints.findings(client.certificate) }

  private func trust(_ role: CertRole) -> Finding {
    let certificate = client.certificate
    if let pinned = role.pinned {
      return Finding(
        "certificate", pinned == certificate, expected: "exactly the one with the serial number \(pinned.serialNumber)",
        found: certificate.serialNumber.description)
    }
    let names = role.certificates.map(\.subject.commonName).joined(separator: ", ")
    return Finding("authority", expected: "issued by \(names)") { () throws(ChainError) in
      let chain = try certificate.verify(
        authorities: role.certificates, intermediates: client.intermediates, at: now,
        purpose: ExtendedKeyUsage.clientAuthentication)
      return chain.map(\.subject.commonName).joined(separator: ", by ")
    }
  }
}
