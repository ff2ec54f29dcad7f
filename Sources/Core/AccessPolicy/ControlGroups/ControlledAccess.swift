internal import Primitives

/// What rules with factors grant to a request once it is approved.
struct ControlledAccess: Sendable, Equatable {
  let control: ControlGroup
  let operation: AccessOperation
  let hasSudo: Bool
}

extension AccessDecision {
  /// A controlled capability counts as missing, so code that knows nothing of approvals cannot use it.
  init(_ access: ControlledAccess, grantingPolicies: [PolicyName]) {
    let capabilities = access.control.controlled
    self.init(
      refusal: capabilities.contains(CapabilitySet(access.operation)) ? .needsApproval : nil,
      hasSudo: access.hasSudo && !capabilities.contains(.sudo), grantingPolicies: grantingPolicies)
    controlled = access
  }

  /// The factors that apply, if their approvals are all that the request lacks.
  func missingApprovals(needsSudo: Bool) -> ControlGroup? {
    guard let controlled, controlled.hasSudo || !needsSudo else { return nil }
    return controlled.control.concerning(CapabilitySet(controlled.operation).union(needsSudo ? .sudo : []))
  }
}

extension CompiledACL {
  /// Whether the rule that decides about the path has a factor, for any capability.
  package func hasFactors(_ operation: AccessOperation, _ path: String) -> Bool {
    rule(for: operation, path: path)?.permissions.control.isEmpty == false
      || ceiling?.hasFactors(operation, path) == true
  }

  /// The rules for the handler of an approved request. It may walk on wherever the same factors apply.
  package func after(_ approved: ControlGroup, of operation: AccessOperation) -> CompiledACL {
    CompiledACL(
      rules.mapValues { $0.after(approved, of: operation) }, base: base,
      ceiling: ceiling?.after(approved, of: operation))
  }
}

extension DecidingRule {
  /// The same rule with the factors of another one, too.
  func controlled(like other: DecidingRule) -> DecidingRule {
    var joined = permissions
    joined.control.join(other.permissions.control)
    return DecidingRule(location: location, permissions: joined)
  }
}

extension Permissions {
  /// The capabilities that need no approval.
  var uncontrolled: CapabilitySet { capabilities.subtracting(control.controlled) }

  /// Permissions that limit a request by these factors and nothing else. Nil if there are none.
  var factorsAlone: Permissions? {
    if control.isEmpty { return nil }
    var permissions = Permissions(.everything)
    permissions.control = control
    return permissions
  }

  fileprivate func after(_ approved: ControlGroup, of operation: AccessOperation) -> Permissions {
    var copy = self
    let released = operation.listsNames ? [.list, .scan] : CapabilitySet(operation)
    for (index, factor) in control.factors.enumerated() where approved.factors.contains(factor) {
      copy.control.factors[index].controlled.subtract(released.union(.sudo))
    }
    return copy
  }
}
