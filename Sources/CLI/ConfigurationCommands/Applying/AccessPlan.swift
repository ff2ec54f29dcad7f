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
  private static let fieldsOfHolders: StringMap<String> = [
    "member_entities": "member_entity_names", "member_groups": "member_group_names", "policies": "policies",
    "token_policies": "token_policies", "value": "value", "token_no_default_policy": "token_no_default_policy",
    "groups": "groups", "allowed_policies": "allowed_policies", "disallowed_policies": "disallowed_policies",
    "requester_groups": "requester_groups", "approver_groups": "approver_groups", "approvals": "approvals",
  ]
  private static let maxShown: Int = 50

  /// The server's rows of the holders whose access changes, each with its `namespace`.
  private(set) var holders: [JSONObject] = []

  /// Without the server's answer the plan goes on, with a note.
  init(_ namespaces: [NamespaceComparison], warn: (String) -> Void) {
    for part in namespaces {
      let writes = part.changes.compactMap(Self.write)
      // Nobody holds anything in a namespace that does not exist yet.
      guard !writes.isEmpty, part.exists else { continue }
      let place = part.declared.namespace.isEmpty ? "" : " in " + part.declared.namespace
      do throws(APIError) {
        let response = try part.client.put(Self.path, ["changes": .array(writes)])?.data
        // A server of an earlier release ignores the field, and so finds nobody.
        guard response?["compared_changes"] != nil else { throw .malformed("the server is too old") }
        for gap in response?["gaps"]?.arrayValue ?? [] {
          warn("Who gains and who loses\(place) is incomplete: \(gap.cell)")
        }
        for case .object(var row) in response?["holders"]?.arrayValue ?? []
        where row["represented"] != true
          && Self.effects.contains(where: { row[$0.field]?.arrayValue?.isEmpty == false })
        {
          row["namespace"] = .string(part.declared.namespace)
          holders.append(row)
        }
      } catch {
        let reason =
          error.status == 403 ? "that needs update and sudo on \(Self.path)" : PlainText.oneLine(error.summary)
        warn("Note: the plan does not show who gains and who loses access\(place): \(reason).")
      }
    }
  }

  /// Nil for a change that attaches or removes no policy.
  private static func write(_ change: Change) -> JSONValue? {
    let object = change.object
    var data: JSONObject = [:]
    if object.kind.name == "policy" {
      data["policy"] = object.fields["policy"]
    } else {
      let isHolder = ["auth/", "identity/group/", "sys/access/roles/"].contains(where: object.path.hasPrefix)
      guard isHolder, object.kind.fields.contains(where: { fieldsOfHolders[$0.name] != nil }) else { return nil }
      for field in change.fields { if let name = fieldsOfHolders[field.field] { data[name] = field.new } }
      if data.isEmpty, change.action != .delete { return nil }
    }
    return ["path": .string(object.path), "data": change.action == .delete ? .null : .object(data)]
  }

  var lines: [String] {
    if holders.isEmpty { return [] }
    let rows: [String] = holders.prefix(Self.maxShown).flatMap { row -> [String] in
      let name = row["hidden"] == true ? "(hidden by your policies)" : (row["person"] ?? row["name"]).cell
      let place = row["namespace"].cell + (row["mount"].cell.isEmpty ? "" : "auth/" + row["mount"].cell)
      return ["  \(row["kind"].cell) \(PlainText.oneLine(name + (place.isEmpty ? "" : " in " + place)))"]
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
