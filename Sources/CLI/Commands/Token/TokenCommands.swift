internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

private enum TokenFlags {
  static var accessor: Flag<Bool> { Flag("accessor", "The argument is an accessor instead of a token.") }
}

struct TokenLookupCommand: Command {
  let words = ["token", "lookup"]
  let synopsis = "Show the properties of a token"
  let usage = "[TOKEN | ACCESSOR]"
  let details = """
    Shows the properties of the current token, or of the given token.

        $ coffer token lookup
        $ coffer token lookup -accessor 9793c9b3…
    """
  let arity = Arity.between(0, 1)
  let sharedFlags: SharedFlags = [.client, .format, .field]
  private let accessor = TokenFlags.accessor
  var flags: [any AnyFlag] { [accessor] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let argument = call.path()
    if call[accessor] && argument.isEmpty { throw .local("Not enough arguments with -accessor (expected 1, got 0)") }
    let client = try call.client()
    let secret = try call.attempt("Error looking up token") { () throws(APIError) in
      if call[accessor] { return try client.post("auth/token/lookup-accessor", ["accessor": .string(argument)]) }
      if !argument.isEmpty { return try client.post("auth/token/lookup", ["token": .string(argument)]) }
      return try client.secret(APIRequest("GET", "auth/token/lookup-self"))
    }
    guard let secret else { throw .remote("Error looking up token: the response is empty") }
    try output.secret(secret)
  }
}

struct TokenRenewCommand: Command {
  let words = ["token", "renew"]
  let synopsis = "Renew a token"
  let usage = "[TOKEN | ACCESSOR]"
  let details = """
    Renews the current token, or the given token.

        $ coffer token renew -increment=30m
    """
  let arity = Arity.between(0, 1)
  let sharedFlags: SharedFlags = [.client, .format, .field]
  private let accessor = TokenFlags.accessor
  private let increment = Flag<TimeSpan>("increment", aliases: ["i"], "Requested TTL, counted from now.")
  private let mustBeFulfilled: Flag<Bool> = Flag(
    "fail-if-not-fulfilled", "Exit with status 1 if the new TTL is shorter than -increment.")
  var flags: [any AnyFlag] { [accessor, increment, mustBeFulfilled] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let argument = call.path()
    if call[accessor] && argument.isEmpty { throw .local("Not enough arguments with -accessor (expected 1, got 0)") }
    let seconds = JSONValue.int(call[increment].seconds)
    let client = try call.client()
    let secret = try call.attempt("Error renewing token") { () throws(APIError) in
      if call[accessor] {
        return try client.post("auth/token/renew-accessor", ["accessor": .string(argument), "increment": seconds])
      }
      if !argument.isEmpty {
        return try client.put("auth/token/renew", ["increment": seconds, "token": .string(argument)])
      }
      return try client.put("auth/token/renew-self", ["increment": seconds])
    }
    guard let secret else { throw .remote("Error renewing token: the response is empty") }
    if call[mustBeFulfilled], (secret.auth?.leaseDuration ?? 0) < call[increment].seconds {
      throw .local(
        "Token renewal completed with capped duration, failing the command because of --fail-if-not-fulfilled")
    }
    try output.secret(secret)
  }
}

struct TokenRevokeCommand: Command {
  let words = ["token", "revoke"]
  let synopsis = "Revoke a token and its children"
  let usage = "[TOKEN | ACCESSOR]"
  let details = """
    Revokes a token, its leases and its child tokens. -mode=orphan keeps the child tokens.
    -mode=path revokes all tokens that were created at a path.

        $ coffer token revoke hvs.CAES…
        $ coffer token revoke -self
    """
  let arity = Arity.atLeast(0)
  private let accessor = TokenFlags.accessor
  private let selfFlag = Flag<Bool>("self", "Revoke the current token.")
  private let mode = Flag<String>("mode", "\"orphan\" or \"path\".")
  var flags: [any AnyFlag] { [accessor, selfFlag, mode] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let argument = call.path()
    let mode = call[mode]
    if !["", "orphan", "path"].contains(mode) {
      throw .local("Invalid mode: \(mode)")
    }
    let count = call.arguments.count
    if call[selfFlag] {
      if count > 0 { throw .local("Too many arguments with -self (expected 0, got \(count))") }
      if call[accessor] { throw .local("Cannot use -self with -accessor!") }
      if !mode.isEmpty { throw .local("Cannot use -self with -mode!") }
    } else if count != 1 {
      throw .local("\(count > 1 ? "Too many" : "Not enough") arguments (expected 1 or -self, got \(count))")
    }
    if call[accessor] && !mode.isEmpty { throw .local("Cannot use -accessor with -mode=\(mode)!") }
    let request =
      switch mode {
      case _ where call[selfFlag]: APIRequest("PUT", "auth/token/revoke-self")
      case _ where call[accessor]:
        APIRequest("POST", "auth/token/revoke-accessor", body: ["accessor": .string(argument)])
      case "orphan": APIRequest("PUT", "auth/token/revoke-orphan", body: ["token": .string(argument)])
      case "path": APIRequest("PUT", "sys/leases/revoke-prefix/\(argument)")
      default: APIRequest("PUT", "auth/token/revoke", body: ["token": .string(argument)])
      }
    try call.revoke(request, failure: "Error revoking token", success: "Success! Revoked token (if it existed)")
  }
}

struct TokenCapabilitiesCommand: Command {
  let words = ["token", "capabilities"]
  let synopsis = "Show the capabilities of a token on a path"
  let usage = "[TOKEN | ACCESSOR] PATH"
  let details = """
        $ coffer token capabilities secret/data/app
        $ coffer token capabilities hvs.CAES… secret/data/app
    """
  let arity = Arity.custom(
    1...2, few: "Not enough arguments (expected 1-2, got 0)", many: "Too many arguments (expected 1-2, got %)")
  let argumentKinds: [ArgumentKind] = [.path, .path]
  let sharedFlags: SharedFlags = [.client, .format]
  private let accessor = TokenFlags.accessor
  var flags: [any AnyFlag] { [accessor] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    if call[accessor] && call.arguments.count != 2 {
      throw .local("Not enough arguments with -accessor (expected 2, got \(call.arguments.count))")
    }
    let path = call.argument(call.arguments.count - 1).trimmingWhitespace()
    let client = try call.client()
    let secret = try call.attempt("Error listing capabilities") { () throws(APIError) in
      let paths = JSONValue.strings([path])
      if call[accessor] {
        return try client.post(
          "sys/capabilities-accessor", ["accessor": .string(call.path()), "paths": paths])
      }
      if call.arguments.count == 2 {
        return try client.post("sys/capabilities", ["paths": paths, "token": .string(call.path())])
      }
      return try client.post("sys/capabilities-self", ["paths": paths])
    }
    let list = secret?.data?["capabilities"] ?? secret?.data?[path]
    let names = (list?.arrayValue ?? []).compactMap(\.stringValue).sorted()
    if output.isTable { output.line(names.joined(separator: ", ")) } else { output.structured(.strings(names)) }
  }
}
