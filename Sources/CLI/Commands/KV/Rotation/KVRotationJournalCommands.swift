internal import Client
internal import CommandFramework
internal import JSONText
internal import KVRotation
internal import Primitives

struct KVRotationStatusCommand: Command {
  let words: [String] = ["kv", "rotation-status"]
  let synopsis: String = "Show when a secret was rotated, and what is unfinished"
  let usage: String = "KEY"
  let details: String = """
    Shows when the secret got its value, when the next one is due, and why the last attempt has failed.

        $ coffer kv rotation-status secret/openai
    """
  let arity: Arity = .exactly(1)
  let argumentKinds: [ArgumentKind] = [.secret]
  let sharedFlags: SharedFlags = [.client, .format]
  private let values: Flag<Bool> = Flag(
    "values", "Also print the recorded values. Needs read and update on the secret, and read on its journal.")
  var flags: [any AnyFlag] { [KVFlags.mount, values] }

  private static func status(
    of target: KVPath, _ call: Invocation, _ client: APIClient, area: String = "rotation-status"
  ) throws(CommandFailure) -> JSONObject {
    try call.attempt("Error reading \(target.api(area))") { () throws(APIError) in
      try client.sendVerified(APIRequest("GET", target.api(area))).data ?? [:]
    }
  }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    let target = try KVPath(rotating: call.argument(0), mount: call[KVFlags.mount], call, client)
    try call.showPolicy { policy in
      policy.allow(.read, path: target.api("data"))
      guard call[values] else { return }
      policy.allow(.update, path: target.api("data"))
      policy.allow(.read, path: target.api("rotation-journal"))
    }
    var status = try Self.status(of: target, call, client)
    if status["rotated"] == nil, status["last_attempt"]?.isNull != false, status["stage"] == "" {
      throw .remote("No value found at \(target.api("data"))")
    }
    if call[values] {
      let journal = try Self.status(of: target, call, client, area: "rotation-journal")["journal"]?.objectValue ?? [:]
      // The others are the rotation's memory of the stored value, which must not be mistaken for a leftover.
      for name in ["stage", "needs_check", "new", "old", "grace_end", "kept", "lost"] where journal[name] != nil {
        status[name] = journal[name]
      }
    }
    output.data(status)
  }
}

struct KVRotationForgetCommand: Command {
  let words: [String] = ["kv", "rotation-forget"]
  let synopsis: String = "Delete what rotations have recorded about a secret"
  let usage: String = "KEY"
  let details: String = """
    Deletes the recorded values, the last error, and the interval of a rotation that is no longer
    declared. The secret stays as it is. First revoke the keys that "kv rotation-status -values" shows.

        $ coffer kv rotation-forget secret/openai
    """
  let arity: Arity = .exactly(1)
  let argumentKinds: [ArgumentKind] = [.secret]
  let sharedFlags: SharedFlags = [.client]
  private let force: Flag<Bool> = Flag(
    "force", "Also give up an unfinished rotation, whose value may be the only valid one.")
  var flags: [any AnyFlag] { [KVFlags.mount, force] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let client = try call.client()
    let target = try KVPath(rotating: call.argument(0), mount: call[KVFlags.mount], call, client)
    try call.showPolicy { policy in
      for area in ["data", "rotation-journal"] { policy.allow(.read, .update, path: target.api(area)) }
    }
    try target.refuseAPISpelling(of: target.key, call, client)
    let lock: JournalLock?
    do throws(RotationError) { lock = try JournalLock(call, client, target, force: false) } catch {
      throw .remote(error.description)
    }
    guard let lock else { throw .remote(JournalLock.absence(target)) }
    defer { lock.release() }
    if !call[force], try call.attempt("Error reading the journal", lock.read)["stage"] != nil {
      throw .remote("A rotation is unfinished. Run it again, or give it up with -force")
    }
    let isWritten = try call.attempt("Error writing the journal") { () throws(APIError) in
      try lock.write(["journal": [:], "error": "", "leftover": "", "interval": "", "declaration": ""])
    }
    guard isWritten else { throw .remote(RotationError.busy.description) }
    call.print("Success! Deleted the journal (if it existed) of: \(target.api("data"))")
  }
}
