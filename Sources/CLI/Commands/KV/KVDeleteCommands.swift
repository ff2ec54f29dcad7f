internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct KVDeleteCommand: Command {
  let words = ["kv", "delete"]
  let synopsis = "Delete versions of a secret"
  let usage = "KEY"
  let details = """
    Deletes the newest version of a secret, or the versions in -versions. On a versioned engine, "kv
    undelete" restores them.

        $ coffer kv delete secret/app
        $ coffer kv delete -versions=3,4 secret/app
    """
  let arity = Arity.exactly(1)
  let argumentKinds: [ArgumentKind] = [.secret]
  let sharedFlags: SharedFlags = [.client, .format, .field]
  private let mount = KVFlags.mount
  private let versions = KVFlags.versions
  var flags: [any AnyFlag] { [mount, versions] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    let numbers = try KVFlags.numbers(call[versions]) as JSONValue
    if call.isSet(versions), numbers == [] {
      throw .local("No versions provided, use the \"-versions\" flag to specify the version to delete.")
    }
    let target = try KVPath(call, client, mount: call[mount], argument: call.argument(0))
    let path = target.api("data")
    let selectsVersions = call.isSet(versions)
    // The engine would delete the only value, for good.
    if selectsVersions, !target.isVersioned { throw .local("-versions is not supported on KV Version 1") }
    let secret = try call.attempt("Error deleting \(path)") { () throws(APIError) in
      selectsVersions
        ? try call.askingForHints(client).put(target.api("delete"), ["versions": numbers]) : try client.delete(path)
    }
    try output.deleted(secret, path)
  }
}

struct KVUndeleteCommand: Command {
  let words = ["kv", "undelete"]
  let synopsis = "Restore deleted versions of a secret"
  let usage = "KEY"
  let details = """
    Restores deleted versions, unless they were destroyed. Warns of versions that it cannot restore.

        $ coffer kv undelete -versions=3 secret/app
    """
  let arity = Arity.exactly(1)
  let argumentKinds: [ArgumentKind] = [.secret]
  let sharedFlags: SharedFlags = [.client, .format, .field]
  private let mount = KVFlags.mount
  private let versions = KVFlags.versions
  var flags: [any AnyFlag] { [mount, versions] }

  func run(_ call: Invocation) throws(CommandFailure) {
    try KVVersions.change(call, area: "undelete", mount: call[mount], versions: call[versions])
  }
}

struct KVDestroyCommand: Command {
  let words = ["kv", "destroy"]
  let synopsis = "Permanently remove versions of a secret"
  let usage = "KEY"
  let details = """
    Permanently removes the data of the given versions.

        $ coffer kv destroy -versions=3 secret/app
    """
  let arity = Arity.exactly(1)
  let argumentKinds: [ArgumentKind] = [.secret]
  let sharedFlags: SharedFlags = [.client, .format, .field]
  private let mount = KVFlags.mount
  private let versions = KVFlags.versions
  var flags: [any AnyFlag] { [mount, versions] }

  func run(_ call: Invocation) throws(CommandFailure) {
    try KVVersions.change(call, area: "destroy", mount: call[mount], versions: call[versions])
  }
}

private enum KVVersions {
  static func change(
    _ call: Invocation, area: String, mount: String, versions: [String]
  ) throws(CommandFailure) {
    let output = try call.output()
    let numbers = try KVFlags.numbers(versions) as JSONValue
    if numbers == [] {
      throw .local("No versions provided, use the \"-versions\" flag to specify the version to \(area).")
    }
    let client = try call.client()
    let target = try KVPath(call, client, mount: mount, argument: call.argument(0))
    guard target.isVersioned else {
      throw .local("\(area.prefix(1).uppercased())\(area.dropFirst()) not supported on KV Version 1")
    }
    let path = target.api(area)
    let secret = try call.attempt("Error writing data to \(path)") { () throws(APIError) in
      try call.askingForHints(client).put(path, ["versions": numbers])
    }
    try output.written(secret, path)
  }
}
