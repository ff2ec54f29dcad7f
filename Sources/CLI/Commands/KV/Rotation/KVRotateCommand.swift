internal import Client
internal import CommandFramework
internal import JSONText
internal import KVRotation
internal import Primitives

struct KVRotateCommand: Command {
  let words = ["kv", "rotate"]
  let synopsis = "Replace a secret by what a program prints"
  let usage = "KEY -- COMMAND"
  let details = """
    Runs COMMAND, records its output where consumers cannot read it, and tests it with -check. Only
    then it becomes a new version, in which other fields keep their values. After -grace, -revoke
    revokes the old key. A run first finishes an earlier one that was interrupted.

        $ coffer kv rotate -field=password secret/app -- openssl rand -hex 24
        $ coffer kv rotate -check=./try-key -revoke=./delete-key secret/openai -- ./new-key

    -apply, -check and -revoke are commands of /bin/sh. They get the data as JSON on standard input.
    If the check fails, -revoke gets the new key. Otherwise that stays recorded.
    """
  let arity = Arity.atLeast(2)
  let argumentKinds: [ArgumentKind] = [.secret]
  let sharedFlags: SharedFlags = [.client, .format]
  private let mount = KVFlags.mount
  private let grace: Flag<TimeSpan> = Flag<TimeSpan>(
    "grace", default: .seconds(10), "Time for consumers to switch before -revoke runs."
  ).protecting
  private let force: Flag<Bool> = Flag("force", "With -apply, rotate also if the current value fails the check.")
  var flags: [any AnyFlag] { [mount, grace, force] + ProgramVendor.flags }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    let vendor = try ProgramVendor(call)
    guard (.zero ... .hours(720)).contains(call[grace]) else { throw .local("-grace must be from 0s to 30d") }
    let target = try KVPath(rotating: call.argument(0), mount: call[mount], call, client)
    try call.showPolicy { policy in
      policy.allow(.create, .read, .update, path: target.api("data"))
      policy.allow(.read, .update, path: target.api("rotation-journal"))
    }
    let rotation = try RotationSession(target: target, client: client, call: call)
      .rotate(with: vendor, .command(grace: call[grace], isForced: call[force]))
    output.data(["path": .string(target.api("data")), "version": .int(rotation.publishedVersion ?? rotation.version)])
  }
}
