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
  /// Whether the path is protected, so that it requires `sudo` besides the operation's capability.
  package var needsSudo: Bool

  package init(
    _ operation: AccessOperation, path: String, parameters: JSONObject = [:], wrapTTL: TimeSpan? = nil,
    needsSudo: Bool = false
  ) {
    self.operation = operation
    self.path = path
    self.parameters = parameters
    self.wrapTTL = wrapTTL
    self.needsSudo = needsSudo
  }
}

/// The policies of a token with the sources of their rules, and the compiled ACL.
package struct PolicySet: Sendable {
  /// A rule and the policy that contains it.
  struct Source: Sendable {
    let policy: String
    let rule: Policy.Rule

    var reference: RuleReference {
      RuleReference(policy: policy, line: rule.line, path: rule.text, capabilities: rule.permissions.names)
    }
  }

  package let policies: [Policy]
  /// Names of policies that do not exist.
  package let absent: [String]
  let acl: CompiledACL
  let subject: TemplateSubject?
  /// The original rules for each path.
  let sources: [PolicyPath: [Source]]
  /// Rules whose templates have no value for the subject.
  let unresolved: [Source]

  package init(_ policies: [Policy], absent: [String] = [], subject: TemplateSubject? = nil) {
    self.policies = policies
    self.absent = absent
    self.subject = subject
    acl = CompiledACL(policies, subject: subject)
    var sources: [PolicyPath: [Source]] = [:]
    var unresolved: [Source] = []
    for policy in policies where !acl.isRoot {
      for rule in policy.rules {
        let source = Source(policy: policy.name, rule: rule)
        if let pattern = rule.path.resolved(subject) {
          sources[pattern, default: []].append(source)
        } else {
          unresolved.append(source)
        }
      }
    }
    self.sources = sources
    self.unresolved = unresolved
  }

  /// The capabilities as in `sys/capabilities`.
  package func capabilities(_ path: String) -> [String] { acl.capabilities(path) }

  /// Whether the server would allow the request. This includes `sudo`.
  package func allows(_ request: AccessRequest) -> Bool {
    let decision = acl.decide(
      request.operation, path: request.path, parameters: request.parameters, wrapTTL: request.wrapTTL)
    return decision.isAllowed && (decision.hasSudo || !request.needsSudo)
  }
}

/// The position of a rule in a policy.
package struct RuleReference: Sendable, Hashable {
  package let policy: String
  package let line: Int
  /// The path as written, with templates.
  package let path: String
  package let capabilities: [String]
}
