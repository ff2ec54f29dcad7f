internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct AuthCheckCommand: Command {
  let words = ["auth", "check"]
  let synopsis = "Find out why logins with an auth method fail"
  let usage = "PATH [K=V...]"
  let details = """
    Checks the connection of an auth method to the system behind it, and compares what a client
    logs in with and what the method requires, point by point. Nobody is logged in, and no token
    is printed. Ends with status 2 if a check fails.

    The values depend on the type of the auth method:

        kubernetes   role, jwt
        jwt, oidc    role, jwt
        approle      role, role_id, secret_id
        cert         role, certificate (PEM; by default the one of -client-cert)
        ldap         username
        userpass     username

    Except for kubernetes, address is the IP address of the client that cannot log in. As in
    write, @FILE reads a value from a file, and - from standard input.

    The policy needs update on auth/PATH/config/check, and read on sys/locked-users to see whether
    a user is locked out.

        $ coffer auth check kubernetes
        $ coffer auth check -role=billing -jwt=@token kubernetes
        $ coffer auth check ldap username=mona
    """
  let arity = Arity.atLeast(1)
  let argumentKinds: [ArgumentKind] = [.authMount]
  let sharedFlags: SharedFlags = [.client, .format]
  private let role = Flag<String>("role", "The role with which to compare the token.")
  private let token = Flag<String>("jwt", "The token. @FILE reads it from a file, and - from standard input.")
  var flags: [any AnyFlag] { [role, token] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let path = call.path()
    let mount = path.hasPrefix("auth/") ? path : "auth/" + path
    var words: [String] = []
    if let role = call.given(role) { words.append("role=" + role) }
    if let token = call.given(token) { words.append("jwt=" + token) }
    words += call.arguments.dropFirst()
    let body = try DataArguments.parse(words, call.environment)
    // Probably an unset variable. The check would pass without a look at any token.
    if body["jwt"]?.stringValue?.trimmingWhitespace() == "" { throw .local("The token to check is empty") }
    let client = try call.client()
    let secret = try call.attempt("Error checking \(mount)") { () throws(APIError) in
      try client.put(mount + "/config/check", body)
    }
    guard var data = secret?.data, var findings = data["findings"]?.arrayValue else {
      throw .remote("Error checking \(mount): the response contains no findings")
    }
    if let lockout = lockout(data, client) {
      findings.append(lockout)
      data["findings"] = .array(findings)
      if lockout["result"] == "failed" { data["ok"] = false }
    }
    if output.isTable {
      let columns = ["name", "result", "expected", "found"]
      let rows = findings.map { finding in columns.map { finding[$0]?.stringValue ?? "" } }
      output.line(Table.text(header: ["Check", "Result", "Expected", "Found"], rows: rows))
    } else {
      output.data(data)
    }
    if data["ok"] != true { throw CommandFailure(status: 2) }
  }

  /// Whether failed logins have locked the user out. The auth method does not know it, because the server counts them.
  private func lockout(_ data: JSONObject, _ client: APIClient) -> JSONValue? {
    guard let name = data["alias_identifier"]?.stringValue, let accessor = data["mount_accessor"]?.stringValue else {
      return nil
    }
    let (result, found): (String, String)
    do throws(APIError) {
      let locked = try client.read("sys/locked-users", query: [("mount_accessor", accessor)])?.data
      let mounts = (locked?["by_namespace"]?.arrayValue ?? []).flatMap { $0["mount_accessors"]?.arrayValue ?? [] }
      let names = mounts.flatMap { $0["alias_identifiers"]?.arrayValue ?? [] }.compactMap(\.stringValue)
      (result, found) =
        names.contains(name)
        ? ("failed", "locked out; unlock with: coffer write -f sys/locked-users/\(accessor)/unlock/\(name)")
        : ("ok", "not locked out")
    } catch {
      result = "skipped"
      found = "needs read on sys/locked-users"
    }
    return [
      "name": "lockout", "result": .string(result), "expected": "few failed logins", "found": .string(found),
    ]
  }
}
