internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import StorageAPI
internal import X509

/// The issuers of a mount with their keys and settings. They are one record, because a request to issue a certificate
/// needs most of them, and because changes often affect several.
struct Authorities: Sendable {
  var issuers: [Issuer] = []
  var keys: [AuthorityKey] = []
  /// IDs, or empty.
  var defaultIssuer = ""
  var defaultKey = ""
  /// Whether a new issuer becomes the default.
  var defaultFollowsLatest = false
  var addresses = AuthorityAddresses()
  var cluster: ClusterAddresses = ClusterAddresses()
  /// When the record changed, for clients that have a copy of a certificate.
  var changed = Timestamp(seconds: 0)
  /// The chains of issuers, by ID. Empty until `authorities()` has computed them.
  var chains: StringMap<[Certificate]> = [:]
  /// The commit that wrote the record, or 0 if there is none.
  var index: CommitIndex = 0

  /// - Parameter reference: an ID, a name, or `default`.
  func issuer(_ reference: String) throws(EngineError) -> Issuer {
    if reference == "default", defaultIssuer.isEmpty { throw .invalid("no default issuer currently configured") }
    guard let issuer = findIssuer(reference) else {
      throw .invalid("unable to find PKI issuer for reference: \(reference)")
    }
    return issuer
  }

  /// The issuer if it may be used for this.
  func issuer(_ reference: String, for usage: IssuerUsage) throws(EngineError) -> Issuer {
    let issuer = try issuer(reference)
    guard issuer.usage.isSuperset(of: usage) else {
      throw .invalid(
        "error while attempting to use issuer \(issuer.id): requested usage \(usage.requestedName) for issuer "
          + "[id:\(issuer.id) / name:\(issuer.name)] but only had usage \(issuer.usage.names)")
    }
    return issuer
  }

  func findIssuer(_ reference: String) -> Issuer? {
    let reference = reference == "default" ? defaultIssuer : reference
    guard !reference.isEmpty else { return nil }
    return issuers.first { $0.id == reference } ?? issuers.first { $0.name == reference }
  }

  /// The issuer in this mount that signed the certificate.
  /// - Parameter verifies: false for certificates that the mount itself has stored.
  func issuer(of certificate: Certificate, verifies: Bool) -> Issuer? {
    let sameName = issuers.filter { $0.certificate.subject.der == certificate.issuer.der }
    let sameKey = sameName.first {
      !certificate.authorityKeyID.isEmpty && $0.certificate.subjectKeyID == certificate.authorityKeyID
    }
    if !verifies, let sameKey { return sameKey }
    return sameName.first { certificate.hasSignature(of: $0.certificate) }
  }

  /// - Parameter reference: an ID, a name, or `default`.
  func key(_ reference: String) throws(EngineError) -> AuthorityKey {
    if reference == "default", defaultKey.isEmpty { throw .invalid("no default key currently configured") }
    guard let key = findKey(reference) else {
      throw .invalid("unable to find PKI key for reference: \(reference)")
    }
    return key
  }

  func findKey(_ reference: String) -> AuthorityKey? {
    let reference = reference == "default" ? defaultKey : reference
    guard !reference.isEmpty else { return nil }
    return keys.first { $0.id == reference } ?? keys.first { $0.name == reference }
  }
}

/// The public part of a key pair. The private part is a record of its own.
struct AuthorityKey: Sendable {
  var id: String = ""
  /// Empty if it has none.
  var name = ""
  /// The SubjectPublicKeyInfo in DER.
  var publicKey: [UInt8] = []
}

extension IssuerUsage {
  /// The name of a single usage.
  fileprivate var requestedName: String { names.split(separator: ",").first.map { String($0) } ?? "" }
}

extension PKIMount {
  static let authoritiesKey = "authorities"
  static func privateKeyKey(_ id: String) -> String { "keys/" + id }

  /// The current issuers and keys.
  func authorities() throws -> Authorities {
    guard let stored = try storage.get(Self.authoritiesKey) else { return Authorities() }
    if let cached = cachedAuthorities.withLock({ $0 }), cached.index == stored.index { return cached }
    var authorities = try Authorities(encoded: stored.bytes)
    authorities.index = stored.index
    for issuer in authorities.issuers { authorities.chains[issuer.id] = authorities.computedChain(of: issuer) }
    cachedAuthorities.withLock { [authorities] in $0 = authorities }
    return authorities
  }

  /// Changes the record. `body` can write other records in the same transaction. It may run several times.
  @discardableResult
  func changeAuthorities<R>(_ body: (inout Authorities, inout Transaction) throws -> R) throws -> R {
    try storage.transaction { transaction in
      let stored = try transaction.get(Self.authoritiesKey).map { try Authorities(encoded: $0) }
      var authorities = stored ?? Authorities()
      let result = try body(&authorities, &transaction)
      // Other versions store the members in another order, so the stored bytes would always differ.
      if authorities.encoded != stored?.encoded {
        authorities.changed = context.clock.now()
        transaction.put(Self.authoritiesKey, authorities.encoded)
      }
      return result
    }
  }

  /// The private key of an issuer, to sign certificates, CRLs and OCSP responses with `AsymmetricKey.signed`.
  func signingKey(of issuer: Issuer) throws -> AsymmetricKey {
    guard !issuer.keyID.isEmpty else {
      throw EngineError.invalid("the issuer \(issuer.id) has no private key in this mount")
    }
    return try privateKey(issuer.keyID)
  }

  func privateKey(_ id: String) throws -> AsymmetricKey {
    if let cached = cachedKeys.withLock({ $0[id] }) { return cached }
    guard let stored = try storage.get(Self.privateKeyKey(id)),
      let key = try? AsymmetricKey(pkcs8: SecretBytes(copying: stored.bytes))
    else { throw StoreError.damaged("a private key of the PKI engine cannot be read: restore a snapshot") }
    cachedKeys.withLock { $0[id] = key }
    return key
  }
}
