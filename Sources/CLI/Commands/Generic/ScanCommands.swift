internal import Client
internal import CommandFramework
internal import Primitives

struct ScanCommand: Command {
  let words = ["scan"]
  let synopsis = "List the keys below a path and in its folders"
  let usage = "PATH"
  let details = """
    Lists all keys below a path with one request, which needs the capability scan.

        $ coffer scan secret/metadata
    """
  let arity = Arity.exactly(1)
  let argumentKinds: [ArgumentKind] = [.path]
  let sharedFlags: SharedFlags = [.client, .format, .detailed]
  var flags: [any AnyFlag] { [PageFlags.after, PageFlags.limit] }

  func run(_ call: Invocation) throws(CommandFailure) {
    try call.scan(call.path(), page: PageFlags.query(call), try call.client())
  }
}

struct KVScanCommand: Command {
  let words = ["kv", "scan"]
  let synopsis = "List the keys below a path and in its folders"
  let usage = "[PATH]"
  let details = """
    Lists all keys below a path with one request, which needs the capability scan. Without it, use
    "kv list -recursive".

        $ coffer kv scan secret/team
    """
  let arity = Arity.between(0, 1)
  let argumentKinds: [ArgumentKind] = [.secret]
  let sharedFlags: SharedFlags = [.client, .format, .detailed]
  private let mount = KVFlags.mount
  var flags: [any AnyFlag] { [mount] }

  func run(_ call: Invocation) throws(CommandFailure) {
    if call.arguments.isEmpty && call[mount].isEmpty { throw .local("Not enough arguments (expected 1, got 0)") }
    let client = try call.client()
    let target = try KVPath(call, client, mount: call[mount], argument: call.argument(0))
    try call.scan(target.api("metadata"), client)
  }
}

struct NamespaceScanCommand: Command {
  let words = ["namespace", "scan"]
  let synopsis = "List all namespaces below the current one"
  let sharedFlags: SharedFlags = [.client, .format, .detailed]

  func run(_ call: Invocation) throws(CommandFailure) { try call.scan("sys/namespaces", try call.client()) }
}

/// The flags that ask for a part of a list.
enum PageFlags {
  static var after: Flag<String> { Flag("after", "Show only the keys that are sorted after this one.") }
  static var limit: Flag<Int64> { Flag("limit", default: 0, "Show at most this many keys. 0 shows all.") }

  static func query(_ call: Invocation) -> [(name: String, value: String)] {
    var query: [(name: String, value: String)] = []
    if !call[after].isEmpty { query.append(("after", call[after])) }
    if call[limit] > 0 { query.append(("limit", String(call[limit]))) }
    return query
  }
}

extension Invocation {
  fileprivate func scan(
    _ path: String, page: [(name: String, value: String)] = [], _ client: APIClient
  ) throws(CommandFailure) {
    let printer = try output()
    try showPolicy { $0.allow(.scan, path: path.hasSuffix("/") ? path : path + "/") }
    // A server that cannot scan refuses the method, but would take `?scan=true` for a read, and return the secret.
    let request = APIRequest("SCAN", path, query: page)
    let secret = try attempt("Error scanning \(path)") { () throws(APIError) in
      try client.secret(request, absentIsNil: true)
    }
    try printer.list(secret, path)
  }
}
