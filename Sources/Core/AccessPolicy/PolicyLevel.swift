package import IdentityTemplates
package import Primitives

/// A policy's name. It is unique only within its namespace.
package struct PolicyName: Sendable, Hashable {
  package let name: String
  /// The complete path, such as `a/b/`. Empty for the root.
  package let namespace: String

  package init(_ name: String, in namespace: String = "") {
    self.name = name
    self.namespace = namespace
  }

  package static let root: PolicyName = PolicyName(Policy.rootName)

  package static func == (a: PolicyName, b: PolicyName) -> Bool { a.name == b.name && a.namespace == b.namespace }
}

/// The policies that one namespace gives to a token. In a list of levels, the first is the token's own namespace, and
/// the others lie below it.
package struct PolicyLevel: Sendable {
  /// The complete path, such as `a/b/`. Empty for the root.
  package let namespace: String
  package var policies: [Policy]
  /// Policies of the token's identity that it has not asked for. They restrict it, but grant nothing.
  var limiting: [Policy] = []
  /// Names of policies that do not exist.
  package fileprivate(set) var absent: [String]
  package let subject: TemplateSubject?

  package init(_ policies: [Policy], in namespace: String = "", absent: [String] = [], subject: TemplateSubject?) {
    self.namespace = namespace
    self.policies = policies
    self.absent = absent
    self.subject = subject
  }
}

/// A rule and the policy that contains it.
struct PlacedRule: Sendable {
  let policy: PolicyName
  let rule: Policy.Rule
  /// The way from the token's namespace to that of the policy.
  let prefix: [UInt8]
  /// With the prefix. Nil if a template has no value.
  let pattern: PolicyPath?
  let isWithheld: Bool

  /// With the namespace of their factors and filters.
  var permissions: Permissions { rule.permissions.from(policy: policy) }

  /// The start of all paths that the rule can match, whatever the values of its templates are.
  var literalPrefix: [UInt8] { prefix + rule.path.literalPrefix }
}

extension [PolicyLevel] {
  /// The same levels, in which only these policies of the token's own namespace grant anything.
  package func granting(only names: StringSet) -> [PolicyLevel] {
    enumerated().map { index, level in
      func grants(_ name: String) -> Bool { index == 0 && names.contains(name) }
      var narrowed = level
      narrowed.policies = level.policies.filter { grants($0.name) }
      narrowed.limiting = level.policies.filter { !grants($0.name) }
      narrowed.absent = level.absent.filter(grants)
      return narrowed
    }
  }

  var hasLimitingPolicies: Bool { contains { !$0.limiting.isEmpty } }

  /// The levels of a token that has all policies of its identity.
  package var widened: [PolicyLevel] {
    map { PolicyLevel($0.policies + $0.limiting, in: $0.namespace, absent: $0.absent, subject: $0.subject) }
  }

  /// The way from the token's namespace down to another one. Nil if there is none.
  func way(to namespace: String) -> [UInt8]? {
    guard let top = first?.namespace, namespace.utf8.starts(with: top.utf8) else { return nil }
    return [UInt8](namespace.utf8.dropFirst(top.utf8.count))
  }

  /// The root policy has an effect only in the root namespace, and only if it is the only policy there.
  var isRoot: Bool {
    guard let top = first, top.namespace.isEmpty else { return false }
    return !top.policies.isEmpty && top.policies.allSatisfy { $0.name == Policy.rootName }
  }

  /// The rules of the levels from the token's namespace down to `target`.
  func rules(for target: String) -> [PlacedRule] {
    if isRoot { return [] }
    return flatMap { level -> [PlacedRule] in
      guard target.utf8.starts(with: level.namespace.utf8), let prefix = way(to: level.namespace) else {
        return []
      }
      return level.policies.flatMap { policy in
        policy.rules.map { rule in
          let resolved = rule.resolved(level.subject)
          return PlacedRule(
            policy: PolicyName(policy.name, in: level.namespace), rule: resolved?.rule ?? rule, prefix: prefix,
            pattern: resolved?.pattern.prefixed(prefix), isWithheld: rule.isWithheld(from: level.subject))
        }
      }
    }
  }
}
