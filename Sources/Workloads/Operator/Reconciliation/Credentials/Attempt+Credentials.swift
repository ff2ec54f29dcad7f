internal import JSONText
package import KubernetesClient
internal import Primitives
internal import WorkloadAccess

/// Requests, checks and revokes dynamic credentials for all kinds of resources.
///
/// A reconciliation attempt tracks each new credential as undelivered. If it cannot be written to its Secret, its lease
/// is revoked, so that retries do not pile up credentials. If the result of that write is unknown, the credential is
/// kept.
extension Attempt {
  struct NewCredential {
    let request: ServerRequest
    /// The ID of the credential's lease. Empty if it has no lease.
    let lease: String
    let topics: [Topic]
  }

  /// Sends a request that can create a credential. The resource is reconciled again when the credential, or the
  /// operator's token that it depends on, ends.
  package func requestCredentials(
    _ request: ServerRequest
  ) throws(Interruption) -> (response: ServerResponse, credential: CurrentCredential) {
    let response = try send(request)
    let isRepeatable = response.endsWithToken ? false : try self.isRepeatable(request)
    let credential = CurrentCredential(response, isRepeatable: isRepeatable, now: now)
    let earlier = triggers.topics.count
    follow(credential, of: request)
    let topics = credential.value.isEmpty ? Array(triggers.topics[earlier...]) : []
    undelivered.append(NewCredential(request: request, lease: credential.lease, topics: topics))
    if !credential.serial.isEmpty,
      credential.end.map({ $0 <= now }) == true || IssuedCredential.certificate(in: response.data, beginsAfter: now)
    {
      try revokeUndelivered()
      throw .failed(
        reason: "VaultClientError",
        "the new certificate is not valid now, by the operator's clock: set it and the server's clock by NTP")
    }
    return (response, credential)
  }

  /// Whether the request returns the same secret until somebody changes it, instead of creating a new credential each
  /// time.
  package func isRepeatable(_ request: ServerRequest) throws(Interruption) -> Bool {
    guard request.method == "GET", !request.path.hasPrefix("sys/") else { return false }
    if CredentialPaths.isStaticRole(request.path) { return true }
    let key = CompoundKey.of([request.namespace, request.path])
    if let known = memory.isInKV[key] { return known }
    let question = ServerRequest(request.login, "GET", "sys/internal/ui/mounts/" + request.path)
    var isKV = false
    do throws(Interruption) { isKV = try check(question, like: request).data?["type"] == "kv" } catch {
      guard case .server(let failure) = error, failure.tellsNothing else { throw error }
    }
    memory.isInKV[key] = isKV
    return isKV
  }

  // MARK: Checking

  /// Asks the server whether a credential still works. If so, the resource will be reconciled again when the credential
  /// ends.
  /// - Parameters:
  ///   - request: the request that returned the credential.
  ///   - secret: the one that has the credential, if there is one.
  package func inspect(
    _ credential: CurrentCredential, of request: ServerRequest, in secret: ObjectName? = nil
  ) throws(Interruption) -> CredentialState {
    let replaced: CredentialState = .ended(reason: .tokenRotated)
    if !credential.token.isEmpty, try logIn(request.login) != credential.token { return replaced }
    let state: CredentialState
    do throws(Interruption) { state = try ask(about: credential, of: request, in: secret) } catch {
      guard case .server(let failure) = error, failure.tellsNothing, credential.value.isEmpty else { throw error }
      if !memory.hasReportedFailedCheck {
        let message = "a revocation may go unnoticed until the credential is renewed: \(failure)"
        try report(ObjectEvent(isWarning: true, reason: "CredentialCheckFailed", message: message))
      }
      memory.hasReportedFailedCheck = true
      lookAgain(after: Self.defaultInterval)
      state = .valid(remaining: nil)
    }
    // Check again that the operator still has the token that the credential ends with, because checking the credential
    // can itself have caused a new login.
    if !credential.token.isEmpty, try logIn(request.login) != credential.token { return replaced }
    if case .valid = state { follow(credential, of: request) }
    return state
  }

  func ask(about credential: CurrentCredential, of request: ServerRequest, in secret: ObjectName?)
    throws(Interruption)
    -> CredentialState
  {
    if !credential.value.isEmpty {
      let data = try send(request).requiredData(of: request.path)
      return CurrentCredential.digest(data) == credential.value
        ? .valid(remaining: nil) : .ended(reason: .secretChanged)
    }
    let issued = IssuedCredential(lease: credential.lease, serial: credential.serial, issuedAt: request.path)
    let state = try issued.state(asking: questions(like: request), now: now) { () throws(Interruption) in
      guard let secret else { return nil }
      return try certificate(in: secret, serial: credential.serial, delivery: credential.serial)
    }
    switch state {
    case .valid(let remaining): return .valid(remaining: remaining)
    case .leaseEnded: return .ended(reason: .leaseEnded)
    case .certificateRevoked: return .ended(reason: .certificateRevoked)
    case .certificateNotYetValid: return .ended(reason: .certificateNotYetValid)
    case .issuerDeleted: return .ended(reason: .issuerDeleted)
    }
  }

  private func questions(like request: ServerRequest) -> IssuedCredential.Questions<Interruption> {
    IssuedCredential.Questions(
      read: { [self] path throws(Interruption) in
        let question = ServerRequest(request.login, path.hasSuffix("/") ? "LIST" : "GET", path)
        do throws(Interruption) { return try check(question, like: request).data } catch {
          guard case .server(.absent) = error else { throw error }
          return nil
        }
      },
      lookUp: { [self] lease throws(Interruption) in
        if endedLeases.contains(lease) { return nil }
        let lookup = ServerRequest(request.login, "PUT", "sys/leases/lookup", body: ["lease_id": .string(lease)])
        return try check(lookup, like: request).data ?? [:]
      },
      isInvalidRequest: { if case .server(.refused(400, _)) = $0 { true } else { false } })
  }

  private func check(_ question: ServerRequest, like request: ServerRequest) throws(Interruption) -> ServerResponse {
    var question = question
    question.namespace = request.namespace
    question.isCheck = true
    return try sendUnexplained(question)
  }

  func follow(_ credential: CurrentCredential, of request: ServerRequest) {
    if !credential.token.isEmpty { triggers.follow(request.login) }
    if !credential.lease.isEmpty || !credential.value.isEmpty {
      triggers.follow(request, path: request.path, lease: credential.lease)
    }
    if let path = CredentialPaths.certificate(serial: credential.serial, issuedAt: request.path) {
      triggers.follow(request, path: path)
    }
  }

  // MARK: Revoking

  /// Revokes a lease with the token that the operator still has from an earlier login. It tries `revoke-self` first,
  /// with which every token can end its own leases, and falls back to `sys/leases/revoke`, because only Coffer has the
  /// former.
  package func revoke(lease: String, login id: String, namespace: String) throws(Interruption) {
    let body: JSONObject = ["lease_id": .string(lease)]
    do throws(Interruption) {
      try send(withCurrentLogin: id, "sys/leases/revoke-self", body, namespace: namespace)
    } catch {
      guard case .server(let failure) = error, failure.tellsNothing else { throw error }
      try send(withCurrentLogin: id, "sys/leases/revoke", body, namespace: namespace)
    }
  }

  /// Runs the steps from requesting dynamic credentials to writing them to a Secret. If they fail, the new credentials
  /// are revoked, because each retry would leave others behind.
  package func revokingOnFailure<Result>(
    _ steps: () throws(Interruption) -> Result
  ) throws(Interruption) -> Result {
    do throws(Interruption) { return try steps() } catch {
      try revokeUndelivered()
      throw error
    }
  }

  /// Exempts the credentials that this reconciliation attempt has created from revocation after a failure, because they
  /// may already be in use.
  package func keepCredentials() { undelivered = [] }

  package func revokeUndelivered() throws(Interruption) {
    while let new = undelivered.popLast() {
      triggers.forget(new.topics)
      if new.lease.isEmpty { continue }
      do throws(Interruption) {
        try revoke(lease: new.lease, login: new.request.login.id, namespace: new.request.namespace)
      } catch {
        try reportUnrevoked("a lease that was not delivered", error)
      }
    }
  }

  package func reportUnrevoked(_ name: String, _ error: Interruption) throws(Interruption) {
    let message = "\(name) was not revoked, and ends by itself: \(error.description)"
    try report(ObjectEvent(isWarning: true, reason: "SecretLeaseRevoke", message: message))
  }
}

extension ServerError {
  /// Whether the error says nothing about the credential or path in question, because a policy, a rate limit, a proxy
  /// or another kind of server has refused the request itself.
  fileprivate var tellsNothing: Bool {
    switch self {
    case .absent, .unrecognized: true
    case .refused(let status, _): [403, 404, 405, 429].contains(status)
    case .configuration, .login, .unavailable: false
    }
  }
}
