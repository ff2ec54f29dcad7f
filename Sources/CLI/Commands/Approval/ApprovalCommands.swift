internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct ApprovalListCommand: Command {
  let words: [String] = ["approval", "list"]
  let synopsis: String = "List your open requests, and those that you may approve"
  let sharedFlags: SharedFlags = [.client, .format]

  func run(_ call: Invocation) throws(CommandFailure) {
    try call.printDetails(of: "sys/control-group/requests", "open requests", columns: ApprovalDescription.columns) {
      ApprovalDescription(data: $0).row
    }
  }
}

struct ApprovalShowCommand: Command {
  let words: [String] = ["approval", "show"]
  let synopsis: String = "Show who asks for what, and who has approved"
  let usage: String = "ACCESSOR"
  let arity: Arity = .exactly(1)
  let sharedFlags: SharedFlags = [.client, .format, .field]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    let secret = try call.attempt("Error reading the request") { () throws(APIError) in
      try ApprovalDescription.read(call.path(), client)
    }
    guard output.isTable, output.field.isEmpty, let data = secret.data else { return try output.secret(secret) }
    output.line(Table.keyValue(ApprovalDescription(data: data).details))
  }
}

struct ApprovalApproveCommand: Command {
  let words: [String] = ["approval", "approve"]
  let synopsis: String = "Approve the request of another person"
  let usage: String = "ACCESSOR"
  let details: String = """
    Read the request with "approval show" first. Once it has all approvals, its requester can perform
    it, once.
    """
  let arity: Arity = .exactly(1)
  let sharedFlags: SharedFlags = [.client, .format]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    let secret = try call.attempt("Error approving the request") { () throws(APIError) in
      try client.sendVerified(
        APIRequest("POST", "sys/control-group/authorize", body: ["accessor": .string(call.path())]))
    }
    guard output.isTable, let isComplete = secret.data?["approved"]?.boolValue else { return try output.secret(secret) }
    output.line(isComplete ? "Success! The request is approved." : "Success! The request needs further approvals.")
  }
}

struct ApprovalDenyCommand: Command {
  let words: [String] = ["approval", "deny"]
  let synopsis: String = "Deny a request, or withdraw your own"
  let usage: String = "ACCESSOR"
  let arity: Arity = .exactly(1)
  private let reason: Flag<String> = Flag("reason", "What the requester is told.")
  var flags: [any AnyFlag] { [reason] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let client = try call.client()
    let body: JSONObject = ["accessor": .string(call.path()), "reason": .string(call[reason])]
    _ = try call.attempt("Error denying the request") { () throws(APIError) in
      try client.accepted(APIRequest("POST", "sys/control-group/deny", body: body))
    }
    call.print("Success! The request has ended.")
  }
}

extension Invocation {
  /// Prints the `key_info` of a list. An empty list is not an error.
  /// - Parameter row: the cells after the key.
  func printDetails(
    of path: String, _ subject: String, columns: [String], row: (JSONObject) -> [String]
  ) throws(CommandFailure) {
    let output = try output()
    let client = try client()
    let secret = try attempt("Error listing \(subject)") { () throws(APIError) in try client.listed(path) }
    if let secret, secret.wrapInfo != nil { return try output.secret(secret) }
    let details = secret?.data?["key_info"]?.objectValue ?? [:]
    if !output.isTable { return output.structured(.object(details)) }
    let keys = (secret?.data?["keys"]?.arrayValue ?? []).compactMap(\.stringValue)
    if keys.isEmpty { return output.line("There are no \(subject) for you.") }
    output.line(Table.text(header: columns, rows: keys.map { [$0] + row(details[$0]?.objectValue ?? [:]) }))
  }
}
