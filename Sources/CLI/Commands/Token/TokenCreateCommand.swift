internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct TokenCreateCommand: Command {
  let words = ["token", "create"]
  let synopsis = "Create a token"
  let details = """
    Creates a child of the current token, which is revoked with its parent unless you use -orphan.
    Without -policy, the child gets the policies of its parent.

        $ coffer token create -policy=team -ttl=1h
        $ coffer token create -role=ci -metadata=pipeline=42
    """
  let sharedFlags: SharedFlags = [.client, .format, .field]
  private let id = Flag<String>("id", "Value of the token. Only root tokens can set it. Random by default.")
  private let displayName = Flag<String>("display-name", "Name of the token in lists and logs.")
  private let ttl = Flag<TimeSpan>("ttl", "TTL of the token. It can be renewed.").protecting
  private let maxTTL = Flag<TimeSpan>("explicit-max-ttl", "Maximum lifetime of the token, including renewals.")
    .protecting
  private let period = Flag<TimeSpan>(
    "period", "Create a periodic token, which never expires if it is renewed within this time."
  ).protecting
  private let renewable = Flag<Bool>("renewable", default: true, "Whether the token can be renewed.")
  private let orphan = Flag<Bool>("orphan", "Create the token without a parent. With -role, the role must agree.")
  private let noDefault = Flag<Bool>("no-default-policy", "Do not add the policy \"default\".")
  private let uses = Flag<Int64>(
    "use-limit", default: 0, "Number of requests that the token can be used for; 0 for no limit.")
  private let role = Flag<String>("role", "Token role to use.")
  private let type = Flag<String>("type", default: "service", "Type of the token: \"service\" or \"batch\".")
  private let metadata = Flag<KeyValueFlag>("metadata", "Metadata for audit logs, as KEY=VALUE. Repeatable.")
  private let policies = Flag<[String]>("policy", "Policy of the token. Repeatable.").protecting
  private let alias = Flag<String>("entity-alias", "Entity alias of the token. Needs -role.").protecting
  var flags: [any AnyFlag] {
    [
      id, displayName, ttl, maxTTL, period, renewable, orphan, noDefault, uses, role, type, metadata, policies, alias,
    ]
  }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    if call[uses] < 0 { throw .local("-use-limit cannot be negative. Give a number of requests, or omit the flag") }
    var body = JSONObject()
    func texts(_ flag: Flag<String>, _ name: String) {
      if let text = call.given(flag), !text.isEmpty { body[name] = .string(text) }
    }
    func times(_ flag: Flag<TimeSpan>, _ name: String) {
      if let time = call.given(flag) { body[name] = .string(time.goDescription) }
    }
    texts(id, "id")
    texts(displayName, "display_name")
    texts(alias, "entity_alias")
    times(ttl, "ttl")
    times(maxTTL, "explicit_max_ttl")
    times(period, "period")
    if !call[policies].isEmpty { body["policies"] = .strings(call[policies]) }
    let metadataEntries = call[metadata].entries
    if !metadataEntries.isEmpty {
      body["meta"] = .object(JSONObject(metadataEntries.map { ($0.key, JSONValue.string($0.value)) }))
    }
    if call[orphan] { body["no_parent"] = true }
    if call[noDefault] { body["no_default_policy"] = true }
    if call[uses] > 0 { body["num_uses"] = .int(call[uses]) }
    // Batch tokens cannot be renewed, so the default of `-renewable` does not apply to them.
    if call.isSet(renewable) || call[type] != "batch" { body["renewable"] = .bool(call[renewable]) }
    body["type"] = .string(call[type])
    let client = try call.client()
    let path = call[role].isEmpty ? "auth/token/create" : "auth/token/create/\(Invocation.trimmed(call[role]))"
    let secret = try call.attempt("Error creating token") { () throws(APIError) in try client.post(path, body) }
    guard let secret else { throw .remote("Error creating token: the response is empty") }
    try output.secret(secret)
  }
}
