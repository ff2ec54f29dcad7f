internal import Client
internal import CommandFramework
internal import Commands
internal import JSONText
internal import Primitives

/// Asks for the reports of which the web UI makes an application's page.
struct ApplicationStatusReader {
  static let rolesPath: String = "sys/policies/roles"
  private static let clusterPath: String = "sys/kubernetes/status"

  /// What the server has not examined, or has not told.
  private(set) var gaps: [String] = []
  private let client: APIClient
  private let isDetailed: Bool
  /// By namespace. These and `cluster` are the same for all roles.
  private var missingValues: StringMap<UnenteredValues?> = [:]
  private var listedRoles: StringMap<[JSONValue]> = [:]
  private var cluster: JSONObject??

  /// - Parameter isDetailed: whether to ask for each role's tokens and access, which takes longer.
  init(_ client: APIClient, isDetailed: Bool) {
    self.client = client
    self.isDetailed = isDetailed
  }

  mutating func status(ofRole path: String, in namespace: String) throws(APIError) -> ApplicationStatus {
    let client = client.entering(namespace).withUntrustedPaths
    var status = ApplicationStatus(path: namespace + path, role: try role(path, in: namespace, client))
    guard let role = status.role else { return status }
    if role["withheld"]?.arrayValue?.contains("refusals") == true {
      gaps.append("Refused logins need list on sys/policies/explain.")
    }
    if isDetailed {
      status.access = try ifAllowed("sys/policies/map") { () throws(APIError) in
        try client.read("sys/policies/map", query: [("holder", path)])?.data
      }
      gaps += [role, status.access].flatMap { $0?["gaps"]?.arrayValue ?? [] }.map(\.cell)
    }
    let policies = (role["policies"]?.arrayValue ?? []).map(\.cell)
    status.missingValues = try missingValues(in: namespace, client)?.all.filter { policies.contains($0.policy) }
    let mount = "\(client.configuration.namespace.trimming("/"))/auth/\(role["mount"].cell)".trimming("/") + "/"
    status.resources = try resources()?.filter { resource in
      resource["roles"]?.arrayValue?.contains { $0["mount"] == .string(mount) && $0["name"] == role["name"] } == true
    }
    return status
  }

  private mutating func role(_ path: String, in namespace: String, _ client: APIClient) throws(APIError) -> JSONObject?
  {
    if isDetailed { return try client.read("\(Self.rolesPath)/\(path)")?.data }
    if listedRoles[namespace] == nil {
      let list = try client.list(Self.rolesPath)?.data
      listedRoles[namespace] = (list?["roles"]?.arrayValue ?? []).map { row in
        var row = row.objectValue ?? [:]
        row["withheld"] = list?["withheld"]
        return .object(row)
      }
    }
    return listedRoles[namespace]?.first { $0["path"] == .string(path) }?.objectValue
  }

  private mutating func missingValues(in namespace: String, _ client: APIClient) throws(APIError) -> UnenteredValues? {
    if let known = missingValues[namespace] { return known }
    let values = try ifAllowed(UnenteredValues.path) { () throws(APIError) in try UnenteredValues(client) }
    if values?.isComplete == false { gaps.append("Not all declared values were checked.") }
    missingValues[namespace] = .some(values)
    return values
  }

  /// Nil if the server watches no cluster, or cannot tell.
  private mutating func resources() throws(APIError) -> [JSONValue]? {
    if let cluster { return cluster?["resources"]?.arrayValue }
    let root = client.inRootNamespace
    let status = try ifAllowed(Self.clusterPath) { () throws(APIError) in try root.read(Self.clusterPath)?.data }
    if let state = status?["state"]?.stringValue, !["complete", "no_cluster"].contains(state) {
      gaps.append("The server could not read all of the cluster (\(state)). See: coffer kubernetes status")
    }
    cluster = .some(status)
    return status?["resources"]?.arrayValue
  }

  private mutating func ifAllowed<Value>(_ path: String, _ read: () throws(APIError) -> Value?) throws(APIError)
    -> Value?
  {
    do throws(APIError) { return try read() } catch {
      guard error.status == 403, error.isFromServer else { throw error }
      gaps.append("The token may not read \(path).")
      return nil
    }
  }
}

/// One login role of an application. A part is nil if it is unknown.
struct ApplicationStatus {
  static let header: [String] = ["Role", "Last login", "Last refused", "Missing values", "Secrets and pods"]

  let path: String
  /// Nil if the server does not have it.
  let role: JSONObject?
  var access: JSONObject?
  var missingValues: [UnenteredValues.Value]?
  var resources: [JSONValue]?

  var needsAttention: Bool { role == nil || missingValues?.isEmpty == false || !failing.isEmpty }

  private var failing: [JSONValue] { (resources ?? []).filter { $0["state"] != "Ready" } }

  var json: JSONValue {
    let missing = missingValues?.map { value -> JSONValue in
      ["secret": .string(value.secret), "key": .string(value.key), "generated": .bool(value.isGenerated)]
    }
    return [
      "path": .string(path), "role": role.map(JSONValue.object) ?? .null, "access": access?["holders"] ?? .null,
      "missing_values": missing.map(JSONValue.array) ?? .null, "resources": resources.map(JSONValue.array) ?? .null,
    ]
  }

  var row: [String] {
    guard let role else { return [PlainText.oneLine(path), "the server does not have this role", "", "", ""] }
    let times = ["last_login", "last_refusal"].map { role[$0]?["time"]?.stringValue ?? "" }
    let missing = missingValues?.map(\.key).joined(separator: ", ") ?? "unknown"
    var states = "unknown"
    if let count = resources?.count { states = count == 0 ? "none" : "\(count - failing.count) of \(count) ready" }
    return ([path] + times + [missing, states]).map(PlainText.oneLine)
  }

  var paragraphs: [String] {
    guard let role else { return [PlainText.oneLine("The server does not have \(path).")] }
    var paragraphs = [PlainText.oneLine(path) + "\n" + Self.list(facts(role))]
    if let access { paragraphs += ["What it can read"] + HolderText.ways(access) }
    if missingValues?.isEmpty == false { paragraphs.append("Missing values\n" + missingText) }
    return paragraphs + clusterParagraphs
  }

  private func facts(_ role: JSONObject) -> [String] {
    func texts(_ value: JSONValue?) -> String { value?.arrayValue?.map(\.cell).joined(separator: ", ") ?? value.cell }
    func attempt(_ login: JSONValue?) -> String {
      guard let time = login?["time"]?.stringValue else { return "none since \(role["since"].cell)" }
      let parts = [login?["subject"], login?["remote_address"], login?["reason"]].compactMap { $0?.stringValue }
      return ([time] + parts.filter { !$0.isEmpty }).joined(separator: ", ")
    }
    let bounds = (role["details"]?.objectValue?.members ?? []).compactMap { member in
      member.name.after(prefix: "bound_").map { "Admits \($0.replacing("_", with: " ")): \(texts(member.value))" }
    }
    let seesRefusals = role["withheld"]?.arrayValue?.contains("refusals") != true
    let tokens = ["count", "created"].compactMap { role["tokens"]?[$0]?.int64Value }.reduce(0, &+)
    return bounds + [
      "Policies: \(texts(role["policies"]))", "Last login: \(attempt(role["last_login"]))",
      "Last refused login: \(seesRefusals ? attempt(role["last_refusal"]) : "unknown")", "Live tokens: \(tokens)",
      "Leases: \(role["leases"]?.arrayValue.map { String($0.count) } ?? "unknown")",
    ]
  }

  private var missingText: String {
    Self.list(
      (missingValues ?? []).map {
        "\($0.key) in \($0.secret)" + ($0.isGenerated ? ", which was generated and is gone" : "")
      })
  }

  private var clusterParagraphs: [String] {
    guard let resources else {
      return ["Its Secrets and pods are unknown to the server. See: coffer kubernetes status"]
    }
    if resources.isEmpty { return ["No resource of the operator and no pod with an agent names this role."] }
    func title(_ resource: JSONValue) -> String { "\(resource["kind"].cell)/\(resource["name"].cell)" }
    let rows = resources.map { resource in
      [
        resource["namespace"].cell, title(resource), resource["state"].cell, resource["secret"].cell,
        (resource["workloads"]?.arrayValue ?? []).map(\.cell).joined(separator: ", "),
      ].map(PlainText.oneLine)
    }
    return [
      "Secrets and pods", Table.text(header: ["Namespace", "Object", "State", "Secret", "Workloads"], rows: rows),
    ]
      + resources.filter { $0["cause"]?.stringValue?.isEmpty == false }.map {
        PlainText.oneLine("\(title($0)): \($0["cause"].cell)")
      }
  }

  private static func list(_ lines: [String]) -> String {
    lines.map { "  " + PlainText.oneLine($0) }.joined(separator: "\n")
  }
}
