internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import VaultRecords
internal import X509

extension Authorities {
  /// The issuers and keys of a Vault's mount, with their IDs.
  /// - Parameter storeKey: stores a private key in DER.
  init(vault folder: VaultFolder, storeKey: (_ id: String, _ der: [UInt8]) throws -> Void) throws {
    self.init()
    // Later versions keep the old entry, and note that they have made an issuer of it.
    if try folder.value("config/ca_bundle") != nil, try folder.value("config/legacyMigrationBundleLog") == nil {
      throw VaultDataError.unsupported(
        "a pki mount has its authority in an old format: upgrade to Vault 1.11 or later first")
    }
    try folder.folder("config/key/").forEachObject { id, record in
      let text = SecretBytes(copying: (record["private_key"]?.stringValue ?? "").utf8)
      let key: AsymmetricKey
      do throws(CryptographyError) { key = try AsymmetricKey(pem: text) } catch {
        throw VaultDataError.unsupported(
          "the private key \(id) is of a type that this program lacks: delete it and its issuers on the old server")
      }
      keys.append(
        AuthorityKey(id: id, name: record["name"]?.stringValue ?? "", publicKey: try key.subjectPublicKeyInfo()))
      try storeKey(id, try key.pkcs8().withBytes { Array($0) })
    }
    try folder.folder("config/issuer/").forEachObject { id, record in
      issuers.append(try Issuer(vault: record, id: id))
    }
    let defaults = try folder.json("config/issuers")
    defaultIssuer = defaults?["default"]?.stringValue ?? ""
    defaultFollowsLatest = defaults?["default_follows_latest_issuer"] == true
    defaultKey = try folder.json("config/keys")?["default"]?.stringValue ?? ""
    if let urls = try folder.json("urls") { addresses = try AuthorityAddresses(storedFields: urls) }
    let paths = try folder.json("config/cluster")
    cluster.path = paths?["path"]?.stringValue ?? ""
    cluster.aiaPath = paths?["aia_path"]?.stringValue ?? ""
  }
}

extension Issuer {
  fileprivate init(vault record: JSONObject, id: String) throws {
    guard let block = PEM.first(in: record["certificate"]?.stringValue ?? ""),
      let certificate = try? Certificate(der: block.bytes)
    else { throw VaultDataError.damaged("the certificate of the issuer \(id) cannot be read") }
    self.init(id: id, certificate: certificate)
    name = record["name"]?.stringValue ?? ""
    keyID = record["key_id"]?.stringValue ?? ""
    usage = IssuerUsage(rawValue: Int(clamping: record["usage"]?.int64Value ?? 0)).intersection(.all)
    let behaviours: [LeafNotAfterBehavior] = [.err, .truncate, .permit, .alwaysEnforceErr]
    let behaviour = Int(clamping: record["not_after_behavior"]?.int64Value ?? 0)
    if behaviours.indices.contains(behaviour) { leafNotAfter = behaviours[behaviour] }
    revocationAlgorithm = Self.algorithm(record["revocation_signature_algorithm"]?.int64Value ?? 0)
    manualChain = record["manual_chain"]?.strings ?? []
    if let urls = record["aia_uris"]?.objectValue { addresses = try AuthorityAddresses(storedFields: urls) }
    if record["revoked"] == true {
      revoked =
        record["revocation_time_utc"]?.vaultTime
        ?? Timestamp(seconds: record["revocation_time"]?.int64Value ?? 0)
    }
  }

  /// Vault stores the number that Go's library gives the algorithm.
  private static func algorithm(_ number: Int64) -> SignatureAlgorithm? {
    switch number {
    case 4: .rsa(.sha256)
    case 5: .rsa(.sha384)
    case 6: .rsa(.sha512)
    case 10: .ecdsa(.sha256)
    case 11: .ecdsa(.sha384)
    case 12: .ecdsa(.sha512)
    case 13: .rsaPSS(.sha256)
    case 14: .rsaPSS(.sha384)
    case 15: .rsaPSS(.sha512)
    case 16: .ed25519
    default: nil
    }
  }
}
