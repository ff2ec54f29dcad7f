package import Primitives

/// Remembers which of several places had the secret, so that later reads begin there.
package enum PathMemory {
  /// The same places, beginning with the one that had the secret last time.
  package static func order(_ places: [SecretPlace], _ memory: StringMap<String>) -> [SecretPlace] {
    guard let first = places.first, let known = memory[first.data],
      let at = places.firstIndex(where: { $0.data == known })
    else { return places }
    return [places[at]] + places[..<at] + places[(at + 1)...]
  }

  /// - Parameter places: as `SecretPaths` returned them.
  package static func remember(_ place: SecretPlace, of places: [SecretPlace], in memory: inout StringMap<String>) {
    guard let first = places.first else { return }
    memory[first.data] = place == first ? nil : place.data
  }
}
