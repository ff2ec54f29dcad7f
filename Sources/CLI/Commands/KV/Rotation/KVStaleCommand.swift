internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct KVStaleCommand: Command {
  let words = ["kv", "stale"]
  let synopsis = "List secrets that are overdue for rotation"
  let usage = "[PATH]"
  let details = """
    Lists the secrets whose value is older than the interval in their custom metadata, and warns of
    those that expire within 30 days. Without PATH, searches all engines that the token may list.

        $ coffer kv metadata put -custom-metadata=owner=payments \\
            -custom-metadata=rotation_interval=90d secret/stripe
        $ coffer kv stale
        $ coffer kv stale -all secret/

    The exit status is 2 if a secret is overdue. It is 1 if none is, but not all could be checked: the
    token may not list an engine or a folder, or an interval is not a time such as 90d. The policy needs
    list on MOUNT/rotation/*.
    """
  let arity = Arity.between(0, 1)
  let argumentKinds: [ArgumentKind] = [.secret]
  let sharedFlags: SharedFlags = [.client, .format]
  private let all = Flag<Bool>("all", "List all secrets with an interval, not only overdue ones.")
  var flags: [any AnyFlag] { [all] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    let folders = try folders(call, client)
    if folders.isEmpty { throw .local("The token has access to no KV engine of version 2, so nothing was checked") }
    try call.showPolicy { policy in
      for (mount, folder) in folders { policy.allow(.list, path: "\(mount)/rotation/\(folder)*") }
    }
    var isComplete = true
    var secrets: [(path: String, info: JSONObject)] = []
    for (mount, folder) in folders {
      let path = "\(mount)/rotation/\(folder)"
      let list = try call.attempt("Error listing \(path)") { () throws(APIError) -> Secret? in
        do throws(APIError) {
          var query: [(name: String, value: String)] = [("list", "true")]
          if call[all] { query.append(("all", "true")) }
          return try client.secret(APIRequest("GET", path, query: query), absentIsNil: true)
        } catch {
          guard error.status == 403, call.arguments.isEmpty else { throw error }
          call.warn("Skipped, because the token is not allowed to list it: \(path)")
          isComplete = false
          return nil
        }
      }
      if list?.data?["has_hidden"]?.boolValue == true {
        call.warn("Skipped the secrets that the token's policies hide in \(path)")
        isComplete = false
      }
      for member in list?.data?["unreadable"]?.objectValue?.members ?? [] {
        let text = PlainText.quoted(member.value.plainText)
        call.warn("The rotation_interval of \(mount)/\(member.name) is not a time such as 90d: \(text)")
        isComplete = false
      }
      for member in list?.data?["expiring"]?.objectValue?.members ?? [] {
        let text = member.value["expires"]?.stringValue ?? ""
        call.warn(
          Timestamp(rfc3339: text) != nil
            ? "\(mount)/\(member.name) expires at \(text)"
            : "\"expires\" of \(mount)/\(member.name) is not a date such as 2030-12-31: \(PlainText.quoted(text))")
      }
      for key in (list?.data?["keys"]?.arrayValue ?? []).compactMap(\.stringValue) {
        secrets.append(("\(mount)/\(key)", list?.data?["key_info"]?[key]?.objectValue ?? [:]))
      }
    }
    let now = call.environment.clock.now()
    let isOverdue = secrets.contains { Self.due($0.info).map { $0 <= now } ?? false }
    if !output.isTable {
      output.structured(.object(JSONObject(secrets.map { ($0.path, .object($0.info)) })))
    } else if secrets.isEmpty {
      if isComplete { output.line(call[all] ? "No secret has a rotation interval." : "No secret is overdue.") }
    } else {
      output.line(
        Table.text(
          header: ["Secret", "Owner", "Interval", "Overdue"],
          rows: secrets.map { path, info in
            let text = { (name: String) in info[name]?.stringValue ?? "" }
            let late = Self.due(info).map { now - $0 } ?? .zero
            return [
              path, text("owner"), text("rotation_interval"), late > .zero ? "\(late.seconds / 86_400) days" : "no",
            ]
          }))
    }
    if isOverdue { throw CommandFailure(status: 2) }
    if !isComplete { throw .local("Not all secrets could be checked") }
  }

  /// Mounts without a slash, with a folder in each.
  private func folders(
    _ call: Invocation, _ client: APIClient
  ) throws(CommandFailure) -> [(mount: String, folder: String)] {
    if let path = call.arguments.first {
      let target = try KVPath(call, client, mount: "", argument: path)
      guard target.isVersioned else { throw .remote("KV engine mount must be version 2 for rotation intervals") }
      return [(target.mount, target.key.isEmpty ? "" : target.key + "/")]
    }
    // A preflight, because -output-policy needs the mounts, too.
    var request = APIRequest("GET", "sys/internal/ui/mounts")
    request.isPreflight = true
    let mounts = try call.attempt("Error listing secrets engines") { () throws(APIError) in
      try client.secret(request)
    }
    return (mounts?.data?["secret"]?.objectValue?.members ?? []).filter { mount in
      mount.value["type"]?.stringValue == "kv" && mount.value["options"]?["version"]?.stringValue == "2"
    }.map { ($0.name.trimming("/"), "") }
  }

  private static func due(_ info: JSONObject) -> Timestamp? {
    info["due"]?.stringValue.flatMap { Timestamp(rfc3339: $0) }
  }
}
