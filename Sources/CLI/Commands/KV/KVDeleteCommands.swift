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
    let numbers = try KVFlags.numbers(call[versions])
    if call.isSet(versions), numbers.isEmpty {
      throw .local("No versions provided, use the \"-versions\" flag to specify the version to delete.")
    }
    let target = try KVPath(changing: call.argument(0), mount: call[mount], call, client)
    let path = target.api("data")
    let selectsVersions = call.isSet(versions)
    // The engine would delete the only value, for good.
    if selectsVersions, !target.isVersioned { throw .local("-versions is not supported on KV Version 1") }
    let (secret, isUnchanged) = try call.attempt("Error deleting \(path)") { () throws(APIError) in
      selectsVersions
        ? try call.askingForHints(client).change(KVVersions.request(target.api("delete"), numbers))
        : try client.change(APIRequest("DELETE", path))
    }
    if isUnchanged { return try target.reportUnchanged(versions: numbers, call, client) }
    try output.deleted(secret, path)
  }
}

struct KVUndeleteCommand: Command {
  let words = ["kv", "undelete"]
  let synopsis = "Restore deleted versions of a secret"
  let usage = "KEY"
  let details = """
    Restores deleted versions, unless they were destroyed. Fails if it restores nothing because a
    version is destroyed or does not exist.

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
  static func request(_ path: String, _ numbers: [Int64]) -> APIRequest {
    APIRequest("PUT", path, body: ["versions": .array(numbers.map { .int($0) })])
  }

  static func change(
    _ call: Invocation, area: String, mount: String, versions: [String]
  ) throws(CommandFailure) {
    let output = try call.output()
    let numbers = try KVFlags.numbers(versions)
    if numbers.isEmpty {
      throw .local("No versions provided, use the \"-versions\" flag to specify the version to \(area).")
    }
    let client = try call.client()
    let target = try KVPath(changing: call.argument(0), mount: mount, call, client)
    guard target.isVersioned else {
      throw .local("\(area.prefix(1).uppercased())\(area.dropFirst()) not supported on KV Version 1")
    }
    let path = target.api(area)
    let (secret, isUnchanged) = try call.attempt("Error writing data to \(path)") { () throws(APIError) in
      try call.askingForHints(client).change(request(path, numbers))
    }
    if isUnchanged { return try target.reportUnchanged(versions: numbers, restores: area == "undelete", call, client) }
    try output.written(secret, path)
  }
}
