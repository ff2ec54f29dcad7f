internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SSHKeys
internal import StorageAPI

private enum Fields {
  static let privateKey = Field.string(
    "private_key", "The authority's private key in OpenSSH's format or PEM, without a passphrase.", secret: true
  ).asFreeText
  static let publicKey = Field.string("public_key", "The public key that belongs to private_key.").asFreeText
  static let generates = Field.bool(
    "generate_signing_key", "Generate a new key pair. The default if the request contains no keys.")
  static let type = Field.string(
    "key_type",
    "The type of the generated key: ssh-rsa (the default), ecdsa-sha2-nistp256, ecdsa-sha2-nistp384, "
      + "ecdsa-sha2-nistp521 or ssh-ed25519; also rsa, ec or ed25519.")
  static let bits = Field.int(
    "key_bits", "The length of the generated key, for rsa (4096 by default) and ec (256 by default).")
  static let managedName = FieldDescription.refused("managed_key_name", .string, because: "there are no managed keys")
  static let managedID = FieldDescription.refused("managed_key_id", .string, because: "there are no managed keys")
}

extension SSHMount {
  private static let rsaBits = 4096

  static let authorityRoutes: [Route<SSHMount>] = [
    Route(
      "config/ca",
      fields: [
        Fields.privateKey.description, Fields.publicKey.description, Fields.generates.description,
        Fields.type.description, Fields.bits.description, Fields.managedName,
        Fields.managedID,
      ],
      summary: "The key pair of the certificate authority",
      help: """
        A write generates or imports a key pair. A read returns the public key. A write fails if a key pair exists: \
        delete it first.
        """,
      [
        .read: { engine, _ in
          guard let authority = try engine.storedAuthority() else { throw SSHMount.noAuthority }
          return .data(["public_key": .string(authority.publicLine)])
        },
        .update: { engine, call in try engine.configureAuthority(call) },
        .delete: { engine, _ in
          try engine.storage.delete(SSHMount.authorityKey)
          return .none
        },
      ]),
    Route(
      "public_key", traits: .unauthenticated, summary: "The authority's public key as plain text",
      help: "For the file of sshd's setting TrustedUserCAKeys, or for a line with @cert-authority in known_hosts.",
      [
        .read: { engine, _ in
          guard let authority = try engine.storedAuthority() else { return .none }
          return Reply(.raw(contentType: "text/plain", Array(authority.publicLine.utf8)))
        }
      ]),
  ]

  private func configureAuthority(_ call: Call) throws -> Reply {
    let privateText = try call[Fields.privateKey] ?? ""
    let publicText = try call[Fields.publicKey] ?? ""
    let hasNoKeys = privateText.isEmpty && publicText.isEmpty
    let generates = try call[Fields.generates] ?? hasNoKeys
    if generates && !hasNoKeys {
      throw EngineError.invalid(
        "public_key and private_key must not be set when generate_signing_key is set to true")
    }
    if !generates && (privateText.isEmpty || publicText.isEmpty) {
      throw EngineError.invalid(
        "if generate_signing_key is false, either both public_key and private_key or a managed key must be provided")
    }
    let kind =
      generates
      ? try KeyParameters.kind(
        type: try call[Fields.type] ?? "ssh-rsa", bits: try call[Fields.bits] ?? 0, rsaBits: Self.rsaBits) : nil
    // Check this before generating a key, which takes long.
    if try storage.get(Self.authorityKey) != nil { throw Self.isConfigured }

    let authority: Authority
    if let kind {
      let key = try AsymmetricKey.generate(kind)
      authority = Authority(key: key, publicLine: try PublicKey(key).line + "\n")
    } else {
      authority = try imported(privateText, publicText)
    }
    let record = try authority.encoded()
    try storage.transaction { transaction in
      if try transaction.get(Self.authorityKey) != nil { throw Self.isConfigured }
      transaction.put(Self.authorityKey, record)
    }
    return generates ? .data(["public_key": .string(authority.publicLine)]) : .none
  }

  private static let isConfigured = EngineError.invalid(
    "keys are already configured; delete them before reconfiguring")

  private func imported(_ privateText: String, _ publicText: String) throws -> Authority {
    let key: AsymmetricKey
    do throws(SSHKeyError) { key = try PrivateKeyText.read(privateText) } catch {
      throw EngineError.invalid("Unable to parse private_key as an SSH private key: \(error)")
    }
    let publicKey: PublicKey
    do throws(SSHKeyError) { publicKey = try PublicKey(line: publicText) } catch {
      throw EngineError.invalid("Unable to parse public_key as an SSH public key: \(error)")
    }
    guard try PublicKey(key).blob == publicKey.blob else {
      throw EngineError.invalid("public_key and private_key do not belong together")
    }
    // Programs that trust the authority need the complete line, but the input can be only its base64 part.
    let isCompleteLine = publicText.hasPrefix(publicKey.algorithm.rawValue)
    return Authority(key: key, publicLine: isCompleteLine ? publicText : publicKey.line + "\n")
  }
}
