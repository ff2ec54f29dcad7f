package import EngineAPI
internal import LDAPClient
internal import Primitives

/// Tries the filters of logins with a made-up user.
extension LDAPConfiguration {
  /// Refuses filters in the request with which nobody could log in.
  package func checkFilters(in call: Call) throws(EngineError) {
    if call.has(Self.userFilterField), !userFilter.isEmpty {
      let filter = try Self.example(userFilter, "userfilter", ["UserAttr": "cn", "Username": "mona"])
      if let reason = FilterSyntax.problem(in: filter) { throw .invalid("invalid userfilter: \(reason)") }
    }
    if call.has(Self.groupFilterField) { _ = try groupExample() }
  }

  /// Why no directory understands the filter for groups. Vault stores such a filter with 204, so this is not a refusal.
  package var groupFilterWarning: String? {
    guard let filter = try? groupExample(), let reason = FilterSyntax.problem(in: filter) else { return nil }
    return "logins fail if they search for groups, because groupfilter is invalid: \(reason)"
  }

  package var isGroupFilterSameForAll: Bool {
    guard let filter = try? groupExample() else { return false }
    return filter == (try? groupExample(for: "lisa"))
  }

  private func groupExample(for name: String = "mona") throws(EngineError) -> String {
    try Self.example(effectiveGroupFilter, "groupfilter", ["UserDN": "cn=\(name),dc=example", "Username": name])
  }

  private static func example(
    _ template: String, _ field: String, _ values: StringMap<String>
  ) throws(EngineError) -> String {
    do throws(LDAPError) {
      return try FilterTemplate.render(template, values, now: Timestamp(seconds: 0), random: .system)
    } catch {
      let names = values.map { "{{.\($0.key)}}" }.sorted().joined(separator: " and ")
      throw .invalid("invalid \(field): \(error.description); it can use \(names)")
    }
  }
}
