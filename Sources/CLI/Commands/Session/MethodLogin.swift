internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

extension LoginMethod {
  init?(name: String) { self.init(rawValue: name) }

  /// The default mount path.
  var mount: String { rawValue }

  static var names: String { allCases.map(\.rawValue).sorted().joined(separator: ", ") }

  /// Logs in with the given parameters, and prompts for missing secrets.
  func login(
    _ call: Invocation, _ client: APIClient, mount: String, data: JSONObject
  ) throws(CommandFailure) -> Secret? {
    var body = data
    var path = "auth/\(mount)/login"
    switch self {
    case .token: return nil
    case .userpass, .ldap, .okta, .radius:
      let variables = call.environment.variables
      let user = body["username"]?.stringValue ?? variables["LOGNAME"] ?? variables["USER"] ?? ""
      if user.isEmpty {
        throw .remote(
          self == .ldap
            ? "Error authenticating: 'username' not supplied and neither 'LOGNAME' nor 'USER' env vars set"
            : "Error authenticating: 'username' must be specified")
      }
      body["username"] = nil
      if self == .ldap, body["password"] == nil, let password = variables["VAULT_LDAP_PASSWORD"], !password.isEmpty {
        body["password"] = .string(password)
      }
      if body["password"] == nil {
        guard let password = try LoginPrompt.ask(call, "Password (will be hidden)") else {
          throw .remote("Error authenticating: 'password' must be supplied")
        }
        body["password"] = .string(password)
      }
      path += "/\(user)"
    case .github:
      if body["token"] == nil, let token = call.environment.variables["VAULT_AUTH_GITHUB_TOKEN"], !token.isEmpty {
        body["token"] = .string(token)
      }
      if body["token"] == nil {
        guard let token = try LoginPrompt.ask(call, "GitHub personal access token (will be hidden)") else {
          throw .remote("Error authenticating: a GitHub token must be supplied")
        }
        body["token"] = .string(token)
      }
    case .approle:
      if body["role_id"] == nil { throw .remote("Error authenticating: 'role_id' must be supplied") }
    case .jwt, .oidc:
      if body["jwt"] == nil { return try BrowserLogin(call, client, mount: mount, settings: data).run() }
    case .kubernetes:
      if body["jwt"] == nil {
        let file = "/var/run/secrets/kubernetes.io/serviceaccount/token"
        guard case .success(let bytes) = call.environment.files.read(file) else {
          throw .remote("Error authenticating: 'jwt' not supplied and \(file) cannot be read")
        }
        body["jwt"] = .string(String(decoding: bytes, as: UTF8.self))
      }
    case .aws:
      body = try AWSLogin(settings: data, environment: call.environment).body()
    case .azure, .gcp: if body["jwt"] == nil { throw .remote("Error authenticating: 'jwt' must be supplied") }
    case .cert: break
    }
    return try call.attempt("Error authenticating") { () throws(APIError) in try client.put(path, body) }
  }

  func help(programName: String) -> String {
    let what =
      switch self {
      case .token: "a token that you already have"
      case .userpass, .ldap, .okta, .radius: "a user name and a password"
      case .github: "a GitHub personal access token"
      case .cert: "the client certificate in -client-cert and -client-key"
      case .approle: "a role ID and a secret ID"
      case .jwt: "a signed token of another system, or in the browser without one"
      case .oidc: "an OpenID provider in the browser"
      case .kubernetes: "the token of a Kubernetes service account"
      case .aws: "a user or role of AWS"
      case .azure: "the token of a managed identity of Azure"
      case .gcp: "a token that a service account of Google Cloud signed"
      }
    var text = "Usage: \(programName) login \(self == .token ? "TOKEN" : "-method=\(rawValue)") [K=V ...]\n\n"
    text += "  Logs in with \(what).\n"
    if self != .token { text += "  The mount path is auth/\(mount)/, unless -path is set.\n" }
    text += "\nConfiguration:\n"
    for (name, help) in configuration { text += "\n  \(name)=<string>\n      \(help)\n" }
    text.removeLast()
    return text
  }

  /// The parameters as `K=V`.
  private var configuration: [(name: String, help: String)] {
    switch self {
    case .token: [("token", "The token, unless it is the first argument.")]
    case .userpass, .ldap, .okta, .radius:
      [
        (
          "password",
          "Password. Without it, the command prompts; - reads it from standard input."
            + (self == .ldap ? " VAULT_LDAP_PASSWORD can contain it." : "")
        ),
        ("username", "User name. The value of LOGNAME or USER by default."),
      ]
    case .github: [("token", "The personal access token. Without it, the command prompts.")]
    case .cert: [("name", "Role to log in with. The role that matches the certificate by default.")]
    case .approle: [("role_id", "ID of the role."), ("secret_id", "Secret ID, unless the role needs none.")]
    case .jwt:
      [("jwt", "The signed token. Without it, the login takes place in the browser.")] + BrowserLogin.parameters
    case .oidc: BrowserLogin.parameters
    case .kubernetes:
      [("jwt", "Token of the service account. The token of the pod by default."), ("role", "Role to log in with.")]
    case .aws: AWSLogin.parameters
    case .azure, .gcp: [("jwt", "The signed token."), ("role", "Role to log in with.")]
    }
  }
}

enum LoginPrompt {
  /// Nil if prompts are disabled or the answer is empty.
  static func ask(_ call: Invocation, _ prompt: String) throws(CommandFailure) -> String? {
    if call[ClientFlags.nonInteractive] { return nil }
    if call.environment.isInputTerminal { call.environment.writeErrorBytes(Array("\(prompt): ".utf8)) }
    guard let line = call.environment.readLine(true) else { return nil }
    let text = line.withoutByteOrderMark.trimmingWhitespace()
    return text.isEmpty ? nil : text
  }
}
