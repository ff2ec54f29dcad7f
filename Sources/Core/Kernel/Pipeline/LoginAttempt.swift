internal import EngineAPI
internal import JSONText
internal import Primitives

/// What is known about a request to log in. Only such requests have one.
final class LoginAttempt: Sendable {
  struct State {
    var notes: LoginNotes = LoginNotes()
    /// Set once the auth method has accepted the login. The kernel can still refuse it.
    var accepted: (mountAccessor: String, role: String)?
  }

  let state: Locked<State> = Locked(State())

  func noteAcceptance(of login: Login) {
    state.withLock { state in
      state.accepted = (login.mountAccessor, login.role)
      state.notes.subject = login.subject
    }
  }
}

extension Exchange {
  private static let maxRoleBytes: Int = 256

  /// Notes the last login of a role, or why this one was refused. The response stays as it is.
  func recordLogin(_ outcome: Outcome) {
    guard let attempt = loginAttempt?.state.withLock({ $0 }) else { return }
    if case .failure(let error) = outcome.body { return recordRefusedLogin(error) }
    if outcome.status >= 400 {
      return recordRefusedLogin(attempt.notes.failure ?? EngineError(status: outcome.status, messages: []))
    }
    guard outcome.issued != nil, let (accessor, role) = attempt.accepted, !role.isEmpty,
      loginMount(accessor).flatMap(AuthMethodLayout.init)?.roleFolder != nil
    else { return }
    let login = LatestLogins.Success(
      time: request.received, remoteAddress: request.remoteAddress,
      subject: attempt.notes.subject.map { RefusalText.name($0.name) } ?? "")
    state.latestLogins.change(role: role, mountAccessor: accessor, now: login.time) { $0.login = login }
  }

  func recordRefusedLogin(_ failure: any Error) {
    guard let attempt = loginAttempt?.state.withLock({ $0 }) else { return }
    let error = Failures.engineError(failure)
    if error.code == .pendingLogin { return }
    let method =
      attempt.accepted.map { loginMount($0.mountAccessor) } ?? (traits.contains(.finishesLogin) ? nil : mount)
    let layout = method.flatMap(AuthMethodLayout.init)
    // Nothing says whether the role of a plugin exists.
    let role = layout == nil ? "" : attempt.accepted?.role.lowercased() ?? attempt.notes.role ?? existingRole(layout)
    let folder = if case .userpass = layout { "users/" } else { layout?.roleFolder ?? "" }
    var subject = attempt.notes.subject
    subject?.name = RefusalText.name(attempt.notes.subject?.name ?? "")
    let refusal = LoginRefusal(
      status: error.status, reason: reason(of: error, role: role), mount: method?.entry.path ?? "",
      mountType: method?.entry.type ?? "", role: role,
      rolePath: role.isEmpty || folder.isEmpty ? "" : (method?.entry.requestPath ?? "") + folder + role,
      subject: subject)
    let denial = Denial(
      id: request.id, time: request.received, operation: operation, path: loginPath(role: role),
      remoteAddress: request.remoteAddress, cause: .login(refusal), needsSudo: false, wrapTTL: request.wrapTTL,
      displayName: "", accessor: "", entityID: "", policies: [], policyGeneration: 0, namespaceID: namespace.id,
      tokenNamespaceID: namespace.id)
    state.denials.add(denial)
    guard let method, layout?.roleFolder != nil, !role.isEmpty else { return }
    state.latestLogins.change(role: role, mountAccessor: method.entry.accessor, now: denial.time) {
      $0.refusal = denial
    }
  }

  private func loginMount(_ accessor: String) -> Mount? {
    mountSnapshot?.entry.accessor == accessor ? mount : namespace.mounts.mount(accessor: accessor)
  }

  /// The role that the request names, if it exists. Otherwise empty, because the name could be a secret.
  private func existingRole(_ layout: AuthMethodLayout?) -> String {
    guard let folder = layout?.roleFolder, let route else { return "" }
    var name = ""
    if let loginRole = route.loginRole {
      // The others would repeat the costly part of their login.
      if traits.contains(.nonBlocking) { name = (try? loginRole(call)) ?? "" }
    } else if route.fieldNames.contains("role") {
      name = fields["role"].flatMap { try? Coercion.string($0) } ?? ""
    }
    guard !name.isEmpty, name.utf8.count <= Self.maxRoleBytes, !name.contains("/"),
      (try? namespace.ask(.read, mountPoint + folder + name, now: request.received)) != nil
    else { return "" }
    return name.lowercased()
  }

  /// Without a name that no user has: it can be a password that was typed into the wrong field.
  private func loginPath(role: String) -> String {
    guard let route, !captures.isEmpty, role.isEmpty else { return RefusalText.name(path) }
    return mountPoint + route.pattern.path(with: captures.mapValues { _ in RefusalText.mask })
  }

  private func reason(of error: EngineError, role: String) -> String {
    if case .invalidField = error.code { return "the field \(error.field ?? "") has a value of the wrong type" }
    let isExternal = traits.contains(.external)
    let given = fields.members.filter { isExternal || route?.fieldNames.contains($0.name) == true }
    var values = given.flatMap { RefusalText.texts(in: $0.value) }
    for (_, name) in captures {
      values += isExternal ? name.split(separator: "/").dropFirst().map { String($0) } : [name]
    }
    values.removeAll { $0.utf8.count <= Self.maxRoleBytes && $0.lowercased() == role }
    let message = error.privateReason ?? error.description + (error.reason.map { " (\($0))" } ?? "")
    return RefusalText.reason(message, hiding: values, masksWords: isExternal)
  }
}
