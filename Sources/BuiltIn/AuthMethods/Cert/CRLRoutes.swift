internal import EngineAPI
internal import HTTPClientAPI
internal import JSONText
internal import Primitives
internal import RequestRetries
internal import StorageAPI
internal import X509

extension CertMethod {
  private static let crl = Field.string("crl", "The revocation list in PEM.").asFreeText
  private static let url = Field.string("url", "The URL of the list, which is fetched now and then regularly.")
    .asFreeText
  static let crlFields = [crl.description, url.description]
  private static let retryInterval = TimeSpan.seconds(300)

  private func stored(_ name: String) throws -> StoredCRL? {
    try decodedCRLs.record(Self.crlFolder + name, in: storage) { try StoredCRL($0) }
  }

  func storedCRLs() throws -> [StoredCRL] {
    try storage.list(Self.crlFolder).compactMap { try stored($0) }
  }

  private static func missing(_ name: String) -> EngineError { .invalid("no such CRL \(name)") }

  func readCRL(_ call: Call) throws -> Reply {
    let name = Self.name(call)
    guard let stored = try stored(name) else { throw Self.missing(name) }
    // A CRL for several issuers can contain a number twice.
    let serials = Set(try ([stored.crl] + stored.unverified).flatMap { try $0.serialNumbers() }).map {
      JSONObject.Member(name: $0.description, value: .object([:]))
    }
    var source = JSONValue.null
    if let url = stored.url {
      let validUntil = stored.crl.nextUpdate ?? stored.fetched
      source = .object(["url": .string(url), "valid_until": .string(validUntil.rfc3339)])
    }
    return .data(["cdp": source, "serials": .object(JSONObject(members: serials).sorted)])
  }

  func writeCRL(_ call: Call) throws -> Reply {
    let name = Self.name(call)
    var crl: StoredCRL
    if let text = try call[Self.crl], !text.isEmpty {
      crl = try Self.parsed(Array(text.utf8), url: nil, call.now)
    } else if let url = try call[Self.url] {
      if url.isEmpty { throw EngineError.invalid("empty CRL url") }
      crl = try fetch(url, call.now)
      try crl.take(crl.crl, authorities: authorities(of: crl.crl), at: call.now)
    } else {
      throw EngineError.invalid("one of 'crl' or 'url' must be provided")
    }
    try storage.put(Self.crlFolder + name, crl.encoded)
    if let refresh = crl.refresh { context.requestWork(refresh) }
    refreshErrors.withLock { $0[name] = nil }
    guard crl.url != nil, crl.signer == nil else { return .none }
    return .warning("The signature of the CRL was not checked, because no role has the certificate of its issuer.")
  }

  func deleteCRL(_ call: Call) throws -> Reply {
    let name = Self.name(call)
    try storage.transaction { transaction in
      guard try transaction.get(Self.crlFolder + name) != nil else { throw Self.missing(name) }
      transaction.delete(Self.crlFolder + name)
    }
    return .none
  }

  private static func parsed(_ bytes: [UInt8], url: String?, _ now: Timestamp) throws(EngineError)
    -> StoredCRL
  {
    do throws(MalformedStructure) {
      return StoredCRL(crl: try CRL(pemOrDER: bytes), url: url, fetched: now)
    } catch { throw .invalid("failed to parse CRL: \(error)") }
  }

  private func fetch(_ url: String, _ now: Timestamp) throws -> StoredCRL {
    let response: OutboundResponse
    do throws(HTTPClientError) {
      response = try Retries.brief.send(OutboundRequest("GET", url), with: context.http)
    } catch {
      throw EngineError.invalid("error fetching CRL from \(url): \(error)")
    }
    guard response.status == 200 else {
      throw EngineError.invalid("unexpected response code \(response.status) fetching CRL from \(url)")
    }
    return try Self.parsed(response.body, url: url, now)
  }

  private func authorities(of crl: CRL) throws -> [Certificate] {
    try (roles.names().compactMap { try role($0) }.flatMap(\.certificates) + seenAuthorities.withLock { $0 })
      .filter { $0.isAuthority && $0.subject == crl.issuer }
  }

  /// Clients send the intermediates that sign CRLs.
  func noteAuthorities(of verified: [Certificate], for crls: [StoredCRL]) {
    for authority in verified
    where crls.contains(where: { $0.url != nil && $0.signer == nil && $0.crl.issuer == authority.subject }) {
      seenAuthorities.withLock { if !$0.contains(authority) { $0 = $0.suffix(63) + [authority] } }
    }
  }

  func problems() throws -> [EngineProblem] {
    try storage.list(Self.crlFolder).compactMap { name in
      // A refresh is due when a CRL expires, and takes a moment.
      let hasEnded = try stored(name)?.hasEnded(at: context.clock.now() - Self.retryInterval) ?? false
      let error = refreshErrors.withLock { $0[name] } ?? (hasEnded ? "the CRL has expired" : nil)
      return error.map { EngineProblem(.connection, of: "crls/" + name, error: $0) }
    }
  }

  /// Fetches the CRLs again that are due.
  /// - Returns: when the next one is due.
  func refreshCRLs(_ now: Timestamp) throws -> Timestamp? {
    var next: Timestamp?
    for name in try storage.list(Self.crlFolder) {
      guard let stored = try stored(name), let url = stored.url, var due = stored.refresh else { continue }
      // The second case is a CRL that was fetched while the clock was ahead.
      if due <= now || stored.fetched.isAhead(of: now) {
        due = try refresh(name, url, now) ?? now + Self.retryInterval
      }
      next = min(next ?? due, due)
    }
    return next
  }

  /// Nil if the old CRL stays because there is no new one.
  private func refresh(_ name: String, _ url: String, _ now: Timestamp) throws -> Timestamp? {
    let key = Self.crlFolder + name
    do {
      let new = try fetch(url, now).crl
      let known = try authorities(of: new)
      let next: Timestamp? = try storage.transaction { transaction in
        // Somebody may have deleted or replaced the CRL in the meantime.
        guard var current = try transaction.get(key).map(StoredCRL.init), current.url == url else {
          return now
        }
        try current.take(new, authorities: known, at: now)
        transaction.put(key, current.encoded)
        return current.refresh
      }
      refreshErrors.withLock { $0[name] = nil }
      return next
    } catch let error as EngineError {
      refreshErrors.withLock { $0[name] = error.description }
      context.log("a revocation list could not be fetched", ["name": name, "error": error.description])
      return nil
    }
  }
}
