internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct AccessListCommand: Command {
  let words: [String] = ["access", "list"]
  let synopsis: String = "List the access roles that you may request"
  let sharedFlags: SharedFlags = [.client, .format]

  func run(_ call: Invocation) throws(CommandFailure) {
    let columns: [String] = ["Name", "Policies", "Approvers", "Approvals", "TTL", "Max TTL"]
    try call.printDetails(of: "sys/access/request", "access roles", columns: columns) { role in
      let ttl = role["ttl"]?.int64Value ?? 0
      return [
        ApprovalDescription.list(role["policies"]), ApprovalDescription.list(role["approver_groups"]),
        role["approvals"].cell, PlainText.duration(seconds: ttl),
        PlainText.duration(seconds: max(ttl, role["max_ttl"]?.int64Value ?? 0)),
      ]
    }
  }
}

struct AccessRequestCommand: Command {
  let words: [String] = ["access", "request"]
  let synopsis: String = "Ask for a token with more rights, for a limited time"
  let usage: String = "NAME"
  let details: String = """
    Asks for the policies of an access role. With -wait, the command prints the new token as soon as
    the request is approved. It does not store it, so your login stays as it is.

        $ token=$(coffer access request db-admin -reason="incident 42" -wait -field=token)
        $ VAULT_TOKEN=$token coffer read database/creds/admin

    Without -wait, it prints a wrapping token. After the approval, "unwrap" gives the new token for it.
    """
  let arity: Arity = .exactly(1)
  let sharedFlags: SharedFlags = [.client, .format, .field]
  private let reason: Flag<String> = Flag("reason", "Why you need it. Approvers see this. Required.")
  private let ttl: Flag<TimeSpan> = Flag<TimeSpan>("ttl", "Lifetime of the token. Default: that of the role.")
    .protecting
  private let wait: Flag<Bool> = Flag("wait", "Wait until the request is approved, is denied or expires.")
  var flags: [any AnyFlag] { [reason, ttl, wait] }

  /// Each question is in the audit log.
  private static let polling: Backoff = Backoff(shortest: .milliseconds(250), longest: .seconds(3))

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    if call[reason].trimmingWhitespace().isEmpty { throw .local("Say why you need the access, with -reason") }
    if output.field == "token", !call[wait] { throw .local("-field=token needs -wait") }
    var body: JSONObject = ["reason": .string(call[reason])]
    if let ttl = call.given(ttl) { body["ttl"] = .string(ttl.goDescription) }
    var client = try call.client()
    client.announce = { _ in }
    let pending = try call.attempt("Error requesting access") { () throws(APIError) in
      try Self.request(call.path(), body, client)
    }
    guard call[wait] else {
      call.announce(pending, at: client.configuration.address)
      return try output.secret(pending.envelope)
    }
    // The server has stored the wish for wrapping with the request.
    client.configuration.wrapTTL = ""
    try Self.awaitApproval(pending, client, call)
    client.configuration.token = pending.wrapping.token
    let secret = try call.attempt("Error getting the token") { () throws(APIError) in
      try client.sendVerified(APIRequest("PUT", "sys/wrapping/unwrap"))
    }
    try output.secret(secret)
  }

  private static func request(_ role: String, _ body: JSONObject, _ client: APIClient) throws(APIError)
    -> PendingApproval
  {
    do throws(APIError) { _ = try client.post("sys/access/request/\(role)", body) } catch {
      guard case .needsApproval(let pending) = error else { throw error }
      return pending
    }
    throw .malformed("the response contains no request")
  }

  private static func awaitApproval(_ pending: PendingApproval, _ client: APIClient, _ call: Invocation)
    throws(CommandFailure)
  {
    let end = call.environment.clock.now() + .seconds(pending.wrapping.ttl)
    var round = 0
    while call.environment.clock.now() < end {
      let state = try call.attempt("Error waiting for the approval") { () throws(APIError) in
        try Self.state(of: pending, client)
      }
      if let state, state.status != "pending" {
        guard state.status == "approved" else { throw .remote("The request was \(state.status) by \(state.denial)") }
        return
      }
      if round == 0 { call.warn(call.instructions(for: pending, at: client.configuration.address) + "\nWaiting…") }
      round += 1
      call.environment.sleep(polling.pause(afterFailures: round))
    }
    throw .remote("The request has expired without an approval")
  }

  /// Nil while the server is away. Requests outlast a failover.
  private static func state(of pending: PendingApproval, _ client: APIClient) throws(APIError) -> ApprovalDescription? {
    do throws(APIError) {
      return try ApprovalDescription.read(pending.wrapping.accessor, client).data.map(ApprovalDescription.init)
    } catch {
      if error.isFromServer, [400, 403, 404].contains(error.status) { throw error }
      return nil
    }
  }
}
