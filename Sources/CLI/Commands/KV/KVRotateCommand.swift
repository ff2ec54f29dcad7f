internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct KVRotateCommand: Command {
  let words = ["kv", "rotate"]
  let synopsis = "Replace a secret by what a program prints"
  let usage = "KEY -- COMMAND"
  let details = """
    Runs COMMAND and stores its output as a new version. Then reads the version back and tests it
    with -check. Only after that, -revoke revokes the old key. Other fields keep their values.

        $ coffer kv rotate -field=password secret/app -- openssl rand -hex 24
        $ coffer kv rotate -check=./try-key -revoke=./delete-key secret/openai -- ./new-key

    -check and -revoke are commands of /bin/sh. They get the data as JSON on standard input. If
    the check fails, the old data becomes the newest version again.
    """
  let arity = Arity.atLeast(2)
  let argumentKinds: [ArgumentKind] = [.secret]
  let sharedFlags: SharedFlags = [.client, .format]
  private let mount = KVFlags.mount
  private let field = RotationFlags.field
  private let check = RotationFlags.check
  private let revoke = RotationFlags.revoke
  var flags: [any AnyFlag] { [mount, field, check, revoke] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    let target = try KVPath(call, client, mount: call[mount], argument: call.argument(0))
    guard target.isVersioned else { throw .remote("KV engine mount must be version 2 for rotation") }
    try call.showPolicy { policy in
      policy.allow(.create, .read, .update, path: target.api("data"))
    }
    let rotation = SecretRotation(
      target: target, client: client, call: call, program: Array(call.arguments.dropFirst()), field: call[field],
      check: call[check], revoke: call[revoke])
    let result = try rotation.run()
    output.data(["path": .string(target.api("data")), "version": .int(result.newVersion)])
  }
}
