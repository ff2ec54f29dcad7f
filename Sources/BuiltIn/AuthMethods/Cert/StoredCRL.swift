internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI
internal import X509

/// A CRL as the cert auth method stores it, with the URL that it came from.
///
/// A fetched update replaces the stored CRL only if it is newer and its signature is verified. While the issuer's
/// certificate is unknown, updates are kept beside the stored CRL, so a forged one cannot lift a revocation.
struct StoredCRL: Sendable {
  private(set) var crl: CRL
  /// Newer CRLs whose signature could not be verified, because the issuer's certificate was not known. They can only
  /// add revocations.
  private(set) var unverified: [CRL] = []
  /// The CA certificate that signed `crl`, once it is known. It is stored because a role may contain only the root
  /// above that CA.
  private(set) var signer: Certificate?
  /// The URL from which the CRL is fetched. Nil if the CRL itself was uploaded in a request.
  let url: String?
  private(set) var fetched: Timestamp

  /// The longest time between two fetches of a CRL. Issuers may publish before `nextUpdate`, for example after an
  /// urgent revocation.
  private static let longestInterval = TimeSpan.hours(1)

  private static let maxUnverified: Int = 8
  /// How long a fetched CRL is still accepted after it has expired, so that its owner can react to the problem.
  private static let graceTime: TimeSpan = .hours(24)

  init(crl: CRL, url: String?, fetched: Timestamp) {
    self.crl = crl
    self.url = url
    self.fetched = fetched
  }

  init(_ bytes: [UInt8]) throws(StoreError) {
    guard let record = try? JSONParser.parse(bytes, limits: .unlimited), let text = record["crl"]?.stringValue,
      let der = try? Base64.decode(text), let crl = try? CRL(der: der),
      let fetched = record["fetched"]?.int64Value
    else { throw .damaged("a revocation list cannot be read: write it again or restore a snapshot") }
    self.init(crl: crl, url: record["url"]?.stringValue, fetched: Timestamp(nanoseconds: fetched))
    do {
      unverified = try (record["unproven"]?.arrayValue ?? []).map {
        try CRL(der: Base64.decode($0.stringValue ?? ""))
      }
      signer = try record["signer"]?.stringValue.map { try Certificate(der: Base64.decode($0)) }
    } catch { throw .damaged("a revocation list cannot be read: write it again or restore a snapshot") }
  }

  var encoded: [UInt8] {
    var record: JSONObject = ["crl": .string(Base64.encode(crl.der)), "fetched": .int(fetched.nanoseconds)]
    if let url { record["url"] = .string(url) }
    if !unverified.isEmpty { record["unproven"] = .strings(unverified.map { Base64.encode($0.der) }) }
    if let signer { record["signer"] = .string(Base64.encode(signer.der)) }
    return JSONText(record).bytes
  }

  /// When to fetch the CRL again; nil if it has no URL.
  var refresh: Timestamp? {
    guard url != nil else { return nil }
    let latest = fetched + Self.longestInterval
    guard let next = (unverified.last ?? crl).nextUpdate, next > fetched else { return latest }
    return min(next, latest)
  }

  enum Verdict: Comparable { case passed, unknown, failed }

  func check(_ certificate: Certificate, at now: Timestamp) -> Verdict {
    if ([crl] + unverified).contains(where: { $0.revokes(certificate) }) { return .failed }
    return hasEnded(at: now - Self.graceTime) && certificate.issuer == crl.issuer ? .unknown : .passed
  }

  /// Whether a fetched CRL and all its unverified updates have expired. An uploaded CRL never counts as expired: it
  /// stays as the operator wrote it.
  func hasEnded(at time: Timestamp) -> Bool {
    url != nil && ([crl] + unverified).allSatisfy { $0.nextUpdate.map { $0 < time } ?? false }
  }

  /// Checks a newly fetched CRL and adopts it. CRLs usually come over plain HTTP, so an attacker on the network could
  /// send one without revocations.
  /// - Parameter authorities: the trusted certificates whose subject is the CRL's issuer.
  mutating func take(_ new: CRL, authorities: [Certificate], at now: Timestamp) throws(EngineError) {
    guard new.hasScope(of: crl) else {
      throw .invalid("the CRL is of another issuer, or not of the same certificates")
    }
    signer = signer ?? authorities.first(where: crl.isSigned)
    guard new.der == crl.der || new.isNewer(than: crl) else {
      throw .invalid("the CRL is not newer than the stored one")
    }
    guard signer.map(new.isSigned) ?? authorities.isEmpty else { throw .invalid("the CRL is not signed by its issuer") }
    fetched = now
    if let signer {
      crl = new
      unverified = unverified.filter { $0.isNewer(than: new) && $0.isSigned(by: signer) }
    } else if new.der != crl.der {
      // Drop an older unverified CRL only if the new one repeats all its entries exactly. A changed reason code, a
      // duplicate serial number or the name of another issuer (extension 2.5.29.29) could lift a revocation.
      let entries = Dictionary(((try? new.entries()) ?? []).map { ($0.serial, $0) }) { first, _ in first }
      let isPlain =
        entries.count == (try? new.serialNumbers().count)
        && !entries.values.contains { $0.extensions.contains { $0.type == "2.5.29.29" } }
      unverified.removeAll { old in
        old.der == new.der || isPlain && (try? old.entries())?.allSatisfy { entries[$0.serial] == $0 } == true
      }
      guard unverified.count < Self.maxUnverified else {
        throw .invalid("the CRL cannot be checked: add its issuer to a role")
      }
      unverified.append(new)
    }
  }
}

extension [StoredCRL] {
  func check(_ chain: [Certificate], at now: Timestamp) -> StoredCRL.Verdict {
    flatMap { crl in chain.map { crl.check($0, at: now) } }.max() ?? .passed
  }
}
