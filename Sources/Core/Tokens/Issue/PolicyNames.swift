package import EngineAPI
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

  /// For the names that a request brings. Those of stored tokens and roles are not checked again.
  package static func refuseControlCharacters(in names: [String]) throws(EngineError) {
    for name in names
    where normalized(name).unicodeScalars.contains(where: { $0.properties.generalCategory == .control }) {
      throw .invalid("policy names cannot contain control characters")
    }
  }

  /// Policies that only the server itself assigns.
  package static let unassignable: StringSet = ["response-wrapping", "control-group"]
}
