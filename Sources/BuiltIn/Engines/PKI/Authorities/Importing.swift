internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI
internal import X509

extension PKIMount {
  /// Adds the certificates of a text as issuers, with the keys that belong to them. Certificates and keys that the
  /// mount has are not added again.
  func importBundle(_ text: String, allowsKeys: Bool) throws -> Reply {
    let bundle = try ImportedBundle(text, allowsKeys: allowsKeys)
    var summary = ImportSummary()
    var warnings: [String] = []
    try changeAuthorities { authorities, transaction in
      summary = ImportSummary()
      for key in bundle.keys {
        let (entry, isNew) = try add(key, name: "", &authorities, &transaction)
        summary.addKey(entry.id, isNew: isNew)
      }
      for certificate in bundle.certificates {
        if let known = authorities.issuers.first(where: { $0.certificate == certificate }) {
          summary.existingIssuers.append(known.id)
          continue
        }
        let issuer = newIssuer(certificate, authorities)
        authorities.add(issuer)
        summary.importedIssuers.append(issuer.id)
      }
      summary.attach(&authorities)
      warnings = authorities.addressWarnings()
    }
    if summary.isEmpty { warnings.append("The mount already has these certificates and keys.") }
    return .data(summary.members, warnings: warnings)
  }

  private func newIssuer(_ certificate: Certificate, _ authorities: Authorities) -> Issuer {
    var issuer = Issuer(id: context.random.uuid(), certificate: certificate)
    issuer.keyID = authorities.keys.first { $0.publicKey == certificate.publicKey }?.id ?? ""
    // The certificate may forbid its key to sign CRLs.
    if let usage = certificate.keyUsage, !usage.contains(.crlSigning) { issuer.usage.remove(.crlSigning) }
    return issuer
  }

  /// Adds a key unless the mount has it.
  private func add(
    _ key: AsymmetricKey, name: String, _ authorities: inout Authorities, _ transaction: inout Transaction
  ) throws -> (AuthorityKey, isNew: Bool) {
    let publicKey = try key.subjectPublicKeyInfo()
    if let known = authorities.keys.first(where: { $0.publicKey == publicKey }) { return (known, false) }
    let entry = AuthorityKey(id: context.random.uuid(), name: name, publicKey: publicKey)
    try Self.store(KeyChoice(key: key, entry: entry, isNew: true, isExported: false), &authorities, &transaction)
    return (entry, true)
  }

  func importKey(_ text: String, name: String) throws -> Reply {
    let bundle = try ImportedBundle(text, allowsKeys: true)
    guard bundle.keys.count == 1, bundle.certificates.isEmpty, let key = bundle.keys.first else {
      throw EngineError.invalid("only a single key can be present within the pem_bundle for importing")
    }
    let (entry, isNew) = try changeAuthorities { authorities, transaction in
      let (entry, isNew) = try add(key, name: name, &authorities, &transaction)
      var summary = ImportSummary()
      summary.attach(&authorities)
      return (entry, isNew)
    }
    return .data(
      ["key_id": .string(entry.id), "key_name": .string(entry.name), "key_type": .string(key.kind.typeName)],
      warnings: isNew ? [] : ["Key already imported, use key/ endpoint to update name."])
  }
}

/// What an import added, by ID.
private struct ImportSummary {
  var importedIssuers: [String] = []
  var existingIssuers: [String] = []
  var importedKeys: [String] = []
  var existingKeys: [String] = []
  /// Issuers and their keys.
  var mapping: [(issuer: String, key: String)] = []

  var isEmpty: Bool { importedIssuers.isEmpty && importedKeys.isEmpty }

  mutating func addKey(_ id: String, isNew: Bool) {
    if isNew { importedKeys.append(id) } else { existingKeys.append(id) }
  }

  /// Gives issuers without a key the one that belongs to them. It may have been imported later.
  mutating func attach(_ authorities: inout Authorities) {
    var named = StringSet(importedIssuers + existingIssuers)
    for index in authorities.issuers.indices where authorities.issuers[index].keyID.isEmpty {
      let issuer = authorities.issuers[index]
      guard let key = authorities.keys.first(where: { $0.publicKey == issuer.certificate.publicKey }) else { continue }
      authorities.issuers[index].keyID = key.id
      if authorities.defaultIssuer.isEmpty { authorities.defaultIssuer = issuer.id }
      named.insert(issuer.id)
    }
    mapping = authorities.issuers.filter { named.contains($0.id) }.map { ($0.id, $0.keyID) }
  }

  /// Lists without members are null, as clients expect.
  var members: JSONObject {
    func list(_ ids: [String]) -> JSONValue { ids.isEmpty ? JSONValue.null : .strings(ids) }
    return [
      "existing_issuers": list(existingIssuers), "existing_keys": list(existingKeys),
      "imported_issuers": list(importedIssuers), "imported_keys": list(importedKeys),
      "mapping": .object(JSONObject(mapping.map { ($0.issuer, .string($0.key)) })),
    ]
  }
}
