internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI
internal import X509

private enum Fields {
  static let number = Field.int("crl_number", "The number of the list, which must be higher than that of earlier ones.")
  static let baseNumber = Field.int(
    "delta_crl_base_number", "For a list of changes: the number of the complete list. -1 by default, for none.")
  static let format = Field.string("format", "`pem`, or `der` for DER in base64.")
  static let nextUpdate = Field.durationText("next_update", "How long the list is valid, 72h by default.")
  static let revoked = Field.any(
    "revoked_certs",
    """
    A list of objects with serial_number, revocation_time and, if needed, extensions. The list gets only these, \
    and not the certificates that were revoked with revoke.
    """)
  static let extensions = Field.any("extensions", "A list of objects with id, critical and value, which is in base64.")
  static let crls = Field.strings("crls", "Revocation lists of this issuer in PEM.").asFreeText
}

extension PKIMount {
  /// CRLs with contents that the caller determines, for example for an authority that is kept offline.
  static let customCRLRoutes: [Route<PKIMount>] = [
    Route(
      "issuer/{issuer_ref}/sign-revocation-list",
      fields: [
        Fields.number.description, Fields.baseNumber.description, Fields.format.description,
        Fields.nextUpdate.description, Fields.revoked.description, Fields.extensions.description,
      ],
      summary: "Sign a revocation list with these entries",
      [
        .update: { engine, call in
          let entries = try call[Fields.revoked].map { try CustomEntries.read($0) } ?? []
          let extensions = try call[Fields.extensions].map { try CustomEntries.extensions($0) } ?? []
          var reply = try engine.signCRL(call, entries, extensions)
          if !call.has(Fields.revoked), try engine.hasRevocations(call.capture("issuer_ref")) {
            reply.warnings.append(
              "This list is empty, although the issuer has revoked certificates. Clients that get it accept them again. "
                + "Name them in revoked_certs, or publish the issuer's own list.")
          }
          return reply
        }
      ]),
    Route(
      "issuer/{issuer_ref}/resign-crls",
      fields: [
        Fields.number.description, Fields.baseNumber.description, Fields.format.description,
        Fields.nextUpdate.description, Fields.crls.description,
      ],
      summary: "Merge revocation lists of an issuer", help: "For an issuer that several clusters use.",
      [.update: { engine, call in try engine.mergeCRLs(call) }]),
  ]

  private func hasRevocations(_ reference: String) throws -> Bool {
    try AuthorityFolder.all(try authorities().issuer(reference).certificate).contains { folder in
      try !RevocationIndex(storage: storage.view(folder)).isEmpty()
    }
  }

  private func mergeCRLs(_ call: Call) throws -> Reply {
    let issuer = try authorities().issuer(call.capture("issuer_ref"))
    var entries: [CRL.Entry] = []
    var known: Set<SerialNumber> = []
    for (index, text) in try (call[Fields.crls] ?? []).enumerated() {
      guard let blocks = PEM.all(in: text), blocks.count == 1, let crl = try? CRL(der: blocks[0].bytes)
      else { throw EngineError.invalid("failed decoding crl \(index): invalid crl; should be one PEM block only") }
      guard crl.isSigned(by: issuer.certificate) else {
        throw EngineError.invalid("CRL index: \(index) was not signed by requested issuer")
      }
      for entry in try crl.entries() where known.insert(entry.serial).inserted { entries.append(entry) }
    }
    return try signCRL(call, entries, [])
  }

  private func signCRL(
    _ call: Call, _ entries: [CRL.Entry], _ extensions: [CertificateExtension]
  ) throws -> Reply {
    let issuer = try authorities().issuer(call.capture("issuer_ref"), for: .crlSigning)
    guard let number = UInt64(exactly: try call[Fields.number] ?? 0) else {
      throw EngineError.invalid("crl_number parameter must be 0 or greater")
    }
    let base = UInt64(exactly: try call[Fields.baseNumber] ?? -1)
    let format = try call[Fields.format] ?? "pem"
    guard format == "pem" || format == "der" else { throw EngineError.invalid("unknown format value of \(format)") }
    let text = try call[Fields.nextUpdate] ?? "72h"
    guard let lifetime = TimeSpan(api: text) else {
      throw EngineError.invalid("invalid value for next_update: \(Coercion.durationReason(text))")
    }
    guard lifetime > .zero else { throw EngineError.invalid("next_update parameter must be greater than 0") }

    var crl = CRLBuilder(
      number: number, thisUpdate: call.now, nextUpdate: call.now + lifetime, baseNumber: base)
    for entry in entries {
      crl.add(CRLBuilder.entry(entry.serial, at: entry.revoked, extensions: entry.extensions))
    }
    let der = try crl.sign(
      issuer: issuer.certificate, key: try signingKey(of: issuer), try issuer.signatureAlgorithm(),
      extensions: extensions)
    return .data(["crl": .string(format == "pem" ? PEM.encode("X509 CRL", der) : Base64.encode(der))])
  }
}
