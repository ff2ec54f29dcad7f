internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct PKIIssueCommand: Command {
  let words = ["pki", "issue"]
  let synopsis = "Create an intermediate authority"
  let usage = "PARENT MOUNT K=V [K=V ...]"
  let details = """
    Generates a key in the PKI engine at MOUNT, lets the issuer PARENT sign it, and imports the
    certificate with its chain. K=V pairs are fields of the certificate.

        $ coffer pki issue pki/issuer/root team common_name="Team CA" ttl=43800h
    """
  let arity = Arity.atLeast(0)
  let takesData = true
  let sharedFlags: SharedFlags = [.client, .format, .field]
  let flags: [any AnyFlag] = [IntermediateCreation.kind, IntermediateCreation.issuerName]

  func run(_ call: Invocation) throws(CommandFailure) {
    guard call.arguments.count >= 3 else {
      throw .local("Not enough arguments expected parent issuer and child-mount location and some key_value argument")
    }
    let fields = try DataArguments.parse(call.arguments.dropFirst(2), call.environment)
    try IntermediateCreation(call, parent: call.path(0), mount: call.path(1)).run(fields)
  }
}
