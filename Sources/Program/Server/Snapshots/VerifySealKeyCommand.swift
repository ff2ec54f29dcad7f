internal import CommandFramework
internal import Primitives

struct VerifySealKeyCommand: Command {
  let words: [String] = ["operator", "verify-seal-key"]
  let synopsis: String = "Check your copy of the static seal's key"
  let usage: String = "FILE"
  let details: String = """
    Checks that FILE has the key with which the server seals its data and its snapshots. FILE is the
    key, or the manifest of its Secret. The key is not sent. "coffer doctor" warns until somebody has
    passed this check, so use the copy that you keep outside of the cluster.

        $ coffer operator verify-seal-key coffer-recovery.yaml
    """
  let arity: Arity = .between(1, 1)
  let argumentKinds: [ArgumentKind] = [.file]
  let sharedFlags: SharedFlags = [.client]

  func run(_ call: Invocation) throws(CommandFailure) {
    try SealKeyFile(path: call.argument(0), call.environment).verifyCopy(to: try call.client(), call)
    call.print("Success! This is the key of the seal.")
  }
}
