internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import X509

private enum Fields {
  static let addsConstraints = Field.bool(
    "add_basic_constraints", "Mark the request as one for an authority. Some issuers need that.")
}

extension PKIMount {
  private static let intermediateFields =
    [AuthorityFields.kind.description, Fields.addsConstraints.description] + AuthorityFields.newKey
    + AuthorityFields.signature + AuthorityFields.names + AuthorityFields.output

  static let intermediateRoutes: [Route<PKIMount>] =
    ["intermediate/generate/{exported}", "issuers/generate/intermediate/{exported}"].routes { pattern, others in
      Route(
        pattern, otherNames: others, fields: intermediateFields,
        summary: "Generate a key and a certificate request for an authority",
        help: "Another authority signs the request. Import its certificate with intermediate/set-signed.",
        otherPaths: { engine, call in
          try engine.pathsOfExistingKey(call)
            + (call.capture("exported") == "existing" ? ["intermediate/cross-sign"] : [])
        },
        [.update: { engine, call in try engine.requestIntermediate(call, kind: call.capture("exported")) }])
    } + [
      Route(
        "intermediate/cross-sign",
        otherNames: ["intermediate/generate/existing", "issuers/generate/intermediate/existing"],
        fields: intermediateFields,
        summary: "Create a certificate request for an existing key",
        help: """
          If an older root signs the request with the same subject, clients that trust only the older root accept \
          certificates of this key, too.
          """,
        otherPaths: { engine, call in try engine.pathsOfExistingKey(call) },
        [.update: { engine, call in try engine.requestIntermediate(call, kind: "existing") }])
    ]

  private func requestIntermediate(_ call: Call, kind: String) throws -> Reply {
    let format = try CertificateFormat(call)
    let request = try AuthorityRequest(call)
    let choice = try chooseKey(call, kind: kind)
    guard
      let algorithm = SignatureAlgorithm(
        for: choice.key.kind, bits: Int(clamping: try call[AuthorityFields.signatureBits] ?? 0),
        usesPSS: try call[AuthorityFields.usesPSS] ?? false)
    else { throw EngineError.invalid("the key cannot sign with this number of signature_bits") }
    var extensions: [CertificateExtension] = []
    if !request.names.isEmpty {
      extensions.append(.alternativeNames(request.names, isCritical: request.subject.isEmpty))
    }
    if try call[Fields.addsConstraints] ?? false { extensions.append(.basicConstraints(isAuthority: true)) }
    let der = try CertificateSigningRequest.signed(
      subject: request.subject.der, extensions: extensions, by: choice.key, algorithm)
    let warnings = try changeAuthorities { authorities, transaction in
      try Self.store(choice, &authorities, &transaction)
      return authorities.addressWarnings(isIntermediate: true)
    }
    var data: JSONObject = [
      "csr": .string(try format.text("CERTIFICATE REQUEST", der, key: choice.exportedKey, chain: [])),
      "key_id": .string(choice.entry.id),
    ]
    try data.add(choice, call, format)
    return .data(data, warnings: warnings)
  }
}
