internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import WorkloadAccess

/// Puts the cause and the cure before the errors of servers.
///
/// Whoever may see an object reads these. A login with a credential of the object's namespace is theirs, so it can be
/// described. A shared one, such as that of a ClusterSecretStore, also has the paths of other tenants.
extension Attempt {
  /// The error of a request with its cause, if one is found. That can take further requests.
  package func explained(_ error: Interruption, of request: ServerRequest) -> Interruption {
    guard case .server(let failure) = error, TokenView.explains(request.path) else { return error }
    let cause: String?
    switch failure {
    case .refused(403, _):
      let view = TokenView(
        mounts: ask(TokenView.mountsPath, like: request), rules: ask(TokenView.rulesPath, like: request))
      cause = view.causeOfDenial(SecretUse(request).operation.rawValue, request.path)
    case .refused(404, _): cause = causeOfAbsence(request)
    default: cause = nil
    }
    return .server(failure.explained(by: cause))
  }

  /// Why nothing is at the path of a request; nil if the path looks right.
  package func causeOfAbsence(_ request: ServerRequest) -> String? {
    TokenView(mounts: ask(TokenView.mountsPath, like: request), rules: nil).causeOfAbsence(request.path)
  }

  /// Other errors than those of a login stay as they are.
  func explained(_ error: ServerError, of login: LoginSettings) -> ServerError {
    guard case .login(let status, _) = error, case .jwt(let role, .account(let account, _, _, _)) = login.method,
      isOwn(login)
    else { return error }
    return error.explained(
      by: AccountRefusal.cause(
        status: status, mount: login.mountPath, role: role, namespace: account.namespace, account: account.name))
  }

  private func ask(_ path: String, like request: ServerRequest) -> JSONObject? {
    guard isOwn(request.login) else { return nil }
    var question = ServerRequest(request.login, "GET", path)
    question.namespace = request.namespace
    question.isOptional = true
    return try? sendUnexplained(question).data
  }

  /// Objects without a namespace belong to those who run the cluster.
  private func isOwn(_ login: LoginSettings) -> Bool {
    namespace.map { $0.isEmpty || $0 == login.credentialNamespace } ?? false
  }
}
