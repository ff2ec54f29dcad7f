internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct KVPatchCommand: Command {
  let words = ["kv", "patch"]
  let synopsis = "Update some fields of a secret"
  let usage = "KEY [K=V ...]"
  let details = """
    Creates a new version of a secret from its newest version and the given data. The engine must be
    versioned. With -method=patch, the server merges the data, which needs the "patch" capability.
    With -method=rw, this command reads, merges and writes the data. By default, it tries the first
    method, and uses the second if the server does not allow the first.

        $ coffer kv patch secret/app password=@new.txt
        $ coffer kv patch -remove-data=old secret/app
    """
  let arity = Arity.custom(
    1...Int.max, few: "Not enough arguments (expected >1, got %)", many: "")
  let argumentKinds: [ArgumentKind] = [.secret]
  let takesData = true
  let sharedFlags: SharedFlags = [.client, .format, .field]
  private let mount = KVFlags.mount
  private let cas = Flag<Int64>("cas", default: -1, "Check-and-set: write only if this is the current version.")
  private let method = Flag<String>("method", "\"patch\" or \"rw\".")
  private let remove = Flag<[String]>("remove-data", "Field to remove. Repeatable.")
  var flags: [any AnyFlag] { [mount, cas, method, remove] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    if call.arguments.count == 1 && call[remove].isEmpty { throw .local("Must supply data") }
    let method = call[method]
    guard ["", "patch", "rw"].contains(method) else {
      throw .local("Unsupported method provided to -method flag: \(method)")
    }
    if method == "rw" && call.isSet(cas) { throw .local("-cas cannot be used with -method=rw") }
    var data = try DataArguments.parse(call.arguments.dropFirst(), call.environment)
    for name in call[remove] { data[name] = .null }
    let client = try call.client()
    let target = try KVPath(changing: call.argument(0), mount: call[mount], call, client)
    guard target.isVersioned else { throw .remote("KV engine mount must be version 2 for patch support") }
    let path = target.api("data")
    let secret: Secret?
    if method == "rw" {
      secret = try rewrite(call, client, path, data)
    } else {
      secret = try patch(call, client, path, data, allowsRewrite: method.isEmpty)
    }
    try output.versionWritten(secret, path: path)
  }

  private func patch(
    _ call: Invocation, _ client: APIClient, _ path: String, _ data: JSONObject, allowsRewrite: Bool
  ) throws(CommandFailure) -> Secret? {
    let options = try KVFlags.options(cas, call)
    var needsRewrite = false
    var wasDenied = false
    var isMissing = false
    let secret = try call.attempt("Error writing data to \(path)") { () throws(APIError) -> Secret? in
      do throws(APIError) {
        return try client.patch(path, ["data": .object(data.sorted), "options": .object(options)])
      } catch {
        if error.code == .nothingToPatch {
          isMissing = true
          return nil
        }
        // Older servers do not support the method, and older policies do not allow it.
        guard error.status == 405 || (error.status == 403 && allowsRewrite) else { throw error }
        needsRewrite = true
        wasDenied = error.status == 403
        return nil
      }
    }
    if isMissing { throw .remote("No value found at \(path)") }
    let written = needsRewrite ? try rewrite(call, client, path, data) : secret
    if wasDenied {
      call.warn(
        "Data was written to \(path) but we recommend that you add the \"patch\" capability to your ACL policy in order "
          + "to use HTTP PATCH in the future.")
    }
    return written
  }

  /// Reads, merges and writes the data. Check-and-set makes the write fail if another client wrote in between.
  private func rewrite(
    _ call: Invocation, _ client: APIClient, _ path: String, _ changes: JSONObject
  ) throws(CommandFailure) -> Secret? {
    try call.showPolicy { $0.allow(.read, .create, .update, path: path) }
    let current = try call.attempt("Error doing pre-read at \(path)") { () throws(APIError) in try client.read(path) }
    guard let current else { throw .remote("No value found at \(path)") }
    guard let version = current.data?["metadata"]?["version"] else {
      throw .remote("Patch data cannot be applied: the version of \(path) is unknown")
    }
    if call[cas] >= 0, version.int64Value != call[cas] {
      throw .remote("Error writing data to \(path): check-and-set parameter did not match the current version")
    }
    guard var data = current.data?["data"]?.objectValue else { throw .remote("No data found at \(path)") }
    for change in changes.members { data[change.name] = change.value.isNull ? JSONValue?.none : change.value }
    let body: JSONObject = ["data": .object(data.sorted), "options": ["cas": version]]
    return try call.attempt("Error writing data to \(path)") { () throws(APIError) in try client.put(path, body) }
  }
}
