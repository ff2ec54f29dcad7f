internal import EngineAPI
internal import JSONText
internal import Primitives

private enum Fields {
  static let certificate = Field.string("certificate", "Certificates in PEM.", required: true).asFreeText
  static let bundle = Field.string("pem_bundle", "Certificates and private keys in PEM.", required: true, secret: true)
    .asFreeText
  static let keyName = Field.string("key_name", "A name for the key, unique in the mount.")
}

extension PKIMount {
  static let importRoutes: [Route<PKIMount>] =
    [
      Route(
        "intermediate/set-signed", otherNames: ["issuers/import/cert"], fields: [Fields.certificate.description],
        summary: "Import the signed certificate of an intermediate",
        help: "Import the root, too. Then certificates have the whole chain.",
        [
          .update: { engine, call in
            try engine.importBundle(try call[Fields.certificate] ?? "", allowsKeys: false)
          }
        ]),
      Route(
        "issuers/import/cert", otherNames: ["intermediate/set-signed"], fields: [Fields.bundle.description],
        summary: "Import certificates of authorities",
        [
          .update: { engine, call in
            try engine.importBundle(try call[Fields.bundle] ?? "", allowsKeys: false)
          }
        ]),
    ]
    + ["issuers/import/bundle", "config/ca"].routes { pattern, others in
      Route(
        pattern, otherNames: others, fields: [Fields.bundle.description],
        summary: "Import authorities with their private keys",
        [
          .update: { engine, call in
            try engine.importBundle(try call[Fields.bundle] ?? "", allowsKeys: true)
          }
        ])
    } + [
      Route(
        "keys/import", fields: [Fields.bundle.description, Fields.keyName.description],
        summary: "Import a private key",
        [
          .update: { engine, call in
            try engine.importKey(try call[Fields.bundle] ?? "", name: try call[Fields.keyName] ?? "")
          }
        ])
    ]
}
