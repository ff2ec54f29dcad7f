internal import Cryptography
internal import EngineAPI
internal import Primitives
internal import X509

extension PKIMount {
  /// Signs a certificate for a request whose names somebody else has validated, such as ACME.
  ///
  /// The certificate has the validated names. Everything else follows from the role. It is stored unless the role
  /// forbids that.
  /// - Parameters:
  ///   - role: `PKIRole.anyNames` if only the validation counts.
  ///   - issuer: a reference; nil for the role's.
  ///   - maxTTL: a further limit, or zero.
  /// - Throws: an `EngineError` if the role does not allow the request.
  func issue(
    _ request: CertificateSigningRequest, names validated: AlternativeNames, role: PKIRole, issuer: String? = nil,
    maxTTL: TimeSpan = .zero, now: Timestamp
  ) throws -> IssuedCertificate {
    try request.check(for: role)
    var role = role
    if maxTTL > .zero { role.maxTTL = min(maxTTL, limits(of: role).maxTTL) }
    // Clients that have no preference get what is possible.
    role.ttl = min(limits(of: role).defaultTTL, limits(of: role).maxTTL)
    var names = LeafRequest()
    names.take(from: request, role: role)
    // Whatever the role takes from requests, the client must get the names that were validated.
    names.names = validated
    names.excludesCommonName = true
    if names.commonName.isEmpty, role.requiresCommonName {
      names.commonName = role.commonName(among: validated) ?? ""
      role.requiresCommonName = false
    }
    var signer = try signer(issuer ?? role.issuer)
    if signer.issuer.leafNotAfter != .alwaysEnforceErr { signer.issuer.leafNotAfter = .truncate }
    return try issue(names, publicKey: request.publicKey, role: role, signer: signer, .init(), now: now)
  }

  /// Signs a leaf certificate within the limits of the role, and stores it unless the role forbids that.
  func issue(
    _ request: LeafRequest, publicKey: [UInt8], role: PKIRole, signer: Signer, _ lifetime: Lifetime.Request,
    now: Timestamp
  ) throws -> IssuedCertificate {
    let constraints = try LeafConstraints(request, role: role)
    var lifetime = try Lifetime(lifetime, limits(of: role), now: now)
    try lifetime.fit(signer.issuer.lifetime, signer.issuer.leafNotAfter, now: now)
    var extensions = StandardExtensions(publicKey: publicKey)
    extensions.keyUsage = constraints.keyUsage
    extensions.purposes = constraints.extendedKeyUsage
    if constraints.hasBasicConstraints { extensions.basicConstraints = .basicConstraints(isAuthority: false) }
    extensions.authorityKeyID = signer.issuer.certificate.subjectKeyID
    try HostName.checkLengths(constraints.names.dnsNames)
    extensions.names = constraints.names
    extensions.subjectIsEmpty = constraints.subject.isEmpty
    extensions.policies = constraints.policies
    lifetime.warnings += signer.warnings(purposes: extensions.purposes, now: now)
    let issued = try signer.sign(
      subject: constraints.subject.der, publicKey: publicKey, lifetime: lifetime,
      extensions: extensions.list(signer.addresses),
      try signer.algorithm(bits: role.signatureBits, usesPSS: role.usesPSS), random: context.random)
    // Clients can take a certificate with the name of its issuer for self-signed.
    if signer.restrictsLeaves || constraints.subject.der == signer.issuer.certificate.subject.der {
      try signer.verify(issued.der)
    }
    if !role.isNotStored { try store(issued) }
    return issued
  }

  func limits(of role: PKIRole) -> Lifetime.Limits {
    let settings = context.settings()
    return Lifetime.Limits(
      defaultTTL: role.ttl > .zero ? role.ttl : settings.defaultTTL,
      maxTTL: role.maxTTL > .zero ? role.maxTTL : settings.maxTTL, notAfter: role.notAfter, notBefore: role.notBefore,
      // The end in a role replaces the mount's maximum, as the role's max_ttl does.
      limitsFixedEnd: role.notAfter.isEmpty || role.maxTTL > .zero)
  }
}
