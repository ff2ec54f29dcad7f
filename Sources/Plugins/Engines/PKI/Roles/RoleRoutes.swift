internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

private enum Fields {
  static let name = Field.string("name", "The name of the role.")
}

extension PKIMount {
  static let rolesFolder = "roles/"

  static let roleRoutes: [Route<PKIMount>] = [
    Route(
      "roles/", traits: .pureReads, summary: "List roles",
      [.list: { engine, _ in .keys(try engine.storage.list(rolesFolder)) }]),
    Route(
      "roles/{name}", fields: [Fields.name.description] + RoleMember.all.map(\.description),
      summary: "What certificates may contain",
      help: """
        A write replaces the whole role: fields that it does not name get their default values. A patch \
        (application/merge-patch+json) changes only the fields that it contains.
        """,
      [
        .read: { engine, call in
          guard let role = try engine.role(named: call.capture("name")) else { return .none }
          return .data(role.members)
        },
        .update: { engine, call in try engine.writeRole(call, from: Role()) },
        .patch: { engine, call in
          guard let role = try engine.role(named: call.capture("name")) else {
            throw EngineError.invalid("Unable to fetch role entry to patch")
          }
          return try engine.writeRole(call, from: role)
        },
        .delete: { engine, call in
          try engine.storage.delete(rolesFolder + call.capture("name"))
          return .none
        },
      ]),
  ]

  /// Nil if it does not exist.
  func role(named name: String) throws -> Role? {
    try cachedRoles.record(Self.rolesFolder + name, in: storage) { bytes in
      guard let record = (try? JSONParser.parse(bytes, limits: .unlimited))?.objectValue else {
        throw StoreError.damaged("the record of a PKI role cannot be read: restore a snapshot")
      }
      var role = Role()
      try role.apply(record)
      return role
    }
  }

  func existingRole(named name: String) throws -> Role {
    guard let role = try role(named: name) else { throw EngineError.invalid("unknown role: \(name)") }
    return role
  }

  /// The names of all roles that use an issuer.
  func roles(using isUsed: (_ reference: String) -> Bool) throws -> [String] {
    try storage.list(Self.rolesFolder).filter { name in try role(named: name).map { isUsed($0.issuer) } ?? false }
  }

  private func writeRole(_ call: Call, from current: Role) throws -> Reply {
    var role = current
    try role.apply(call.fields)
    var warnings = try role.check()
    warnings += issuerWarnings(&role, try authorities(), setsSignatureBits: call.fields["signature_bits"] != nil)
    try storage.put(Self.rolesFolder + call.capture("name"), JSONText(role.members).bytes)
    return .data(role.members, warnings: warnings)
  }

  /// Checks the role's issuer, and sets the hash length for its signatures if the request has none.
  private func issuerWarnings(_ role: inout Role, _ authorities: Authorities, setsSignatureBits: Bool) -> [String] {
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
