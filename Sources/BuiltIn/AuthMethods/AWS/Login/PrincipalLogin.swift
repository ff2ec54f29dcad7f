internal import AWSClient
internal import EngineAPI
internal import HTTPClientAPI
internal import JSONText
internal import Primitives
internal import RequestRetries
internal import TokenParameters
internal import XMLText

/// Logins of users and roles of AWS, the type `iam`.
extension AWSMethod {
  private static let arnKey = "canonical_arn"
  private static let wholeARNKey = "whole_arn"
  private static let idKey = "unique_id"
  private static let machineKey = "inferred_machine"

  /// - Parameter signed: method, URL, body and headers of the signed request.
  func logInPrincipal(_ signed: [String], role roleName: String, _ call: Call) throws -> Reply {
    var name = roleName
    // A role that does not exist causes no request to AWS.
    if !name.isEmpty { _ = try loginRole(name, .iam, call) }
    let configuration = try clientConfiguration()
    let endpoint =
      configuration.tokensEndpoint.isEmpty
      ? address("sts", configuration.tokensRegion) : AWSEndpoint.url(configuration.tokensEndpoint)
    let request = try SignedIdentityRequest(
      method: signed[0], url: signed[1], body: signed[2], headers: signed[3], configuration, endpoint: endpoint)
    let principal = try caller(request.outbound(to: endpoint), configuration.retries)
    call.origin.noteLogin { $0.subject = .init(.principal, principal.callerARN, isVerified: true) }
    if name.isEmpty { name = principal.name }
    let role = try loginRole(name, .iam, call)
    let wholeARN = try check(principal, role, named: name)
    if !role.inferredRegion.isEmpty {
      try checkMachine(principal.session ?? "", account: principal.account, role, named: name)
    }
    var grant = grant(principal, role, named: name, try identityConfiguration())
    if let wholeARN { grant.internalData[Self.wholeARNKey] = .string(wholeARN) }
    return Reply(.login(grant))
  }

  /// Who signed the request, according to the response of AWS.
  private func caller(_ request: OutboundRequest, _ retries: Retries) throws(EngineError) -> AWSPrincipal {
    let response: OutboundResponse
    do throws(HTTPClientError) {
      response = try retries.send(request, with: context.http, failure: AWSService.transientFailure)
    } catch {
      context.log("cannot verify a login because STS does not respond", ["error": "\(error)"])
      throw EngineError(status: 502, messages: ["error making upstream request: STS does not respond"])
    }
    let body = XMLDocument(response.body)
    guard response.status == 200 else {
      throw .invalid(
        "error making upstream request: received error code \(response.status) from STS: \(body.text("Code") ?? "")")
    }
    let result = "GetCallerIdentityResult"
    let arns = body.texts("Arn", in: result)
    let ids = body.texts("UserId", in: result)
    guard arns.count == 1, ids.count == 1, let principal = AWSPrincipal(arn: arns[0], userID: ids[0]),
      body.texts("Account", in: result) == [principal.account]
    else { throw .invalid("the caller is neither a user nor a role of IAM") }
    return principal
  }

  /// - Returns: the ARN with its path if a wildcard admits it.
  private func check(_ principal: AWSPrincipal, _ role: AWSRole, named name: String) throws -> String? {
    let refusal = EngineError.invalid(
      "IAM Principal \"\(principal.callerARN)\" does not belong to the role \"\(name)\"")
    guard role.admits(account: principal.account) else { throw refusal }
    if role.principalARNs.isEmpty || role.binds(id: principal.uniqueID, arn: principal.canonicalARN) { return nil }
    guard role.hasWildcard(forAccount: principal.account) else { throw refusal }
    guard let arn = try wholeARN(of: principal.canonicalARN, id: principal.uniqueID),
      role.matchesWildcard(arn)
    else { throw refusal }
    return arn
  }

  /// Wildcards apply to the whole ARN, whose path only IAM knows. Nil if the name now belongs to another one.
  private func wholeARN(of arn: String, id: String) throws -> String? {
    guard let (kind, name) = Self.principal(arn) else { return nil }
    let entry = try directory(for: arn).entry(kind, name)
    return entry.uniqueID == id ? entry.arn : nil
  }

  /// Checks the machine that uses a role of AWS. Its ID is the name of the session.
  private func checkMachine(_ id: String, account: String, _ role: AWSRole, named name: String) throws {
    guard id.hasPrefix("i-"), IdentityDocument.isPlain(id) else {
      throw EngineError.invalid("the session of the role is not that of a machine, which role \"\(name)\" requires")
    }
    try check(try machine(id, region: role.inferredRegion, account: account), role, named: name)
  }

  private func grant(
    _ principal: AWSPrincipal, _ role: AWSRole, named name: String, _ identity: IdentityConfiguration
  ) -> LoginGrant {
    let alias =
      switch identity.alias {
      case .roleID: role.id
      case .uniqueID: principal.uniqueID
      case .fullARN: principal.callerARN
      case .canonicalARN: principal.canonicalARN
      }
    var grant = LoginGrant(aliasName: alias, displayName: principal.name, policies: [])
    role.token.fill(&grant)
    var all: StringMap<String> = [
      "account_id": principal.account, "auth_type": role.kind.rawValue, "canonical_arn": principal.canonicalARN,
      "client_arn": principal.callerARN, "client_user_id": principal.uniqueID,
    ]
    if !role.inferredRegion.isEmpty {
      all["inferred_aws_region"] = role.inferredRegion
      all["inferred_entity_id"] = principal.session
      all["inferred_entity_type"] = AWSRole.inferredType
    }
    for key in identity.metadata { grant.metadata[key] = all[key] }
    grant.aliasMetadata = grant.metadata
    grant.metadata["role_id"] = role.id
    grant.internalData = Self.renewalData(
      roleName: name, arn: principal.canonicalARN, id: principal.uniqueID,
      machine: role.inferredRegion.isEmpty ? nil : principal.session)
    return grant
  }

  /// - Parameter machine: the ID of the machine that used the role, if the login has checked it.
  static func renewalData(roleName: String, arn: String, id: String, machine: String?) -> JSONObject {
    var data: JSONObject = [
      roleNameKey: .string(roleName.lowercased()), arnKey: .string(arn), idKey: .string(id),
    ]
    if let machine { data[machineKey] = .string(machine) }
    return data
  }

  func renewPrincipal(_ login: LoginGrant, _ role: AWSRole, named name: String) throws -> LoginGrant {
    func text(_ key: String) -> String { login.internalData[key]?.stringValue ?? "" }
    let arn = text(Self.arnKey)
    let id = text(Self.idKey)
    let account =
      arn.utf8.split(separator: UInt8(ascii: ":")).dropFirst(3).first
      .map { String(decoding: $0, as: UTF8.self) } ?? ""
    let refusal = EngineError.invalid("role \(name) no longer admits \(arn)")
    guard role.admits(account: account) else { throw refusal }
    if !role.principalARNs.isEmpty && !role.binds(id: id, arn: arn) {
      var known = login.internalData[Self.wholeARNKey]?.stringValue
      // Logins without a wildcard and those in a Vault did not store it.
      if known == nil, role.hasWildcard(forAccount: account) { known = try wholeARN(of: arn, id: id) }
      guard let whole = known, role.matchesWildcard(whole) else { throw refusal }
    }
    if !role.inferredRegion.isEmpty {
      try checkMachine(text(Self.machineKey), account: account, role, named: name)
    }
    return role.token.withCurrentTTLs(of: login)
  }
}
