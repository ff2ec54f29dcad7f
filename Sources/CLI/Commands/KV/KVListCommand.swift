internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct KVListCommand: Command {
  let words = ["kv", "list"]
  let synopsis = "List the keys below a path"
  let usage = "[PATH]"
  let details = """
    Lists the keys below a path. A key that ends with a slash is a folder. -recursive also lists the
    contents of folders.

        $ coffer kv list secret/
        $ coffer kv list -mount=secret
        $ coffer kv list -recursive secret/team
    """
  let arity = Arity.between(0, 1)
  let argumentKinds: [ArgumentKind] = [.secret]
  let sharedFlags: SharedFlags = [.client, .format, .detailed]
  private let mount = KVFlags.mount
  private let recursive = Flag<Bool>("recursive", aliases: ["r"], "List everything below the path.")
  var flags: [any AnyFlag] { [mount, recursive] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    if call.arguments.isEmpty && call[mount].isEmpty { throw .local("Not enough arguments (expected 1, got 0)") }
    let client = try call.client()
    let target = try KVPath(call, client, mount: call[mount], argument: call.argument(0))
    let path = target.api("metadata")
    if call[recursive] {
      let folder = target.key.isEmpty ? "" : target.key + "/"
      let tree = KVTree(root: target, client: client)
      try call.showPolicy { tree.require(below: folder, &$0) }
      let keys = try tree.visibleKeys(below: folder, call)
      if keys.isEmpty { return try output.list(nil, path) }
      var secret = Secret()
      let names = keys.map { String(decoding: $0.utf8.dropFirst(folder.utf8.count), as: UTF8.self) }
      secret.data = ["keys": .strings(names)]
      return try output.list(secret, path)
    }
    let secret = try call.attempt("Error listing \(path)") { () throws(APIError) in try client.list(path) }
    do { try output.list(secret, path) } catch {
      guard secret == nil, output.isTable else { throw error }
      throw error.caused(by: .missingFolder(mount: target.mount, key: target.key, isVersioned: target.isVersioned))
    }
  }
}
