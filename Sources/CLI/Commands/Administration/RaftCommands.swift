internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct RaftListPeersCommand: Command {
  let words = ["operator", "raft", "list-peers"]
  let synopsis = "List the nodes that store the data"
  let sharedFlags: SharedFlags = [.client, .format]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    let secret = try call.attempt("Error reading the raft cluster configuration") { () throws(APIError) in
      try client.secret(APIRequest("GET", "sys/storage/raft/configuration"), absentIsNil: true)
    }
    guard let secret else { throw .remote("No raft cluster configuration found") }
    if !output.isTable { return output.structured(secret.json) }
    let servers = secret.data?["config"]?["servers"]?.arrayValue ?? []
    output.line(
      Table.text(
        header: ["Node", "Address", "State", "Voter"],
        rows: servers.map { server in
          let state = server["leader"]?.boolValue == true ? "leader" : "follower"
          return [server["node_id"].cell, server["address"].cell, state, server["voter"].cell]
        }))
  }
}

struct RaftRemovePeerCommand: Command {
  let words = ["operator", "raft", "remove-peer"]
  let synopsis = "Remove a node from the cluster"
  let usage = "NODE"
  let details = """
    Use this for a node that is permanently gone. The node cannot return with its data.
    """
  let arity = Arity.custom(
    1...1, few: "Incorrect arguments (expected 1, got %)", many: "Incorrect arguments (expected 1, got %)")
  private let drToken = Flag<String>("dr-token", "Disaster recovery operation token.")
  var flags: [any AnyFlag] { [drToken] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let client = try call.client()
    var body: JSONObject = ["server_id": .string(call.argument(0).trimmingWhitespace())]
    if call.isSet(drToken) { body["dr_operation_token"] = .string(call[drToken]) }
    _ = try call.attempt("Error removing the peer from raft cluster") { () throws(APIError) in
      try client.post("sys/storage/raft/remove-peer", body)
    }
    call.print("Peer removed successfully!")
  }
}

struct RaftJoinCommand: Command {
  let words = ["operator", "raft", "join"]
  let synopsis = "Join a new node to a cluster"
  let usage = "[LEADER_ADDRESS]"
  let details = """
    Send this command to the new node, which then contacts the leader.

        $ coffer operator raft join https://node1:8200
    """
  let arity = Arity.between(0, 1)
  let sharedFlags: SharedFlags = [.client, .format]
  private let authority = Flag<String>(
    "leader-ca-cert", "CA certificate that issued the leader's certificate, as PEM or @FILE.")
  private let certificate = Flag<String>("leader-client-cert", "Client certificate, as PEM or @FILE.")
  private let key = Flag<String>("leader-client-key", "Private key of the client certificate, as PEM or @FILE.")
  private let serverName = Flag<String>("leader-tls-servername", "Expected name in the leader's certificate.")
  private let retry = Flag<Bool>("retry", "Retry until the node has joined.")
  private let nonVoter = Flag<Bool>("non-voter", "Join as a node without a vote.")
  private let autoJoin = Flag<String>("auto-join", "Settings for finding the leader in a cloud.")
  private let autoJoinScheme = Flag<String>("auto-join-scheme", "URL scheme for addresses that -auto-join finds.")
  private let autoJoinPort = Flag<Int64>("auto-join-port", default: 0, "Port for addresses that -auto-join finds.")
  var flags: [any AnyFlag] {
    [authority, certificate, key, serverName, retry, nonVoter, autoJoin, autoJoinScheme, autoJoinPort]
  }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let scheme = call[autoJoinScheme]
    guard ["", "http", "https"].contains(scheme) else {
      throw .local("invalid scheme \"\(scheme)\"; must either be http or https")
    }
    var body: JSONObject = ["leader_api_addr": .string(call.argument(0))]
    for (flag, name) in [
      (serverName, "leader_tls_servername"), (autoJoin, "auto_join"), (autoJoinScheme, "auto_join_scheme"),
    ] where call.isSet(flag) {
      body[name] = .string(call[flag])
    }
    for (flag, name, title) in [
      (authority, "leader_ca_cert", "leader CA certificate"),
      (certificate, "leader_client_cert", "leader client certificate"),
      (key, "leader_client_key", "leader client key"),
    ] where call.isSet(flag) {
      body[name] = .string(try content(call[flag], title, call))
    }
    if call[autoJoinPort] > 0 { body["auto_join_port"] = .int(call[autoJoinPort]) }
    if call[retry] { body["retry"] = true }
    if call[nonVoter] { body["non_voter"] = true }
    let client = try call.client()
    let response = try call.attempt("Error joining the node to the Raft cluster") { () throws(APIError) in
      try client.state(APIRequest("POST", "sys/storage/raft/join", body: body))
    }
    if !output.isTable { return output.structured(.object(response)) }
    output.line(Table.keyValue([("Joined", response["joined"]?.plainText ?? "false")]))
  }

  private func content(_ text: String, _ title: String, _ call: Invocation) throws(CommandFailure) -> String {
    guard text.hasPrefix("@") else { return text }
    switch call.environment.files.read(call.environment.expanded(String(text.dropFirst()))) {
    case .success(let bytes): return String(decoding: bytes, as: UTF8.self)
    case .failure(let error): throw .local("Failed to parse \(title): error reading file: \(error)")
    }
  }
}
