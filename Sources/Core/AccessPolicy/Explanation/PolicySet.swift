package import IdentityTemplates
package import JSONText
package import Primitives

/// A request to evaluate against policies.
package struct AccessRequest: Sendable {
  package var operation: AccessOperation
  package var path: String
  /// The request's body or query.
  package var parameters: JSONObject
  /// Nil if the request has no wrapping.
  package var wrapTTL: TimeSpan?
  package var route: RouteRequirement
  package var meaning: RequestMeaning

  package init(
    _ operation: AccessOperation, path: String, parameters: JSONObject = [:], wrapTTL: TimeSpan? = nil,
    needsSudo: Bool = false, meaning: RequestMeaning = RequestMeaning()
  ) {
    self.operation = operation
    self.path = path
    self.parameters = parameters
    self.wrapTTL = wrapTTL
    route = RouteRequirement(needsSudo: needsSudo)
    self.meaning = meaning
  }

  /// Whether the path is protected, so that it requires `sudo` besides the operation's capability.
  package var needsSudo: Bool { route.needsSudo }
}

/// The policies of a token with the sources of their rules, and the compiled ACL.
package struct PolicySet: Sendable {
  package let levels: [PolicyLevel]
  /// The complete path of the namespace of the requests.
  package let target: String
  package let acl: CompiledACL
  /// The original rules for each path.
  let sources: [PolicyPath: [PlacedRule]]
  /// The same with the policies that only limit the token. Empty if it has none.
  let ceilingSources: [PolicyPath: [PlacedRule]]
  /// Rules whose templates have no value for the subject.
  let unresolved: [PlacedRule]

  package var policies: [Policy] { levels.flatMap(\.policies) }
  /// Names of policies that do not exist.
  package var absent: [String] { levels.flatMap(\.absent) }

  package init(_ policies: [Policy], absent: [String] = [], subject: TemplateSubject? = nil) {
    self.init([PolicyLevel(policies, absent: absent, subject: subject)], target: "")
  }

  package init(_ levels: [PolicyLevel], target: String) {
    self.levels = levels
    self.target = target
    acl = CompiledACL(levels, target: target)
    var sources: [PolicyPath: [PlacedRule]] = [:]
    var unresolved: [PlacedRule] = []
    for rule in levels.rules(for: target) {
      if let pattern = rule.pattern { sources[pattern, default: []].append(rule) } else { unresolved.append(rule) }
    }
    self.sources = sources
    self.unresolved = unresolved
    ceilingSources = levels.hasLimitingPolicies ? PolicySet(levels.widened, target: target).sources : [:]
  }

  /// With another policy in the token's own namespace.
  func adding(_ policy: Policy) -> PolicySet {
    guard var own = levels.first else { return self }
    own.policies.append(policy)
    return PolicySet([own] + levels.dropFirst(), target: target)
  }

  /// The capabilities as in `sys/capabilities`.
  package func capabilities(_ path: String) -> [String] { acl.capabilities(path) }

  /// Whether the rules allow the request, whatever else its route requires. This includes `sudo`.
  package func allows(_ request: AccessRequest) -> Bool { request.route.ofRules.verdict { decide(request) }.isAllowed }

  func decide(_ request: AccessRequest) -> AccessDecision {
    acl.decide(
      request.operation, path: request.path, parameters: request.parameters, wrapTTL: request.wrapTTL,
      meaning: request.meaning)
  }

  /// The rule of the request's path, unless that allows the request and the rule of another path does not.
  func decidingRule(_ request: AccessRequest) -> DecidingRule? {
    let rules = acl.decidingRules(for: request)
    return rules.first {
      $0.permissions.refusal(
        request.operation, request.parameters, request.meaning.parameters, wrapTTL: request.wrapTTL) != nil
        || (request.needsSudo && !$0.permissions.capabilities.contains(.sudo))
    } ?? rules.first
  }
}

/// The position of a rule in a policy.
package struct RuleReference: Sendable, Hashable {
  package let policy: String
  package let line: Int
  /// The path as written, with templates.
  package let path: String
  package let capabilities: [String]
  /// The complete path of the policy's namespace. Empty for the root.
  package var namespace: String = ""
}

extension Policy.Rule {
  func reference(in policy: PolicyName) -> RuleReference {
    RuleReference(
      policy: policy.name, line: line, path: text, capabilities: permissions.names, namespace: policy.namespace)
  }
}

extension PlacedRule {
  var reference: RuleReference { rule.reference(in: policy) }
}
