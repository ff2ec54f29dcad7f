package import Primitives

/// Normalises the lists of policy names in tokens.
package enum PolicyNames {
  /// Lower case, trimmed, without empty names and duplicates, sorted. `root` excludes all other policies.
  package static func normalized(_ names: [String], addingDefault: Bool) -> [String] {
    var set = StringSet(names.map(normalized).filter { !$0.isEmpty })
    if set.contains("root") { return ["root"] }
    if addingDefault { set.insert("default") }
    return set.sorted()
  }

  package static func normalized(_ name: String) -> String { name.trimmingWhitespace().lowercased() }

  /// Policies that only the server itself assigns.
  package static let unassignable: StringSet = ["response-wrapping", "control-group"]
}
