internal import Cryptography
internal import Files
package import Primitives
internal import SecretMemory
package import ServerLogging
internal import X509

/// The certificate of one pod's listeners (`managed_certificate`). The pod issues it to itself, and renews it.
package final class PodCertificate: Sendable {
  private struct State {
    var issued: (time: Timestamp, authority: [UInt8])?
    var failure: String = ""
  }

  private static let days: Int64 = 90
  private static let renewal: TimeSpan = .hours(24 * 30)

  private let authority: PodAuthority
  private let folder: String
  private let names: [String]
  private let clock: WallClock
  private let random: RandomSource
  private let state: Locked<State> = Locked(State())

  package init(_ authority: PodAuthority, folder: String, names: [String], clock: WallClock, random: RandomSource) {
    self.authority = authority
    self.folder = folder
    self.names = names
    self.clock = clock
    self.random = random
  }

  /// Whether the CA that the server's pods share has issued the TLS certificate of this pod's listeners. False while
  /// they have a temporary one that no client trusts.
  package var isTrusted: Bool { state.withLock { $0.issued != nil } }

  /// Writes the pod's first TLS certificate, and must be called before the server listens. The key of the pods' shared
  /// CA is derived from the seal key, but nodes must talk to each other before they generate the seal key, so they may
  /// begin with a certificate that no client trusts.
  package func prepare(log: Logger) throws {
    maintain(log: log, isUnsealed: false)
    if isTrusted { return }
    let standIn = try ServerCertificate(
      names: names, title: "Coffer starting", now: clock.now(), random: random)
    try write(standIn.certificatePEM, key: standIn.keyPEM, authority: standIn.authorityPEM)
  }

  package func maintain(log: Logger, isUnsealed: Bool) {
    var failure = ""
    do { try renewIfDue(isUnsealed: isUnsealed) } catch { failure = "\(error)" }
    let last = state.withLock { [failure] in exchange(&$0.failure, with: failure) }
    if !failure.isEmpty, failure != last { log.warn("cannot issue this pod's certificate yet", [("error", failure)]) }
  }

  private func renewIfDue(isUnsealed: Bool) throws {
    let now = clock.now()
    let issuer = try authority.issuer(now: now, random: random, isUnsealed: isUnsealed)
    if let last = state.withLock({ $0.issued }), last.authority == issuer.certificate.der, last.time <= now,
      now < last.time + Self.renewal
    {
      return
    }
    guard let alternatives = AlternativeNames(servers: names) else { throw CryptographyError.library }
    let key = try AsymmetricKey.generate(.ecdsa(.p256))
    var content = try CertificateContent(
      commonName: "Coffer", publicKey: key.subjectPublicKeyInfo(), server: alternatives, days: Self.days, now: now,
      random: random)
    content.issuer = issuer.certificate.subject.der
    content.notBefore = now - .hours(24)
    content.extensions.append(.authorityKeyID(issuer.certificate.subjectKeyID))
    try write(
      Array(PEM.encode("CERTIFICATE", try content.signed(by: issuer.key, .ecdsa(.sha256))).utf8),
      key: try key.privatePEM(isPKCS8: true).withBytes { Array($0) },
      authority: Array(issuer.certificate.pem.utf8))
    state.withLock { $0.issued = (now, issuer.certificate.der) }
  }

  private func write(_ certificate: [UInt8], key: [UInt8], authority: [UInt8]) throws {
    for (name, bytes) in [("tls.key", key), ("tls.crt", certificate), ("ca.crt", authority)] {
      try File.replace(folder + "/" + name, with: bytes)
    }
  }
}
