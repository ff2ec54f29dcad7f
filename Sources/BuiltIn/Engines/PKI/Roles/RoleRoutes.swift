internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives

extension PKIMount {
  var roles: StoredCollection<PKIRole> { StoredCollection(storage, "roles/", cache: cachedRoles) }

  static let roleRoutes: [Route<PKIMount>] = [
    Route("roles/", traits: .pureReads, summary: "List roles").listing(\.roles),
    Route(
      "roles/{name}", fields: [.name("The name of the role.")], summary: "What certificates may contain",
      help: """
        A write replaces the whole role: fields that it does not name get their default values. A patch \
        (application/merge-patch+json) changes only the fields that it contains.
        """,
      [.patch: { engine, call in try engine.patchRole(call) }]
    ).storing(\.roles, [.read, .update, .delete], writes: .whole) { engine, role, call in try engine.check(&role, call)
    }.reporting(in: { try $0.acmeSettings().isEnabled ? $0.roles.names() : [] }) { engine, name in
      try engine.acmeSettings().contradictions(ofRole: name, engine.roles[name].get())
    },
  ]

  func existingRole(named name: String) throws -> PKIRole {
    guard let role = try roles[name].get() else { throw EngineError.invalid("unknown role: \(name)") }
    return role
  }

  /// The names of all roles that use an issuer.
  func roles(using isUsed: (_ reference: String) -> Bool) throws -> [String] {
    try roles.names().filter { name in try roles[name].get().map { isUsed($0.issuer) } ?? false }
  }

  private func patchRole(_ call: Call) throws -> Reply {
    try roles[call.capture("name")].change { role, isNew in
      if isNew { throw EngineError.invalid("Unable to fetch role entry to patch") }
      try role.update(from: call)
      return try check(&role, call)
    }
  }

  private func check(_ role: inout PKIRole, _ call: Call) throws -> Reply {
    var warnings = try role.check()
    let name = call.capture("name")
    let acme = try acmeSettings()
    try call.refuse(
      acme.contradictions(ofRole: name, role), unlessAmong: acme.contradictions(ofRole: name, roles[name].replaced()))
    warnings += issuerWarnings(&role, try authorities(), setsSignatureBits: call.fields["signature_bits"] != nil)
    return .data(role.responseFields, warnings: warnings)
  }

  /// Checks the role's issuer, and sets the hash length for its signatures if the request has none.
  private func issuerWarnings(_ role: inout PKIRole, _ authorities: Authorities, setsSignatureBits: Bool) -> [String] {
    let issuer = authorities.findIssuer(role.issuer)
    let signer = issuer.flatMap { try? AsymmetricKey(subjectPublicKeyInfo: $0.certificate.publicKey) }?.kind
    let isRSA = if case .rsa = signer { true } else { false }
    if !setsSignatureBits, role.signatureBits == 0, isRSA || issuer == nil { role.signatureBits = 256 }
    guard issuer != nil else {
      return [
        role.issuer == "default"
          ? "Issuing Certificate was set to default, but no default issuing certificate (configurable at "
            + "/config/issuers) is currently set"
          : "Issuing Certificate was set to \(role.issuer) but no issuing certificate currently has that name"
      ]
    }
    if isRSA, ![0, 256, 384, 512].contains(role.signatureBits) {
      return [
        "The Issuing Certificate \(role.issuer) for this role has a key algorithm, rsa, incompatible with the set "
          + "role signature bits, \(role.signatureBits)"
      ]
    }
    return []
  }
}
