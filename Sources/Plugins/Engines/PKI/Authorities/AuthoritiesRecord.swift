internal import JSONText
internal import Primitives
internal import StorageAPI
internal import X509

/// The stored form of `Authorities`.
extension Authorities {
  static let damaged = StoreError.damaged("the record of the PKI issuers cannot be read: restore a snapshot")

  var record: [UInt8] {
    JSONText(
      [
        "issuers": .array(issuers.map { .object($0.members) }), "keys": .array(keys.map { .object($0.members) }),
        "default_issuer": .string(defaultIssuer), "default_key": .string(defaultKey),
        "default_follows_latest_issuer": .bool(defaultFollowsLatest), "urls": .object(addresses.members),
        "cluster_path": .string(clusterPath), "cluster_aia_path": .string(clusterAIAPath),
        "changed": .string(changed.rfc3339),
      ] as JSONObject
    ).bytes
  }

  init(record bytes: [UInt8]) throws(StoreError) {
    guard let record = try? JSONParser.parse(bytes, limits: .unlimited), let issuers = record["issuers"]?.arrayValue,
      let keys = record["keys"]?.arrayValue
    else { throw Self.damaged }
    for member in issuers {
      guard let issuer = Issuer(members: member) else { throw Self.damaged }
      self.issuers.append(issuer)
    }
    for member in keys {
      guard let id = member["id"]?.stringValue, let text = member["public_key"]?.stringValue,
        let publicKey = try? Base64.decode(text)
      else { throw Self.damaged }
      self.keys.append(AuthorityKey(id: id, name: member["name"]?.stringValue ?? "", publicKey: publicKey))
    }
    defaultIssuer = record["default_issuer"]?.stringValue ?? ""
    defaultKey = record["default_key"]?.stringValue ?? ""
    defaultFollowsLatest = record["default_follows_latest_issuer"]?.boolValue ?? false
    addresses = AuthorityAddresses(members: record["urls"] ?? .null)
    changed = record["changed"]?.stringValue.flatMap { Timestamp(rfc3339: $0) } ?? changed
    clusterPath = record["cluster_path"]?.stringValue ?? ""
    clusterAIAPath = record["cluster_aia_path"]?.stringValue ?? ""
  }
}

extension AuthorityKey {
  fileprivate var members: JSONObject {
    ["id": .string(id), "name": .string(name), "public_key": .string(Base64.encode(publicKey))]
  }
}

extension Issuer {
  fileprivate var members: JSONObject {
    var members: JSONObject = [
      "id": .string(id), "name": .string(name), "certificate": .string(Base64.encode(certificate.der)),
      "key_id": .string(keyID), "usage": .int(usage.rawValue), "leaf_not_after": .string(leafNotAfter.rawValue),
      "revocation_algorithm": .string(revocationAlgorithm?.name ?? ""), "manual_chain": .strings(manualChain),
    ]
    if let addresses { members["urls"] = .object(addresses.members) }
    if let revoked { members["revoked"] = .string(revoked.rfc3339) }
    return members
  }

  fileprivate init?(members: JSONValue) {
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
    addresses = members["urls"].map { AuthorityAddresses(members: $0) }
    revoked = members["revoked"]?.stringValue.flatMap { Timestamp(rfc3339: $0) }
  }
}

extension AuthorityAddresses {
  /// The fields of `config/urls`, which are also those of the stored record.
  var members: JSONObject {
    [
      "crl_distribution_points": .strings(crlDistributionPoints),
      "delta_crl_distribution_points": .strings(deltaCRLDistributionPoints), "enable_templating": .bool(areTemplates),
      "issuing_certificates": .strings(issuingCertificates), "ocsp_servers": .strings(ocspServers),
    ]
  }

  init(members: JSONValue) {
    func list(_ name: String) -> [String] { members[name]?.arrayValue?.compactMap(\.stringValue) ?? [] }
    issuingCertificates = list("issuing_certificates")
    crlDistributionPoints = list("crl_distribution_points")
    deltaCRLDistributionPoints = list("delta_crl_distribution_points")
    ocspServers = list("ocsp_servers")
    areTemplates = members["enable_templating"]?.boolValue ?? false
  }
}
