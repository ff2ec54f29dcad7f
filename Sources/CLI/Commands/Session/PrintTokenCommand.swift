internal import CommandFramework
internal import Primitives

struct PrintTokenCommand: Command {
  let words = ["print", "token"]
  let synopsis = "Print the current token"
  let details = """
    Prints the value of VAULT_TOKEN or, if it is not set, the token of the last login.
    """
  let sharedFlags: SharedFlags = []

  func run(_ call: Invocation) throws(CommandFailure) {
    if let token = call.environment.variables["VAULT_TOKEN"], !token.isEmpty { return call.print(token) }
    call.print(try TokenFile(call.environment).token() ?? "")
  }
}
