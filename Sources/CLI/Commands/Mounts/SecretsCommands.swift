internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct SecretsListCommand: Command {
  let words = ["secrets", "list"]
  let synopsis = "List the mounted secrets engines"
  let sharedFlags: SharedFlags = [.client, .format, .detailed]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    let secret = try call.attempt("Error listing secrets engines") { () throws(APIError) in
      try client.secret(APIRequest("GET", "sys/mounts"))
    }
    MountListTable.show(MountListTable.mounts(secret), isAuth: false, output)
  }
}

struct SecretsEnableCommand: Command {
  let words = ["secrets", "enable"]
  let synopsis = "Mount a secrets engine"
  let usage = "TYPE"
  let details = """
    Mounts a secrets engine at TYPE/, or at the path in -path. TYPE is a built-in engine, or the name
    of a registered plugin: "plugin list secret" shows both.

        $ coffer secrets enable -path=apps -version=2 kv
        $ coffer secrets enable transit
    """
  let arity = Arity.exactly(1)
  let argumentKinds: [ArgumentKind] = [.secretsEngineType]
  private let mount = MountFlags()
  var flags: [any AnyFlag] { mount.common + mount.engine + mount.mounting }

  func run(_ call: Invocation) throws(CommandFailure) {
    var type = Invocation.trimmed(call.argument(0))
    if type == "plugin", let name = call.given(mount.pluginName) { type = name }
    let path = call.given(mount.path).map(Invocation.trimmed) ?? type
    let client = try call.client()
    let secret = try call.attempt("Error enabling") { () throws(APIError) in
      try client.post("sys/mounts/\(path)", mount.mounting(call, type: type))
    }
    if let secret { try call.output().warnings(of: secret) }
    call.print("Success! Enabled the \(type) secrets engine\(mount.versionPhrase(call)) at: \(path)/")
  }
}

struct SecretsDisableCommand: Command {
  let words = ["secrets", "disable"]
  let synopsis = "Unmount a secrets engine and delete its data"
  let usage = "PATH"
  let details = """
    Revokes the engine's leases and deletes all its data. This cannot be undone.

        $ coffer secrets disable apps/
    """
  let arity = Arity.exactly(1)
  let argumentKinds: [ArgumentKind] = [.secretsMount]

  func run(_ call: Invocation) throws(CommandFailure) {
    let path = call.path()
    let client = try call.client()
    _ = try call.attempt("Error disabling secrets engine at \(path)/") { () throws(APIError) in
      try client.delete("sys/mounts/\(path)")
    }
    call.print("Success! Disabled the secrets engine (if it existed) at: \(path)/")
  }
}

struct SecretsMoveCommand: Command {
  let words = ["secrets", "move"]
  let synopsis = "Move a secrets engine to another path"
  let usage = "SOURCE DESTINATION"
  let details = """
    Data and settings stay. Leases from the old path are revoked. Policies are not changed: adapt
    their paths yourself.

        $ coffer secrets move apps/ services/
    """
  let arity = Arity.exactly(2)
  let argumentKinds: [ArgumentKind] = [.secretsMount]

  func run(_ call: Invocation) throws(CommandFailure) { try MountMove.run(call, what: "secrets engine") }
}

struct SecretsTuneCommand: Command {
  let words = ["secrets", "tune"]
  let synopsis = "Change the settings of a mounted secrets engine"
  let usage = "PATH"
  let details = """
    Changes only the given settings.

        $ coffer secrets tune -max-lease-ttl=24h apps/
    """
  let arity = Arity.exactly(1)
  let argumentKinds: [ArgumentKind] = [.secretsMount]
  private let mount = MountFlags()
  var flags: [any AnyFlag] { mount.common + mount.engine }

  func run(_ call: Invocation) throws(CommandFailure) {
    let path = call.path()
    let client = try call.client()
    let secret = try call.attempt("Error tuning secrets engine \(path)/") { () throws(APIError) in
      try client.post("sys/mounts/\(path)/tune", mount.tuning(call))
    }
    for warning in secret?.warnings ?? [] { call.advise("WARNING! " + PlainText.oneLine(warning)) }
    call.print("Success! Tuned the secrets engine at: \(path)/")
  }
}
