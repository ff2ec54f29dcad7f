internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct UnsealKeysListCommand: Command {
  let words = ["operator", "unseal-keys", "list"]
  let synopsis = "List the sets of unseal keys"
  let sharedFlags: SharedFlags = [.client, .format]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    let sets = try call.attempt("Error listing unseal keys") { () throws(APIError) in
      try client.state(APIRequest("GET", "sys/unseal-keys"))
    }
    if !output.isTable { return output.structured(.object(sets)) }
    let names = sets["keys"]?.arrayValue?.compactMap(\.stringValue) ?? []
    output.line(
      Table.text(
        header: ["Name", "Shares", "Threshold", "Valid From"],
        rows: names.map { name in
          let set = sets["key_info"]?[name]
          func text(_ member: String) -> String { (set?[member]).cell }
          return [
            name, text("secret_shares"), text("secret_threshold"),
            set?["counts_from"]?.isNull == false ? text("counts_from") : "now",
          ]
        }))
  }
}

struct UnsealKeysAddCommand: Command {
  let words = ["operator", "unseal-keys", "add"]
  let synopsis = "Add a set of unseal keys"
  let usage = "NAME [KEY]"
  let details = """
    Needs a root token and the keys of another set. The first run starts the operation and prints a
    nonce. Each run with that nonce enters one key of the other set. The last run prints the new
    keys.

        $ coffer operator unseal-keys add -key-shares=3 -key-threshold=2 emergency
        $ coffer operator unseal-keys add -nonce=NONCE emergency

    With -all-lost, the root token is sufficient. The new keys then become valid after 72 hours,
    unless a holder of an existing key stops the operation.
    """
  let arity = Arity.between(1, 2)
  let sharedFlags: SharedFlags = [.client, .format]
  private let nonce = OperatorFlags.nonce
  private let approver = UnsealKeyChange.approver
  private let keyShares = Flag<Int64>("key-shares", aliases: ["n"], default: 5, "Number of keys to create.")
  private let keyThreshold = Flag<Int64>("key-threshold", aliases: ["t"], default: 3, "Number of keys that are needed.")
  private let allLost = Flag<Bool>("all-lost", "Too few keys are left to approve the operation.")
  var flags: [any AnyFlag] { [nonce, approver, keyShares, keyThreshold, allLost] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let change = UnsealKeyChange(call: call, output: try call.output(), client: try call.client())
    if call.isSet(nonce) { return try change.approve(nonce: call[nonce]) }
    var body: JSONObject = ["secret_shares": .int(call[keyShares]), "secret_threshold": .int(call[keyThreshold])]
    if call.isSet(approver) { body["approved_by"] = .string(call[approver]) }
    if call[allLost] { body["all_lost"] = true }
    try change.send("", body)
  }
}

struct UnsealKeysRemoveCommand: Command {
  let words = ["operator", "unseal-keys", "remove"]
  let synopsis = "Remove a set of unseal keys"
  let usage = "NAME [KEY]"
  let details = """
    Needs a root token and the keys of another set, which you enter as for "operator unseal-keys
    add". The root key changes, so the removed keys cannot decrypt anything that is written
    afterwards. A set that is not valid yet is removed immediately.
    """
  let arity = Arity.between(1, 2)
  let sharedFlags: SharedFlags = [.client, .format]
  private let nonce = OperatorFlags.nonce
  private let approver = UnsealKeyChange.approver
  var flags: [any AnyFlag] { [nonce, approver] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let change = UnsealKeyChange(call: call, output: try call.output(), client: try call.client())
    if call.isSet(nonce) { return try change.approve(nonce: call[nonce]) }
    try change.send("/remove", call.isSet(approver) ? ["approved_by": .string(call[approver])] : [:])
  }
}

struct UnsealKeysStopCommand: Command {
  let words = ["operator", "unseal-keys", "stop"]
  let synopsis = "Remove a set of unseal keys that is not valid yet"
  let usage = "NAME [KEY]"
  let details = """
    Any holder of an existing unseal key can do this without a token.
    """
  let arity = Arity.between(1, 2)
  let sharedFlags: SharedFlags = [.client]

  func run(_ call: Invocation) throws(CommandFailure) {
    let client = try call.client()
    let body: JSONObject = ["key": .string(try UnsealKeyChange.share(call))]
    let path = "sys/unseal-keys/\(call.argument(0))/stop"
    _ = try call.attempt("Error stopping unseal keys") { () throws(APIError) in
      try client.accepted(APIRequest("PUT", path, body: body))
    }
    call.print("Success! The new unseal keys are removed.")
  }
}

/// The shared steps of adding and removing a set of unseal keys.
private struct UnsealKeyChange {
  static var approver: Flag<String> {
    Flag("approved-by", "Set whose holders approve the operation, or \"recovery\". The first set by default.")
  }

  let call: Invocation
  let output: Output
  let client: APIClient

  static func share(_ call: Invocation) throws(CommandFailure) -> String {
    let key = call.argument(1).trimmingWhitespace()
    if key == "-" {
      return try call.trimmedInput()
    }
    if !key.isEmpty { return key }
    guard let typed = try LoginPrompt.ask(call, "Unseal Key (will be hidden)") else {
      throw .local("Missing unseal key: pass it as an argument or enter it on the terminal")
    }
    return typed
  }

  func approve(nonce: String) throws(CommandFailure) {
    try send("/approve", ["key": .string(try Self.share(call)), "nonce": .string(nonce)])
  }

  func send(_ step: String, _ body: JSONObject) throws(CommandFailure) {
    let request = APIRequest("PUT", "sys/unseal-keys/\(call.argument(0))\(step)", body: body)
    let response = try call.attempt("Error changing unseal keys") { () throws(APIError) in try client.state(request) }
    if !output.isTable { return output.structured(.object(response)) }
    guard response["complete"]?.boolValue == true else {
      return output.line(
        Table.keyValue([
          ("Nonce", response["nonce"].cell),
          ("Approval Progress", "\(response["progress"].cell)/\(response["required"].cell)"),
        ]))
    }
    let keys = response["keys_base64"]?.arrayValue?.compactMap(\.stringValue) ?? []
    for (i, key) in keys.enumerated() { output.line("Unseal Key \(i + 1): \(key)") }
    if let countsFrom = response["counts_from"]?.stringValue {
      output.line(
        "\nThe new keys become valid at \(countsFrom), unless a holder of an existing key stops the operation.")
    } else {
      output.line(keys.isEmpty ? "Success! The set is removed." : "\nSuccess! The new keys are valid from now on.")
    }
  }
}
