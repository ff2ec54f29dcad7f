internal import AccessPolicy
internal import AuditTrail
internal import EngineAPI
internal import Identity
internal import JSONText
internal import Primitives
package import Tokens

/// Writes the two audit entries of one request.
final class RequestRecord {
  private let broker: AuditBroker
  private let exchange: Exchange
  private let mount: AuditMount?
  private var receipt: AuditReceipt?
  private var refusal: String?

  init(_ exchange: Exchange, broker: AuditBroker) {
    self.exchange = exchange
    self.broker = broker
    // If the caller has no valid token, the log does not reveal which mount the request was for.
    mount = exchange.mountSnapshot?.audited(isIdentified: exchange.cachedToken != nil || exchange.isOpen)
  }

  /// Records the request. Call this before the request is performed.
  /// - Parameter refusal: the reason for which the request will not be performed, if any.
  /// - Throws: `AuditFailure`. The request must then not be performed.
  func request(refusal: (any Error)?) throws {
    self.refusal = refusal.map { Self.text(ofRefusal: $0) }
    let inbound = exchange.request
    let request = AuditRequest(id: inbound.id, operation: exchange.operation.rawValue, path: exchange.path)
    if exchange.path != inbound.path, !exchange.operation.listsNames || exchange.path != inbound.path + "/" {
      request.requestURI = "/v1/" + exchange.namespace.path.description + inbound.path
    }
    request.namespaceID = exchange.namespace.id.description
    request.namespacePath = exchange.namespace.path.description
    if isUnauthenticated {
      request.isUnauthenticated = true
      request.omitsData = refusal != nil
      request.body = inbound.body
    }
    request.mount = mount
    request.approvalID = exchange.approvalID
    request.clientToken = inbound.token
    if let token = exchange.cachedToken {
      request.clientTokenAccessor = token.principal.accessor
      request.clientID = token.principal.clientID
    }
    // A route with a raw body gets no fields, but the query of a read still says what was read.
    request.data = exchange.traits.contains(.rawBody) && exchange.operation == .read ? inbound.query : exchange.fields
    if refusal == nil, exchange.traits.contains(.auditedInClear) {
      request.clearKeys = exchange.route?.fields.map(\.name)
    }
    request.headers = { inbound.headers.values($0) }
    request.isProbe = inbound.isProbe
    request.wrapTTL = inbound.wrapTTL
    request.remoteAddress = inbound.remoteAddress
    request.remotePort = inbound.remotePort
    receipt = try exchange.compute(isLong: exchange.isLarge) {
      try broker.request(
        request, by: caller, error: self.refusal ?? "", writesWithResponse: refusal != nil || exchange.isPure)
    }
  }

  /// Records the response. Call this before the response is sent.
  func response(_ outcome: Outcome) throws {
    guard let receipt else { return }
    let response = AuditResponse(mount: mount)
    response.isNotFound = outcome.status == 404 && exchange.writes
    response.changes = exchange.auditedChanges
    var error = ""
    switch outcome.body {
    case .failure(let failure):
      let message = Failures.message(failure)
      // Such texts can contain client input. The response data contains them as hashes, so omit them here.
      error = refusal ?? (Failures.isInvalidRequest(failure) ? Failures.invalidRequest : message)
      response.data = JSONText(["error": .string(message)] as JSONObject)
    case .none: return try broker.response(receipt, response.isNotFound || response.changes != nil ? response : nil)
    case .envelope(let envelope):
      response.data = envelope.data.flatMap { $0.isNull ? nil : $0 }
      response.isSecret = exchange.traits.contains(.freeFields)
      response.warnings = envelope.warnings
    case .bare(let reply):
      if exchange.traits.contains(.wrappingToken) { try? response.add(unwrapped: reply) }
    }
    var login: AuditCaller?
    if let issued = outcome.issued {
      var auth = Self.auditAuth(
        of: issued.entry, text: issued.text,
        identityPolicies: try state.identityPolicies(of: issued.entry))
      auth.namespacePath = state.namespaces.path(of: issued.entry.namespaceID)?.description ?? ""
      auth.person = exchange.namespace.personName(of: issued.entry)
      auth.entityCreated = outcome.hasNewEntity
      if exchange.cachedToken == nil { login = AuditCaller(auth) }
      auth.numUses = issued.entry.grantedUses
      if outcome.wrap == nil { response.auth = auth }
    }
    if outcome.wrap == nil { response.leaseID = outcome.leaseID }
    if let wrap = outcome.wrap {
      response.wrapInfo = AuditResponse.WrapInfo(
        token: wrap.token, accessor: wrap.accessor, ttl: wrap.ttl, creationTime: wrap.creationTime,
        creationPath: wrap.creationPath, wrappedAccessor: wrap.wrappedAccessor)
    }
    response.headers = outcome.headers
    let isLong = exchange.isLarge || response.data?.bytes.count ?? 0 > Exchange.largeBytes
    try exchange.compute(isLong: isLong) { try broker.response(receipt, response, by: login, error: error) }
  }

  /// One of a few fixed texts, because the message of an error can quote the request.
  private static func text(ofRefusal refusal: any Error) -> String {
    guard let error = refusal as? EngineError else { return Failures.message(Failures.internalError) }
    if error == Failures.denied || error == Failures.invalidToken { return Failures.message(error) }
    return switch error.status {
    case 403: Failures.message(EngineError.denied)
    case 429: "rate limit quota exceeded"
    case ..<500: Failures.invalidRequest
    default: Failures.message(Failures.internalError)
    }
  }

  /// True if the caller has no token that is valid for more than unwrapping.
  private var isUnauthenticated: Bool {
    guard let token = exchange.cachedToken, !exchange.ignoresToken else { return true }
    if token.isWrapping { return refusal != nil || exchange.isOpen || exchange.request.body.count > 1024 }
    return refusal != nil && !state.hasUsableEntity(token.entry)
  }

  private var caller: AuditCaller? {
    let isAllowed = refusal == nil
    guard let token = exchange.cachedToken else {
      guard exchange.isOpen else { return nil }
      return AuditCaller(isAllowed ? Self.anonymous : Self.anonymousDenied) {
        var auth = AuditAuth()
        auth.tokenType = "default"
        auth.policyResults = AuditAuth.PolicyResults(allowed: isAllowed)
        return auth
      }
    }
    let namespace = exchange.namespace
    let decision = TokenAuditCache.Decision(
      isAllowed: isAllowed, granting: exchange.grantingPolicies, identity: exchange.identityPolicies,
      person: exchange.person, namespace: namespace.id,
      below: token.entry.namespaceID == namespace.id ? [] : Self.policiesBelow(token.entry, namespace))
    return AuditCaller(TokenAuditCache.memory(of: token, after: decision)) { [exchange] in
      Self.auditAuth(of: token, after: decision, in: exchange)
    }
  }

  /// Only the first request of a token with a decision needs this.
  private static func auditAuth(
    of token: CachedToken, after decision: TokenAuditCache.Decision, in exchange: Exchange
  ) -> AuditAuth {
    let namespace = exchange.namespace
    let entry = token.entry
    let home = namespace.enclosing(entry.namespaceID) ?? (try? exchange.state.namespace(of: entry))
    var auth = auditAuth(of: entry, text: exchange.request.token, identityPolicies: decision.identity)
    auth.namespacePath = home?.path.description ?? ""
    for policy in decision.below { auth.namespacePolicies[policy.namespace, default: []].append(policy.name) }
    auth.person = decision.person
    auth.remainingUses = entry.numberOfUses
    auth.tokenIssueTime = entry.issueTime
    auth.policyResults = AuditAuth.PolicyResults(
      allowed: decision.isAllowed, grantingPolicies: decision.granting.map(namespace.audited))
    return auth
  }

  private static func policiesBelow(_ token: TokenEntry, _ namespace: Namespace) -> [PolicyName] {
    guard !token.entityID.isEmpty else { return [] }
    return namespace.memberships(ofEntity: token.entityID, from: token.namespaceID).dropFirst().flatMap {
      level in
      var names = level.policies
      if let (id, added) = token.accessBelow, id == level.namespace.id { names = StringSet(names + added).sorted() }
      return names.map { PolicyName($0, in: level.namespace.path.description) }
    }
  }

  private static let anonymous = AuditCallerCache()
  private static let anonymousDenied = AuditCallerCache()

  private var state: ActiveState { exchange.state }

  private static func auditAuth(of token: TokenEntry, text: String, identityPolicies: [String]) -> AuditAuth {
    var auth = AuditAuth()
    auth.clientToken = text
    auth.accessor = token.accessor
    auth.approvalID = token.approvalID
    auth.displayName = token.displayName
    auth.policies = identityPolicies.isEmpty ? token.policies : StringSet(token.policies + identityPolicies).sorted()
    auth.identityPolicies = identityPolicies
    auth.tokenPolicies = token.policies
    auth.metadata = token.metadata ?? [:]
    auth.entityID = token.entityID
    auth.tokenType = token.type.rawValue
    auth.tokenTTL = token.ttl
    return auth
  }
}

extension Namespace {
  /// - Parameter policy: of this namespace or one above it.
  fileprivate func audited(_ policy: PolicyName) -> AuditAuth.GrantingPolicy {
    if policy.namespace != path.description, let parent { return parent.audited(policy) }
    return AuditAuth.GrantingPolicy(name: policy.name, namespaceID: id.description, namespacePath: path.description)
  }
}

extension AuditResponse {
  /// Adds the content of an unwrapped response: the original response or, after rewrapping, the new wrapping token.
  /// - Throws: if the body is not a JSON object.
  fileprivate func add(unwrapped reply: Reply) throws {
    let body: JSONText
    switch reply.content {
    case .envelope(let text), .plain(let text): body = text
    default: return
    }
    let members = try JSONParser.rawMembers(body.bytes, limits: .unlimited)
    func member(_ name: String) -> JSONText? { members.first { $0.name == name }?.text }
    data = member("data").flatMap { $0.isNull ? nil : $0 }
    // Nothing tells any more which engine it came from.
    isSecret = true
    leaseID = (try? member("lease_id")?.parsed().stringValue) ?? ""
    warnings = (try? member("warnings")?.parsed().arrayValue?.compactMap(\.stringValue)) ?? []
    auth = (try? member("auth")?.parsed()).flatMap(AuditAuth.init(response:))
    wrapInfo = (try? member("wrap_info")?.parsed()).flatMap(WrapInfo.init(response:))
  }
}

extension AuditAuth {
  /// Reads an envelope's `auth`; nil for null.
  fileprivate init?(response: JSONValue) {
    guard let object = response.objectValue else { return nil }
    func text(_ name: String) -> String { object[name]?.stringValue ?? "" }
    func texts(_ name: String) -> [String] { object[name]?.arrayValue?.compactMap(\.stringValue) ?? [] }
    self.init()
    clientToken = text("client_token")
    accessor = text("accessor")
    policies = texts("policies")
    identityPolicies = texts("identity_policies")
    tokenPolicies = texts("token_policies")
    for member in object["metadata"]?.objectValue?.members ?? [] { metadata[member.name] = member.value.stringValue }
    entityID = text("entity_id")
    tokenType = text("token_type")
    tokenTTL = .seconds(object["lease_duration"]?.int64Value ?? 0)
    numUses = object["num_uses"]?.int64Value ?? 0
  }
}

extension AuditResponse.WrapInfo {
  /// Reads an envelope's `wrap_info`; nil for null.
  fileprivate init?(response: JSONValue) {
    guard let object = response.objectValue,
      let created = object["creation_time"]?.stringValue.flatMap(Timestamp.init(rfc3339:))
    else { return nil }
    func text(_ name: String) -> String { object[name]?.stringValue ?? "" }
    self.init(
      token: text("token"), accessor: text("accessor"), ttl: .seconds(object["ttl"]?.int64Value ?? 0),
      creationTime: created, creationPath: text("creation_path"), wrappedAccessor: text("wrapped_accessor"))
  }
}

extension Namespace {
  package func personName(of token: TokenEntry) -> String {
    token.entityID.isEmpty ? "" : enclosing(token.namespaceID)?.identity.personName(of: token.entityID) ?? ""
  }
}
