internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct OperatorUnsealCommand: Command {
  let words = ["operator", "unseal"]
  let synopsis = "Enter an unseal key"
  let usage = "[KEY]"
  let details = """
    Each run enters one unseal key. The server is unsealed when it has enough keys. Without an
    argument, the command prompts for the key, which keeps it out of the shell's history.

        $ coffer operator unseal
    """
  let arity = Arity.between(0, 1)
  let sharedFlags: SharedFlags = [.client, .format]
  private let reset = Flag<Bool>("reset", "Discard the unseal keys that were entered so far.")
  private let migrate = Flag<Bool>("migrate", "Use the key to migrate to another seal.")
  var flags: [any AnyFlag] { [reset, migrate] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    var body: JSONObject = ["reset": true]
    if !call[reset] {
      var key = call.argument(0).trimmingWhitespace()
      if key.isEmpty {
        guard let typed = try LoginPrompt.ask(call, "Unseal Key (will be hidden)") else {
          throw .local("Missing unseal key: pass it as an argument or enter it on the terminal")
        }
        key = typed
      }
      body = ["key": .string(key), "migrate": .bool(call[migrate]), "reset": false]
    }
    let status = try call.attempt("Error unsealing") { () throws(APIError) in
      try client.state(APIRequest("PUT", "sys/unseal", body: body))
    }
    SealStatusTable.show(
      status, leader: SealStatusTable.leader(client, status: status), output, programName: call.programName)
  }
}

struct OperatorSealCommand: Command {
  let words = ["operator", "seal"]
  let synopsis = "Seal a server"
  let details = """
    The server erases its keys from memory and refuses requests until it is unsealed.
    """

  func run(_ call: Invocation) throws(CommandFailure) {
    let client = try call.client()
    _ = try call.attempt("Error sealing") { () throws(APIError) in try client.accepted(APIRequest("PUT", "sys/seal")) }
    call.print("Success! Vault is sealed.")
  }
}

struct OperatorStepDownCommand: Command {
  let words = ["operator", "step-down"]
  let synopsis = "Make the active node step down"

  func run(_ call: Invocation) throws(CommandFailure) {
    let client = try call.client()
    _ = try call.attempt("Error stepping down") { () throws(APIError) in
      try client.accepted(APIRequest("PUT", "sys/step-down"))
    }
    call.print("Success! Stepped down: \(client.configuration.address.origin)")
  }
}
