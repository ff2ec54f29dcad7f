internal import EngineAPI
internal import Primitives

/// Checks and converts host names for certificates.
enum HostName {
  struct Invalid: Error { let label: String }

  /// Without a dot at the end (RFC 1035, section 2.3.4).
  private static let maxBytes: Int = 253

  /// Refuses names that no client can look up.
  static func checkLengths(_ names: [String]) throws(EngineError) {
    guard let name = names.first(where: { $0.utf8.count - ($0.hasSuffix(".") ? 1 : 0) > maxBytes }) else { return }
    throw .invalid("the DNS name \(name.prefix(40))… is longer than \(maxBytes) characters")
  }

  /// The name with its international labels in ASCII. Other characters that are invalid in host names stay.
  /// - Throws: if a label is empty or too long.
  static func ascii(_ name: String) throws(Invalid) -> String {
    var labels = name.split(separator: ".", omittingEmptySubsequences: false)
    // A dot at the end marks a complete name.
    let end = labels.count > 1 && labels.last?.isEmpty == true ? "." : ""
    if !end.isEmpty { labels.removeLast() }
    var out: [String] = []
    for label in labels {
      guard !label.isEmpty else { throw Invalid(label: name) }
      let ascii = label.utf8.allSatisfy { $0 < 0x80 } ? String(label) : Punycode.label(label)
      guard let ascii, ascii.utf8.count <= 63 else { throw Invalid(label: String(label)) }
      out.append(ascii)
    }
    return out.joined(separator: ".") + end
  }

  /// Whether an ASCII name has only valid labels. A dot at the end is allowed.
  static func isValid(_ name: some StringProtocol) -> Bool {
    var labels = name.utf8.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
    if labels.count > 1, labels.last?.isEmpty == true { labels.removeLast() }
    return labels.allSatisfy { isLabel($0) }
  }

  /// Whether a certificate can contain the ASCII name as a DNS name: a host name, or one with a wildcard in its first
  /// label, such as `*.example.com` and `shop*.example.com`.
  static func isValidOrWildcard(_ name: String) -> Bool {
    guard let wildcard = Wildcard(name) else { return isValid(name) }
    return wildcard.hasValidLabel && !wildcard.parent.isEmpty && isValid(wildcard.parent)
  }

  /// Letters, digits and hyphens, the latter neither first nor last.
  static func isLabel(_ label: some Collection<UInt8>) -> Bool {
    let hyphen = UInt8(ascii: "-")
    guard let first = label.first, first != hyphen else { return false }
    var last = first
    for c in label {
      switch c {
      case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
        UInt8(ascii: "0")...UInt8(ascii: "9"), hyphen:
        last = c
      default: return false
      }
    }
    return last != hyphen
  }
}

/// A name with exactly one `*`, in its first label.
struct Wildcard {
  private let first: Substring
  /// The name after the first dot; empty for a single label.
  let parent: Substring

  /// Nil if there is no `*`, or if there are several or later ones.
  init?(_ name: String) {
    guard name.utf8.count(where: { $0 == UInt8(ascii: "*") }) == 1 else { return nil }
    let dot = name.utf8.firstIndex(of: UInt8(ascii: ".")) ?? name.endIndex
    first = name[..<dot]
    guard first.contains("*") else { return nil }
    parent = dot == name.endIndex ? "" : name[name.utf8.index(after: dot)...]
  }

  func covers(_ host: String) -> Bool {
    let parts = host.lowercased().split(separator: ".", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
    return parts.count == 2 && !parts[0].isEmpty && parts[1].trimming(".") == parent.lowercased().trimming(".")
      && Glob.matches(first.lowercased(), parts[0])
  }

  /// Whether the characters beside the `*` are valid in a host name.
  var hasValidLabel: Bool {
    first.utf8.split(separator: UInt8(ascii: "*")).allSatisfy { HostName.isLabel($0) }
  }
}
