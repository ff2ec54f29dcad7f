package import EngineAPI
package import Primitives

/// Normalises the lists of policy names in tokens.
package enum PolicyNames {
  /// Lower case, trimmed, without empty names and duplicates, sorted. `root` excludes all other policies.
  package static func normalized(_ names: [String], addingDefault: Bool) -> [String] {
    var names = names.map(normalized)
    names.removeAll { $0.isEmpty }
    if names.contains("root") { return ["root"] }
    if addingDefault { names.append("default") }
    return sortedWithoutDuplicates(names)
  }

  package static func normalized(_ name: String) -> String {
    // Lower-case letters, digits and the usual punctuation need no Unicode tables.
    let isNormal = name.utf8.allSatisfy { (0x21...0x40).contains($0) || (0x5B...0x7E).contains($0) }
    return isNormal ? name : name.trimmingWhitespace().lowercased()
  }

  static func sortedWithoutDuplicates(_ names: [String]) -> [String] {
    var distinct: [String] = []
    distinct.reserveCapacity(names.count)
    for name in names.sorted() {
      if let last = distinct.last, last == name { continue }
      distinct.append(name)
    }
    return distinct
  }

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
