internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct AuthListCommand: Command {
  let words = ["auth", "list"]
  let synopsis = "List the mounted auth methods"
  let sharedFlags: SharedFlags = [.client, .format, .detailed]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    let secret = try call.attempt("Error listing enabled authentications") { () throws(APIError) in
      try client.secret(APIRequest("GET", "sys/auth"))
    }
    MountListTable.show(MountListTable.mounts(secret), isAuth: true, output)
  }
}

struct AuthEnableCommand: Command {
  let words = ["auth", "enable"]
  let synopsis = "Mount an auth method"
  let usage = "TYPE"
  let details = """
    Mounts an auth method at auth/TYPE/, or at the path in -path. TYPE is a built-in method, or the name
    of a registered plugin: "plugin list auth" shows both.

        $ coffer auth enable userpass
        $ coffer auth enable -path=ci approle
    """
  let arity = Arity.exactly(1)
  let argumentKinds: [ArgumentKind] = [.authMethodType]
  private let mount = MountFlags()
  var flags: [any AnyFlag] { mount.common + mount.auth + mount.mounting }

  func run(_ call: Invocation) throws(CommandFailure) {
    var type = Invocation.trimmed(call.argument(0))
    if type == "plugin", let name = call.given(mount.pluginName) { type = name }
    let path = call.given(mount.path).map(Invocation.trimmed) ?? type
    let client = try call.client()
    let secret = try call.attempt("Error enabling \(type) auth") { () throws(APIError) in
      try client.post("sys/auth/\(path)", mount.mounting(call, type: type))
    }
    if let secret { try call.output().warnings(of: secret) }
    call.print("Success! Enabled \(type) auth method\(mount.versionPhrase(call)) at: \(path)/")
  }
}

struct AuthDisableCommand: Command {
  let words = ["auth", "disable"]
  let synopsis = "Unmount an auth method and revoke its tokens"
  let usage = "PATH"
  let details = """
    Revokes the service tokens that the method issued, and deletes its users and roles. This cannot
    be undone.

    Batch tokens cannot be revoked. They work until they expire, unless you disable their entity.

        $ coffer auth disable ci/
    """
  let arity = Arity.exactly(1)
  let argumentKinds: [ArgumentKind] = [.authMount]

  func run(_ call: Invocation) throws(CommandFailure) {
    let path = call.path()
    let client = try call.client()
    _ = try call.attempt("Error disabling auth method at \(path)/") { () throws(APIError) in
      try client.delete("sys/auth/\(path)")
    }
    call.print("Success! Disabled the auth method (if it existed) at: \(path)/")
  }
}

struct AuthMoveCommand: Command {
  let words = ["auth", "move"]
  let synopsis = "Move an auth method to another path"
  let usage = "SOURCE DESTINATION"
  let details = """
    Both paths begin with auth/. Users and roles stay. Service tokens from the old path are revoked.

    Batch tokens cannot be revoked. They work until they expire, unless you disable their entity.

        $ coffer auth move auth/ci/ auth/pipelines/
    """
  let arity = Arity.exactly(2)

  func run(_ call: Invocation) throws(CommandFailure) { try MountMove.run(call, what: "auth method") }
}

struct AuthTuneCommand: Command {
  let words = ["auth", "tune"]
  let synopsis = "Change the settings of a mounted auth method"
  let usage = "PATH"
  let details = """
    Changes only the given settings.

        $ coffer auth tune -default-lease-ttl=30m ci/
    """
  let arity = Arity.exactly(1)
  let argumentKinds: [ArgumentKind] = [.authMount]
  private let mount = MountFlags()
  var flags: [any AnyFlag] { mount.common + mount.auth }

  func run(_ call: Invocation) throws(CommandFailure) {
    let path = call.path()
    let client = try call.client()
    _ = try call.attempt("Error tuning auth method \(path)/") { () throws(APIError) in
      try client.post("sys/auth/\(path)/tune", mount.tuning(call))
    }
    call.print("Success! Tuned the auth method at: \(path)/")
  }
}

struct AuthHelpCommand: Command {
  let words = ["auth", "help"]
  let synopsis = "Explain how to log in with an auth method"
  let usage = "TYPE | PATH"
  let details = """
        $ coffer auth help userpass
        $ coffer auth help ci/
    """
  let arity = Arity.exactly(1)
  let argumentKinds: [ArgumentKind] = [.authMount]

  func run(_ call: Invocation) throws(CommandFailure) {
    let typed = call.path()
    if let method = LoginMethod(name: typed) {
      return call.print(method.help(programName: call.programName))
    }
    // The argument is not a type, so it is the path of a mounted method.
    let client = try call.client()
    let secret = try call.attempt("Error listing enabled authentications") { () throws(APIError) in
      try client.secret(APIRequest("GET", "sys/auth"))
    }
    guard let type = secret?.data?[typed + "/"]?["type"]?.stringValue else {
      throw .local("No auth method available on the server at \"\(typed)/\"")
    }
    guard let method = LoginMethod(name: type) else {
      throw .local(
        "The command line cannot log in with the \"\(type)\" auth method. For its API, see "
          + "\"\(call.programName) path-help auth/\(typed)/\""
      )
    }
    call.print(method.help(programName: call.programName))
  }
}
