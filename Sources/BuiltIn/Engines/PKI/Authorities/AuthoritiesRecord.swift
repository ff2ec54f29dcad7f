internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import X509

/// The stored form of `Authorities`.
extension Authorities: Record {
  static let schema: RecordSchema<Authorities> = RecordSchema("the PKI issuers", times: .rfc3339) { authorities in
    authorities.state(\.issuers, "issuers").essential()
    authorities.state(\.keys, "keys").essential()
    authorities.state(\.defaultIssuer, "default_issuer")
    authorities.state(\.defaultKey, "default_key")
    authorities.state(\.defaultFollowsLatest, "default_follows_latest_issuer")
    authorities.state(\.addresses, "urls")
    authorities.include(\.cluster)
    authorities.state(\.changed, "changed")
  }
}

extension AuthorityKey: Record {
  static let schema: RecordSchema<AuthorityKey> = RecordSchema("a PKI key") { key in
    key.state(\.id, "id").essential().shown(as: "key_id")
    key.state(\.name, "name").shown(as: "key_name")
    key.state(
      \.publicKey, members: { ["public_key": .string(Base64.encode($0))] },
      decode: { $0["public_key"]?.stringValue.flatMap { try? Base64.decode($0) } })
    key.show("key_type") { .string((try? AsymmetricKey(subjectPublicKeyInfo: $0.publicKey).kind.typeName) ?? "") }
    key.show("subject_key_id") { .string(Hex.pairs(Certificate.keyID(ofPublicKey: $0.publicKey), separator: ":")) }
  }
}

/// Not a `Record`, because a certificate has no default.
extension Issuer: RecordValue {
  static func decoded(_ json: JSONValue, _ units: StoredUnits) -> Issuer? { Issuer(members: json) }

  var shown: JSONValue {
    var members: JSONObject = [
      "id": .string(id), "name": .string(name), "certificate": .string(Base64.encode(certificate.der)),
      "key_id": .string(keyID), "usage": .int(usage.rawValue), "leaf_not_after": .string(leafNotAfter.rawValue),
      "revocation_algorithm": .string(revocationAlgorithm?.name ?? ""), "manual_chain": .strings(manualChain),
    ]
    if let addresses { members["urls"] = .object(addresses.storedFields) }
    if let revoked { members["revoked"] = .string(revoked.rfc3339) }
    return .object(members)
  }

  private init?(members: JSONValue) {
    guard let id = members["id"]?.stringValue, let text = members["certificate"]?.stringValue,
      let der = try? Base64.decode(text), let certificate = try? Certificate(der: der)
    else { return nil }
    self.init(id: id, certificate: certificate)
    name = members["name"]?.stringValue ?? ""
    keyID = members["key_id"]?.stringValue ?? ""
    usage = IssuerUsage(rawValue: Int(clamping: members["usage"]?.int64Value ?? 0))
    leafNotAfter = LeafNotAfterBehavior(rawValue: members["leaf_not_after"]?.stringValue ?? "") ?? .err
    revocationAlgorithm = SignatureAlgorithm(name: members["revocation_algorithm"]?.stringValue ?? "")
    manualChain = members["manual_chain"]?.arrayValue?.compactMap(\.stringValue) ?? []
    if let urls = members["urls"]?.objectValue {
      guard let own = try? AuthorityAddresses(storedFields: urls) else { return nil }
      addresses = own
    }
    revoked = members["revoked"]?.stringValue.flatMap { Timestamp(rfc3339: $0) }
  }
}
