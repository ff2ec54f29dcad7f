internal import Primitives

/// The normal form of the names in a route's path. The kernel applies it before quotas, policies and the audit log see
/// the path. A handler must use a name as it gets it: if it changed the name, another spelling would bypass a policy.
package struct NameForm: OptionSet, Sendable {
  package let rawValue: Int
  package init(rawValue: Int) { self.rawValue = rawValue }

  /// Other bytes are another name.
  package static let exact: NameForm = []
  package static let lowercased = NameForm(rawValue: 1 << 0)
  /// Without blanks at its start and end.
  package static let trimmed = NameForm(rawValue: 1 << 1)
  /// `a/b` for `a/b/`.
  package static let withoutTrailingSlashes = NameForm(rawValue: 1 << 2)
  /// `a/b` for `/a//b/`, as for the paths of mounts. A rule for `a/b/` applies to this name, too.
  package static let withoutEmptySegments = NameForm(rawValue: 1 << 3)

  package func normalized(_ name: String) -> String {
    if self == .exact { return name }
    let slash = UInt8(ascii: "/")
    let blank = UInt8(ascii: " ")
    let text =
      contains(.withoutEmptySegments)
      ? name.utf8.split(separator: slash).map { Substring($0) }.joined(separator: "/") : name
    var bytes = text.utf8[...]
    while contains(.withoutTrailingSlashes), bytes.last == slash { bytes.removeLast() }
    while contains(.trimmed), bytes.last == blank { bytes.removeLast() }
    while contains(.trimmed), bytes.first == blank { bytes.removeFirst() }
    let kept = String(Substring(bytes))
    return contains(.lowercased) ? kept.lowercased() : kept
  }
}
