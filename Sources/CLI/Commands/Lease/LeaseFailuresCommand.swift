internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct LeaseFailuresCommand: Command {
  let words = ["lease", "failures"]
  let synopsis = "List the leases that cannot be revoked, with the reasons"
  let details = """
    Lists the leases that have ended, but whose credentials may still work. The server repeats the
    revocation of a "retrying" lease within minutes. After six refusals, a lease is "irrevocable",
    and the server tries once an hour. The token needs "read" and "sudo" on sys/leases.

        $ coffer lease failures

    When the cause is gone, "coffer lease revoke -sync ID" revokes a lease at once.
    """
  let arity = Arity.exactly(0)
  let sharedFlags: SharedFlags = [.client, .format]

  private struct Row {
    let id: String
    let state: String
    let reason: String
  }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    var rows: [Row] = []
    for state in ["irrevocable", "retrying"] {
      let secret = try call.attempt("Error listing the leases that cannot be revoked") { () throws(APIError) in
        try client.read("sys/leases", query: [("type", state), ("limit", "none")])
      }
      let found = (secret?.data?["leases"]?.arrayValue ?? []).map {
        Row(id: $0["lease_id"]?.stringValue ?? "", state: state, reason: $0["error"]?.stringValue ?? "")
      }
      rows += found.sorted { $0.id.utf8.lexicographicallyPrecedes($1.id.utf8) }
    }
    if !output.isTable {
      return output.structured(
        .array(rows.map { ["lease_id": .string($0.id), "state": .string($0.state), "error": .string($0.reason)] }))
    }
    if rows.isEmpty { return output.line("No revocation has failed.") }
    let cells = rows.map { [$0.id, $0.state, PlainText.oneLine($0.reason)] }
    output.line(Table.text(header: ["Lease", "State", "Reason"], rows: cells))
  }
}
