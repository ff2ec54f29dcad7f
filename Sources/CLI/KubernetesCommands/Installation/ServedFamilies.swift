package import CommandFramework
internal import Primitives
package import ResourceDefinitions

extension ResourceFamily {
  /// Parses the values of `-serve`, each of which can list families with commas. Empty if there are none.
  package static func parse(_ values: [String]) throws(CommandFailure) -> [ResourceFamily] {
    var families: [ResourceFamily] = []
    for name in values.flatMap({ $0.split(separator: ",") }).map({ $0.trimmingWhitespace() }) where !name.isEmpty {
      guard let family = ResourceFamily(rawValue: name) else { throw .local("-serve takes vso and eso, not \(name)") }
      if !families.contains(family) { families.append(family) }
    }
    return families
  }
}
