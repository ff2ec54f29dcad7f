internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives
internal import ServerProblems

/// Prints the state of a server for `status` and `operator unseal`.
enum SealStatusTable {
  /// The order of the fields in structured output, which must not change.
  private static let order = [
    "type", "initialized", "sealed", "t", "n", "progress", "nonce", "version", "build_date", "migration",
    "cluster_name", "cluster_id", "recovery_seal", "recovery_seal_type", "storage_type",
  ]

  /// Prints the seal status, and the leader if the node knows it.
  static func show(_ status: JSONObject, leader: JSONObject?, _ output: Output, programName: String) {
    var status = status
    // Scripts that were written for Vault compare whole tables.
    if programName == "vault" { status["problems"] = nil }
    var leader = leader
    // A node without high availability has no leader.
    if leader?["ha_enabled"]?.boolValue != true { leader = leader.map { ["ha_enabled": $0["ha_enabled"] ?? false] } }
    if !output.isTable {
      var object = JSONObject()
      for name in order { if let value = status[name] { object[name] = value } }
      for member in status.members where object[member.name] == nil { object[member.name] = member.value }
      // Scripts expect no empty fields of the leader.
      for member in leader?.members ?? [] where member.name == "ha_enabled" || !Self.isEmpty(member.value) {
        object[member.name] = member.value
      }
      return output.structured(.object(object))
    }
    output.line(Table.keyValue(rows(status, leader)))
  }

  private static func isEmpty(_ value: JSONValue) -> Bool { [false, 0, "", .null].contains(value) }

  private static func rows(_ status: JSONObject, _ leader: JSONObject?) -> [(String, String)] {
    func text(_ name: String) -> String { status[name].cell }
    let isSealed = status["sealed"]?.boolValue ?? true
    let isRecovery = status["recovery_seal"]?.boolValue == true
    var rows = [("Seal Type", text("type"))]
    if isRecovery {
      let type = text("recovery_seal_type")
      rows.append(("Recovery Seal Type", type.isEmpty ? "n/a" : type))
    }
    rows += [
      ("Initialized", text("initialized")), ("Sealed", text("sealed")),
      ("Total \(isRecovery ? "Recovery " : "")Shares", text("n")), ("Threshold", text("t")),
    ]
    if isSealed {
      rows.append(("Unseal Progress", "\(text("progress"))/\(text("t"))"))
      rows.append(("Unseal Nonce", text("nonce")))
    }
    if !text("keys_verified").isEmpty { rows.append(("Keys Verified", text("keys_verified"))) }
    if !text("last_snapshot").isEmpty { rows.append(("Last Snapshot", text("last_snapshot"))) }
    if status["migration"]?.boolValue == true { rows.append(("Seal Migration in Progress", "true")) }
    rows.append(("Version", text("version")))
    if !text("build_date").isEmpty { rows.append(("Build Date", text("build_date"))) }
    rows.append(("Storage Type", text("storage_type")))
    if !text("cluster_name").isEmpty && !text("cluster_id").isEmpty {
      rows += [("Cluster Name", text("cluster_name")), ("Cluster ID", text("cluster_id"))]
    }
    if let removed = status["removed_from_cluster"]?.boolValue {
      rows.append(("Removed From Cluster", String(removed)))
    }
    if let leader { rows += self.rows(leader: leader, isSealed: isSealed) }
    rows += status["warnings"]?.arrayValue?.map { ("Warning", $0.plainText) } ?? []
    for name in status["problems"]?.arrayValue ?? [] {
      rows.append(("Problem", name.plainText + (ProblemKind(rawValue: name.plainText).map { ": " + $0.summary } ?? "")))
    }
    return rows
  }

  private static func rows(leader: JSONObject, isSealed: Bool) -> [(String, String)] {
    func text(_ name: String) -> String { leader[name].cell }
    let isEnabled = leader["ha_enabled"]?.boolValue == true
    var rows = [("HA Enabled", String(isEnabled))]
    guard isEnabled, !isSealed else { return rows }
    let isActive = leader["is_self"]?.boolValue == true
    rows.append(("HA Cluster", text("leader_cluster_address")))
    if isActive {
      rows.append(("HA Mode", "active"))
      if !text("active_time").isEmpty { rows.append(("Active Since", text("active_time"))) }
    } else {
      rows.append(("HA Mode", leader["performance_standby"]?.boolValue == true ? "performance standby" : "standby"))
      rows.append(("Active Node Address", text("leader_address").isEmpty ? "<none>" : text("leader_address")))
    }
    for (name, title) in [
      ("raft_committed_index", "Raft Committed Index"), ("raft_applied_index", "Raft Applied Index"),
    ] where (leader[name]?.int64Value ?? 0) > 0 {
      rows.append((title, text(name)))
    }
    return rows
  }

  /// The node's response about its leader. A sealed node does not respond, but its storage type shows whether it
  /// supports high availability.
  static func leader(_ client: APIClient, status: JSONObject) -> JSONObject? {
    if status["sealed"]?.boolValue != false {
      let isSingleNode = ["inmem", "file"].contains(status["storage_type"]?.stringValue ?? "")
      return ["ha_enabled": .bool(!isSingleNode)]
    }
    var client = client
    client.configuration.retries.limit = 0
    return try? client.object(APIRequest("GET", "sys/leader"))
  }
}
