package import Client
internal import JSONText
internal import Primitives

/// The policies that emergency accesses give. Without them, a login in an emergency would have no rights.
package struct EmergencyPolicies: Sendable {
  /// The names of accesses by those of policies.
  private var accesses: StringMap<[String]> = [:]

  package static func read(_ client: APIClient) throws(APIError) -> EmergencyPolicies {
    var policies = EmergencyPolicies()
    let names = try client.listed("sys/emergency-access", unknownPath: .isAbsent)?.data?["keys"]?.arrayValue ?? []
    for name in names.compactMap(\.stringValue) {
      let data = try client.stored("sys/emergency-access/\(name)")?.data
      for policy in (data?["policies"]?.arrayValue ?? []).compactMap(\.stringValue) {
        policies.accesses[policy.lowercased(), default: []].append(name)
      }
    }
    return policies
  }

  /// The accesses that need the object of a change, if the change deletes a policy.
  package func accesses(endedBy change: Change) -> [String] {
    Self.isDeletion(change) ? accesses[change.object.name.lowercased()] ?? [] : []
  }

  package static func isDeletion(_ change: Change) -> Bool {
    change.action == .delete && change.object.kind.name == "policy"
  }
}
