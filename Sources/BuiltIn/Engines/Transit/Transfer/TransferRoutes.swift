internal import EngineAPI
internal import JSONText
internal import Primitives

/// Import, export, backup and certificates of keys.
extension TransitMount {
  enum TransferFields {
    static let exportType = Field.string(
      "type", "encryption-key, signing-key, hmac-key, cmac-key, public-key or certificate-chain.")
    static let version = Field.string("version", "A version or `latest`; all versions if it is absent.")
    static let backup = Field.string("backup", "A backup from `backup`.", secret: true)
    static let force = Field.bool("force", "Whether to replace an existing key with that name.")
    static let ciphertext = Field.string(
      "ciphertext",
      """
      A new AES-256 key, encrypted with the public key from `wrapping_key` (RSA-OAEP), followed by the key to \
      import, wrapped with that AES key (AES-KWP, RFC 5649); in base64.
      """)
    static let publicKey = Field.string(
      "public_key", "A public key in PEM, to import only that. It can then verify and encrypt."
    ).asFreeText
    static let hashFunction = Field.string("hash_function", "The hash of OAEP: SHA1, SHA224, SHA256, SHA384, SHA512.")
    static let hash = Field.string("hash", "The hash of OAEP: SHA1, SHA224, SHA256, SHA384, SHA512.")
    static let allowRotation = Field.bool("allow_rotation", "Whether the server can rotate the imported key.")
    static let numberedVersion = Field.int("version", "The key version; the latest if it is absent.")
    static let destination = Field.string("destination", "The RSA key that encrypts the exported key.")
    static let source = Field.string("source", "The key to export.")
    static let request = Field.string("csr", "A certificate request in PEM; its subject and extensions are used.")
      .asFreeText
    static let chain = Field.string("certificate_chain", "Certificates in PEM, the leaf certificate first.").asFreeText
  }

  static let transferRoutes = exportRoutes + wrappedExportRoutes + keyTransferRoutes

  private static let exportRoutes: [Route<TransitMount>] =
    ["", "/{version}"].map { tail in
      Route(
        RoutePattern(stringLiteral: "export/{type}/{name}" + tail),
        fields: [TransferFields.exportType.description, Fields.name.description, TransferFields.version.description],
        summary: "Export a key",
        otherPaths: { mount, call in try mount.pathsOfVersions(call, key: call.capture("name")) },
        [.read: { mount, call in try mount.export(call) }])
    }

  private static let wrappedExportRoutes: [Route<TransitMount>] = ["", "/{version}"].map { tail in
    Route(
      RoutePattern(stringLiteral: "byok-export/{destination}/{source}" + tail),
      fields: [
        TransferFields.destination.description, TransferFields.source.description, TransferFields.version.description,
        TransferFields.hash.description,
      ],
      summary: "Export a key, wrapped for import into another mount",
      otherPaths: { mount, call in try mount.pathsOfVersions(call, key: call.capture("source")) },
      [.read: { mount, call in try mount.wrapForExport(call) }])
  }

  private static let keyTransferRoutes: [Route<TransitMount>] = [
    Route(
      "backup/{name}", fields: [Fields.name.description],
      summary: "Back up a key with all its versions, in plaintext",
      [.read: { mount, call in try mount.backUp(call) }]),
    Route(
      "restore/{name...?}",
      fields: [Fields.name.description, TransferFields.backup.description, TransferFields.force.description],
      summary: "Restore a key from a backup", otherPaths: { _, call in pathsOfRestoredKey(call) },
      [.update: { mount, call in try mount.restore(call) }]),
    Route(
      "wrapping_key", summary: "The public key that wraps keys for import",
      [.read: { mount, _ in try mount.showWrappingKey() }]),
    Route(
      "keys/{name}/import",
      fields: [
        Fields.name.description, Fields.type.description, Fields.parameterSet.description,
        TransferFields.ciphertext.description,
        TransferFields.publicKey.description,
        TransferFields.hashFunction.description, Fields.derived.description, Fields.convergent.description,
        Fields.exportable.description, Fields.plaintextBackup.description, TransferFields.allowRotation.description,
        Fields.rotationPeriod.description, Fields.context.description,
      ],
      summary: "Import a key", [.update: { mount, call in try mount.importKey(call) }]),
    Route(
      "keys/{name}/import_version",
      fields: [
        Fields.name.description, TransferFields.ciphertext.description, TransferFields.publicKey.description,
        TransferFields.hashFunction.description, TransferFields.numberedVersion.description,
      ],
      summary: "Import a new version, or the private key of an existing version",
      [.update: { mount, call in try mount.importVersion(call) }]),
    Route(
      "keys/{name}/csr",
      fields: [
        Fields.name.description, TransferFields.numberedVersion.description, TransferFields.request.description,
      ],
      summary: "Create a certificate request", [.update: { mount, call in try mount.requestText(call) }]),
    Route(
      "keys/{name}/set-certificate",
      fields: [
        Fields.name.description, TransferFields.numberedVersion.description, TransferFields.chain.description,
      ],
      summary: "Store a certificate chain with a key",
      [.update: { mount, call in try mount.setCertificate(call) }]),
  ]
}
