internal import Primitives

/// The permission for an operation on a path.
package struct Grant: Sendable {
  package let policies: [PolicyName]
  /// True if it holds only for some parameters, or with response wrapping.
  package let isLimited: Bool
  package var needsApproval: Bool = false
}

extension CompiledACL {
  /// Asks the same rules as `decide`, for a request whose parameters and wrapping are still open.
  /// - Returns: nil if they refuse every such request.
  package func grant(for request: AccessRequest) -> Grant? {
    if isRoot { return Grant(policies: [.root], isLimited: false) }
    let operation = request.operation
    guard let own = rule(for: operation, path: request.path, spelledAs: request.meaning) else {
      return nil
    }
    let all: [DecidingRule] = [own] + limitingRules(beside: own, for: operation, path: request.path, request.meaning)
    let needed = CapabilitySet(operation).union(request.needsSudo ? .sudo : [])
    guard all.allSatisfy({ !$0.denies && $0.permissions.capabilities.isSuperset(of: needed) }) else { return nil }
    return Grant(
      policies: own.permissions.policies(granting: CapabilitySet(operation)),
      isLimited: all.contains { $0.permissions.hasLimits },
      needsApproval: all.contains { $0.permissions.control.concerning(needed) != nil })
  }
}
