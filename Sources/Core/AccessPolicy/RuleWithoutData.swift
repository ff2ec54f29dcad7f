internal import Primitives

/// A rule that names secrets of KV version 2 as `kv get` spells them, without `data/`. No request matches it.
package struct RuleWithoutData: Sendable {
  /// The paths of the engine that contain no secret's key.
  private static let fixedPaths: [String] = ["config", "data", "metadata", "subkeys", "rotation", "ages", "ages/"]
  /// The folders of the engine in which a secret's key follows.
  private static let areas: [String] = [
    "data/", "metadata/", "subkeys/", "delete/", "undelete/", "destroy/", "field-changes/", "rotation/",
    "rotation-status/", "rotation-journal/",
  ]

  package let rule: RuleOutline
  private let mount: String
  /// The rule's path below the mount.
  private let key: String

  /// Nil if the rule is outside the mount, or can match one of its paths.
  /// - Parameter mount: the path of an engine of KV version 2 as the rule spells it, with its slash.
  package init?(_ rule: RuleOutline, mount: String) {
    guard let key = rule.path + "/" == mount ? "" : rule.path.after(prefix: mount).map(String.init) else { return nil }
    let paths = Self.fixedPaths.map { PathShape(mount + $0) } + Self.areas.map { PathShape(mount + $0) + .anyText }
    // Nobody means `secret/{{…}}/*` for an entity with the name "data".
    if paths.contains(where: rule.sampleShape.overlaps) { return nil }
    self.rule = rule
    self.mount = mount
    self.key = key
  }

  /// The rule's path with `data/` or `metadata/`.
  package func path(in area: String) -> String { mount + area + key }

  /// "protects nothing: …" or "grants nothing: …", with the path that the rule needs.
  package var consequence: String {
    let isForLists = rule.capabilities.contains("list")
    let forLists = "\"\(path(in: "metadata/"))\" for lists"
    let needed =
      rule.capabilities == ["list"] ? forLists : "\"\(path(in: "data/"))\"" + (isForLists ? ", and \(forLists)" : "")
    return "\(rule.denies ? "protects" : "grants") nothing: KV version 2 needs \(needed)."
  }

  package var warning: String {
    "the \(rule.denies ? "deny" : "rule") for \"\(rule.path)\" in line \(rule.line) \(consequence)"
  }

  /// - Parameter denied: the paths of all denials of the policy.
  fileprivate func isIneffectiveDeny(beside denied: StringSet) -> Bool {
    !key.isEmpty && !denied.contains(path(in: "data/")) && !denied.contains(path(in: "+/"))
  }

  /// Policies for both versions of the engine have each grant twice. A rule for the mount alone names no secret.
  fileprivate func deservesWarning(among rules: [RuleOutline]) -> Bool {
    if key.isEmpty { return false }
    if rule.denies { return isIneffectiveDeny(beside: StringSet(rules.filter(\.denies).map(\.path))) }
    let isOnlyForLists = rule.capabilities == ["list"]
    let paths = [path(in: "data/")] + (isOnlyForLists ? [path(in: "metadata/")] : [])
    let needed = rule.capabilities.filter { isOnlyForLists || $0 != "list" && $0 != "sudo" }
    return !rules.contains { other in
      if other.denies { return false }
      if paths.contains(other.path) { return true }
      return needed.allSatisfy(other.capabilities.contains) && other.sampleShape.overlaps(PathShape(paths.last ?? ""))
    }
  }
}

extension Policy {
  /// Each rule without `data/` is compared with all others, so the search ends after this many.
  private static let maxRulesWithoutData: Int = 200

  /// The rules that deserve a warning because they lack `data/`.
  /// - Parameter mount: returns the path of the engine of KV version 2 that contains a rule's path, if there is one.
  package func rulesWithoutData(mount: (RuleOutline) throws -> String?) rethrows -> [RuleWithoutData] {
    let rules = outlines
    var found: [RuleWithoutData] = []
    for rule in rules where found.count < Self.maxRulesWithoutData && !rule.isMalformed {
      if let lacking = try mount(rule).flatMap({ RuleWithoutData(rule, mount: $0) }) { found.append(lacking) }
    }
    return found.filter { $0.deservesWarning(among: rules) }
  }

  /// All denials among those rules, however many there are.
  package func ineffectiveDenials(mount: (RuleOutline) throws -> String?) rethrows -> [RuleWithoutData] {
    let denials = outlines.filter { $0.denies && !$0.isMalformed }
    let denied = StringSet(denials.map(\.path))
    return try denials.compactMap { rule in try mount(rule).flatMap { RuleWithoutData(rule, mount: $0) } }
      .filter { $0.isIneffectiveDeny(beside: denied) }
  }
}
