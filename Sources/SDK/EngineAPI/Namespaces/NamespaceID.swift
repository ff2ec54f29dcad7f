package import JSONText
package import Primitives

/// Identifies a namespace for good. A path can be used again after a deletion, but an ID cannot.
package struct NamespaceID: Hashable, Sendable, CustomStringConvertible {
  package static let root: NamespaceID = NamespaceID(letters: "")

  /// Empty for the root.
  private let letters: String

  private init(letters: String) { self.letters = letters }

  package init(random: RandomSource) { letters = random.base62(6) }

  /// Accepts `root`, and five or six letters and digits. The shorter IDs come from other servers.
  package init?(_ text: String) {
    let isAlphanumeric = text.utf8.allSatisfy { (0x30...0x39).contains($0) || (0x61...0x7A).contains($0 | 0x20) }
    guard text == "root" || (isAlphanumeric && (5...6).contains(text.utf8.count)) else { return nil }
    letters = text == "root" ? "" : text
  }

  /// The namespace that a token, an accessor or a lease ID claims by its end. This tells where to look for the object,
  /// and is not verified.
  package init(suffixOf text: String) {
    var text = text
    let dot: Int? = text.withUTF8 { $0[max(0, $0.count - 7)...].lastIndex(of: UInt8(ascii: ".")) }
    self = dot.flatMap { NamespaceID(text.part(from: $0 + 1)) } ?? .root
  }

  package var isRoot: Bool { letters.isEmpty }
  package var description: String { isRoot ? "root" : letters }

  /// The end of its tokens, accessors and lease IDs. Empty for the root.
  package var suffix: String { isRoot ? "" : "." + letters }

  /// The folder of its data in the barrier. Empty for the root.
  package var storagePrefix: String { isRoot ? "" : Self.storageFolder + letters + "/" }
  package static let storageFolder: String = "namespaces/"
}

extension NamespaceID: RecordValue {
  package static func decoded(_ json: JSONValue, _ units: StoredUnits) -> NamespaceID? {
    json.stringValue.flatMap { NamespaceID($0) }
  }
  package var shown: JSONValue { .string(description) }
}
