internal import EngineAPI
internal import HTTPClientAPI
internal import JSONText
internal import Primitives
internal import RequestRetries
internal import StorageAPI
internal import X509

/// A revocation list as stored, with the URL that it came from.
struct StoredRevocationList: Sendable {
  let list: RevocationList
  /// Nil for lists that a request contained.
  let url: String?
  let fetched: Timestamp

  /// Issuers publish lists early, for example after an urgent revocation.
  private static let longestInterval = TimeSpan.hours(1)

  init(list: RevocationList, url: String?, fetched: Timestamp) {
    self.list = list
    self.url = url
    self.fetched = fetched
  }

  init(_ bytes: [UInt8]) throws(StoreError) {
    guard let record = try? JSONParser.parse(bytes, limits: .unlimited), let text = record["crl"]?.stringValue,
      let der = try? Base64.decode(text), let list = try? RevocationList(der: der),
      let fetched = record["fetched"]?.int64Value
    else { throw .damaged("a revocation list cannot be read: write it again or restore a snapshot") }
    self.init(list: list, url: record["url"]?.stringValue, fetched: Timestamp(nanoseconds: fetched))
  }

  var encoded: [UInt8] {
    var record: JSONObject = ["crl": .string(Base64.encode(list.der)), "fetched": .int(fetched.nanoseconds)]
    if let url { record["url"] = .string(url) }
    return JSONText(record).bytes
  }

  /// When to fetch the list again; nil if it has no URL.
  var refresh: Timestamp? {
    guard url != nil else { return nil }
    let latest = fetched + Self.longestInterval
    guard let next = list.nextUpdate, next > fetched else { return latest }
    return min(next, latest)
  }
}

extension CertMethod {
  private static let crl = Field.string("crl", "The revocation list in PEM.").asFreeText
  private static let url = Field.string("url", "The URL of the list, which is fetched now and then regularly.")
    .asFreeText
  static let revocationListFields = [crl.description, url.description]
  private static let retryInterval = TimeSpan.seconds(300)

  private func stored(_ name: String) throws -> StoredRevocationList? {
    try decodedLists.record(Self.revocationLists + name, in: storage) { try StoredRevocationList($0) }
  }

  func storedRevocationLists() throws -> [RevocationList] {
    try storage.list(Self.revocationLists).compactMap { try stored($0)?.list }
  }

  private static func missing(_ name: String) -> EngineError { .invalid("no such CRL \(name)") }

  func readRevocationList(_ call: Call) throws -> Reply {
    let name = Self.name(call)
    guard let stored = try stored(name) else { throw Self.missing(name) }
    // A list for several issuers can contain a number twice.
    let serials = Set(try stored.list.serialNumbers()).map {
      JSONObject.Member(name: $0.description, value: .object([:]))
    }
    var source = JSONValue.null
    if let url = stored.url {
      let validUntil = stored.list.nextUpdate ?? stored.fetched
      source = .object(["url": .string(url), "valid_until": .string(validUntil.rfc3339)])
    }
    return .data(["cdp": source, "serials": .object(JSONObject(members: serials).sorted)])
  }

  func writeRevocationList(_ call: Call) throws -> Reply {
    let name = Self.name(call)
    let list: StoredRevocationList
    if let text = try call[Self.crl], !text.isEmpty {
      list = try Self.parsed(Array(text.utf8), url: nil, call.now)
    } else if let url = try call[Self.url] {
      if url.isEmpty { throw EngineError.invalid("empty CRL url") }
      list = try fetch(url, call.now)
    } else {
      throw EngineError.invalid("one of 'crl' or 'url' must be provided")
    }
    try storage.put(Self.revocationLists + name, list.encoded)
    if let refresh = list.refresh { context.requestWork(refresh) }
    return .none
  }

  func deleteRevocationList(_ call: Call) throws -> Reply {
    let name = Self.name(call)
    try storage.transaction { transaction in
      guard try transaction.get(Self.revocationLists + name) != nil else { throw Self.missing(name) }
      transaction.delete(Self.revocationLists + name)
    }
    return .none
  }

  private static func parsed(_ bytes: [UInt8], url: String?, _ now: Timestamp) throws(EngineError)
    -> StoredRevocationList
  {
    do throws(MalformedStructure) {
      return StoredRevocationList(list: try RevocationList(pemOrDER: bytes), url: url, fetched: now)
    } catch { throw .invalid("failed to parse CRL: \(error)") }
  }

  private func fetch(_ url: String, _ now: Timestamp) throws -> StoredRevocationList {
    let response: OutboundResponse
    do throws(HTTPClientError) {
      response = try Retries.brief.send(OutboundRequest("GET", url), with: context.http)
    } catch {
      throw EngineError.invalid("error fetching CRL from \(url): \(error)")
    }
    guard response.status == 200 else {
      throw EngineError.invalid("unexpected response code \(response.status) fetching CRL from \(url)")
    }
    let stored = try Self.parsed(response.body, url: url, now)
    try checkSignature(stored.list, url)
    return stored
  }

  /// Lists usually come over plain HTTP. Somebody on the way could replace a list by one without revocations.
  private func checkSignature(_ list: RevocationList, _ url: String) throws {
    let issuers = try roles.names().compactMap { try role($0) }.flatMap(\.certificates)
      .filter { $0.isAuthority && $0.subject == list.issuer }
    guard issuers.isEmpty || issuers.contains(where: { list.isSigned(by: $0) }) else {
      throw EngineError.invalid("the CRL from \(url) is not signed by its issuer")
    }
  }

  /// Fetches lists again that are due.
  /// - Returns: when the next one is due.
  func refreshRevocationLists(_ now: Timestamp) throws -> Timestamp? {
    var next: Timestamp?
    for name in try storage.list(Self.revocationLists) {
      guard let stored = try stored(name), let url = stored.url, var due = stored.refresh else { continue }
      // The second case is a list that was fetched while the clock was ahead.
      if due <= now || stored.fetched.isAhead(of: now) {
        due = try refresh(name, url, now) ?? now + Self.retryInterval
      }
      next = min(next ?? due, due)
    }
    return next
  }

  /// Nil if the old list stays because there is no new one.
  private func refresh(_ name: String, _ url: String, _ now: Timestamp) throws -> Timestamp? {
    let key = Self.revocationLists + name
    do {
      let list = try fetch(url, now)
      return try storage.transaction { transaction in
        // Somebody may have deleted or replaced the list in the meantime.
        guard let current = try transaction.get(key), try StoredRevocationList(current).url == url else { return now }
        transaction.put(key, list.encoded)
        return list.refresh
      }
    } catch let error as EngineError {
      context.log("a revocation list could not be fetched", ["name": name, "error": error.description])
      return nil
    }
  }
}
