internal import AccessPolicy
internal import EngineAPI
internal import Kernel
internal import Primitives

/// Explains the most common error in policies: a path of KV version 2 as `kv get` spells it, without `data/`.
struct VersionedPathHint {
  /// Longer paths are not typed by people, and would be costly to compare with each rule.
  private static let maxPathBytes: Int = 1024

  private let mount: Mount
  private let rest: String
  /// The mount's path as the question spells it.
  private let point: String

  /// Nil if the path is not in such an engine, or is `data/` itself, which lacks only a name.
  init?(_ path: String, in namespace: Namespace, prefix: String = "") {
    guard path.utf8.count <= Self.maxPathBytes, let (mount, rest) = namespace.mounts.resolve(path), mount.isVersionedKV
    else { return nil }
    if rest == "data" || rest == "data/" { return nil }
    self.mount = mount
    self.rest = rest
    point = prefix + mount.entry.requestPath
  }

  var dataPath: String { point + "data/" + rest }

  var advice: String {
    "\(point) is a KV engine of version 2: use \"\(dataPath)\" for values, and \"\(point)metadata/\(rest)\" "
      + "for lists."
  }

  /// Nil if neither the request nor a rule has this error, or if the caller may not see the mount.
  /// - Parameter isAllowed: the verdict of the policies. The hint names a rule that was meant to reverse it.
  func text(for set: PolicySet, isAllowed: Bool, _ call: Call) throws -> String? {
    guard try call.maySee(mount) else { return nil }
    guard try Operation.allCases.contains(where: { try mount.supports($0, at: rest) }) else {
      return "The path of the request lacks \"data/\"\(isAllowed ? ", so it reaches no secret" : ""). " + advice
    }
    return set.levels.lazy.compactMap { level -> String? in
      set.target.after(prefix: level.namespace).flatMap {
        text(forRulesOf: level.policies, prefix: String($0), isAllowed: isAllowed)
      }
    }.first
  }

  /// - Parameter prefix: the way from the namespace of the policies to that of the mount.
  private func text(forRulesOf policies: [Policy], prefix: String, isAllowed: Bool) -> String? {
    let point: String = prefix + mount.entry.requestPath
    guard let area = ["data/", "metadata/"].first(where: { rest.hasPrefix($0) }),
      let key = rest.after(prefix: area)
    else { return nil }
    for policy in policies {
      // A grant's twin with `data/` does not allow a list.
      let rules =
        area == "data/"
        ? policy.rulesWithoutData { $0.canMatch(point + key, value: { _ in nil }) ? point : nil }
        : policy.outlines.compactMap { RuleWithoutData($0, mount: point) }
      guard
        let found = rules.first(where: { $0.rule.denies == isAllowed && $0.rule.canMatch(point + key) { _ in nil } })
      else { continue }
      return "The rule \"\(found.rule.path)\" in line \(found.rule.line) of the policy \"\(policy.name)\" lacks "
        + "\"\(area)\"\(isAllowed ? ", so it protects nothing" : ""). \(point) is a KV engine of version 2, so "
        + "\(isAllowed ? "the deny" : "this request") needs \"\(found.path(in: area))\"."
    }
    return nil
  }
}
