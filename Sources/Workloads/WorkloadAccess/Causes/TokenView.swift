package import JSONText
internal import Primitives

/// What the server tells a token about itself: the engines that it may use, and the rules of its policies. Causes come
/// only from this, so they reveal nothing that the holder of the token could not find out.
package struct TokenView: Sendable {
  package static let mountsPath = "sys/internal/ui/mounts"
  package static let rulesPath = "sys/internal/ui/resultant-acl"

  /// Every token sees these.
  private static let builtInMounts = ["cubbyhole/", "identity/", "sys/"]
  private static let maxNames = 5

  private let mounts: [EngineMount]?
  private let rules: [TokenRule]

  /// Each parameter is the `data` of a response; nil if there is none.
  package init(mounts: JSONObject?, rules: JSONObject?) {
    self.mounts = mounts?["secret"]?.objectValue?.sorted.members.map { mount in
      let isVersioned = mount.value["options"]?["version"] == "2"
      return EngineMount(path: mount.name, kvVersion: mount.value["type"] != "kv" ? 0 : isVersioned ? 2 : 1)
    }
    self.rules = rules.map(TokenRule.all) ?? []
  }

  /// Only paths of secrets engines have causes here.
  package static func explains(_ path: String) -> Bool { !path.hasPrefix("sys/") && !path.hasPrefix("auth/") }

  /// Why nothing is at a path that the token may use; nil if the path looks right.
  package func causeOfAbsence(_ path: String) -> String? {
    let mount = mount(of: path)
    // The token would see the engine of a path that it may use.
    if mounts != nil, mount == nil { return PathProblem.missingMount + usableMounts }
    return PathProblem.find(in: path, mount)
  }

  /// Why the server denies a request, and what to change.
  /// - Parameter capability: that the request needs, such as `read`.
  package func causeOfDenial(_ capability: String, _ path: String) -> String {
    let mount = mount(of: path)
    if let problem = PathProblem.find(in: path, mount) { return problem }
    let addition = "add path \"\(path)\" { capabilities = [\"\(capability)\"] } to a policy of the role"
    guard let mount else {
      if mounts == nil { return "the role may not \(capability) \(path): correct the path, or \(addition)" }
      return "the path is in no secrets engine that the role may use\(usableMounts): correct the mount, or \(addition)"
    }
    if let rule = rules.first(where: { $0.allows("deny") && $0.matches(path) }) {
      return "the rule for \"\(rule.pattern)\" denies \(path): use another path or role"
    }
    let allowed = rules.filter { $0.allows(capability) }
    let rest = PathProblem.segments(path).dropFirst(PathProblem.segments(mount.path).count)
    if mount.kvVersion == 2, let area = rest.first,
      let rule = allowed.first(where: { $0.matches(mount.path + rest.dropFirst().joined(separator: "/")) }),
      rule.pattern.hasPrefix(mount.path)
    {
      let corrected =
        "\(mount.path)\(area)/" + String(decoding: rule.pattern.utf8.dropFirst(mount.path.utf8.count), as: UTF8.self)
      return
        "the role's policy has the path \"\(rule.pattern)\", which lacks the \(area)/ of version 2 of the KV engine: "
        + "write \"\(corrected)\" in the policy"
    }
    let others = allowed.map(\.pattern).filter { $0.hasPrefix(mount.path) }
    let instead = others.isEmpty ? "" : " (it may \(capability) \(others.listed(atMost: Self.maxNames)))"
    // The policy of an application is generated, so an edit of it would not last.
    let block =
      mount.kvVersion == 2 && capability == "read" && rest.first == "data"
      ? ". If an app block declares the role, add secret \"\(rest.dropFirst().joined(separator: "/"))\" {} to it instead"
      : ""
    return "the role may not \(capability) \(path)\(instead): correct the path, or \(addition)\(block)"
  }

  private func mount(of path: String) -> EngineMount? { mounts?.first { (path + "/").hasPrefix($0.path) } }

  private var usableMounts: String {
    let paths = (mounts ?? []).map(\.path).filter { !Self.builtInMounts.contains($0) }
    return paths.isEmpty ? "" : " (the role sees \(paths.listed(atMost: Self.maxNames)))"
  }
}

/// A rule of a token's policies.
private struct TokenRule: Sendable {
  /// As in a policy.
  let pattern: String
  let capabilities: [String]

  static func all(in data: JSONObject) -> [TokenRule] {
    ["exact_paths", "glob_paths"].flatMap { section in
      (data[section]?.objectValue?.sorted.members ?? []).map { rule in
        // The server leaves out the star of a plain prefix.
        let isPrefix = section == "glob_paths" && !PathProblem.segments(rule.name).contains("+")
        return TokenRule(
          pattern: isPrefix ? rule.name + "*" : rule.name,
          capabilities: rule.value["capabilities"]?.arrayValue?.compactMap(\.stringValue) ?? [])
      }
    }
  }

  func allows(_ capability: String) -> Bool { capabilities.contains(capability) }

  func matches(_ path: String) -> Bool {
    let isOpen = pattern.utf8.last == UInt8(ascii: "*")
    let wanted = Self.split(pattern.utf8.dropLast(isOpen ? 1 : 0))
    let given = Self.split(path.utf8)
    guard isOpen ? given.count >= wanted.count : given.count == wanted.count else { return false }
    return zip(wanted, given).enumerated().allSatisfy { index, pair in
      if isOpen, index == wanted.count - 1 { return pair.1.starts(with: pair.0) }
      return pair.0 == [UInt8(ascii: "+")] || pair.0 == pair.1
    }
  }

  private static func split(_ bytes: some Sequence<UInt8>) -> [ArraySlice<UInt8>] {
    Array(bytes).split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false)
  }
}
