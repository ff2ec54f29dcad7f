internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI
internal import X509

/// A revocation list as stored, with the URL that it came from.
struct StoredCRL: Sendable {
  private(set) var crl: CRL
  /// Later lists whose signature could not be checked, because the issuer's certificate was not known. They can only
  /// add revocations.
  private(set) var unverified: [CRL] = []
  /// Of `list`. A role may have only the root above it.
  private(set) var signer: Certificate?
  /// Nil for lists that a request contained.
  let url: String?
  private(set) var fetched: Timestamp

  /// Issuers publish lists early, for example after an urgent revocation.
  private static let longestInterval = TimeSpan.hours(1)

  private static let maxUnverified: Int = 8
  /// For how long a fetched list counts after its end, so that its owner can react to the problem.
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

  /// When to fetch the list again; nil if it has no URL.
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

  /// A list from a request stays as its operator has written it.
  func hasEnded(at time: Timestamp) -> Bool {
    url != nil && ([crl] + unverified).allSatisfy { $0.nextUpdate.map { $0 < time } ?? false }
  }

  /// Lists usually come over plain HTTP, so somebody on the way could send one without revocations.
  /// - Parameter authorities: trusted certificates with the name of the list's issuer.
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
      // A reason, a repeated number or the name of another issuer (2.5.29.29) could lift a revocation.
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
