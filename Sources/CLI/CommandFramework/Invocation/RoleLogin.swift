internal import AutoAuth
package import Client
internal import Primitives
internal import SecretMemory

/// Gives a command its client: with the current token, or with a login as a ServiceAccount.
package struct RoleLogin {
  private static let role = Flag<String>(
    "role", "Log in with this role of the Kubernetes auth method. Default: use the current token.")
  private static let mount = Flag<String>("mount", default: "kubernetes", "Path of the auth method for -role.")
  private static let tokenFile = Flag<String>(
    "token-file", default: "/var/run/secrets/kubernetes.io/serviceaccount/token",
    "File with the ServiceAccount's token for -role.")
  package static var flags: [any AnyFlag] { [role, mount, tokenFile] }

  private let call: Invocation
  package var client: APIClient

  /// The path of the auth method.
  package var mountPath: String { call[Self.mount] }

  package init(_ call: Invocation) throws(CommandFailure) {
    let logsIn = call.isSet(Self.role)
    if logsIn, call[Self.role].isEmpty { throw .local("-role cannot be empty") }
    if !logsIn, call.isSet(Self.mount) || call.isSet(Self.tokenFile) {
      throw .local("-mount and -token-file need -role")
    }
    self.call = call
    client = try call.client(withToken: !logsIn)
  }

  /// A token from a login can change everything, so it ends with `body`.
  package func session<R>(_ body: (APIClient) throws(CommandFailure) -> R) throws(CommandFailure) -> R {
    guard call.isSet(Self.role) else { return try body(client) }
    let jwt = try accountToken()
    let client = try call.attempt("Error logging in with the role \"\(call[Self.role])\"") { () throws(APIError) in
      try logIn(with: jwt)
    }
    defer { release(client) }
    return try body(client)
  }

  /// For commands that keep a token: after a new login, or with the stored token as it is now.
  package func freshClient() throws(CommandFailure) -> Result<APIClient, APIError> {
    guard call.isSet(Self.role) else { return .success(try call.client()) }
    let jwt = try accountToken()
    do { return .success(try logIn(with: jwt)) } catch { return .failure(error) }
  }

  /// Ends the token of `freshClient`, if that came from a login. If this fails, the token ends at its own time.
  package func release(_ client: APIClient) {
    if call.isSet(Self.role) { _ = try? client.put("auth/token/revoke-self", nil) }
  }

  /// Kubernetes replaces the file before the token in it ends.
  private func accountToken() throws(CommandFailure) -> String {
    do throws(FileError) {
      return try TextFile.text(try call.environment.files.read(call[Self.tokenFile]).get()).trimmingWhitespace()
    } catch { throw .local("Error reading the token of the ServiceAccount: \(error)") }
  }

  private func logIn(with jwt: String) throws(APIError) -> APIClient {
    let login = LoginCredentials.kubernetes(role: call[Self.role], serviceAccountToken: SecretBytes(copying: jwt.utf8))
      .request(mountPath: call[Self.mount])
    let request = APIRequest("PUT", login.path, body: login.body)
    guard let token = try client.sendVerified(request).auth?.clientToken, !token.isEmpty else {
      throw .malformed("the response contains no token")
    }
    var client = client
    client.configuration.token = token
    return client
  }
}
