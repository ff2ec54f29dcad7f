internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct AutopilotStateCommand: Command {
  let words = ["operator", "raft", "autopilot", "state"]
  let synopsis = "Show the health of the cluster"
  let sharedFlags: SharedFlags = [.client, .format]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    let state = try call.attempt("Error checking autopilot state") { () throws(APIError) in
      try client.state(APIRequest("GET", "sys/storage/raft/autopilot/state"))
    }
    if !output.isTable { return output.structured(.object(state)) }
    func row(_ indent: Int, _ title: String, _ value: JSONValue?) {
      let head = String(repeating: " ", count: indent) + title + ":"
      output.line(head + String(repeating: " ", count: max(1, 33 - head.count)) + value.cell)
    }
    row(0, "Healthy", state["healthy"])
    row(0, "Failure Tolerance", state["failure_tolerance"])
    row(0, "Leader", state["leader"])
    output.line("Voters:")
    for voter in state["voters"]?.arrayValue ?? [] { output.line("   " + voter.cell) }
    output.line("Servers:")
    for server in state["servers"]?.objectValue?.sorted.members ?? [] {
      output.line("   " + server.name)
      for (title, name) in [
        ("Name", "name"), ("Address", "address"), ("Status", "status"), ("Node Status", "node_status"),
        ("Healthy", "healthy"), ("Last Contact", "last_contact"), ("Last Term", "last_term"),
        ("Last Index", "last_index"), ("Version", "version"), ("Node Type", "node_type"),
      ] where server.value[name] != nil {
        row(6, title, server.value[name])
      }
      for problem in server.value["problems"]?.arrayValue ?? [] {
        row(6, "Problem", .string(PlainText.oneLine("\(problem["kind"].cell): \(problem["cause"].cell)")))
      }
    }
  }
}

struct AutopilotGetConfigCommand: Command {
  let words = ["operator", "raft", "autopilot", "get-config"]
  let synopsis = "Show the autopilot settings"
  let sharedFlags: SharedFlags = [.client, .format]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    let config = try call.attempt("Error reading autopilot configuration") { () throws(APIError) in
      try client.state(APIRequest("GET", "sys/storage/raft/autopilot/configuration"))
    }
    if !output.isTable { return output.structured(.object(config)) }
    func text(_ name: String) -> String { config[name]?.plainText ?? "" }
    output.line(
      Table.keyValue([
        ("Cleanup Dead Servers", text("cleanup_dead_servers")),
        ("Last Contact Threshold", text("last_contact_threshold")),
        ("Dead Server Last Contact Threshold", text("dead_server_last_contact_threshold")),
        ("Server Stabilization Time", text("server_stabilization_time")), ("Min Quorum", text("min_quorum")),
        ("Max Trailing Logs", text("max_trailing_logs")),
        ("Disable Upgrade Migration", text("disable_upgrade_migration")),
      ]))
  }
}

struct AutopilotSetConfigCommand: Command {
  let words = ["operator", "raft", "autopilot", "set-config"]
  let synopsis = "Change the autopilot settings"
  private let cleanup = Flag<Bool>("cleanup-dead-servers", "Remove dead nodes automatically.")
  private let lastContact = Flag<TimeSpan>(
    "last-contact-threshold", "Time without contact after which a node is unhealthy.")
  private let deadContact = Flag<TimeSpan>(
    "dead-server-last-contact-threshold", "Time without contact after which a node is dead.")
  private let trailing = Flag<Int64>(
    "max-trailing-logs", default: 0, "Number of log entries that a healthy node may be behind.")
  private let quorum = Flag<Int64>("min-quorum", default: 0, "Minimum number of nodes, which are never removed.")
  private let stabilization = Flag<TimeSpan>(
    "server-stabilization-time", "No effect: a node gets its vote when it has caught up with the log.")
  private let upgrades = Flag<Bool>(
    "disable-upgrade-migration", "Do not switch to nodes with newer versions automatically.")
  private let drToken = Flag<String>("dr-token", "Disaster recovery operation token.")
  var flags: [any AnyFlag] {
    [cleanup, lastContact, deadContact, trailing, quorum, stabilization, upgrades, drToken]
  }

  func run(_ call: Invocation) throws(CommandFailure) {
    var body = JSONObject()
    if let value = call.given(cleanup) { body["cleanup_dead_servers"] = .bool(value) }
    if let value = call.given(lastContact) { body["last_contact_threshold"] = .string(value.goDescription) }
    if let value = call.given(deadContact) { body["dead_server_last_contact_threshold"] = .string(value.goDescription) }
    if let value = call.given(trailing) { body["max_trailing_logs"] = .int(value) }
    if let value = call.given(quorum) { body["min_quorum"] = .int(value) }
    if let value = call.given(stabilization) { body["server_stabilization_time"] = .string(value.goDescription) }
    if let value = call.given(upgrades) { body["disable_upgrade_migration"] = .bool(value) }
    if let value = call.given(drToken) { body["dr_operation_token"] = .string(value) }
    let client = try call.client()
    let settings = body
    // Scripts expect no output.
    _ = try call.attempt { () throws(APIError) in
      try client.accepted(APIRequest("PUT", "sys/storage/raft/autopilot/configuration", body: settings))
    }
  }
}
