internal import Cryptography
internal import EngineAPI
internal import Primitives
internal import StorageAPI
internal import X509

extension PKIMount {
  /// The current CRL of an issuer. Builds it if it is outdated.
  /// - Parameter isDelta: for the delta CRL, with the changes since the last complete CRL.
  /// - Returns: nil if no issuer with this name and key may sign CRLs, and there is no earlier CRL.
  func crl(of issuer: Issuer, isDelta: Bool, now: Timestamp) throws -> PublishedCRL.Signed? {
    let folder = AuthorityFolder.of(issuer.certificate)
    let settings = try crlConfig()
    return try crlCache.slot(folder).withLock { published in
      // Read the changes first: a revocation during the build then outdates the new CRL.
      let changes = crlCache.currentChanges
      guard let signer = try CRLSigner(for: issuer, in: authorities()) else { return published?.complete }
      let origin = signer.origin(settings)
      if published?.isOutdated(settings, changes, origin, now: now) ?? true {
        let complete = try build(signer, settings, changes, since: nil, now: now)
        published = PublishedCRL(complete: complete, origin: origin)
      }
      guard isDelta, var current = published else { return published?.complete }
      if current.hasOutdatedDelta(settings, changes, now: now) {
        current.delta = try build(signer, settings, changes, since: current.complete, now: now)
        published = current
      }
      return current.delta
    }
  }

  /// Builds and signs a CRL.
  /// - Parameter base: the complete CRL that a delta CRL adds to.
  private func build(
    _ signer: CRLSigner, _ settings: CRLConfig, _ changes: CRLCache.Changes,
    since base: PublishedCRL.Signed?, now: Timestamp
  ) throws -> PublishedCRL.Signed {
    let folder = AuthorityFolder.of(signer.issuer.certificate)
    let nextUpdate = now + settings.expiry.value
    let number = try nextCRLNumber(folder)
    var crl = CRLBuilder(
      number: number, thisUpdate: now, nextUpdate: nextUpdate, baseNumber: base?.number)
    var count: Int64 = 0
    if !settings.isDisabled {
      // A revocation can be stored a moment after its time. An entry that is on both the complete and the delta CRL
      // does no harm.
      let start = base.map { $0.thisUpdate - .minutes(5) }
      for folder in AuthorityFolder.all(signer.issuer.certificate) {
        let index = RevocationIndex(storage: storage.view(folder))
        try index.merge()
        try index.forEach { entry in
          if let start, entry.revoked < start { return }
          crl.add(CRLBuilder.entry(entry.serial, at: entry.revoked))
          count += 1
        }
      }
    }
    if settings.maxEntries > 0, count > settings.maxEntries {
      context.log(
        "a revocation list is longer than max_crl_entries: remove expired certificates with tidy",
        ["issuer": signer.issuer.id, "entries": String(count)])
    }
    let der = try crl.sign(
      issuer: signer.issuer.certificate, key: try signingKey(of: signer.issuer), signer.algorithm)
    return PublishedCRL.Signed(der: der, number: number, thisUpdate: now, nextUpdate: nextUpdate, changes: changes)
  }

  static let listNumber = "number"

  /// Numbers only grow, also over restarts (RFC 5280, section 5.2.3).
  private func nextCRLNumber(_ folder: String) throws -> UInt64 {
    try storage.transaction { transaction in
      let key = folder + Self.listNumber
      let last = try transaction.get(key).flatMap { UInt64(String(decoding: $0, as: UTF8.self)) } ?? 0
      transaction.put(key, Array(String(last + 1).utf8))
      return last + 1
    }
  }
}

/// The issuer that signs a CRL: the one that was asked for, or another one with the same name and key.
struct CRLSigner: Sendable {
  let issuer: Issuer
  let algorithm: SignatureAlgorithm

  /// Nil if none of them may or can.
  init?(for issuer: Issuer, in authorities: Authorities) throws {
    let folder = AuthorityFolder.of(issuer.certificate)
    let candidates = [issuer] + authorities.issuers.filter { AuthorityFolder.of($0.certificate) == folder }
    guard let found = candidates.first(where: { $0.usage.contains(.crlSigning) && !$0.keyID.isEmpty }) else {
      return nil
    }
    self.issuer = found
    algorithm = try found.signatureAlgorithm()
  }

  func origin(_ settings: CRLConfig) -> PublishedCRL.Origin {
    PublishedCRL.Origin(algorithm: algorithm.name, isEmpty: settings.isDisabled)
  }
}

extension Issuer {
  /// How it signs CRLs and OCSP responses.
  func signatureAlgorithm() throws -> SignatureAlgorithm {
    if let revocationAlgorithm { return revocationAlgorithm }
    let key = try AsymmetricKey(subjectPublicKeyInfo: certificate.publicKey)
    guard let usual = SignatureAlgorithm(for: key.kind) else {
      throw EngineError.invalid("the key of the issuer \(id) cannot sign revocation lists")
    }
    return usual
  }
}
