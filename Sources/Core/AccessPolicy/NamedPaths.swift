internal import Primitives

/// The paths that the rules of many holders name, as opposed to those that they only include with all others.
package struct NamedPaths {
  private var exact: Set<[UInt8]> = []
  /// By their lengths.
  private var prefixes: [Int: Set<[UInt8]>] = [:]
  private var patterns: Set<PolicyPath> = []

  package init() {}

  /// Adds the rules with which a secret can be read or written, or a role can be used.
  package mutating func add(_ acl: CompiledACL, withWildcards: Bool = true) {
    for (written, permissions) in acl.rules where !permissions.capabilities.isDisjoint(with: [.read, .create, .update])
    {
      guard permissions.capabilities.grantsAnything, let pattern = written.relative(to: acl.base) else { continue }
      switch pattern {
      case .exact(let bytes): exact.insert(bytes)
      case .prefix(let bytes): if withWildcards { prefixes[bytes.count, default: []].insert(bytes) }
      case .segments: if withWildcards { patterns.insert(pattern) }
      }
    }
  }

  /// Whether a rule matches `folder + name`, but would not match any other name, as `secret/data/*` does.
  package func contains(_ name: String, in folder: String) -> Bool {
    let path = Array((folder + name).utf8)
    if exact.contains(path) { return true }
    for (length, known) in prefixes where length > folder.utf8.count && length <= path.count {
      if known.contains(Array(path[..<length])) { return true }
    }
    let slash = UInt8(ascii: "/")
    let other = Array(folder.utf8) + name.utf8.map { (byte) -> UInt8 in byte == slash ? slash : 0 }
    return patterns.contains { $0.matches(path[...]) && !$0.matches(other[...]) }
  }
}
