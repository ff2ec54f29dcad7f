internal import Primitives

/// Whether a request may run. The pipeline and every report switch over it, so they cannot disagree.
package enum AccessVerdict: Sendable, Equatable {
  /// The route works without a token.
  case open
  /// The list is empty if every token may use the route.
  case allowed(by: [PolicyName])
  case needsApproval(ControlGroup, by: [PolicyName])
  /// No rule refuses the request, but the route has conditions of its own, which only a real token can meet.
  case routeDecides(after: [PolicyName])
  case denied(DenialReason)

  package var isAllowed: Bool {
    switch self {
    case .open, .allowed: true
    case .needsApproval, .routeDecides, .denied: false
    }
  }
}

/// What a route requires of its callers.
package struct RouteRequirement: Sendable, Equatable {
  private let isOpen: Bool
  private let needsRule: Bool
  let needsSudo: Bool
  private let hasOwnCheck: Bool

  /// The default is that of a path without a route.
  package init(isOpen: Bool = false, needsRule: Bool = true, needsSudo: Bool = false, hasOwnCheck: Bool = false) {
    self.isOpen = isOpen
    self.needsRule = needsRule
    self.needsSudo = needsSudo
    self.hasOwnCheck = hasOwnCheck
  }

  /// What the rules would have to grant if the route asked nothing else.
  package var ofRules: RouteRequirement { RouteRequirement(needsSudo: needsSudo) }

  /// Whether the capabilities of a rule describe what a token can do at the route.
  package var isDescribedByRules: Bool { needsRule && !hasOwnCheck }

  /// The one decision about access.
  /// - Parameter rules: what the caller's policies say about the request. Called only if the route asks them.
  package func verdict(_ rules: () throws -> AccessDecision) rethrows -> AccessVerdict {
    if isOpen { return .open }
    guard needsRule else { return hasOwnCheck ? .routeDecides(after: []) : .allowed(by: []) }
    let decision = try rules()
    if let control = decision.missingApprovals(needsSudo: needsSudo) {
      return .needsApproval(control, by: decision.grantingPolicies)
    }
    if let refusal = decision.refusal, refusal != .needsApproval { return .denied(refusal) }
    guard decision.isAllowed, decision.hasSudo || !needsSudo else { return .denied(.missingSudo) }
    return hasOwnCheck ? .routeDecides(after: decision.grantingPolicies) : .allowed(by: decision.grantingPolicies)
  }
}

extension CompiledACL {
  package func verdict(on request: AccessRequest) -> AccessVerdict {
    request.route.verdict {
      decide(
        request.operation, path: request.path, parameters: request.parameters, wrapTTL: request.wrapTTL,
        meaning: request.meaning)
    }
  }

  /// The best verdict that any parameters and any wrapping could get.
  package func verdict(onAny request: AccessRequest) -> AccessVerdict {
    request.route.verdict {
      decide(request.operation, path: request.path, meaning: request.meaning) {
        $0.refusal(ofCapability: request.operation)
      }
    }
  }

  /// Whether the rules allow some such request without an approval, whatever else its route requires.
  package func grants(_ request: AccessRequest) -> Bool {
    var request = request
    request.route = request.route.ofRules
    return verdict(onAny: request).isAllowed
  }

  /// Whether the rules that decide about the request restrict its parameters or its wrapping.
  package func limits(_ request: AccessRequest) -> Bool {
    decidingRules(for: request).contains { $0.permissions.hasLimits }
  }

  /// The rule of the request's path, and then those of its other paths that must allow it, too.
  func decidingRules(for request: AccessRequest) -> [DecidingRule] {
    guard let own = rule(for: request.operation, path: request.path, spelledAs: request.meaning) else { return [] }
    return [own] + limitingRules(beside: own, for: request.operation, path: request.path, request.meaning)
  }
}
