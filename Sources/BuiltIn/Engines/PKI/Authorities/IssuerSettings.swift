internal import Cryptography
internal import EngineAPI
internal import Primitives
internal import X509

extension Issuer {
  /// Changes the settings that the request contains.
  mutating func apply(_ call: Call, _ authorities: Authorities) throws {
    if let name = try call[AuthorityFields.issuerName] {
      try authorities.checkNew(issuerName: name, for: id)
      self.name = name
    }
    if let text = try call[IssuerFields.leafNotAfter], !text.isEmpty {
      guard let behavior = LeafNotAfterBehavior(rawValue: text) else {
        throw EngineError.invalid(
          "Unknown value for field `leaf_not_after_behavior`. Possible values are `err`, `truncate`, and `permit`.")
      }
      leafNotAfter = behavior
    }
    if let names = try call[IssuerFields.usage] { try apply(usage: names) }
    if let text = try call[IssuerFields.revocationAlgorithm] { try apply(revocationAlgorithm: text) }
    if let references = try call[IssuerFields.manualChain] { try apply(chain: references, authorities) }
    var own = addresses ?? AuthorityAddresses()
    try AuthorityAddresses.issuerSchema.update(&own, from: call, isNew: false)
    addresses = own.isEmpty ? nil : own
  }

  private mutating func apply(usage names: [String]) throws(EngineError) {
    guard let usage = IssuerUsage(names: names) else {
      throw .invalid(
        "Unable to parse specified usages: [\(names.joined(separator: " "))] - valid values are "
          + IssuerUsage.all.names)
    }
    if revoked != nil, usage.contains(.issuingCertificates) {
      throw .invalid(
        "This issuer was revoked; unable to modify its usage to include certificate signing again. Reissue this "
          + "certificate (preferably with a new key) and modify that entry instead.")
    }
    self.usage = usage
  }

  private mutating func apply(revocationAlgorithm text: String) throws(EngineError) {
    if text.isEmpty {
      revocationAlgorithm = nil
      return
    }
    guard let algorithm = SignatureAlgorithm(name: text) else {
      throw .invalid("unknown revocation_signature_algorithm \(text); an example is SHA256WithRSA")
    }
    let kind = try? AsymmetricKey(subjectPublicKeyInfo: certificate.publicKey).kind
    guard let kind, algorithm.suits(kind) else {
      let type = kind?.algorithmName ?? "unknown"
      throw .invalid("unable to use issuer of type \(type) to sign with \(algorithm.goName) key type")
    }
    revocationAlgorithm = algorithm
  }

  private mutating func apply(chain references: [String], _ authorities: Authorities) throws(EngineError) {
    var chain: [String] = []
    for reference in references where !reference.isEmpty {
      let other = reference == "self" ? id : try authorities.issuer(reference).id
      if chain.isEmpty, other != id {
        throw .invalid("expected first cert in chain to be a self-reference, but was: \(reference)/\(other)")
      }
      chain.append(other)
    }
    manualChain = chain
  }
}

extension AsymmetricKey.Kind {
  /// The name of the algorithm in error messages.
  var algorithmName: String {
    switch self {
    case .rsa: "RSA"
    case .ecdsa: "ECDSA"
    case .ed25519: "Ed25519"
    case .mlDSA: "ML-DSA"
    case .mlKEM: "ML-KEM"
    }
  }
}

extension SignatureAlgorithm {
  /// The name in error messages that clients match.
  fileprivate var goName: String {
    switch self {
    case .ecdsa(let hash): "ECDSA-SHA\(hash.outputBytes * 8)"
    case .rsa(let hash): "SHA\(hash.outputBytes * 8)-RSA"
    case .rsaPSS(let hash): "SHA\(hash.outputBytes * 8)-RSAPSS"
    case .ed25519: "Ed25519"
    }
  }
}
