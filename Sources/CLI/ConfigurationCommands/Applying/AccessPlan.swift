internal import Client
internal import CommandFramework
internal import ConfigurationAsCode
internal import JSONText
internal import Primitives

/// Who gains and who loses access by the changes of a plan, as the server works it out.
struct AccessPlan {
  private static let path: String = "sys/policies/preview"
  private static let effects: [(field: String, text: String)] = [
    ("lifted_denials", "is no longer denied"), ("lifted_approvals", "no longer needs its approval for"),
    ("added_approvals", "needs an approval for"), ("changed_limits", "has other conditions for"), ("loses", "loses"),
    ("gains", "gains"),
  ]
  private static let admissions: StringMap<String> = [
    "new": "new", "more": "admits more", "fewer": "admits fewer", "others": "admits others",
  ]
  private static let namesInAPI: StringMap<String> = [
    "member_entities": "member_entity_names", "member_groups": "member_group_names",
  ]
  /// These kinds give nobody access to the server, and take none away. The server judges all others.
  private static let harmlessKinds: StringSet = [
    "audit_device", "mount", "password_policy", "rate_limit", "rate_limit_config", "lease_limit", "snapshot_schedule",
    "control_group_config",
  ]
  private static let maxShown: Int = 50

  /// The server's rows of the holders whose access changes, each with its `namespace`.
  private(set) var holders: [JSONObject] = []
  /// What the server has not compared.
  private(set) var gaps: [String] = []

  /// Without the server's answer the plan goes on, with a note.
  init(_ comparison: ServerComparison, warn: (String) -> Void) {
    let all = comparison.allChanges
    for namespace in (comparison.namespaces.map(\.declared.namespace) + all.map(\.object.namespace)).withoutDuplicates()
    {
      let changes = all.filter { $0.object.namespace == namespace }
      let writes = changes.compactMap(Self.write)
      let place = namespace.isEmpty ? "" : " in " + namespace
      func note(_ gap: String) {
        gaps.append("Who gains and who loses\(place) is incomplete: \(gap)")
        warn("Who gains and who loses\(place) is incomplete: \(gap)")
      }
      if comparison.namespaces.contains(where: { $0.declared.namespace == namespace && !$0.exists }) {
        // A policy alone gives nobody anything.
        if changes.contains(where: { $0.object.kind.name != "policy" && Self.write($0) != nil }) {
          note("The namespace does not exist yet, so its roles and groups were not compared.")
        }
        continue
      }
      if writes.isEmpty { continue }
      do throws(APIError) {
        let response = try comparison.client.entering(namespace).put(Self.path, ["changes": .array(writes)])?.data
        for gap in response?["gaps"]?.arrayValue ?? [] { note(gap.cell) }
        for case .object(var row) in response?["holders"]?.arrayValue ?? []
        where row["represented"] != true
          && Self.effects.contains(where: { row[$0.field]?.arrayValue?.isEmpty == false })
        {
          row["namespace"] = .string(namespace)
          holders.append(row)
        }
      } catch {
        let reason =
          error.status == 403 ? "that needs update and sudo on \(Self.path)" : PlainText.oneLine(error.summary)
        warn("Note: the plan does not show who gains and who loses access\(place): \(reason).")
      }
    }
  }

  /// Nil for a change that is known to be harmless.
  private static func write(_ change: Change) -> JSONValue? {
    let object = change.object
    if case .secretsEngine = object.kind.owner { return nil }
    if harmlessKinds.contains(object.kind.name) || object.path.hasPrefix("identity/oidc/") { return nil }
    if object.kind.name == "plugin", object.pluginIdentity.type != "auth" || change.action != .update { return nil }
    // They have no holders at first, and lose them only with their own deletion.
    if ["auth_method", "namespace"].contains(object.kind.name), [.create, .update].contains(change.action) {
      return nil
    }
    var data: JSONObject = [:]
    for field in change.fields {
      if case .secret = field.type { continue }
      data[namesInAPI[field.field] ?? field.field] = field.new
    }
    if object.kind.name == "policy" { data["policy"] = object.fields["policy"] }
    if data.isEmpty, change.action == .update { return nil }
    return ["path": .string(object.path), "data": change.action == .delete ? .null : .object(data)]
  }

  var lines: [String] {
    if holders.isEmpty { return [] }
    let rows: [String] = holders.prefix(Self.maxShown).flatMap { row -> [String] in
      let name = row["hidden"] == true ? "(hidden by your policies)" : (row["person"] ?? row["name"]).cell
      let place = row["namespace"].cell + (row["mount"].cell.isEmpty ? "" : "auth/" + row["mount"].cell)
      let admits = Self.admissions[row["admits"].cell].map { " (\($0))" } ?? ""
      return ["  \(row["kind"].cell) \(PlainText.oneLine(name + (place.isEmpty ? "" : " in " + place)))\(admits)"]
        + Self.effects.flatMap { effect in
          (row[effect.field]?.arrayValue ?? []).map { rule in
            let names = (rule["capabilities"]?.arrayValue ?? []).map(\.cell).joined(separator: ", ")
            let path = rule["hidden"] == true ? "paths of policies that you may not read" : rule["path"].cell
            return "    \(effect.text) \(names) on \(PlainText.oneLine(path))"
          }
        }
    }
    let rest = holders.count - Self.maxShown
    return ["", "Who gains and who loses:"] + rows + (rest > 0 ? ["  and \(rest) more; -format=json has all"] : [])
  }
}
