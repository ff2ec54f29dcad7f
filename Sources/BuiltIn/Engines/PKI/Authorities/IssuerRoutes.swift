internal import EngineAPI
internal import JSONText
internal import Primitives

extension PKIMount {
  static let issuerRoutes: [Route<PKIMount>] = [
    Route(
      "issuers/", traits: [.unauthenticated, .pureReads], summary: "List issuers",
      [
        .list: { engine, _ in
          let authorities = try engine.authorities()
          return .keys(
            authorities.issuers.map(\.id),
            info: JSONObject(
              authorities.issuers.map { issuer in
                (
                  issuer.id,
                  [
                    "is_default": .bool(issuer.id == authorities.defaultIssuer), "issuer_name": .string(issuer.name),
                    "key_id": .string(issuer.keyID),
                    "serial_number": .string(issuer.certificate.serialNumber.colonHex),
                  ]
                )
              }))
        }
      ]),
    Route(
      "issuer/{issuer_ref}", traits: .replacesObject, fields: IssuerFields.all,
      summary: "Read, change and delete an issuer",
      help: """
        A write sets all settings that it does not name to their defaults, also the name. A patch \
        (application/merge-patch+json) changes only what it contains.
        """,
      [
        .read: { engine, call in
          let authorities = try engine.authorities()
          return .data(authorities.members(of: try authorities.issuerForRead(call.capture("issuer_ref"))))
        },
        .update: { engine, call in
          try engine.changeIssuer(call) { issuer in
            issuer.name = ""
            issuer.leafNotAfter = .err
            issuer.usage = issuer.revoked == nil ? .all : [.crlSigning, .ocspSigning]
            issuer.revocationAlgorithm = nil
            issuer.manualChain = []
            issuer.addresses = nil
          }
        },
        .patch: { engine, call in try engine.changeIssuer(call) { _ in } },
        .delete: { engine, call in try engine.deleteIssuer(call.capture("issuer_ref")) },
      ]),
  ]

  /// - Parameter prepare: changes the issuer before the request's fields do.
  private func changeIssuer(_ call: Call, prepare: (inout Issuer) -> Void) throws -> Reply {
    let (before, after) = try changeAuthorities { authorities, _ in
      let before = try authorities.issuer(call.capture("issuer_ref"))
      var after = before
      prepare(&after)
      try after.apply(call, authorities)
      try call.noteResets(
        among: IssuerFields.all, from: authorities.members(of: before), to: authorities.members(of: after))
      if let index = authorities.issuers.firstIndex(where: { $0.id == before.id }) {
        authorities.issuers[index] = after
      }
      return (before, after)
    }
    let renamed = before.name != after.name && !before.name.isEmpty
    let warnings = renamed ? try roleWarnings([before.name]) : []
    return .data(try authorities().members(of: after), warnings: warnings)
  }

  private func deleteIssuer(_ reference: String) throws -> Reply {
    let deleted = try changeAuthorities { authorities, _ -> (issuer: Issuer, wasDefault: Bool)? in
      guard let issuer = authorities.findIssuer(reference) else { return nil }
      let wasDefault = authorities.defaultIssuer == issuer.id
      authorities.issuers.removeAll { $0.id == issuer.id }
      if wasDefault { authorities.defaultIssuer = "" }
      return (issuer, wasDefault)
    }
    guard let (issuer, wasDefault) = deleted else { return Reply(.data(.null)) }
    var warnings = try roleWarnings([issuer.id, issuer.name] + (wasDefault ? ["default"] : []))
    if wasDefault {
      warnings.append(
        "The deleted issuer \(issuer.id) was the default. Requests that name no issuer fail until there is a new one.")
    }
    return Reply(.data(.null), warnings: warnings)
  }

  /// Roles that use a reference which now means another issuer, or none.
  private func roleWarnings(_ references: [String]) throws -> [String] {
    try references.filter { !$0.isEmpty }.compactMap { reference in
      let roles = try roles { $0 == reference }
      return roles.isEmpty ? nil : "\(roles.count) roles reference \(reference)"
    }
  }
}

extension Authorities {
  /// The issuer that a client reads. Some clients recognise a deleted one by the status 500.
  func issuerForRead(_ reference: String) throws(EngineError) -> Issuer {
    do throws(EngineError) { return try issuer(reference) } catch {
      let hasNoDefault = reference == "default" && defaultIssuer.isEmpty
      throw EngineError(status: hasNoDefault ? error.status : 500, messages: error.messages)
    }
  }

  /// An issuer as responses show it. PEM texts end with a line feed here.
  func members(of issuer: Issuer) -> JSONObject {
    // An issuer with addresses of its own has null for the missing ones.
    func urls(_ path: KeyPath<AuthorityAddresses, [String]>) -> JSONValue {
      guard let own = issuer.addresses else { return [] }
      return own[keyPath: path].isEmpty ? JSONValue.null : .strings(own[keyPath: path])
    }
    var members: JSONObject = [
      "ca_chain": .strings(chain(of: issuer).map(\.pem)), "certificate": .string(issuer.certificate.pem),
      "crl_distribution_points": urls(\.crlDistributionPoints),
      "delta_crl_distribution_points": urls(\.deltaCRLDistributionPoints),
      "enable_aia_url_templating": .bool(issuer.addresses?.areTemplates ?? false), "issuer_id": .string(issuer.id),
      "issuer_name": .string(issuer.name), "issuing_certificates": urls(\.issuingCertificates),
      "key_id": .string(issuer.keyID), "leaf_not_after_behavior": .string(issuer.leafNotAfter.rawValue),
      "manual_chain": issuer.manualChain.isEmpty ? JSONValue.null : .strings(issuer.manualChain),
      "ocsp_servers": urls(\.ocspServers),
      "revocation_signature_algorithm": .string(issuer.revocationAlgorithm?.name ?? ""),
      "revoked": .bool(issuer.revoked != nil), "usage": .string(issuer.usage.names),
    ]
    if let revoked = issuer.revoked {
      members["revocation_time"] = .int(revoked.seconds)
      members["revocation_time_rfc3339"] = .string(revoked.rfc3339)
    }
    return members
  }
}
