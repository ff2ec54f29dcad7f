package import Client
package import CommandFramework
internal import JSONText
internal import Primitives

struct WriteCommand: Command {
  let words = ["write"]
  let synopsis = "Write data to a path"
  let usage = "PATH [K=V ...]"
  let details = """
    Writes data to a path. The effect depends on the engine at that path, for example storing a
    secret, configuring a role or logging in. Values are strings. K=@FILE reads the value from a
    file, K=- reads it from standard input, and K=\\@TEXT is a string that begins with @. @FILE or -
    without a key reads a JSON object.

    Some paths replace the whole object. If that would reset a field that you leave out, the command
    asks first on a terminal, and warns elsewhere.

        $ coffer write cubbyhole/notes first=done
        $ coffer write sys/policies/acl/team policy=@team.hcl
        $ coffer write -f transit/keys/orders
    """
  let arity = Arity.atLeast(1)
  let argumentKinds: [ArgumentKind] = [.path]
  let takesData = true
  let sharedFlags: SharedFlags = [.client, .format, .field]
  private let force = Flag<Bool>(
    "force", aliases: ["f"], "Allow a request without data, and reset fields without a question.")
  var flags: [any AnyFlag] { [force] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    if call.arguments.count == 1 && !call[force] { throw .local("Must supply data or use -force") }
    let path = call.path()
    let data = try DataArguments.parse(call.arguments.dropFirst(), call.environment)
    let client = try call.client()
    var request = APIRequest("PUT", path, body: data.isEmpty && call[force] ? nil : data)
    request.acceptsBareObject = true
    let result = try call.attempt("Error writing data to \(path)") { () throws(APIError) in
      try send(request, client, call)
    }
    guard let (secret, isUnchanged) = result else { throw .local("Nothing was changed.") }
    if isUnchanged, secret == nil { return output.unchanged() }
    // Logins can also use `write`.
    if let secret, secret.auth?.multiFactor != nil {
      if let finished = try MultiFactorLogin.finish(call, secret) { return try output.secret(finished) }
      try output.secret(secret)
      return MultiFactorLogin.explain(call, output)
    }
    try output.written(secret, path)
  }

  /// Nil if the user would rather keep the fields that the write would reset.
  private func send(_ request: APIRequest, _ client: APIClient, _ call: Invocation) throws(APIError)
    -> (secret: Secret?, isUnchanged: Bool)?
  {
    let terminal = call.environment
    guard terminal.isInputTerminal, terminal.isErrorTerminal, !call[force], !call[ClientFlags.nonInteractive],
      client.showsInstead == nil
    else { return try client.change(request) }
    var careful = client
    careful.configuration.headers.append(("X-Coffer-Keep-Omitted", "true"))
    do throws(APIError) { return try careful.change(request) } catch {
      guard case .refused(let response) = error, response.status == 428, error.isFromServer else { throw error }
      let reason = PlainText.oneLine(response.errors.joined(separator: "; "))
      terminal.writeErrorBytes(Array("\(request.path): \(reason).\nReset these fields? Type yes: ".utf8))
      return terminal.readLine(false)?.trimmingWhitespace() == "yes" ? try client.change(request) : nil
    }
  }
}

struct PatchCommand: Command {
  let words = ["patch"]
  let synopsis = "Update some of the data at a path"
  let usage = "PATH K=V [K=V ...]"
  let details = """
    Updates the given fields and keeps the others, if the engine at the path supports this. Data has
    the same form as for "write". A null value in a JSON object removes the field.

        $ coffer patch pki/roles/web allow_localhost=false
    """
  let arity = Arity.atLeast(1)
  let argumentKinds: [ArgumentKind] = [.path]
  let takesData = true
  let sharedFlags: SharedFlags = [.client, .format, .field]
  private let force = Flag<Bool>("force", aliases: ["f"], "Allow a request without data.")
  var flags: [any AnyFlag] { [force] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    if call.arguments.count == 1 && !call[force] { throw .local("Must supply data or use -force") }
    let path = call.path()
    let data = try DataArguments.parse(call.arguments.dropFirst(), call.environment)
    let client = try call.client()
    let secret = try call.attempt("Error writing data to \(path)") { () throws(APIError) in
      try client.patch(path, data)
    }
    try output.written(secret, path)
  }
}

extension Output {
  func unchanged() { if format == .table && field.isEmpty { line("Nothing was changed.") } }

  /// Prints the response of a write, or that it succeeded.
  package func written(_ secret: Secret?, _ path: String) throws(CommandFailure) {
    if let secret { return try self.secret(secret) }
    if format == .table && field.isEmpty { line("Success! Data written to: \(path)") }
  }
}
