internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct PolicyExplainCommand: Command {
  let words = ["policy", "explain"]
  let synopsis = "Explain why a request is allowed or denied"
  let usage = "OPERATION PATH [KEY=VALUE…]"
  let details = """
    Shows the policies that apply, the rule that decides and why, what is missing, and the smallest
    rule that would allow the request. OPERATION is read, list, scan, create, update, patch or delete.
    KEY=VALUE pairs are the parameters of the request. By default, the command checks your own
    token, which needs only the "update" capability on sys/policies/explain-self. -token, -accessor,
    -policy and -request need sudo.

        $ coffer policy explain read secret/data/team/db
        $ coffer policy explain -accessor=8609694a-cdbc-db9b-d345-e782dbb562ed update secret/data/team/db
        $ coffer policy explain -policy=team -policy=default list secret/metadata/team

    With -request, the command explains a denied request. Its ID is in the X-Vault-Request-Id header
    of the response. The server remembers about the last thousand denied requests. It also explains
    the last 256 refused logins of any status; "coffer list -detailed sys/policies/explain" has their IDs.

        $ coffer policy explain -request=0ac3ca3b-6e8f-0d5f-2f0c-2cc2f3b6ad1e

    Each matching rule has its policy and line. The output says if a rule or the request lacks the data/
    of KV version 2. The smallest rule is tested. If none can help, as after a deny for the exact path,
    the output says so.
    """
  let arity = Arity.atLeast(0)
  let argumentKinds: [ArgumentKind] = [.word(["create", "delete", "list", "patch", "read", "scan", "update"]), .path]
  let takesData = true
  let sharedFlags: SharedFlags = [.client, .format]
  private let token = Flag<String>("token", "Token to check; \"-\" reads it from standard input.")
  private let accessor = Flag<String>("accessor", "Accessor of the token to check.")
  private let policies = Flag<[String]>("policy", "Policy to check instead of a token. Repeatable.")
  private let entity = Flag<String>("entity-id", "Entity that provides the values for policy templates. Needs -policy.")
  private let wrapping = Flag<String>("wrapping-ttl", "Wrapping TTL of the request.")
  private let request = Flag<String>("request", "ID of a denied request.")
  var flags: [any AnyFlag] { [token, accessor, policies, entity, wrapping, request] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let subjects = [call.isSet(token), call.isSet(accessor), call.isSet(policies), call.isSet(request)]
    if subjects.count(where: { $0 }) > 1 {
      throw .local("Only one of -token, -accessor, -policy and -request can be used")
    }
    if call.isSet(request) { return try explainDenial(call, output) }
    guard call.arguments.count >= 2 else {
      throw .local("Not enough arguments (expected an operation and a path, got \(call.arguments.count))")
    }
    let client = try call.client()
    var body: JSONObject = ["operation": .string(call.argument(0)), "path": .string(call.path(1))]
    let parameters = try DataArguments.parse(call.arguments.dropFirst(2), call.environment)
    if !parameters.isEmpty { body["parameters"] = .object(parameters) }
    if !call[wrapping].isEmpty { body["wrap_ttl"] = .string(call[wrapping]) }
    var path = "sys/policies/explain"
    if call.isSet(token) {
      let typed = call[token]
      let text = try typed == "-" ? call.trimmedInput() : typed
      body["token"] = .string(text.trimmingWhitespace())
    } else if call.isSet(accessor) {
      body["accessor"] = .string(call[accessor].trimmingWhitespace())
    } else if call.isSet(policies) {
      body["policies"] = .strings(call[policies])
      if !call[entity].isEmpty { body["entity_id"] = .string(call[entity]) }
    } else {
      path = "sys/policies/explain-self"
    }
    let secret = try call.attempt("Error asking for an explanation") { () throws(APIError) in
      try client.post(path, body)
    }
    let data = secret?.data ?? [:]
    if !output.isTable { return output.structured(.object(data)) }
    if let secret { output.warnings(of: secret) }
    for line in ExplanationText.lines(data) { output.line(line) }
  }

  private static func rows(ofLogin login: JSONValue) -> [(String, String)] {
    var rows = [("status", login["status"]?.plainText ?? ""), ("role", login["role"]?.stringValue ?? "")]
    if let subject = login["subject"]?.stringValue, !subject.isEmpty {
      let name = login["subject_kind"] == "ServiceAccount" ? "service_account" : "subject"
      rows.append((name, login["subject_verified"] == true ? subject : subject + " (not verified)"))
    }
    return rows
  }

  private func explainDenial(_ call: Invocation, _ output: Output) throws(CommandFailure) {
    if !call.arguments.isEmpty {
      throw .local("Too many arguments (expected 0 with -request, got \(call.arguments.count))")
    }
    let client = try call.client()
    let id = call[request].trimmingWhitespace()
    let secret = try call.attempt("Error asking for an explanation") { () throws(APIError) in
      try client.read("sys/policies/explain/\(id)")
    }
    guard let data = secret?.data else { throw .remote("The server remembers no denied request with this ID") }
    if !output.isTable { return output.structured(.object(data)) }
    let names = [
      "time", "person", "display_name", "accessor", "entity_id", "remote_address", "operation", "path", "reason",
    ]
    let rows = names.map { ($0, data[$0]?.stringValue ?? "") }
    output.line(Table.keyValue(data["login"].map { rows.filter { !$0.1.isEmpty } + Self.rows(ofLogin: $0) } ?? rows))
    if data["policies_changed"] == true {
      output.line("\nPolicies have changed since then. The following explanation uses the current policies.")
    }
    guard let explanation = data["explanation"]?.objectValue else { return }
    output.line("")
    for line in ExplanationText.lines(explanation) { output.line(line) }
  }
}
