internal import Client
internal import CommandFramework
internal import Commands
internal import JSONText
internal import Primitives

/// `coffer operator raft snapshot recover`: copies deleted KV secrets from a snapshot into the running server.
struct SnapshotRecoverCommand: Command {
  private static let force: Flag<Bool> = Flag(
    "force", aliases: ["f"], "Also replace values that differ. They stay as old versions if max_versions allows.")
  private static let dryRun: Flag<Bool> = Flag("dry-run", "Only show what would be written.")

  let words: [String] = ["operator", "raft", "snapshot", "recover"]
  let synopsis: String = "Bring back deleted KV secrets from a snapshot"
  let usage: String = "SOURCE PATH"
  let details: String = """
    Opens a snapshot like "snapshot open", and writes the secrets at PATH to the running server with
    your token. PATH is one secret, a folder, or a KV mount. A mount that is gone is enabled again.

        $ coffer operator raft snapshot recover -key-file=seal.key -at=2h s3://backups/coffer/ secret/shop/

    Each secret gets the snapshot's current value as a new version. One that is gone also gets its
    settings and custom metadata back, but not its older versions. One with another value stays as it
    is, unless you add -force. So does one whose newer version is only deleted: "kv undelete" brings
    that back. After an error, run the command again: it skips what is back already.
    The exit status is 2 if the snapshot has nothing at PATH, or if secrets differ and none was written.

    The token needs read, create and update on the secrets' data and metadata, and for a mount that is
    gone, update on sys/mounts/PATH and PATH/config.
    """
  let arity: Arity = .exactly(2)
  let argumentKinds: [ArgumentKind] = [.file, .secret]
  let sharedFlags: SharedFlags = [.client, .format]
  let flags: [any AnyFlag] = SnapshotOpening.flags + [force, dryRun]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    guard client.showsInstead == nil else {
      throw .local("-output-policy and -output-curl-string do not work here, because the snapshot decides the requests")
    }
    if !client.configuration.wrapTTL.isEmpty { throw .local("-wrap-ttl does not work here") }
    if call.argument(1).trimmingWhitespace().trimming("/").isEmpty { throw .local("PATH is empty") }
    let opening = try SnapshotOpening(call)
    try opening.reporting {
      call.environment.showProgress("Reading the snapshot")
      let choice = try opening.choose { call.warn("Passed over \($0)") }
      call.warn(choice.description)
      call.environment.showProgress("Opening the snapshot")
      let copy = try SnapshotCopy(choice.snapshot)
      call.environment.endProgress()
      defer { copy.close() }
      let status = try? client.object(APIRequest("GET", "sys/seal-status"))
      if let live = status?["cluster_id"]?.stringValue, live != copy.clusterID {
        call.warn("Warning: the snapshot is of the cluster \(copy.clusterID), but the server is of \(live)")
      }
      let recovery = KVRecovery(
        call: call, backup: try copy.client(call.environment, namespace: client.configuration.namespace),
        server: client,
        overwrites: call[Self.force], isDryRun: call[Self.dryRun])
      try recovery.run(call.argument(1), output)
    }
  }
}
