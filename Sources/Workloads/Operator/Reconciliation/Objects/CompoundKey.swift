package import Primitives

/// Makes one text of several, for keys and digests. Different lists never give the same text.
package enum CompoundKey {
  package static func of(_ parts: [String]) -> String { parts.map { "\($0.utf8.count):\($0)" }.joined() }

  package static func of(map: StringMap<String>) -> String {
    of(map.sorted { $0.key < $1.key }.flatMap { [$0.key, $0.value] })
  }
}
