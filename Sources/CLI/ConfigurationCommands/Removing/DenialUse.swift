internal import AccessPolicy
internal import Client
internal import CommandFramework
internal import ConfigurationAsCode
internal import JSONText
internal import Primitives

/// Finds out whether a policy with a `deny` has holders after a run. They would gain access by its deletion.
struct DenialUse {
  private static let policyFields: StringSet = ["token_policies", "policies", "allowed_policies", "value"]

  private let policy: ConfigurationObject
  /// Those of the run in the policy's namespace.
  private let changes: [Change]

  /// Nil for an object that denies nothing.
  init?(of object: ConfigurationObject, after changes: [Change]) {
    guard Self.denies(object) else { return nil }
    policy = object
    self.changes = changes.filter { $0.object.namespace == object.namespace }
  }

  static func denies(_ object: ConfigurationObject) -> Bool {
    guard object.kind.name == "policy" else { return false }
    let parsed = try? Policy(name: "checked", text: object.fields["policy"]?.stringValue ?? "")
    return parsed?.outlines.contains(where: \.denies) ?? true
  }

  /// The warning that the policy is kept. Nil if nobody will have it.
  /// - Parameter client: for the policy's namespace.
  func objection(_ client: APIClient) throws(APIError) -> String? {
    let kept = "Kept \(policy.title), because it has a deny, and "
    let advice = ". A later run deletes it when nobody has it"
    if let change = changes.first(where: { isNamed(in: $0, \.new) }) {
      return kept + "\(change.object.title) has it" + advice
    }
    let report = try client.sendVerified(APIRequest("GET", "sys/policies/holders/" + policy.name)).data
    if let row = report?["holders"]?.arrayValue?.first(where: staysHolder) {
      return kept + PlainText.oneLine("the \(row["kind"].cell) \"\(row["name"].cell)\" has it") + advice
    }
    guard report?["complete"] != true else { return nil }
    let gaps = (report?["gaps"]?.arrayValue ?? []).map(\.cell).joined(separator: " ")
    return kept + "the server cannot tell who has it: " + PlainText.oneLine(gaps)
  }

  private func isNamed(in change: Change, _ side: KeyPath<FieldChange, JSONValue>) -> Bool {
    change.fields.contains { field in
      Self.policyFields.contains(field.field)
        && (field[keyPath: side].arrayValue ?? []).contains { $0.stringValue?.lowercased() == policy.name }
    }
  }

  /// A row has the policy itself, or through its `sources`.
  private func staysHolder(_ row: JSONValue) -> Bool {
    let isHere = row["namespace"] == nil
    if row["direct"] != false, !isHere || !losesPolicy(row) { return true }
    return row["more_sources"] != 0 || !(row["sources"]?.arrayValue ?? []).allSatisfy(losesPolicy)
  }

  private func losesPolicy(_ holder: JSONValue) -> Bool {
    let path = holder["kind"] == "group" ? "identity/group/name/" + holder["name"].cell : holder["path"].cell
    return changes.contains { $0.object.path == path && ($0.action == .delete || isNamed(in: $0, \.old)) }
  }
}
