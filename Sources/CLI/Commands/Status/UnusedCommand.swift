internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct UnusedCommand: Command {
  let words = ["unused"]
  let synopsis = "List the secrets and roles that nobody has used"
  let usage = "[PATH]"
  let details = """
    Lists the KV secrets that nobody has read, and the roles that nobody has used, among those that the
    token may list. It deletes nothing. It leaves out what a declaration, a copy, a rotation, a Kubernetes
    resource, a live token, a lease or an emergency access refers to.

        $ coffer unused
        $ coffer unused -days=30 secret/shop

    The exit status is 2 if something could not be checked. The rows that this concerns have the state
    "unknown". The policy needs read on sys/unused.
    """
  let arity = Arity.between(0, 1)
  let argumentKinds: [ArgumentKind] = [.secret]
  let sharedFlags: SharedFlags = [.client, .format]
  private let days = Flag<Int64>("days", default: 90, "Whole days without a use, from 1 to 3650.")
  var flags: [any AnyFlag] { [days] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    var query: [(name: String, value: String)] = [("days", String(call[days]))]
    if let path = call.arguments.first { query.append(("path", path)) }
    let request = APIRequest("GET", "sys/unused", query: query)
    let secret = try call.attempt("Error listing what is unused") { () throws(APIError) in try client.secret(request) }
    guard let report = secret?.data, let rows = report["objects"]?.arrayValue else {
      throw .remote("The server has sent no list of what is unused")
    }
    if output.isTable {
      for line in lines(rows, of: report) { output.line(line) }
      for gap in report["gaps"]?.arrayValue ?? [] { call.warn(gap.cell) }
    } else {
      output.structured(.object(report))
    }
    if report["complete"]?.boolValue != true { throw CommandFailure(status: 2) }
  }

  private func lines(_ rows: [JSONValue], of report: JSONObject) -> [String] {
    guard let since = report["counted_since"]?.stringValue else { return [] }
    var lines = ["Uses are counted since \(since)."]
    guard report["counted_days"]?.int64Value ?? 0 >= report["days"]?.int64Value ?? 0 else { return lines }
    if report["examined"]?.int64Value == 0 { return lines + ["The token may list no secret or role there."] }
    lines.append(
      "Secrets and roles examined: \(report["examined"].cell). Without a use, but still referred to: "
        + "\(report["referenced"].cell). Listed: \(rows.count).")
    if !rows.isEmpty {
      let cells = rows.map { row in
        [
          row["path"].cell, row["kind"].cell, row["state"].cell, row["last_used"]?.stringValue ?? "none counted",
          row["unused_days"].cell,
        ]
      }
      lines += ["", Table.text(header: ["Path", "Kind", "State", "Last Use", "Days Without Use"], rows: cells)]
    }
    return lines + [""] + (report["unexamined"]?.arrayValue ?? []).map(\.cell)
  }
}
