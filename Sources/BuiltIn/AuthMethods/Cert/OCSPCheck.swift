internal import Cryptography
internal import HTTPClientAPI
internal import Primitives
internal import RequestRetries
internal import X509

/// OCSP responses that are still valid, by responder and certificate. Each role has its own, since roles trust
/// different responders.
final class OCSPStatusCache: Sendable {
  private let known = Locked<StringMap<(status: OCSPResponse.Status, until: Timestamp)>>([:])

  func status(_ key: String, at now: Timestamp) -> OCSPResponse.Status? {
    known.withLock { known in known[key].flatMap { $0.until > now ? $0.status : nil } }
  }

  func store(_ status: OCSPResponse.Status, _ key: String, until: Timestamp, capacity: Int) {
    known.withLock { known in
      if known.count >= capacity { known = [:] }
      known[key] = (status, until)
    }
  }
}

extension CertMethod {
  private static let totalTime = TimeSpan.seconds(15)

  /// Asks the responders about the client's certificate.
  ///
  /// - Parameter chain: begins with the client's certificate.
  /// - Returns: why the certificate is not accepted; nil if it is.
  func ocspProblem(
    _ chain: [Certificate], _ client: ClientChain, _ role: CertRole, _ now: Timestamp, _ capacity: Int
  ) -> String? {
    let settings = role.ocsp
    guard settings.isEnabled, let certificate = chain.first else { return nil }
    // An authority of the role itself, which no other one can revoke here.
    if chain.count == 1, role.pinned == nil { return nil }
    let overrides = settings.servers ?? []
    let servers = overrides.isEmpty ? certificate.ocspServers : overrides
    let issuer: Certificate
    if chain.count > 1 {
      issuer = chain[1]
    } else {
      // The role trusts only this certificate. The client or the role can have its issuer.
      if servers.isEmpty { return nil }
      let candidates = settings.authorities.all + client.intermediates
      guard let found = candidates.first(where: { Self.issued($0, certificate, now) }) else {
        // Also with `ocsp_fail_open`, because the client can leave it out.
        return "the issuer of the certificate is unknown, so OCSP cannot check it"
      }
      issuer = found
    }
    if servers.isEmpty { return "no OCSP responder URL" }

    var problems: [String] = []
    var isGood = false
    // With a variant of the issuer's certificate, a client could spoil the OCSP request or the check of the response.
    let isIssuerTrusted = chain.count > 1 || settings.authorities.all.contains(issuer)
    var outages = 0
    let deadline = Deadline(after: Self.totalTime)
    for server in servers {
      let outcome = ask(server, certificate, issuer, role, now, capacity, deadline)
      switch outcome {
      case .success(.revoked): return "the certificate was revoked"
      case .success(.good):
        isGood = true
        if !settings.queriesAllServers { return nil }
      case .success(.unknown): problems.append("an OCSP responder does not know the certificate")
      case .failure(let failure):
        problems.append(failure.description)
        if failure.isOutage { outages += 1 }
      }
    }
    if problems.isEmpty || settings.failsOpen && (isIssuerTrusted || outages == problems.count) { return nil }
    return isGood && !settings.queriesAllServers ? nil : problems.joined(separator: "; ")
  }

  private static func issued(_ issuer: Certificate, _ certificate: Certificate, _ now: Timestamp) -> Bool {
    let chain = try? certificate.verify(
      authorities: [issuer], intermediates: [], at: now, purpose: ExtendedKeyUsage.clientAuthentication)
    return chain?.count == 2
  }

  private struct OCSPFailure: Error, CustomStringConvertible {
    let description: String
    var isOutage: Bool = false
  }

  private func ask(
    _ server: String, _ certificate: Certificate, _ issuer: Certificate, _ role: CertRole, _ now: Timestamp,
    _ capacity: Int, _ deadline: Deadline
  ) -> Result<OCSPResponse.Status, OCSPFailure> {
    let key = server + " " + Hex.encode(HashFunction.sha256.digest(of: certificate.der + issuer.der))
    if let status = role.ocspStatuses.status(key, at: now) { return .success(status) }
    guard let body = try? OCSPRequest(for: certificate, issuer: issuer).der else {
      return .failure(OCSPFailure(description: "no memory for an OCSP request"))
    }
    var request = OutboundRequest(
      "POST", server, headers: [("Content-Type", OCSPRequest.contentType), ("Accept", OCSPResponse.contentType)],
      body: body)
    request.limits.connect = .seconds(5)
    request.limits.responseBytes = 1 << 20
    let response: OutboundResponse
    do {
      response = try Retries.brief.repeating(atMost: role.ocsp.maxRetries).send {
        let remaining = deadline.remaining
        if remaining == .zero { throw OCSPFailure(description: "no time is left") }
        request.limits.total = remaining
        return try context.http.send(request)
      }
    } catch { return .failure(OCSPFailure(description: "OCSP responder \(server): \(error)", isOutage: true)) }
    guard response.status == 200 else {
      return .failure(
        OCSPFailure(
          description: "OCSP responder \(server) answered with status \(response.status)",
          isOutage: response.status >= 500))
    }
    do throws(MalformedStructure) {
      let checked = try OCSPResponse(
        der: response.body, for: certificate, issuer: issuer, responders: role.ocsp.authorities.all, at: now)
      // Otherwise a response without an end could be replayed for ever.
      let maxAge = role.ocsp.maxAge == .zero && checked.nextUpdate == nil ? .hours(24) : role.ocsp.maxAge
      if maxAge > .zero, checked.thisUpdate < now - maxAge, checked.status != .revoked {
        return .failure(OCSPFailure(description: "the OCSP response is older than ocsp_this_update_max_age"))
      }
      if let until = checked.nextUpdate, checked.status != .unknown {
        let limit = role.ocsp.maxAge > .zero ? min(until, checked.thisUpdate + role.ocsp.maxAge) : until
        role.ocspStatuses.store(checked.status, key, until: limit, capacity: capacity)
      }
      return .success(checked.status)
    } catch { return .failure(OCSPFailure(description: error.description)) }
  }
}
