internal import Client
internal import CommandFramework
internal import Primitives

struct KVEnableVersioningCommand: Command {
  let words = ["kv", "enable-versioning"]
  let synopsis = "Upgrade a KV engine to version 2"
  let usage = "PATH"
  let details = """
    Converts a version 1 engine to version 2, which keeps versions. Its secrets stay. This cannot be
    undone.

        $ coffer kv enable-versioning flat/
    """
  let arity = Arity.exactly(1)
  let argumentKinds: [ArgumentKind] = [.secretsMount]

  func run(_ call: Invocation) throws(CommandFailure) {
    let client = try call.client()
    let path = call.path()
    _ = try call.attempt("Error tuning secrets engine \(path)/") { () throws(APIError) in
      try client.post("sys/mounts/\(path)/tune", ["options": ["version": "2"]])
    }
    call.print("Success! Tuned the secrets engine at: \(path)/")
  }
}
