internal import ACME
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI
internal import X509

/// Requests about orders and their authorisations (RFC 8555, section 7.4).
extension PKIMount {
  private static let maxIdentifiers = 100

  func newOrder(_ exchange: ACMEExchange) throws -> ACMEResponse {
    let account = try exchange.requireAccount()
    let payload = try exchange.requirePayload()
    guard payload["notBefore"] == nil, payload["notAfter"] == nil else {
      throw ACMEProblem(.malformed, "notBefore and notAfter are not supported")
    }
    guard let list = payload["identifiers"]?.arrayValue, (1...Self.maxIdentifiers).contains(list.count) else {
      throw ACMEProblem(.malformed, "an order must have 1 to \(Self.maxIdentifiers) identifiers")
    }
    var authorizations: [Authorization] = []
    for value in list {
      let identifier = try ACMEIdentifier(json: value)
      if authorizations.contains(where: { $0.identifier == identifier }) { continue }
      do throws(EngineError) {
        try exchange.directory.role.check(AlternativeNames([identifier]), from: .fields)
      } catch { throw ACMEProblem(.rejectedIdentifier, error.description) }
      authorizations.append(
        Authorization(id: context.random.uuid(), identifier, now: exchange.now, random: context.random))
    }
    let order = Order(id: context.random.uuid(), authorizations, now: exchange.now)
    let records = authorizations.map(\.record) + [order.record]
    try charge(account, bytes: records.reduce(0) { $0 + JSONText($1).bytes.count }, now: exchange.now)
    var batch = WriteBatch()
    for authorization in authorizations {
      batch.put(ACMEKeys.authorizations(account.id) + authorization.id, JSONText(authorization.record).bytes)
    }
    batch.put(ACMEKeys.orders(account.id) + order.id, JSONText(order.record).bytes)
    _ = try storage.commit(batch)
    var response = respond(order, authorizations, exchange)
    response.status = 201
    return response
  }

  func order(_ exchange: ACMEExchange) throws -> ACMEResponse {
    let account = try exchange.requireAccount()
    let order = try acmeOrder(exchange.call.capture("id"), of: account)
    return respond(order, try authorizations(of: order, account), exchange)
  }

  func orders(_ exchange: ACMEExchange) throws -> ACMEResponse {
    let ids = try storage.list(ACMEKeys.orders(try exchange.requireAccount().id))
    return ACMEResponse(body: ["orders": .strings(ids.map { exchange.directory.url + "order/" + $0 })])
  }

  func respond(_ order: Order, _ authorizations: [Authorization], _ exchange: ACMEExchange) -> ACMEResponse {
    let base = exchange.directory.url
    let url = base + "order/" + order.id
    var body: JSONObject = [
      "status": .string(order.status(authorizations, at: exchange.now).rawValue),
      "expires": .string(order.expires.rfc3339),
      "identifiers": .array(order.identifiers.map { .object($0.json) }),
      "authorizations": .strings(order.authorizations.map { base + "authorization/" + $0 }),
      "finalize": .string(url + "/finalize"),
    ]
    if order.certificate != nil { body["certificate"] = .string(url + "/cert") }
    if let problem = authorizations.lazy.flatMap(\.challenges).compactMap(\.problem).first, order.certificate == nil {
      body["error"] = .object(problem.json)
    }
    return ACMEResponse(body: body, location: url)
  }

  // MARK: Authorisations

  func authorization(_ exchange: ACMEExchange) throws -> ACMEResponse {
    let account = try exchange.requireAccount()
    var found = try acmeAuthorization(exchange.call.capture("id"), of: account)
    if let wanted = exchange.payload?["status"] {
      guard wanted == .string(Authorization.Status.deactivated.rawValue) else {
        throw ACMEProblem(.malformed, "the status of an authorization can only be changed to deactivated")
      }
      found = try deactivate(found.id, of: account, now: exchange.now)
    }
    let status = found.status(at: exchange.now)
    var body: JSONObject = [
      "identifier": ["type": .string(found.identifier.kind.rawValue), "value": .string(found.identifier.value)],
      "status": .string(status.rawValue), "wildcard": .bool(found.identifier.isWildcard),
      "challenges": .array(found.challenges.map { .object(members(of: $0, found.id, exchange)) }),
    ]
    if status == .valid { body["expires"] = .string(found.expires.rfc3339) }
    return ACMEResponse(body: body)
  }

  private func deactivate(_ id: String, of account: Account, now: Timestamp) throws -> Authorization {
    let key = ACMEKeys.authorizations(account.id) + id
    return try storage.transaction { transaction in
      guard let stored = try transaction.get(key) else {
        throw ACMEProblem(.malformed, "the account has no such authorization")
      }
      var authorization = try Self.decode(stored) { Authorization(record: $0) }
      try authorization.deactivate(now: now)
      transaction.put(key, JSONText(authorization.record).bytes)
      return authorization
    }
  }

  /// The client says that a challenge is ready for validation, or asks about it.
  func challenge(_ exchange: ACMEExchange) throws -> ACMEResponse {
    let account = try exchange.requireAccount()
    let id = exchange.call.capture("id")
    var found = try acmeAuthorization(id, of: account)
    guard let kind = Challenge.Kind(rawValue: exchange.call.capture("type")), found.challenge(kind) != nil else {
      throw ACMEProblem(.malformed, "the authorization has no such challenge")
    }
    if exchange.payload != nil { found = try startValidation(id, kind, of: account, now: exchange.now) }
    guard let challenge = found.challenge(kind) else { throw EngineError.notFound }
    return ACMEResponse(
      body: members(of: challenge, id, exchange), parent: exchange.directory.url + "authorization/" + id)
  }

  private func members(of challenge: Challenge, _ authorization: String, _ exchange: ACMEExchange) -> JSONObject {
    var members: JSONObject = [
      "type": .string(challenge.kind.rawValue), "status": .string(challenge.status.rawValue),
      "token": .string(challenge.token),
      "url": .string("\(exchange.directory.url)challenge/\(authorization)/\(challenge.kind.rawValue)"),
    ]
    if let validated = challenge.validated { members["validated"] = .string(validated.rfc3339) }
    if let problem = challenge.problem { members["error"] = .object(problem.json) }
    return members
  }
}
