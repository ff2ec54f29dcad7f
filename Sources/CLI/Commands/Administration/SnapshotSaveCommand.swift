internal import Client
internal import CommandFramework
internal import HTTPClientAPI
internal import Primitives

struct RaftSnapshotSaveCommand: Command {
  let words = ["operator", "raft", "snapshot", "save"]
  let synopsis = "Save a snapshot of all stored data to a file"
  let usage = "FILE"
  let details = """
    The file is encrypted like the storage. To restore it, you need the same unseal keys.

        $ coffer operator raft snapshot save backup.snap

    An existing file is replaced only by a complete snapshot. A pipe or a device, such as
    /dev/stdout, gets the snapshot while it arrives, and the command fails if it was incomplete.

    If every seal of the server fails and there are no unseal keys, nothing can open the snapshot.
    The command then keeps the file, and exits with status 2.
    """
  let arity = Arity.custom(
    1...1, few: "Incorrect arguments (expected 1, got %)", many: "Incorrect arguments (expected 1, got %)")
  let argumentKinds: [ArgumentKind] = [.file]

  func run(_ call: Invocation) throws(CommandFailure) {
    let path = call.environment.expanded(call.argument(0))
    if path.isEmpty { throw .local("Output file name is required") }
    var client = try call.client()
    // A download may take any time, but a backup job must not hang on a frozen node.
    client.configuration.longestSilence = client.configuration.timeout
    var verifier = SnapshotVerifier()
    var file: (any OutputFile)?
    var failure: FileError?
    var received = 0
    let response = try call.attempt("Error taking the snapshot") { () throws(APIError) in
      try client.raw(APIRequest("GET", "sys/storage/raft/snapshot")) { chunk in
        guard verifier.add(chunk) else { return false }
        received += chunk.count
        call.environment.showProgress("Saving the snapshot: \(received >> 20) MiB")
        do throws(FileError) {
          if file == nil { file = try call.environment.files.create(path, 0o600).get() }
          try file?.write(chunk)
        } catch { failure = error }
        return failure == nil
      }
    }
    if let failure { throw .local("Error writing the snapshot: \(failure)") }
    if let fault = verifier.finish() { throw .remote("Error taking the snapshot: \(fault.rawValue)") }
    do throws(FileError) { try file?.finish() } catch { throw .local("Error writing the snapshot: \(error)") }
    if response[header: "x-coffer-no-key"] != nil {
      throw .remote(
        """
        The snapshot is saved, but no key opens it at present: every seal of the server has failed its last test, and \
        there are no unseal keys. Do not restart the server. Repair a seal, or run "coffer operator unseal-keys add", \
        and save another snapshot.
        """)
    }
    // A script may have joined standard error to the snapshot.
    let isStream = path.hasPrefix("/dev/") || path.hasPrefix("/proc/")
    if isStream, !call.environment.isErrorTerminal { return }
    let size = "\(received) bytes" + (received >> 20 == 0 ? "" : " (\(received >> 20) MiB)")
    call.suggest(
      "Saved \(size). To test that your keys open the snapshot:",
      ["operator", "raft", "snapshot", "open"] + AdvisedCommand.argument(isStream ? "FILE" : path))
  }
}
