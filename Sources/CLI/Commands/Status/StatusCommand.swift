internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct StatusCommand: Command {
  let words = ["status"]
  let synopsis = "Show whether a server is initialized, sealed and active"
  let details = """
    The exit status is 0 if the server is unsealed, 2 if it is sealed, and 1 if the request fails.
    """
  let sharedFlags: SharedFlags = [.client, .format]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client: APIClient
    let status: JSONObject
    do throws(CommandFailure) {
      client = try call.client()
      status = try call.attempt("Error checking seal status") { () throws(APIError) in
        try client.state(APIRequest("GET", "sys/seal-status"))
      }
    } catch {
      // For this command, status 2 means sealed.
      throw error.asLocal
    }
    SealStatusTable.show(
      status, leader: SealStatusTable.leader(client, status: status), output, programName: call.programName)
    if status["sealed"]?.boolValue != false { throw CommandFailure(status: 2) }
  }
}

struct VersionHistoryCommand: Command {
  let words = ["version-history"]
  let synopsis = "Show which versions the server has used"
  let sharedFlags: SharedFlags = [.client, .format]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    let secret = try call.attempt("Error reading version history") { () throws(APIError) in
      try client.list("sys/version-history")
    }
    guard let secret, let keys = secret.data?["keys"]?.arrayValue else {
      throw .remote("No version history was found")
    }
    if !output.isTable { return output.structured(secret.json) }
    let info = secret.data?["key_info"] ?? [:]
    output.line(
      Table.text(
        header: ["Version", "Installation Time", "Build Date"],
        rows: keys.compactMap(\.stringValue).map { version in
          [version, (info[version]?["timestamp_installed"]).cell, (info[version]?["build_date"]).cell]
        }))
  }
}
