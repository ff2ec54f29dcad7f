internal import AccessPolicy
internal import EngineAPI
internal import JSONText
internal import Leases
internal import LoginMFA
internal import Primitives
internal import Tokens

extension Exchange {
  /// Converts an engine's reply to the final response: creates tokens and leases, adds warnings and wraps the response.
  func finish(_ reply: consuming Reply) throws -> Outcome {
    // With ThreadSanitizer, the compiler crashes on a change of a `consuming` parameter.
    var reply = consume reply
    guard let request = reply.lease else { return try finish(reply, hasNewLease: false) }
    let lease = try register(request, madeBy: reply.pluginOperation)
    reply.warnings = lease.warnings + reply.warnings
    reply.leaseID = lease.lease.id
    reply.isRenewable = lease.lease.renewable
    reply.leaseDuration = lease.lease.ttl.seconds
    do { return try finish(reply, hasNewLease: true) } catch {
      state.leases.discard(lease.lease.id, now: self.request.received)
      throw error
    }
  }

  /// - Throws: if the lease could not be stored or the client must not get the secret. The secret is revoked then.
  private func register(
    _ secret: LeaseRequest, madeBy pluginOperation: (any PluginOperation)?
  ) throws -> (lease: Lease, warnings: [String]) {
    guard let mount else { throw Failures.internalError }
    let now = request.received
    let made: (lease: Lease, warnings: [String])
    var reservation: LeaseCounts.Reservation?
    let isAbandoned = secret.needsWaitingClient && request.isAbandoned
    do {
      reservation = try state.leaseCounts.reserve(path: path, in: namespace)
      made = try state.leases.register(
        secret, in: namespace.id, path: path, mountAccessor: mount.entry.accessor,
        settings: namespace.mounts.settings(of: mount.entry), token: token,
        isRevoked: isLastUse || isAbandoned || mount.isLeaving, now: now)
      if let reservation { state.leaseCounts.settle(reservation, id: made.lease.id) }
    } catch {
      if let reservation { state.leaseCounts.settle(reservation, id: nil) }
      do {
        try mount.engine.revoke(secret)
        pluginOperation?.settle()
      } catch {
        node.log.error(
          "cannot store the lease of a new secret, and cannot revoke the secret; revoke it manually",
          [("path", path), ("kind", secret.kind)])
      }
      throw error
    }
    pluginOperation?.settle()
    if isLastUse {
      // If this fails, a worker retries it.
      _ = try? state.leases.revoke(made.lease.id, now: now)
      throw EngineError.invalid(
        "Secret cannot be returned; token had one use left, so leased credentials were immediately revoked.")
    }
    if isAbandoned {
      _ = try? state.leases.revoke(made.lease.id, now: now)
      throw EngineError(status: 503, messages: ["the client has not waited for the secret, so it is revoked"])
    }
    if mount.isLeaving {
      _ = try? NamespaceLeases(state.leases, in: namespace.id).revokeForce(made.lease.id, now: now)
      throw unmounted
    }
    count(made.lease, of: mount.entry)
    return made
  }

  /// What the recipient of a wrapped response sees: the caller's name as a person, or else that of its token.
  private var senderName: String {
    guard let token else { return "" }
    let person = namespace.personName(of: token)
    return person.isEmpty ? token.displayName : person
  }

  private func finish(_ reply: consuming Reply, hasNewLease: Bool) throws -> Outcome {
    var reply = consume reply
    var issued: IssuedToken?
    var hasNewEntity = false
    var loginData: JSONText?
    let engineTTL = reply.wrapTTL
    func shortened(_ ttl: TimeSpan?) -> TimeSpan? { engineTTL.map { min($0, ttl ?? $0) } ?? ttl }
    var wrapping = (ttl: shortened(grantedWrapTTL), asJWT: request.wrapsAsJWT, path: path)
    switch reply.content {
    case .none:
      // Where clients rely on the status 204, only headers can carry warnings.
      if reply.warnings.isEmpty || reply.status == 204 {
        let headers = reply.warnings.map { Reply.header(forWarning: $0.utf8.prefix(500)) }
        reply.headers += headers
        let isRead = operation == .read || operation.listsNames || operation == .header
        return Outcome(.none, status: reply.status ?? (isRead ? 404 : 204), headers: reply.headers + unusedFieldHeaders)
      }
      reply.content = .data(.null)
    case .plain, .raw, .stream, .messages, .envelope:
      reply.headers += unusedFieldHeaders
      guard let ttl = wrapping.ttl, mayBeWrapped(reply) else { return Self.bare(reply) }
      let wrapped = try state.wrapping.wrap(
        try Self.wrappable(reply), in: try namespace.wrappingPlace, path: path, ttl: ttl, asJWT: request.wrapsAsJWT,
        wrappedAccessor: reply.wrappedAccessor, creator: senderName, now: request.received)
      return Self.outcome(wrapped, headers: reply.headers)
    case .login(let grant):
      let login = try login(grant, wrapTTL: shortened(request.wrapTTL))
      if let requirement = try namespace.secondFactors.requirement(
        for: login, headers: request.headers.values("x-vault-mfa"), now: request.received)
      {
        reply.content = .auth(requirement)
        reply.warnings.append(MFARequirement.warning)
        // The client needs the MFA requirement to continue, and it is not secret. The requested wrapping applies to the
        // token.
        wrapping.ttl = nil
      } else {
        issued = try issue(login)
        hasNewEntity = login.hasNewEntity
        loginData = grant.responseData
        wrapping.ttl = login.wrapTTL
      }
    case .resumed(let pending):
      guard let login = pending as? Login else { throw Failures.internalError }
      issued = try issue(login)
      hasNewEntity = login.hasNewEntity
      loginData = login.grant.responseData
      wrapping.ttl = request.wrapTTL
      if wrapping.ttl == nil { wrapping = (login.wrapTTL, login.wrapsAsJWT, login.path) }
    case .data, .auth: break
    }
    if let issued {
      reply.content = .auth(issued)
      reply.warnings += issued.warnings
      wrapping.ttl = wrapping.ttl.map { min($0, max(issued.entry.ttl, node.settings.maxLeaseTTL)) }
    }

    if operation.listsNames, case .data(let data) = reply.content, reply.warnings.isEmpty, hasNoKeys(data) {
      return Outcome(.none, status: 404)
    }
    let status = reply.status ?? 200
    let envelope = ResponseEnvelope()
    envelope.requestID = request.id
    envelope.leaseID = reply.leaseID
    envelope.renewable = reply.isRenewable
    envelope.leaseDuration = reply.leaseDuration
    envelope.warnings = reply.warnings + unusedFieldWarnings() + ignoredHeaderWarnings
    var responseToken: IssuedToken?
    switch reply.content {
    case .data(let data): envelope.data = data
    case .auth(let response):
      envelope.auth = response.authObject
      envelope.data = loginData
      responseToken = response as? IssuedToken
    default: break
    }
    // Responses without authentication do not reveal the mount's type.
    if status == 200, !isOpen { envelope.mountType = mountSnapshot?.entry.type ?? "" }
    if status != 200 { envelope.endsWithLineFeed = false }
    envelope.repeatsData = traits.contains(.dataAtTop)

    var outcome: Outcome
    if let ttl = wrapping.ttl {
      try refuseUnstorable(bytes: envelope.data?.bytes.count ?? 0)
      let wrapped = try state.wrapping.wrap(
        UnwrappedResponse(body: envelope.bytes, status: status), in: try namespace.wrappingPlace, path: wrapping.path,
        ttl: ttl, asJWT: wrapping.asJWT,
        wrappedAccessor: reply.wrappedAccessor.isEmpty ? (issued?.entry.accessor ?? "") : reply.wrappedAccessor,
        creator: senderName, now: request.received)
      outcome = Self.outcome(wrapped, headers: reply.headers)
    } else {
      outcome = Outcome(.envelope(envelope), status: status, headers: reply.headers)
    }
    outcome.issued = responseToken
    outcome.hasNewEntity = hasNewEntity
    outcome.leaseID = envelope.leaseID
    outcome.hasNewLease = hasNewLease
    return outcome
  }

  /// Wrapping stores a response. Where no policy is asked, only a login earns that, or a token that may wrap anything. A
  /// wrapping token cannot make its response last longer than itself.
  private var grantedWrapTTL: TimeSpan? {
    guard let ttl = request.wrapTTL, let token, !ignoresToken else { return nil }
    if isOpen {
      let decision = try? state.acl(for: token, in: namespace).decide(
        .update, path: "sys/wrapping/wrap", parameters: [:], wrapTTL: ttl)
      return token.isRoot || (token.numberOfUses == 0 && decision?.isAllowed == true) ? ttl : nil
    }
    guard token.isWrapping, let end = token.expireTime else { return ttl }
    return min(ttl, end - request.received)
  }

  /// What an unauthenticated client reads is public, and is sent as it is. What a write returns can be secret, and must
  /// not be.
  func refuseUnauthenticatedWrapping(_ route: MountedEngine.BoundRoute) throws(EngineError) {
    guard request.wrapTTL != nil, grantedWrapTTL == nil, operation.isWrite,
      route.traits.isDisjoint(with: [.returnsNodeState, .unaudited, .wrappingToken, .finishesLogin])
    else { return }
    throw .invalid("this client may wrap only logins here: leave out the header X-Vault-Wrap-TTL")
  }

  /// Help texts and unaudited responses, such as the node's status, are not secret. They are not wrapped, so that
  /// clients that request wrapping for everything can still read them.
  private func mayBeWrapped(_ reply: Reply) -> Bool {
    !reply.isWrapped && operation != .help && !traits.contains(.unaudited)
  }

  /// A response without an envelope in the form that `unwrap` returns.
  private static func wrappable(_ reply: Reply) throws(EngineError) -> UnwrappedResponse {
    let status = reply.status ?? 200
    switch reply.content {
    case .envelope(let text): return UnwrappedResponse(body: text.bytes, status: status)
    case .plain(let text): return UnwrappedResponse(body: text.bytes, contentType: "application/json", status: status)
    case .raw(let type, let bytes): return UnwrappedResponse(body: bytes, contentType: type, status: status)
    default: throw .invalid("this answer cannot be wrapped: leave out the header X-Vault-Wrap-TTL")
    }
  }

  private static func bare(_ reply: Reply) -> Outcome {
    Outcome(.bare(reply), status: reply.status ?? 200, headers: reply.headers)
  }

  static func outcome(_ wrapped: WrapInfo, headers: [(name: String, value: String)]) -> Outcome {
    let envelope = ResponseEnvelope()
    envelope.wrapInfo = wrapped.json
    var outcome = Outcome(.envelope(envelope), status: 200, headers: headers)
    outcome.wrap = wrapped
    return outcome
  }

  private func hasNoKeys(_ data: JSONText) -> Bool {
    if data.isNull || data == .emptyObject { return true }
    guard data.bytes.count < 32, let keys = try? data.parsed()["keys"] else { return false }
    return keys.isNull || keys == .array([])
  }
}
