internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct OperatorVerifySealCommand: Command {
  let words = ["operator", "verify-seal"]
  let synopsis = "Check that seals and keys can unseal the server"
  let usage = "[KEY]"
  let details = """
    The server stays unsealed. It asks each seal to unwrap the root key. With KEY, or "-" to read it
    from standard input, it also checks an unseal key or recovery key. So each holder can find out in
    time whether their key is the right one. Needs a token with sudo on sys/verify-seal. The exit
    status is 2 if a seal cannot unseal the server.

    If a seal's key was rotated, the server wraps the root key with the new one. The command says
    whether the stored root key still depends on an earlier key or version. Earlier snapshots always do.

        $ coffer operator verify-seal
        $ coffer operator verify-seal - < my.key
    """
  let arity = Arity.between(0, 1)
  let sharedFlags: SharedFlags = [.client, .format]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    var key = call.argument(0).trimmingWhitespace()
    if key == "-" { key = try call.trimmedInput() }
    let body: JSONObject = key.isEmpty ? [:] : ["key": .string(key)]
    let response = try call.attempt("Error verifying seals") { () throws(APIError) in
      try client.state(APIRequest("PUT", "sys/verify-seal", body: body))
    }
    let seals = response["seals"]?.arrayValue ?? []
    let isUsable = seals.allSatisfy { $0["usable"]?.boolValue == true }
    if output.isTable { show(response, seals, output) } else { output.structured(.object(response)) }
    if !isUsable { throw CommandFailure(status: 2) }
  }

  private func show(_ response: JSONObject, _ seals: [JSONValue], _ output: Output) {
    if !seals.isEmpty {
      output.line(
        Table.text(
          header: ["Seal", "Type", "Can Unseal"],
          rows: seals.map { seal in
            let problem = seal["problem"]?.stringValue ?? ""
            return [seal["name"].cell, seal["type"].cell, problem.isEmpty ? "yes" : "no: \(problem)"]
          }))
      output.line("")
      for seal in seals {
        let verb = seal["needs_old_key"]?.boolValue.map { $0 ? "still needs an" : "needs no" } ?? "may need an"
        output.line("The stored root key \(verb) old key of the seal \(seal["name"].cell).")
      }
      output.line("")
      let reasons = seals.compactMap { seal -> String? in
        guard let reason = seal["rewrap_problem"]?.stringValue, !reason.isEmpty else { return nil }
        return "\(seal["name"].cell): \(reason)"
      }
      let advice = (response["advice"]?.arrayValue ?? []).compactMap(\.stringValue)
      for text in advice + reasons { output.line("Warning: \(text)\n") }
    }
    output.line(
      Table.text(
        header: ["Keys", "Shares", "Threshold", "Verified"],
        rows: (response["key_sets"]?.arrayValue ?? []).map { set in
          ["name", "shares", "threshold", "verified"].map { set[$0].cell }
        }))
    if let name = response["key_belongs_to"]?.stringValue {
      output.line("\nThe key is valid. It belongs to \"\(name)\".")
    }
  }
}
