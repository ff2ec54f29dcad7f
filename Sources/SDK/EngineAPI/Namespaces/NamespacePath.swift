package import JSONText
internal import Primitives

/// The place of a namespace in the tree.
package struct NamespacePath: Hashable, Sendable, CustomStringConvertible {
  package static let root: NamespacePath = NamespacePath(checked: "")

  /// Such as `a/b/`. Empty for the root.
  package let description: String

  private init(checked text: String) { description = text }

  /// The last slash is optional. Nil if a segment is empty, `.` or `..`.
  package init?(_ text: String) {
    description = text.isEmpty || text.hasSuffix("/") ? text : text + "/"
    guard names.allSatisfy({ !$0.isEmpty && $0 != "." && $0 != ".." }) else { return nil }
  }

  package var isRoot: Bool { description.isEmpty }

  /// From the top down.
  package var names: [String] {
    description.utf8.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false).dropLast()
      .map { String(decoding: $0, as: UTF8.self) }
  }

  /// Nil for the root.
  package var parent: NamespacePath? {
    isRoot ? nil : NamespacePath(checked: names.dropLast().map { $0 + "/" }.joined())
  }

  package func appending(_ below: NamespacePath) -> NamespacePath {
    NamespacePath(checked: description + below.description)
  }

  /// True for this namespace and its descendants.
  package func contains(_ other: NamespacePath) -> Bool { other.description.utf8.starts(with: description.utf8) }

  /// Nil unless `ancestor` contains this namespace.
  package func relative(to ancestor: NamespacePath) -> NamespacePath? {
    guard ancestor.contains(self) else { return nil }
    return NamespacePath(
      checked: String(decoding: description.utf8.dropFirst(ancestor.description.utf8.count), as: UTF8.self))
  }

  package static func == (a: NamespacePath, b: NamespacePath) -> Bool {
    ByteKey(a.description) == ByteKey(b.description)
  }
  package func hash(into hasher: inout Hasher) { hasher.combine(ByteKey(description)) }
}

extension NamespacePath: RecordValue {
  package static func decoded(_ json: JSONValue, _ units: StoredUnits) -> NamespacePath? {
    json.stringValue.flatMap { NamespacePath($0) }
  }
  package var shown: JSONValue { .string(description) }
}
