internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct EmergencyCreateCommand: Command {
  let words = ["emergency", "create"]
  let synopsis = "Create a way in for the day when nobody can log in"
  let usage = "NAME"
  let details = """
    Prints a code for a password manager or an envelope. The code works once, until it expires, and
    gives a token for one hour. The server raises an alert when somebody uses it, and "status" says
    when it has to be renewed.

        $ coffer emergency create -policy=operators oncall

    You need sudo on sys/emergency-access/NAME, and the policies yourself. The policy root is not
    possible. A new code with the same name replaces the old one.
    """
  let arity = Arity.exactly(1)
  let sharedFlags: SharedFlags = [.client, .format, .field]
  private let policies = Flag<[String]>("policy", "Policy of the token. Repeatable.").protecting
  private let ttl = Flag<TimeSpan>("ttl", "How long the code works: at most 90 days, which is the default.").protecting
  var flags: [any AnyFlag] { [policies, ttl] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    var body: JSONObject = ["policies": .strings(call[policies])]
    if let ttl = call.given(ttl) { body["ttl"] = .string(ttl.goDescription) }
    let client = try call.client()
    let secret = try call.attempt("Error creating the emergency access") { () throws(APIError) in
      try client.put("sys/emergency-access/" + call.path(), body)
    }
    if let secret { try output.secret(secret) }
  }
}

struct EmergencyListCommand: Command {
  let words = ["emergency", "list"]
  let synopsis = "List the emergency accesses"
  let sharedFlags: SharedFlags = [.client, .format]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    var found = JSONObject()
    let names = try call.attempt("Error listing") { () throws(APIError) in try client.list("sys/emergency-access") }
    for name in (names?.data?["keys"]?.arrayValue ?? []).compactMap(\.stringValue) {
      let access = try call.attempt("Error reading") { () throws(APIError) in
        try client.read("sys/emergency-access/" + name)
      }
      found[name] = .object(access?.data ?? [:])
    }
    if !output.isTable { return output.structured(.object(found)) }
    if found.isEmpty { return output.line("There is no emergency access.") }
    let columns = ["state", "expires", "policies", "creator", "used"]
    output.line(
      Table.text(
        header: ["Name", "State", "Expires", "Policies", "Creator", "Used"],
        rows: found.members.map { access in [access.name] + columns.map { access.value[$0].cell } }))
  }
}

struct EmergencyDeleteCommand: Command {
  let words = ["emergency", "delete"]
  let synopsis = "Delete an emergency access, so that its code stops working"
  let usage = "NAME"
  let details = "A token that the code has given stays valid for at most one hour. Revoke it with its accessor."
  let arity = Arity.exactly(1)

  func run(_ call: Invocation) throws(CommandFailure) {
    let client = try call.client()
    _ = try call.attempt("Error deleting the emergency access") { () throws(APIError) in
      try client.delete("sys/emergency-access/" + call.path())
    }
    call.print("Success! Deleted the emergency access \(call.path())")
  }
}

struct EmergencyLoginCommand: Command {
  let words = ["emergency", "login"]
  let synopsis = "Log in with the code of an emergency access"
  let details = """
    Asks for the code and prints a token for one hour. The code works only once.

        $ export VAULT_TOKEN=$(coffer emergency login -field=token)
    """
  let sharedFlags: SharedFlags = [.client, .format, .field]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    if call.environment.isInputTerminal { call.environment.writeErrorBytes(Array("Code: ".utf8)) }
    guard let code = call.environment.readLine(true)?.trimmingWhitespace(), !code.isEmpty else {
      throw .local("Missing code")
    }
    let client = try call.client(withToken: false)
    let secret = try call.attempt("Error logging in") { () throws(APIError) in
      try client.put("sys/emergency-login", ["code": .string(code)])
    }
    if let secret { try output.secret(secret) }
  }
}
