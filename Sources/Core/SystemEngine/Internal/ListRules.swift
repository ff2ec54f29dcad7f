internal import AccessPolicy
internal import JSONText
internal import Primitives

/// The paths of a caller's rules that allow `list`. They lead a search through folders that the caller may not list, to
/// those below them that the caller may.
struct ListRules {
  /// The segments of each path, without a last one that ends in a wildcard.
  private var paths: [[String]] = []

  init(_ access: CompiledACL) {
    let rules: JSONObject = access.resultantACL
    for (section, isGlob) in [("exact_paths", false), ("glob_paths", true)] {
      for rule in rules[section]?.objectValue?.members ?? []
      where rule.value["capabilities"]?.arrayValue?.contains("list") == true {
        paths.append(Self.segments(rule.name).dropLast(isGlob ? 1 : 0))
      }
    }
  }

  /// - Parameter folder: an API path with a slash at its end.
  /// - Returns: sorted, and each with a slash at its end.
  func subfolders(of folder: String) -> [String] {
    let above: [String] = Self.segments(folder).dropLast()
    let names: [String] =
      paths.filter { path in path.count > above.count && zip(path, above).allSatisfy { $0 == "+" || $0 == $1 } }
      .map { $0[above.count] }
    return StringSet(names.filter { !["", ".", "..", "+"].contains($0) }.map { $0 + "/" }).sorted()
  }

  private static func segments(_ path: String) -> [String] {
    path.utf8.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false).map { String(Substring($0)) }
  }
}
