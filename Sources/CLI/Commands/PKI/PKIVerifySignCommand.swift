internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct PKIVerifySignCommand: Command {
  let words = ["pki", "verify-sign"]
  let synopsis = "Check whether an issuer has signed another one"
  let usage = "ISSUER ISSUED"
  let details = """
    Compares names, key identifiers, signature and chain.

        $ coffer pki verify-sign pki/issuer/root team/issuer/default
    """
  let arity = Arity.atLeast(0)
  let sharedFlags: SharedFlags = [.client, .format]

  func run(_ call: Invocation) throws(CommandFailure) {
    guard call.arguments.count == 2 else {
      throw .local(
        call.arguments.count < 2
          ? "Not enough arguments (expected both potential issuer and issued, got only one)"
          : "Too many arguments (expected the potential issuer and the issued one)")
    }
    let output = try call.output()
    let client = try call.client()
    try call.showPolicy { policy in for path in [call.path(0), call.path(1)] { policy.allow(.read, path: path) } }
    let issuer = try AuthorityData(call, client, path: call.path(0))
    let issued = try AuthorityData(call, client, path: call.path(1))
    let match = AuthorityMatch(issuer: issuer, issued: issued, at: call.environment.clock.now())
    if !output.isTable {
      return output.structured(.object(JSONObject(match.results.map { ($0.name, .bool($0.isMatch)) })))
    }
    call.print("issuer:\(call.path(0))")
    call.print("issued:\(call.path(1))")
    call.print(Table.text(header: ["field", "value"], rows: match.results.map { [$0.name, String($0.isMatch)] }))
  }
}
