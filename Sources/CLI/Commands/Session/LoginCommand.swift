internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct LoginCommand: Command {
  let words = ["login"]
  let synopsis = "Log in and store the token for later commands"
  let usage = "[TOKEN | K=V ...]"
  let details = """
    Logs in with a token, or with the auth method in -method. Stores the token in ~/.vault-token, or
    with the token helper that is configured in ~/.vault. "auth help TYPE" explains the parameters
    of a method.

        $ coffer login
        $ coffer login -method=userpass username=mona
        $ coffer login -method=approle -path=ci role_id=… secret_id=…
        $ coffer login -method=oidc role=people
    """
  let arity = Arity.atLeast(0)
  let takesData = true
  let sharedFlags: SharedFlags = [.client, .format, .field]
  private let method = Flag<String>("method", default: "token", "Type of the auth method.")
  private let path = Flag<String>("path", "Mount path of the auth method, below auth/.")
  private let noStore = Flag<Bool>("no-store", "Do not store the token.")
  private let noPrint = Flag<Bool>("no-print", "Print nothing.")
  private let tokenOnly = Flag<Bool>("token-only", "Print only the token, and do not store it.")
  var flags: [any AnyFlag] { [method, path, noStore, noPrint, tokenOnly] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let stores = !call[noStore] && !call[tokenOnly]
    if !stores && call[noPrint] { throw .local("-no-store and -no-print cannot be used together") }
    guard let method = LoginMethod(name: call[method].lowercased()) else {
      throw .local("Unknown auth method: \(call[method]). Supported methods: \(LoginMethod.names)")
    }
    if !output.field.isEmpty && call[noPrint] { throw .local("-field and -no-print cannot be used together") }
    // Reads the stored token first. If the token helper fails, this shows it before a new token is issued.
    if stores && call.environment.variables["VAULT_TOKEN"]?.isEmpty != false {
      _ = try TokenFile(call.environment).token()
    }
    let found =
      method == .token
      ? try Self.token(call, verifies: !call[tokenOnly])
      : try login(call, method)
    guard var secret = found else { throw .remote("Vault returned an empty secret") }
    if secret.wrapInfo != nil {
      if call[noPrint] { return call.warn("WARNING! The response is wrapped, so no token was stored.") }
      return try output.secret(secret)
    }
    // As in Vault, the output of a login does not contain the mount type.
    secret.mountType = ""
    if secret.auth?.multiFactor != nil {
      guard let finished = try MultiFactorLogin.finish(call, secret) else {
        try output.secret(secret)
        return MultiFactorLogin.explain(call, output)
      }
      secret = finished
    }
    guard let auth = secret.auth, !auth.clientToken.isEmpty else {
      throw .remote("Error authenticating: the response contains no token")
    }
    if stores {
      try TokenFile(call.environment).store(auth.clientToken)
      if call.environment.variables["VAULT_TOKEN"]?.isEmpty == false {
        let name = call.environment.openBao.name(for: "VAULT_TOKEN")
        call.warn("WARNING! \(name) is set and overrides the stored token. Unset it to use the new token.\n")
      }
    }
    if call[noPrint] { return }
    if call[tokenOnly] { return try output.value(of: "token", in: secret) }
    if !output.field.isEmpty { return try output.secret(secret) }
    if output.isTable {
      output.line("Success! You are logged in.")
      output.line(
        stores
          ? "The token below is stored. Later commands use it automatically.\n"
          : "The token below was not stored. Set VAULT_TOKEN to use it.\n")
    }
    try output.secret(secret)
  }

  /// Logs in with an existing token. The lookup verifies the token.
  private static func token(_ call: Invocation, verifies: Bool) throws(CommandFailure) -> Secret? {
    var token = ""
    let first = call.argument(0)
    _ = try configuration(call, call.arguments.dropFirst())
    if first == "-" {
      do throws(FileError) { token = try TextFile.text(call.environment.readInput().get()) } catch {
        throw .local("Error reading the token from standard input: \(error)")
      }
    } else if first.hasPrefix("token=") {
      token = try configuration(call, [first])["token"]?.stringValue ?? ""
    } else if !first.isEmpty {
      token = first
    } else {
      token = try LoginPrompt.ask(call, "Token (will be hidden)") ?? ""
    }
    token = token.trimmingWhitespace()
    if token.isEmpty {
      throw .remote("Error authenticating: a token must be passed to login").caused(by: .wrongArguments)
    }
    var secret = Secret()
    var client = try call.client(withToken: false)
    client.configuration.token = token
    var data = JSONObject()
    if verifies {
      let found = try call.attempt("Error authenticating: error looking up token") { () throws(APIError) in
        try client.secret(APIRequest("GET", "auth/token/lookup-self"))
      }
      if found?.wrapInfo != nil { return found }
      data = found?.data ?? [:]
    }
    let tokenPolicies = data["policies"]?.arrayValue?.compactMap(\.stringValue) ?? []
    let identity = data["identity_policies"]?.arrayValue?.compactMap(\.stringValue) ?? []
    var auth = Secret.Auth(clientToken: token)
    auth.accessor = data["accessor"]?.stringValue ?? ""
    auth.policies = Array(StringSet(tokenPolicies + identity)).sorted()
    auth.tokenPolicies = tokenPolicies
    auth.identityPolicies = identity
    auth.metadata = data["meta"]?.objectValue
    auth.orphan = data["orphan"]?.boolValue ?? false
    auth.entityID = data["entity_id"]?.stringValue ?? ""
    auth.leaseDuration = data["ttl"]?.int64Value ?? 0
    auth.renewable = data["renewable"]?.boolValue ?? false
    secret.auth = auth
    return secret
  }

  private static func configuration(
    _ call: Invocation, _ words: some Sequence<String>
  ) throws(CommandFailure) -> JSONObject {
    var data = try DataArguments.parse(words, call.environment, or: "Error parsing configuration")
    // Values can come from files. A password keeps its mark, because it may have been set from the same file.
    for member in data.members where member.name != "password" {
      if let text = member.value.stringValue { data[member.name] = .string(text.withoutByteOrderMark) }
    }
    return data
  }

  private func login(_ call: Invocation, _ method: LoginMethod) throws(CommandFailure) -> Secret? {
    let data = try Self.configuration(call, call.arguments)
    let mount = call.given(path).map(Invocation.trimmed) ?? data["mount"]?.stringValue ?? method.mount
    var body = data
    body["mount"] = nil
    let below = mount.hasPrefix("auth/") ? String(mount.dropFirst(5)) : mount
    return try method.login(call, try call.client(withToken: false), mount: below, data: body)
  }
}
