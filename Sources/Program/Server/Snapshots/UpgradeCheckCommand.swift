internal import CommandFramework
internal import Commands
internal import Primitives
internal import ServerConfiguration

/// `coffer operator check-upgrade`: runs the checks of `coffer doctor` in the copy of an earlier release's snapshot.
struct UpgradeCheckCommand: Command {
  let words: [String] = ["operator", "check-upgrade"]
  let synopsis: String = "List what this release does differently with a server's data and file"
  let usage: String = "SOURCE"
  let details: String = """
    Run it with the new program, before you upgrade. It opens a snapshot of the old server as
    "operator raft snapshot open" does, and names each change with its step. It needs no token, and
    changes nothing. The old server can go on running.

        $ coffer operator check-upgrade -config=/etc/coffer before-upgrade.snap

    Run it on the server's machine and as its user, because it also checks the files and folders that
    -config names. With the chart, which checks the server's file itself:

        $ coffer operator check-upgrade -key-file=coffer-recovery.yaml s3://backups/coffer/

    The exit status is 2 if the new server would not start or would report a failure, or if the
    snapshot does not open.
    """
  let arity: Arity = .exactly(1)
  let argumentKinds: [ArgumentKind] = [.file]
  let sharedFlags: SharedFlags = [.format]
  let flags: [any AnyFlag] = SnapshotOpening.flags

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let opening = try SnapshotOpening(call)
    let paths = call[SnapshotOpening.config]
    var check = UpgradeCheck(call, paths: paths)
    do throws(CommandFailure) {
      try opening.reporting {
        let choice = try opening.choose { call.warn("Passed over \($0)") }
        call.warn(choice.description)
        let copy = try SnapshotCopy(choice.snapshot)
        defer { copy.close() }
        let client = try copy.client(call.environment)
        if !paths.isEmpty {
          let configuration = try ConfigurationReader(environment: call.environment.variables).read(paths: paths)
          check.compareAuditDevices(of: client) { try copy.declareAuditDevices(of: configuration) }
        }
        check.examine(client)
      }
    } catch { check.noteUnopenedSnapshot(error.message) }
    try check.report(to: output)
  }
}
