internal import Client
internal import CommandFramework
internal import JSONText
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
    "values", "Also print the recorded values. Needs read and update on the secret.")
  var flags: [any AnyFlag] { [KVFlags.mount, values] }

  static func status(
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
      if call[values] { policy.allow(.update, path: target.api("data")) }
    }
    var status = try Self.status(of: target, call, client)
    if status["rotated"] == nil, status["last_attempt"]?.isNull != false, status["stage"] == "" {
      throw .remote("No value found at \(target.api("data"))")
    }
    if call[values] {
      status = status.with(
        try Self.status(of: target, call, client, area: "rotation-journal")["journal"]?.objectValue ?? [:])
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
    try call.showPolicy { $0.allow(.read, .update, path: target.api("data")) }
    guard let lock = try JournalLock(call, client, target, force: false) else {
      throw .remote("This server keeps no journal of rotations, or the token may not read and update the secret")
    }
    defer { lock.release() }
    if !call[force], try lock.read().stage != nil {
      throw .remote("A rotation is unfinished. Run it again, or give it up with -force")
    }
    try lock.write(["journal": [:], "error": "", "leftover": "", "interval": ""])
    call.print("Success! Deleted the journal (if it existed) of: \(target.api("data"))")
  }
}
